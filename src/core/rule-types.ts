/**
 * What each rule says, and what breaks without it. An editor shows this where a rule is used.
 * `npm run renew` writes this file: edit `spec/data/rules.json` instead. `rules.ts` has the code.
 *
 * Some rules get an argument that only their forgotten form reads. `Server` is a type parameter,
 * because a server has its rules: `server.ts` joins the two.
 */

import type { Configuration, ServerId } from "./configuration.ts";
import type { Index, Term } from "./entries.ts";
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  ConfirmLeadershipResponse,
  InstallSnapshotRequest,
  LeaderRequest,
  Message,
  PersistentState,
  Read,
  RequestVoteRequest,
  RequestVoteResponse,
  Role,
  Round,
} from "./types.ts";

/** A set of voters. A majority of them is needed. */
export type VoterSet = readonly ServerId[];

/** The rules of `spec/Raft.tla`, under their names and in their order (§5). */
export interface RaftRulesOf<Server> {
  // Terms, section 5.1

  /**
   * A server must set currentTerm to any larger term that it sees in a message.
   *
   * §5.1. If forgotten: A larger term is not adopted. That is safe, but stops progress.
   */
  termIsLarger(server: Server, message: Message): boolean;

  /**
   * A server that sees a larger term must become a follower.
   *
   * §5.1. If forgotten: A leader or candidate stays one in a larger term. That violates
   * `ElectionSafety`.
   */
  roleInLargerTerm(server: Server): Role;

  /**
   * A server that adopts a larger term must clear votedFor.
   *
   * §5.1. If forgotten: The vote of the smaller term stands in the larger one. That is safe, but
   * stops progress.
   */
  voteInLargerTerm(server: Server): ServerId | null;

  /**
   * A server must reject a request whose term is below its currentTerm.
   *
   * §5.1. If forgotten: A request of a smaller term is obeyed. That violates `StateMachineSafety`.
   */
  termIsStale(server: Server, message: Message): boolean;

  // Leader election, section 5.2

  /**
   * A server must increment currentTerm when it begins an election.
   *
   * §5.2. If forgotten: A server campaigns again in the term it is in. That violates
   * `ElectionSafety`.
   */
  termOfElection(server: Server): Term;

  /**
   * A server must not grant a vote if votedFor names another candidate.
   *
   * §5.2. If forgotten: A server votes for whoever asks. That violates `ElectionSafety`.
   */
  voteIsFree(server: Server, message: RequestVoteRequest, vote: ServerId | null): boolean;

  /**
   * A candidate must count only votes whose term is its currentTerm.
   *
   * §5.2. If forgotten: A vote of another term is counted. That violates `ElectionSafety`.
   */
  voteIsOfThisTerm(server: Server, message: RequestVoteResponse): boolean;

  /**
   * A candidate must count a reply only if voteGranted is true.
   *
   * §5.2. If forgotten: A rejection is counted as a vote. That violates `ElectionSafety`.
   */
  voteIsGranted(message: RequestVoteResponse): boolean;

  /**
   * An election or a commit must have a majority of the full cluster.
   *
   * §5.2. If forgotten: Half of the servers, rounded down, is taken for a majority. That violates
   * `ElectionSafety`.
   */
  isMajority(server: Server, servers: number, voters?: VoterSet): boolean;

  /**
   * A candidate that hears from the leader of its term should become a follower.
   *
   * §5.2. If forgotten: A candidate stays one under its term's leader. That alone is safe.
   */
  roleUnderLeader(server: Server, message: LeaderRequest): Role;

  // Log replication, section 5.3

  /**
   * A server must append a client's command only if it is the leader.
   *
   * §5.3. If forgotten: Any server appends what a client asks. That violates `LogMatching`.
   */
  takesCommands(server: Server): boolean;

  /**
   * A leader must not accept entries from another server in its own term.
   *
   * §5.3. If forgotten: A leader lets another of its term overwrite its log. That alone is safe.
   */
  mayBeOverwritten(server: Server, message: LeaderRequest): boolean;

  /**
   * A follower must reject the request if it has no entry at prevLogIndex.
   *
   * §5.3. If forgotten: Entries are appended after a gap. That violates `LogMatching`.
   */
  previousEntryExists(server: Server, message: AppendEntriesRequest): boolean;

  /**
   * A follower must reject the request unless its entry at prevLogIndex has prevLogTerm.
   *
   * §5.3. If forgotten: Entries are appended after an entry of another term. That violates
   * `LogMatching`.
   */
  previousTermMatches(server: Server, message: AppendEntriesRequest): boolean;

  /**
   * A follower must not delete entries unless one conflicts with an entry of the request.
   *
   * §5.3. If forgotten: The log is cut even where the entries are there already. That violates
   * `CommittedOnMajority`.
   */
  entriesAgree(server: Server, message: AppendEntriesRequest): boolean;

  /**
   * A follower must delete a conflicting entry, and all that follow it.
   *
   * §5.3. If forgotten: Entries that conflict stay, and the new ones follow them. That violates
   * `LogMatching`.
   */
  logBeforeConflict(server: Server, message: AppendEntriesRequest): Index;

  /**
   * A follower must acknowledge only up to prevLogIndex + the number of entries.
   *
   * §5.3. If forgotten: A follower acknowledges up to its log's end. That violates
   * `CommittedOnMajority`.
   */
  acknowledgedIndex(message: AppendEntriesRequest, lastIndex: Index): Index;

  /**
   * A leader must count only replies whose term is its currentTerm.
   *
   * §5.3. If forgotten: An acknowledgement of another term is counted. That violates
   * `CommittedOnMajority`.
   */
  responseIsOfThisTerm(server: Server, message: AppendEntriesResponse): boolean;

  /**
   * A leader must raise matchIndex only for a reply whose success is true.
   *
   * §5.3. If forgotten: A rejection is counted as an acknowledgement. That violates
   * `CommittedOnMajority`.
   */
  isAcknowledgement(message: AppendEntriesResponse): boolean;

  /**
   * A leader should not lower matchIndex when a late reply arrives.
   *
   * §5.3. If forgotten: A late acknowledgement takes matchIndex back. That alone is safe.
   */
  matchIndexAfter(current: Index, acknowledged: Index): Index;

  /**
   * nextIndex should stay above matchIndex, and at most one past the end of the log.
   *
   * §5.3. If forgotten: nextIndex may be at or below matchIndex. That alone is safe.
   */
  nextIndexChoices(match: Index, lastIndex: Index, wanted: Index): Index;

  // Commitment, section 5.3; committing entries from previous terms, section 5.4.2

  /**
   * A leader must count a server for an entry only if its matchIndex has reached that entry.
   *
   * §5.3. If forgotten: A server counts for the entry after the last that it acknowledged. That
   * violates `CommittedOnMajority`.
   */
  holdersOf(server: Server, index: Index, voters?: VoterSet): number;

  /**
   * A leader must not commit an entry of an earlier term by counting its replicas (Figure 8).
   *
   * §5.4.2. If forgotten: An entry of an earlier term is committed by counting (Figure 8). That
   * violates `LeaderCompleteness`.
   */
  entryIsOfThisTerm(server: Server, index: Index): boolean;

  /**
   * A follower must not raise commitIndex above min(leaderCommit, index of last new entry).
   *
   * §5.3. If forgotten: A follower commits up to leaderCommit, matched or not. That violates
   * `StateMachineSafety`.
   */
  commitIndexWithin(message: AppendEntriesRequest, lastIndex: Index): Index;

  /**
   * A server must not lower commitIndex.
   *
   * §5.3. If forgotten: A late request takes the commit index back. That violates
   * `AppliedIsCommitted`.
   */
  commitIndexAfter(server: Server, index: Index): Index;

  /**
   * A server must not apply an entry above its commitIndex.
   *
   * §5.3. If forgotten: Entries are applied before they are committed. That violates
   * `AppliedEntriesAgree`.
   */
  mayApply(server: Server, index: Index): boolean;

  // Election restriction, section 5.4.1

  /**
   * A voter must compare lastLogTerm first, and lastLogIndex only if the terms are equal.
   *
   * §5.4.1. If forgotten: Logs are compared by their length alone. That violates
   * `LeaderCompleteness`.
   */
  lastTermsDiffer(server: Server, message: RequestVoteRequest): boolean;

  /**
   * If the last terms are equal, a voter must reject a candidate with a shorter log.
   *
   * §5.4.1. If forgotten: Logs are compared by the terms of their last entries alone. That violates
   * `LeaderCompleteness`.
   */
  logIsAtLeastAsLong(server: Server, message: RequestVoteRequest): boolean;

  /**
   * A server must vote only for a candidate whose log is at least as up-to-date as its own.
   *
   * §5.4.1. If forgotten: Logs are not compared before a vote. That violates `LeaderCompleteness`.
   */
  logIsUpToDate(server: Server, message: RequestVoteRequest): boolean;

  // Stable storage, section 5 (Figure 2)

  /**
   * currentTerm must survive a restart.
   *
   * §5 (Figure 2). If forgotten: The term does not survive a restart. That violates
   * `ElectionSafety`.
   */
  recoveredCurrentTerm(stored: PersistentState): Term;

  /**
   * votedFor must survive a restart.
   *
   * §5 (Figure 2). If forgotten: The vote does not survive a restart. That violates
   * `ElectionSafety`.
   */
  recoveredVotedFor(stored: PersistentState): ServerId | null;

  /**
   * The log must survive a restart.
   *
   * §5 (Figure 2). If forgotten: The last entry of the log does not survive a restart. That
   * violates `CommittedOnMajority`.
   */
  recoveredLog(stored: PersistentState): PersistentState["log"];
}

/** The rules of `spec/RaftSnapshots.tla`, under their names and in their order (§7). */
export interface SnapshotRulesOf<Server> {
  /**
   * A snapshot must not include entries above lastApplied.
   *
   * §7. If forgotten: What is not applied is compacted too. That violates `StateMachineSafety`.
   */
  mayCompact(server: Server, index: Index): boolean;

  /**
   * A follower must not install a snapshot that ends at or below its commitIndex.
   *
   * §7. If forgotten: Every snapshot is installed, however old. That violates `AppliedIsCommitted`.
   */
  snapshotIsNews(server: Server, message: InstallSnapshotRequest): boolean;

  /**
   * A follower that installs a snapshot must keep its log if, and only if, the two agree.
   *
   * §7. If forgotten: A snapshot takes the place of any log. That violates `MatchIndexIsTrue`.
   */
  snapshotMatchesLog(server: Server, message: InstallSnapshotRequest): boolean;

  /**
   * The snapshot must survive a restart.
   *
   * §7. If forgotten: The snapshot is not found again, nor the entries that it stands for. That
   * violates `CommittedOnMajority`.
   */
  recoveredSnapshotIndex(stored: PersistentState): Index;
}

/** The rules of `spec/RaftReads.tla`, under their names and in their order (§8). */
export interface ReadRulesOf<Server> {
  /**
   * A leader must commit an entry of its currentTerm before it serves reads.
   *
   * §8. If forgotten: A leader reads before it has committed anything in its term. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  hasCommittedInTerm(server: Server): boolean;

  /**
   * A read must wait for a round of heartbeats that begins after the read has arrived.
   *
   * §8. If forgotten: A round that began before the read was asked confirms it. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  roundOfRead(server: Server): Round;

  /**
   * A read must see all entries up to the commitIndex that the leader had when it arrived.
   *
   * §8. If forgotten: A read sees what is applied, and not all that is committed. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  indexOfRead(server: Server): Index;

  /**
   * For a read, a leader must count only replies whose term is its currentTerm.
   *
   * §8. If forgotten: A confirmation of another term is counted. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  confirmationIsOfThisTerm(server: Server, message: ConfirmLeadershipResponse): boolean;

  /**
   * A majority must answer the read's round of heartbeats, or a later one.
   *
   * §8. If forgotten: A leader answers without being confirmed. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  confirmersOf(server: Server, read: Read, voters?: VoterSet): number;

  /**
   * A read must wait until lastApplied has reached the read's index.
   *
   * §8. If forgotten: A read is answered before what it must see is applied. That violates
   * `ReadsSeeWhatWasCommitted`.
   */
  mayAnswer(server: Server, read: Read): boolean;
}

/** The rules of `spec/RaftMembership.tla`, under their names and in their order (§6). */
export interface MembershipRulesOf<Server> {
  /**
   * A server must use the latest configuration in its log, committed or not.
   *
   * §6. If forgotten: A configuration survives the truncation of its entry. That violates
   * `LeaderCompleteness`.
   */
  configurationOf(server: Server): Configuration;

  /**
   * A decision must have a majority of the voters; in a joint phase, one of each set.
   *
   * §6. If forgotten: One majority of all voters, old and new, is taken for one of each set. That
   * violates `LeaderCompleteness`.
   */
  voterSets(configuration: Configuration): readonly VoterSet[];

  /**
   * A server must count only voters for a majority, and no learner.
   *
   * §6. If forgotten: A learner is counted like a voter. That violates `LeaderCompleteness`.
   */
  countsPeer(server: Server, peer: ServerId, voters: VoterSet): boolean;

  /**
   * A server must count itself only if it is a voter.
   *
   * §6. If forgotten: A leader that is leaving the cluster counts itself. That violates
   * `LeaderCompleteness`.
   */
  countsItself(server: Server, voters: VoterSet): boolean;

  /**
   * A leader must not begin a change of members before the last one is committed.
   *
   * §6. If forgotten: A change begins before the last one is committed. That violates
   * `LeaderCompleteness`.
   */
  latestChangeIsCommitted(server: Server): boolean;

  /**
   * Without a joint phase, a change must add or remove at most one voter.
   *
   * §6. If forgotten: The new voters alone decide from the start, whoever they are. That violates
   * `LeaderCompleteness`.
   */
  isOneVoterApart(voters: VoterSet, next: VoterSet): boolean;

  /**
   * A leader must commit an entry of its currentTerm before it changes the voters.
   *
   * §6. If forgotten: A leader changes the voters before it has committed an entry of its term.
   * That violates `LeaderCompleteness`.
   */
  ownTermIsCommitted(server: Server): boolean;
}
