/** Finds where a call that SafeRaft allows differs from the paper. */
import type { Call } from "../../read/handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import { type Message, NOBODY, type ServerView } from "./state.ts";
import { noteRepeatedTerm } from "./unlogged-terms.ts";

/** A call whose steps were taken. `server.lastLogged` still has the values of the earlier lines. */
export interface TakenCall {
  readonly cluster: Cluster;
  readonly call: Call;
  readonly server: Server;
  readonly before: ServerView;
  readonly request: Message | null;
  /** How many entries of the log the call has left as they were. */
  readonly kept: number;
}

/**
 * Adds a note for each difference. `NOTES` has their sentences. A note fails only a strict check.
 */
export function noteDifferences(taken: TakenCall): void {
  const { server, call, before } = taken;
  const termBefore = Math.max(before.term, server.repeatedTerm);
  noteRepeatedTerm(server, call);

  noteElectionDifferences(taken, termBefore);
  noteIgnoredTerm(taken);
  noteReplyDifferences(taken);
  noteReplicationDifferences(taken);
  noteIndexDifferences(taken);
}

/** The spec has the lower of two possible terms. That is a guess, so a note must hold for both. */
function highestTerm({ term, repeatedTerm }: Server): number {
  return Math.max(term, repeatedTerm);
}

/**
 * Notes how the server got its term, its vote and its role.
 *
 * @param termBefore the highest term that earlier messages may have given it
 */
function noteElectionDifferences(taken: TakenCall, termBefore: number): void {
  const { cluster, call, server, before } = taken;
  const { notes } = cluster;
  const { received, sent, state, isRestart } = call;
  // `server` has the state after the call. So it has answered, and is still behind the message's
  // term.
  if (received !== null && received.term > highestTerm(server) && sent.length > 0)
    notes.add("TermIsLarger");
  // After a line without its term, the mapping guesses an election that no line need show.
  const showsElection =
    (state.role ?? "Follower") !== "Follower" ||
    sent.some((it) => it.type === "RequestVoteRequest");
  if (showsElection && server.campaigned > before.campaigned && server.vote !== server.id)
    notes.add("LeaderVotedForItself");
  else if (!isRestart && server.vote !== server.id) {
    // The server has not voted for itself. By the paper, only a message can then give it a new
    // term, and only a request can get its vote.
    const isNewTerm = server.term > termBefore;
    const heardTerm = (received ?? call.otherReceived)?.term || readRejectedTerm(call);
    if (isNewTerm && heardTerm !== server.term) notes.add("TermWithoutElection");
    const isNewVote = server.vote !== NOBODY && (isNewTerm || server.vote !== before.vote);
    if (isNewVote && !server.heard.voteRequests.has(server.vote)) notes.add("VoteInLargerTerm");
    if (isNewTerm && state.role === "Candidate") notes.add("RoleInLargerTerm");
  }
  // By the paper, a term that comes from a message does not begin with a vote for oneself.
  const isAdopted = !isRestart && server.term > termBefore && received?.term === server.term;
  if (isAdopted && server.vote === server.id) notes.add("VoteInLargerTerm");
}

/** The rejection of a pre-vote has its sender's real term: see LearnsTerm of RaftPreVote.tla. */
function readRejectedTerm({ preVotes }: TakenCall["call"]): number | undefined {
  const reply = preVotes?.received;
  return reply?.kind === "reply" && !reply.isGranted ? reply.term : undefined;
}

/** Notes a server that goes on in its term, although an earlier call has brought a larger one. */
function noteIgnoredTerm({ cluster: { notes }, call, server, before }: TakenCall): void {
  const { received, sent, isRestart } = call;
  if (isRestart) server.largestTermReceived = 0;
  const wins = server.role === "Leader" && before.role !== "Leader";
  if ((sent.length > 0 || wins) && server.largestTermReceived > highestTerm(server))
    notes.add("LargerTermIgnored");
  if (received === null) return;
  // Section 6 lets a server disregard a candidate while it has a leader. A candidate has none.
  const hasNoLeader = server.role === "Candidate" && !server.heard.leader;
  if (received.type !== "RequestVoteRequest" || hasNoLeader)
    server.largestTermReceived = Math.max(server.largestTermReceived, received.term);
}

/**
 * Notes a candidate that ignores its leader, and a vote request that is rejected without a reason.
 */
function noteReplyDifferences({ cluster, call, server, request }: TakenCall): void {
  const { notes } = cluster;
  const { received, sent, state } = call;
  // A request of another term is a reason to reject it, and to stay a candidate.
  if (request === null || request.term !== server.term || request.term < highestTerm(server))
    return;
  if (request.type === "Entries" && state.role === "Candidate" && sent.length > 0)
    notes.add("RoleUnderLeader");
  if (request.type !== "Ask" || !sent.some(({ voteGranted }) => voteGranted === false)) return;
  const isFree = server.vote === NOBODY || cluster.nameOf(server.vote) === received?.from;
  if (isFree && server.holds("LogIsUpToDate", request.value)) notes.add("NeedlessVoteRefusal");
}

/**
 * Notes entries that were removed without a conflict, and unusual replies and commits of a
 * follower.
 */
function noteReplicationDifferences({
  cluster: { notes, allowed },
  call,
  server,
  before,
  request,
  kept,
}: TakenCall): void {
  const isRequest = request?.type === "Entries" && request.term === server.term;
  // `request.index` and `request.indexTerm` are prevLogIndex and prevLogTerm.
  const followsOnLog = isRequest && before.termAt(request.index) === request.indexTerm;
  // These notes say that the loss was safe. Behind an allowed rule, nothing shows that.
  if (kept < before.lastIndex && kept === server.lastIndex && !allowed.isLineWaived) {
    // The log has become shorter, and got no entry in place of those that were removed.
    const cause = isRequest && !followsOnLog ? "CutsAtRefusal" : "EntriesAgree";
    notes.add(call.isRestart ? "RecoveredLog" : cause);
  }
  if (!isRequest || call.isRestart) return;
  const reply = call.sent.find(({ type }) => type === "AppendEntriesResponse");
  // A server cannot compare an entry that it has compacted, so that rejection has a reason.
  if (
    reply?.success === false &&
    followsOnLog &&
    request.term === highestTerm(server) &&
    request.index >= (server.lastLogged.snapshotIndex ?? 0)
  ) {
    notes.add("NeedlessRefusal");
  }
  // A heartbeat that names no entry relies on earlier requests by design.
  if (call.received?.prevLogIndex === undefined) return;
  if ((reply?.matchIndex ?? request.last) !== request.last) notes.add("AcknowledgedIndex");
  // By the paper, a follower commits no further than leaderCommit and the end of the request.
  const covered = followsOnLog ? Math.min(request.leaderCommit, request.last) : 0;
  const known = Math.max(covered, server.lastLogged.commitIndex ?? before.commitIndex);
  if ((call.state.commitIndex ?? 0) > known) notes.add("CommitIndexWithin");
}

/** Notes a commit index or a snapshot that the paper would not have. */
function noteIndexDifferences(taken: TakenCall): void {
  const { cluster, call, server } = taken;
  const { notes } = cluster;
  const { commitIndex, lastApplied, snapshotIndex = 0 } = call.state;
  const { lastLogged } = server;
  if (call.isRestart) {
    // By the paper, a restarted server knows only its snapshot to be committed. A message may show
    // more.
    if (call.received === null && (commitIndex ?? 0) > snapshotIndex)
      notes.add("StoredCommitIndex");
    return;
  }
  if (commitIndex !== undefined && commitIndex < (lastLogged.commitIndex ?? 0))
    notes.add("CommitIndexAfter");
  // A received snapshot may be ahead of the state machine. Only one that the server made is noted.
  const isCompacted =
    snapshotIndex > Math.max(lastLogged.snapshotIndex ?? 0, server.snapshotReceived);
  if (isCompacted && snapshotIndex > (lastApplied ?? snapshotIndex)) notes.add("MayCompact");
  if (server.role === "Leader") noteLeaderDifferences(taken);
}

/** Notes how a leader commits, and its matchIndex and nextIndex. */
function noteLeaderDifferences({ cluster: { notes }, call, server, before }: TakenCall): void {
  const { commitIndex, matchIndex, nextIndex } = call.state;
  const { lastLogged } = server;
  const commitsAsLeader = (commitIndex ?? 0) > before.commitIndex && before.role === "Leader";
  // `reachCommit` takes the spec on to an entry of this term, although the line stops before it.
  const specEndsInOwnTerm = server.termAt(server.commitIndex) === server.term;
  if (commitsAsLeader && specEndsInOwnTerm && server.termAt(commitIndex ?? 0) !== server.term)
    notes.add("EntryIsOfThisTerm");
  // The comparison is with earlier lines, because this call may have sent first and committed then.
  for (const { leaderCommit } of call.sent) {
    if (leaderCommit !== undefined && leaderCommit < (lastLogged.commitIndex ?? 0))
      notes.add("SmallerLeaderCommit");
  }
  // A new leader resets matchIndex, so only a decrease within one leadership counts.
  if (before.role === "Leader" && before.term === server.term) {
    matchIndex?.forEach((index, peer) => {
      if (index < (lastLogged.matchIndex?.get(peer) ?? 0)) notes.add("MatchIndexAfter");
    });
  }
  nextIndex?.forEach((index, peer) => {
    const isInRange = index > (matchIndex?.get(peer) ?? 0) && index <= server.lastIndex + 1;
    if (!isInRange && peer !== server.name) notes.add("NextIndexChoices");
  });
}
