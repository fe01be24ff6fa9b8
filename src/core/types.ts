/**
 * The vocabulary of Raft. It is the same in `spec/Raft.tla`, here, and in a trace.
 *
 * A message may be lost, repeated or late. So each one has all that is needed to handle it alone:
 * its term, and the index or round that it speaks of. An answer never means "yes to your last
 * request".
 *
 * `Variables` has the state of Figure 2, each field with its invariant. The invariants hold between
 * steps, as long as no rule is forgotten.
 */

import type { Configuration, ServerId } from "./configuration.ts";
import type { Entry, Index, Term } from "./entries.ts";
import type { Log } from "./log.ts";
import type { PeerVariables } from "./progress.ts";

export type { ServerId } from "./configuration.ts";

/** The state of a state machine in a snapshot, in its own encoding (§7). */
export type SnapshotData = string;

/** The three roles of a server (§5.1, Figure 4). */
export type Role = "Follower" | "Candidate" | "Leader";

/** The fields that every message has. */
export interface MessageHeader {
  /**
   * The message's id in a trace, `server:seq:k`. The sender's observer sets it; without an observer
   * it is empty. Raft never reads it.
   */
  id: string;
  readonly from: ServerId;
  readonly to: ServerId;
  readonly term: Term;
}

/** A candidate asks for a vote (§5.2, Figure 2). */
export interface RequestVoteRequest extends MessageHeader {
  readonly type: "RequestVoteRequest";
  readonly lastLogIndex: Index;
  readonly lastLogTerm: Term;
}

/** The answer to a RequestVote. */
export interface RequestVoteResponse extends MessageHeader {
  readonly type: "RequestVoteResponse";
  readonly voteGranted: boolean;
}

/** A leader sends the entries after `prevLogIndex`; none is a heartbeat (§5.3, Figure 2). */
export interface AppendEntriesRequest extends MessageHeader {
  readonly type: "AppendEntriesRequest";
  readonly prevLogIndex: Index;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly leaderCommit: Index;
}

/** A follower acknowledges that its log matches the leader's up to `matchIndex`. */
export interface AppendEntriesAcknowledgement extends MessageHeader {
  readonly type: "AppendEntriesResponse";
  readonly success: true;
  readonly matchIndex: Index;
}

/** A follower rejects a `prevLogIndex`, and says where its log ends. */
export interface AppendEntriesRefusal extends MessageHeader {
  readonly type: "AppendEntriesResponse";
  readonly success: false;
  readonly prevLogIndex: Index;
  readonly lastLogIndex: Index;
}

/** The answer to entries, to a heartbeat or to a snapshot. */
export type AppendEntriesResponse = AppendEntriesAcknowledgement | AppendEntriesRefusal;

/**
 * A leader sends its snapshot instead of compacted entries (§7, Figure 13). The answer is an
 * AppendEntriesResponse.
 */
export interface InstallSnapshotRequest extends MessageHeader {
  readonly type: "InstallSnapshotRequest";
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly data: SnapshotData;
  /** The latest configuration in the snapshot; absent if it has none. */
  readonly configuration?: Configuration;
}

/** A leader asks whether it still leads (§8). */
export interface ConfirmLeadershipRequest extends MessageHeader {
  readonly type: "ConfirmLeadershipRequest";
  readonly round: Round;
}

/** The answer to that question, with its round. It is 0 if the question was of a smaller term. */
export interface ConfirmLeadershipResponse extends MessageHeader {
  readonly type: "ConfirmLeadershipResponse";
  readonly round: Round;
}

/** A leader asks its successor to begin an election at once (Ongaro's dissertation, 3.10). */
export interface TimeoutNow extends MessageHeader {
  readonly type: "TimeoutNow";
}

/** A request that only the leader of a term sends, and whose receiver becomes its follower. */
export type LeaderRequest =
  AppendEntriesRequest | InstallSnapshotRequest | ConfirmLeadershipRequest;

/** A message between two servers. */
export type Message =
  | RequestVoteRequest
  | RequestVoteResponse
  | AppendEntriesRequest
  | AppendEntriesResponse
  | InstallSnapshotRequest
  | ConfirmLeadershipRequest
  | ConfirmLeadershipResponse
  | TimeoutNow;

/** The number of a leader's question whether it still leads, from 1 in each of its terms. */
export type Round = number;

/**
 * Reads that wait until `round` is confirmed and `index` is applied. All reads with the same round
 * and index share one object.
 */
export interface Read {
  readonly round: Round;
  readonly index: Index;
}

/**
 * The actions of `spec/Raft.tla` and the modules on top of it. Each is a function of the core and
 * an event of a trace.
 */
export type Action =
  | `Handle${Message["type"]}`
  | "Timeout"
  | "BecomeLeader"
  | "ClientRequest"
  | "AppendNoOp"
  | "SendAppendEntries"
  | "AdvanceCommitIndex"
  | "Apply"
  | "Restart"
  // spec/RaftSnapshots.tla
  | "CompactLog"
  | "SendInstallSnapshot"
  // spec/RaftReads.tla
  | "ReadRequest"
  | "ConfirmLeadership"
  | "AnswerRead"
  // spec/RaftLeadership.tla
  | "SendTimeoutNow"
  | "StepDown"
  // spec/RaftMembership.tla
  | "ChangeConfiguration";

/** A snapshot, which replaces the entries up to lastIncludedIndex (§7). */
export interface Snapshot {
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly data: SnapshotData;
  /** The latest configuration in the snapshot; absent if it has none. */
  readonly configuration?: Configuration;
}

/** What must be on stable storage before a server answers any RPC (Figure 2). */
export interface PersistentState {
  readonly currentTerm: Term;
  readonly votedFor: ServerId | null;
  /** Absent if the log begins at index 1. */
  readonly snapshot?: Snapshot | null;
  /** The entries after those that the snapshot includes. */
  readonly log: readonly Entry[];
}

/** The variables of a server, under the names of the spec. */
export interface Variables extends PeerVariables {
  // Persistent (Figure 2)
  /**
   * The latest term that the server has adopted. It never decreases, and `log.lastTerm <=
   * currentTerm`.
   */
  currentTerm: Term;
  /**
   * Its vote in `currentTerm`. Once given, it stays until the term changes. A candidate or a leader
   * has voted for itself.
   */
  votedFor: ServerId | null;
  /**
   * Terms never decrease along the log. Entries up to `commitIndex` never change, and a leader only
   * appends.
   */
  log: Log;

  // Volatile, on every server
  /** At most one server is ever the leader of a term. A restart makes the server a follower. */
  role: Role;
  /**
   * All entries up to here are committed; more may be. `commitIndex <= log.lastIndex`. Only a
   * restart decreases it.
   */
  commitIndex: Index;
  /**
   * The last entry given to the state machine. `lastApplied <= commitIndex`. Only a restart
   * decreases it.
   */
  lastApplied: Index;

  // Volatile, of a candidate
  /**
   * Each of these voted for this candidate in `currentTerm`, itself included. Empty in other roles.
   */
  votesGranted: Set<ServerId>;

  // Persistent (§7)
  /**
   * The last entry in the snapshot, or 0. It equals `log.snapshotIndex`, and `snapshotIndex <=
   * lastApplied`.
   */
  snapshotIndex: Index;

  // Volatile, of a leader (§8)
  /** The last round that this leader has begun in its term. It is 0 in other roles. */
  round: Round;
  /**
   * The reads that wait. For each, `read.round <= round + 1` and `read.index <= commitIndex`. Empty
   * in other roles.
   */
  reads: Read[];
}

/** The first values of the variables that belong to a role. */
export function variablesOfRole(peers: readonly ServerId[]) {
  return {
    votesGranted: new Set<ServerId>(),
    nextIndex: new Map(peers.map((peer) => [peer, 1])),
    matchIndex: new Map(peers.map((peer) => [peer, 0])),
    round: 0,
    confirmedRound: new Map(peers.map((peer) => [peer, 0])),
    reads: [],
  } satisfies Partial<Variables>;
}

/**
 * The first state of a server, the specification's `Init`: a follower of term 0 with an empty log.
 */
export function initialVariables(peers: readonly ServerId[], log: Log): Variables {
  const { votesGranted, nextIndex, matchIndex, ...ofReads } = variablesOfRole(peers);
  return {
    currentTerm: 0,
    votedFor: null,
    log,
    role: "Follower",
    commitIndex: 0,
    lastApplied: 0,
    votesGranted,
    nextIndex,
    matchIndex,
    snapshotIndex: 0,
    ...ofReads,
  };
}
