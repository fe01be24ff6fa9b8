/** Finds where a call that SafeRaft allows differs from the paper. */
import type { Call } from "../handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import { type Message, NOBODY, type ServerView } from "./state.ts";

/** A call whose steps were taken. `s.shown` still has the values of the earlier lines. */
export interface TakenCall {
  readonly cluster: Cluster;
  readonly call: Call;
  readonly s: Server;
  readonly before: ServerView;
  readonly request: Message | null;
  /** How many entries of the log the call has left as they were. */
  readonly kept: number;
}

export function noteDifferences(taken: TakenCall): void {
  noteElectionDifferences(taken);
  noteReplicationDifferences(taken);
  noteIndexDifferences(taken);
}

function noteElectionDifferences({ cluster, call, s, before, request }: TakenCall): void {
  const { notes } = cluster;
  const { received, sent, state, isRestart } = call;
  if (received !== null && received.term > s.term && sent.length > 0) notes.add("TermIsLarger");
  // After a line without its term, the mapping guesses an election that no line need show.
  const showsElection =
    (state.role ?? "Follower") !== "Follower" ||
    sent.some((it) => it.type === "RequestVoteRequest");
  if (showsElection && s.campaigned > before.campaigned && s.vote !== s.id)
    notes.add("LeaderVotedForItself");
  else if (!isRestart && s.vote !== s.id) {
    const isNewTerm = s.term > before.term;
    const heardTerm = (received ?? call.otherReceived)?.term;
    if (isNewTerm && heardTerm !== s.term) notes.add("TermWithoutElection");
    const isNewVote = s.vote !== NOBODY && (isNewTerm || s.vote !== before.vote);
    if (isNewVote && !s.heard.asks.has(s.vote)) notes.add("VoteInLargerTerm");
    if (isNewTerm && state.role === "Candidate") notes.add("RoleInLargerTerm");
  }
  const isAdopted = !isRestart && s.term > before.term && received?.term === s.term;
  if (isAdopted && s.vote === s.id) notes.add("VoteInLargerTerm");
  if (request === null || request.term !== s.term) return;
  if (request.type === "Entries" && state.role === "Candidate" && sent.length > 0)
    notes.add("RoleUnderLeader");
  if (request.type !== "Ask" || !sent.some(({ voteGranted }) => voteGranted === false)) return;
  const isFree = s.vote === NOBODY || cluster.nameOf(s.vote) === received?.from;
  if (isFree && s.holds("LogIsUpToDate", request.value)) notes.add("NeedlessVoteRefusal");
}

function noteReplicationDifferences({
  cluster: { notes, allowed },
  call,
  s,
  before,
  request,
  kept,
}: TakenCall): void {
  const isRequest = request?.type === "Entries" && request.term === s.term;
  const follows = isRequest && before.termAt(request.index) === request.indexTerm;
  // These notes say that the loss was safe. Behind an allowed rule, nothing shows that.
  if (kept < before.lastIndex && kept === s.lastIndex && !allowed.isLineWaived) {
    const cause = isRequest && !follows ? "CutsAtRefusal" : "EntriesAgree";
    notes.add(call.isRestart ? "RecoveredLog" : cause);
  }
  if (!isRequest || call.isRestart) return;
  const reply = call.sent.find(({ type }) => type === "AppendEntriesResponse");
  if (reply?.success === false && follows && request.index >= (s.shown.snapshotIndex ?? 0)) {
    notes.add("NeedlessRefusal");
  }
  // A heartbeat that names no entry relies on earlier requests by design.
  if (call.received?.prevLogIndex === undefined) return;
  if ((reply?.matchIndex ?? request.last) !== request.last) notes.add("AcknowledgedIndex");
  const covered = follows ? Math.min(request.leaderCommit, request.last) : 0;
  const known = Math.max(covered, s.shown.commitIndex ?? before.commitIndex);
  if ((call.state.commitIndex ?? 0) > known) notes.add("CommitIndexWithin");
}

function noteIndexDifferences({ cluster: { notes }, call, s, before }: TakenCall): void {
  const { commitIndex, lastApplied, snapshotIndex = 0, matchIndex, nextIndex } = call.state;
  const { shown } = s;
  if (call.isRestart) {
    if (call.received === null && (commitIndex ?? 0) > snapshotIndex)
      notes.add("StoredCommitIndex");
    return;
  }
  if (commitIndex !== undefined && commitIndex < (shown.commitIndex ?? 0))
    notes.add("CommitIndexAfter");
  const isCompacted = snapshotIndex > Math.max(shown.snapshotIndex ?? 0, s.snapshotReceived);
  if (isCompacted && snapshotIndex > (lastApplied ?? snapshotIndex)) notes.add("MayCompact");
  if (s.role !== "Leader") return;
  const hasCounted = (commitIndex ?? 0) > before.commitIndex && before.role === "Leader";
  const hasOwn = s.termAt(s.commitIndex) === s.term;
  if (hasCounted && hasOwn && s.termAt(commitIndex ?? 0) !== s.term) notes.add("EntryIsOfThisTerm");
  for (const { leaderCommit } of call.sent) {
    if (leaderCommit !== undefined && leaderCommit < (shown.commitIndex ?? 0))
      notes.add("SmallerLeaderCommit");
  }
  if (before.role === "Leader" && before.term === s.term) {
    matchIndex?.forEach((index, peer) => {
      if (index < (shown.matchIndex?.get(peer) ?? 0)) notes.add("MatchIndexAfter");
    });
  }
  nextIndex?.forEach((index, peer) => {
    const isChoice = index > (matchIndex?.get(peer) ?? 0) && index <= s.lastIndex + 1;
    if (!isChoice && peer !== s.name) notes.add("NextIndexChoices");
  });
}
