/**
 * Phase 1: what a crash has done before the call. A process can be killed after it stored entries
 * and before it logged the call. A crash also rolls back what had not reached the disk: a term, a
 * vote, or a truncation of the log.
 */
import { type Call, loggedLastTerm } from "../../../read/handlers/call.ts";
import type { Server } from "../cluster.ts";
import { ReceivedInTerm } from "../cluster.ts";
import { learnCommits } from "../commits.ts";
import { hear } from "../hearing.ts";
import { followLog, loggedLastIndex, propose, recoverLog } from "../logs.ts";
import type { Moment } from "../spec.ts";
import { NOBODY, ServerView } from "../state.ts";
import { lead, raiseTerm, stepDown } from "../terms.ts";
import {
  formerLog,
  type LastEntry,
  mayBeOwnEntry,
  unloggedEntry,
  unloggedReceipts,
} from "../unlogged-calls.ts";
import { appendUnsentEntries, limitCommitBeforeRestart } from "../unlogged-logs.ts";
import { lowestStoredTerm } from "../unlogged-terms.ts";

/** Gives the server the term, the vote and the log that it found on its disk. @throws LineFails */
export function recover(server: Server, call: Call): void {
  if (call.isRestart) restart(server, call);
  else if (server.recovery !== null) rollBack(server, call);
  const { currentTerm } = call.state;
  if (currentTerm !== undefined && currentTerm < server.term) loseTerm(server, currentTerm);
}

/** The steps of an unlogged last call, and those of the crash. @throws LineFails */
function restart(server: Server, call: Call): void {
  const entry = unloggedEntry(server, call);
  if (entry !== null) explainEntry(server, call, entry);
  appendUnsentEntries(server, call, { mayResume: true });
  if (server.role === "Leader")
    stepDown(server, loggedLastIndex(call.state) ?? limitCommitBeforeRestart(server, call));
  server.hasRestarted = true;
  server.recovery = { term: server.term, isTermKnown: false, isVoteKnown: false };
  rollBack(server, call);
  server.heard.owed.clear();
}

/** An unexpected entry comes from a truncation that the crash undid, or from an unlogged call. */
function explainEntry(server: Server, call: Call, { index, term }: LastEntry): void {
  const needsNoMessage =
    !mayBeOwnEntry(server, term) && unloggedReceipts(server, call)?.length === 0;
  const former = needsNoMessage ? formerLog(server, index, term) : undefined;
  if (former !== undefined) recoverLog(server, former);
  else storeUnlogged(server, call, index, term);
}

/**
 * Takes the steps of the call that stored entries and was killed before it was logged. It has
 * received them, or has appended them as a leader. If neither can be, no step is taken, and a later
 * phase fails.
 */
function storeUnlogged(
  server: Server,
  call: Call,
  lastLogIndex: number,
  lastLogTerm?: number,
): void {
  const messages = unloggedReceipts(server, call) ?? [];
  // The messages are all of one term.
  raiseTerm(server, messages[0]?.term ?? server.term);
  for (const message of messages) hear(server, message, NOBODY);
  const isOfTerm = server.role !== "Follower" && (lastLogTerm ?? server.term) === server.term;
  // Without messages, the server has appended the entries itself. With only votes, it has won its
  // election first.
  const isOwn = isOfTerm && messages.every(({ type }) => type === "Vote");
  if (!isOwn && messages.length === 0) return;
  // Build the line that the killed call would have logged. Entries after `lastLogIndex` come from
  // the request of the present call, so they are cut off.
  const { log: all, snapshotIndex } = call.state;
  const log = all && {
    ...all,
    entries: all.entries.filter((_, at) => all.from + at <= lastLogIndex),
  };
  const state = { log, lastLogIndex, lastLogTerm, snapshotIndex };
  const noRequest = null;
  const own = followLog(server, { ...call, sent: [], state }, noRequest);
  if (isOwn) lead(server);
  for (const each of own) propose(server, each, call);
  learnCommits(server);
}

/**
 * Rolls back the term or the vote, if this line shows that the last restart lost it. The line of
 * the restart itself may leave both out. A value that a message has shown is not rolled back, so a
 * later step fails.
 *
 * @throws LineFails
 */
function rollBack(server: Server, call: Call): void {
  const { recovery } = server;
  // In a later term, it no longer matters which term and vote the disk had.
  if (recovery === null || server.term > recovery.term) {
    server.recovery = null;
    return;
  }
  const loggedTerm =
    call.state.currentTerm ?? (call.isRestart ? lowestStoredTerm(server, call) : server.term);
  // Only the first line with currentTerm can show a lost term. `recover` gives a later decrease,
  // and one below `shownTerm`, to `loseTerm`.
  const term = recovery.isTermKnown ? server.term : loggedTerm;
  if (term < server.term && term >= server.shownTerm) rollBackTerm(server, call, term);
  else if (term === server.term && !recovery.isVoteKnown && hasLostVote(server, call)) {
    // The term stays, and the step takes back only the vote.
    revertToTerm(server, term);
    server.cluster.notes.add("RecoveredVotedFor");
  }
  recovery.term = server.term;
  recovery.isTermKnown ||= call.state.currentTerm !== undefined;
  recovery.isVoteKnown ||= call.state.votedFor !== undefined;
}

/**
 * Whether the line shows another vote than the spec has, and no message has made that vote public.
 */
function hasLostVote(server: Server, { state, sent }: Call): boolean {
  if (server.vote === NOBODY || server.isVoteShown) return false;
  const granted = sent.find(
    ({ term, voteGranted }) => voteGranted === true && term === server.term,
  );
  // Null is a logged value: the server has no vote. Undefined means that the line shows nothing.
  const name = state.votedFor === undefined ? granted?.to : state.votedFor;
  if (name === undefined) return false;
  const vote = name === null ? NOBODY : server.cluster.idOf(name);
  // Some programs write the leader of the term into votedFor. That is not a new vote.
  return vote !== server.vote && vote !== server.heard.leader?.from;
}

/** Returns to an earlier term that the disk had, and to the log of that term. */
function rollBackTerm(server: Server, { state, sent }: Call, term: number): void {
  // The first call after the restart may begin an election. Then the disk had the term before.
  const asks = sent.some(({ type }) => type === "RequestVoteRequest");
  const isNewElection = (asks || state.role === "Candidate") && term > server.shownTerm;
  const stored = isNewElection ? term - 1 : term;
  const past = server.past.get(stored);
  const lastTerm = loggedLastTerm(state) ?? 0;
  // Otherwise the entries reached the disk before their term did, and they stay.
  if (state.currentTerm !== undefined && lastTerm <= stored) {
    const isLogOmitted = loggedLastIndex(state) === undefined;
    if (isLogOmitted && past?.end !== undefined && hasRemovedEntries(server, past.end))
      recoverLog(server, past.end);
    dropLaterEntries(server, stored);
  }
  revertToTerm(server, stored);
  restoreReceived(server);
  if (state.currentTerm !== undefined) server.cluster.notes.add("RecoveredCurrentTerm");
}

/**
 * Lowers a term that no restart may take back. That fails, unless the rule is allowed.
 * Later lines are then checked as after any other lost term.
 *
 * @throws LineFails
 */
function loseTerm(server: Server, term: number): void {
  if (server.role === "Leader") stepDown(server);
  server.take("RaiseTerm", term);
  // If it has not campaigned in this term, it may still do so.
  const kept = server.past.get(term)?.asCandidate === undefined ? Math.max(0, term - 1) : term;
  server.keepsCampaignsUpTo = Math.min(server.keepsCampaignsUpTo, kept);
  forgetLostTerms(server);
  restoreReceived(server);
}

/** Restores what the server had received when it left the term to which it has returned. */
function restoreReceived(server: Server): void {
  const past = server.past.get(server.term);
  server.heard = past?.heard ?? new ReceivedInTerm();
  server.heard.owed.clear();
  server.early = [];
  if ((server.highestCommitRequest?.term ?? 0) > server.term) server.highestCommitRequest = null;
  if (past?.end !== undefined) restoreAgreed(server, new ServerView(past.end, server.id));
}

function hasRemovedEntries(server: Server, since: Moment): boolean {
  const former = new ServerView(since, server.id);
  return server.termAt(former.lastIndex) !== former.termAt(former.lastIndex);
}

/** Removes the entries of terms after this one. */
function dropLaterEntries(server: Server, term: number): void {
  let kept = server.lastIndex;
  while ((server.termAt(kept) ?? 0) > term) kept--;
  if (kept === server.lastIndex) return;
  stepDown(server, kept);
  server.take("Drop", kept);
}

/** Takes the step TakeBack. The server also forgets the commits that only later terms have made. */
function revertToTerm(server: Server, term: number): void {
  let commitIndex = server.commitIndex;
  while (!server.cluster.spec.holds("WasCommittedBy", commitIndex, term)) commitIndex--;
  server.take("TakeBack", term, commitIndex);

  // TakeBack counts a lost election as one of the stored term. But the search has only chosen it.
  const lastCampaign = server.past.get(term)?.asCandidate ? term : Math.max(0, term - 1);
  for (const [lost, { asCandidate, hasAsked }] of server.past)
    if (lost > term && asCandidate && !hasAsked && !server.hasLed)
      server.cluster.spec.withdrawCampaign(asCandidate, server.id, lastCampaign);
  forgetLostTerms(server);
}

/** Messages that the server could have sent in the lost terms must not be accepted later. */
function forgetLostTerms(server: Server): void {
  for (const [term, past] of server.past) {
    if (term > server.term) server.past.delete(term);
    else if (term === server.term) {
      past.asVoter = undefined;
      past.asked = undefined;
    }
  }
}

/**
 * Restores how much of the leader's log the server had matched when it left this term. Later
 * heartbeats rely on that.
 */
function restoreAgreed(server: Server, former: ServerView): void {
  const agreed = Math.min(former.agreed, server.lastIndex);
  if (agreed === 0) return;
  // Agree needs a request of this term as evidence: one that covers the index, with the same term
  // there. Without one, nothing is restored. One that was only sent would need an assumption.
  for (const request of [
    server.heard.agreedBy,
    ...server.inbox.between(server.term, server.term),
  ]) {
    if (request?.type !== "Entries" || agreed < request.index || agreed > request.last) continue;
    if (request.termAt(agreed) !== server.termAt(agreed)) continue;
    server.use("Agree", request, agreed);
    break;
  }
  learnCommits(server);
}
