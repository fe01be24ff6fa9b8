/**
 * Phase 5: what the server decides itself. It votes, becomes leader, appends entries and commits. A
 * step Claim… is a stuttering step: it lets the spec check a logged value.
 */
import type { Call, LoggedEntry, LoggedMessage, LoggedState } from "../../../read/handlers/call.ts";
import type { Server } from "../cluster.ts";
import { commitThrough, commitUpTo, reachCommit } from "../commits.ts";
import { isIdle } from "../idle-lines.ts";
import { propose } from "../logs.ts";
import { notePossibleVote } from "../past-terms.ts";
import { type Message, NOBODY, ServerView } from "../state.ts";
import { campaign, campaignAgain, lead, recordVote, voteInMessages } from "../terms.ts";
import { appendUnsentChange } from "../unlogged-logs.ts";

/**
 * Takes the steps of this phase. Each step needs the one before: a candidate has voted, a leader
 * has campaigned, and it commits only entries that it has appended and counted.
 *
 * @param ownEntries the entries of the line that no message brought
 * @throws LineFails
 */
export function decide(
  server: Server,
  call: Call,
  request: Message | null,
  ownEntries: readonly LoggedEntry[],
): void {
  vote(server, call, request);
  if (asksForVotes(server, call) || campaignsWithoutVote(server, call)) campaign(server);
  if (asksWithPresentLog(server, call)) campaignAgain(server);
  if (leads(server, call, ownEntries)) lead(server);
  claimVotes(server, call.state);
  if (server.role === "Leader") claimMatches(server, call.state);
  for (const entry of ownEntries) propose(server, entry, call);
  appendUnsentChange(server, call);
  claimCommit(server, call);
}

/**
 * Records the vote of the line. A line without votedFor may hide a vote that a later line sends.
 */
function vote(server: Server, call: Call, request: Message | null): void {
  recordVote(server, voteOf(server, call));
  if (call.state.votedFor !== undefined || call.received === null) return;
  if (request?.type === "Ask" && request.term === server.term)
    notePossibleVote(server, server.cluster.idOf(call.received.from), request);
}

function asksForVotes(server: Server, { sent }: Call): boolean {
  return sent.some(({ type, term }) => type === "RequestVoteRequest" && term === server.term);
}

/** Its timer begins a new term, and it records no vote. Its requests may leave much later, after a write. */
function campaignsWithoutVote({ term, lastLogged }: Server, call: Call): boolean {
  const { state, received, otherReceived, isRestart } = call;
  if (state.role !== "Candidate" || state.votedFor !== null) return false;
  return !received && !otherReceived && !isRestart && term > (lastLogged.currentTerm ?? term);
}

/** Whether it asks for votes, and not with a log that it had only when its election began. */
function asksWithPresentLog(server: Server, { sent }: Call): boolean {
  const ask = sent.find(({ type, term }) => type === "RequestVoteRequest" && term === server.term);
  const moment = ask && server.past.get(server.term)?.asCandidate;
  if (ask === undefined || moment === undefined) return false;

  const endsAsClaimed = (view: ServerView) =>
    ask.lastLogIndex === view.lastIndex && ask.lastLogTerm === view.termAt(view.lastIndex);
  // If both logs fit, the later election is better: only that one can still be won.
  return endsAsClaimed(server) || !endsAsClaimed(new ServerView(moment, server.id));
}

/** A candidate must have received each vote that it counts. */
function claimVotes(server: Server, { role, votesGranted }: LoggedState): void {
  if (role !== "Candidate" || server.role !== "Candidate") return;
  for (const voter of votesGranted ?? []) server.take("ClaimVote", server.cluster.idOf(voter));
}

/** A leader must have received an acknowledgement for each matchIndex that the line shows. */
function claimMatches(server: Server, { role = "Leader", matchIndex }: LoggedState): void {
  const loggedIndexes = role === "Leader" ? matchIndex : undefined;
  countAcksWithoutIndex(server, loggedIndexes);
  loggedIndexes?.forEach((index, name) => {
    const { id } = server.cluster.server(name);
    const isRepeated =
      index === server.lastLogged.matchIndex?.get(name) && index <= server.matchOf(id);
    if (id !== server.id && index > 0 && !isRepeated) server.take("ClaimMatch", id, index);
  });
}

/**
 * Counts the replies without an index. The logged matchIndex shows which acknowledgement each was.
 */
function countAcksWithoutIndex(server: Server, loggedIndexes: LoggedState["matchIndex"]): void {
  server.heard.acksWithoutIndex.forEach((highest, peer) => {
    const index = loggedIndexes?.get(server.cluster.nameOf(peer) ?? "") ?? highest.index;
    if (index <= server.matchOf(peer)) return;
    const { acksWithoutIndex } = server.inbox.route("AppendEntriesResponse", peer, server.term);
    // Use the reply that has exactly the logged index, so that the leader is credited with no more.
    // If the index is above `highest`, that one is counted, and ClaimMatch then rejects the line.
    const exact =
      index < highest.index && acksWithoutIndex !== undefined
        ? acksWithoutIndex.get(index)
        : highest;
    if (exact === undefined) server.cluster.notes.add("MatchIndexOfNoReply");
    server.use("CountAck", exact ?? highest);
  });
}

/**
 * The spec must know as committed all that the line calls committed: by commitIndex, or by a
 * snapshot. Without commitIndex, a leader commits only if a message of the line needs that.
 */
function claimCommit(server: Server, call: Call): void {
  const { state, sent } = call;
  const { commitIndex, snapshotIndex = 0 } = state;
  // An idle line without commitIndex does not undo what the lines before it have logged.
  const isOnlyLeftOut =
    isIdle(call) && server.lastLogged.commitIndex !== undefined && !call.isRestart;
  if (commitIndex !== undefined || !isOnlyLeftOut)
    server.omitsCommitIndex = commitIndex === undefined;
  // Three cases follow. An unlogged index rises only for a message that omits it too. A higher
  // index than the spec's needs steps. Any other is only checked, unless the last line had the
  // same.
  if (commitIndex === undefined) {
    if (sent.some(omitsCommit)) commitUpTo(server, server.lastIndex);
  } else if (commitIndex > server.commitIndex) reachCommit(server, commitIndex);
  else if (commitIndex !== server.lastLogged.commitIndex) server.take("ClaimCommit", commitIndex);
  if (snapshotIndex <= server.commitIndex) return;
  // A leader may have committed its snapshot without showing that. If it cannot, ClaimCommit fails.
  commitThrough(server, snapshotIndex);
  server.take("ClaimCommit", snapshotIndex);
}

/** Whether the receiver is credited with all that the sender may have committed. */
function omitsCommit({ type, leaderCommit, lastIncludedIndex }: LoggedMessage): boolean {
  if (type === "InstallSnapshotRequest") return lastIncludedIndex === undefined;
  return type === "AppendEntriesRequest" && leaderCommit === undefined;
}

/**
 * The id of the server that has the vote after this call. Without votedFor, the messages or the
 * role show it.
 */
function voteOf(server: Server, call: Call): number {
  const { votedFor, role = "Follower", currentTerm } = call.state;
  if (votedFor !== undefined) return votedFor === null ? NOBODY : server.cluster.idOf(votedFor);
  // Without currentTerm, a candidate may be in a later term than the spec's. Its role then shows no
  // vote in this one.
  const isForItself = role === "Leader" || (role === "Candidate" && currentTerm !== undefined);
  const inMessages = voteInMessages(server, call);
  return inMessages === NOBODY && isForItself ? server.id : inMessages;
}

/**
 * Whether the server must lead after this call. Without a role in the line, a candidate or a former
 * leader leads once it does what only leaders do. False does not make a leader step down.
 */
function leads(server: Server, { state, sent }: Call, ownEntries: readonly LoggedEntry[]): boolean {
  if (state.role !== undefined) return state.role === "Leader";
  // It has led this term and still has that log. That is guessed only if no line has logged a role.
  const mayResume =
    server.lastLogged.role === undefined && server.hasLed && server.holds("HasWholeLog");
  if (server.role !== "Candidate" && !mayResume) return false;
  const replicates = sent.some(
    (it) => it.type === "AppendEntriesRequest" && it.term === server.term,
  );
  return ownEntries.length > 0 || replicates;
}
