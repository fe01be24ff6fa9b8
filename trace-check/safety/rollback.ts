/** A crash rolls back what had not reached the disk: a term, a vote, or a truncation of the log. */
import type { Call } from "../handlers/call.ts";
import { ReceivedInTerm, type Server } from "./cluster.ts";
import { lowestStoredTerm } from "./hidden-terms.ts";
import { shownEnd } from "./logs.ts";
import { learnCommits } from "./receiving.ts";
import type { Moment } from "./spec.ts";
import { type Message, NOBODY, ServerView } from "./state.ts";
import { stepDown } from "./terms.ts";

/** The last moment at which a server had an entry that it has removed since. */
export function formerLog(s: Server, index: number, term: number | undefined): Moment | undefined {
  return s.cluster.spec.beforeTruncations(s.id).findLast((moment) => {
    const former = new ServerView(moment, s.id);
    const found = former.termAt(index);
    return found !== undefined && found === (term ?? found) && former.term <= s.term;
  });
}

/**
 * Restores the log that the server had at that moment.
 *
 * @throws LineFails if this breaks a promise
 */
export function recoverLog(s: Server, moment: Moment): void {
  const former = new ServerView(moment, s.id);
  let kept = Math.min(s.lastIndex, former.lastIndex);
  while (former.termAt(kept) !== s.termAt(kept)) kept--;
  stepDown(s, kept);
  if (kept < s.lastIndex) s.take("Drop", kept);
  s.use("RecoverLog", s.cluster.spec.sendAt(moment, "StoreLog", s.id, []) as Message);
  s.cluster.notes.add("TruncationUndone");
}

/**
 * Rolls back the term or the vote, if this line shows that the last restart lost it. The line of
 * the restart itself may leave both out. A value that a message has shown is not rolled back, so a
 * later step fails.
 *
 * @throws LineFails
 */
export function rollBack(s: Server, call: Call): void {
  const { recovery } = s;
  if (recovery === null || s.term > recovery.term) {
    s.recovery = null;
    return;
  }
  const shown = call.state.currentTerm ?? (call.isRestart ? lowestStoredTerm(s, call) : s.term);
  const term = recovery.isTermKnown ? s.term : shown;
  if (term < s.term && term >= s.shownTerm) rollBackTerm(s, call, term);
  else if (term === s.term && !recovery.isVoteKnown && hasLostVote(s, call)) {
    revertToTerm(s, term);
    s.cluster.notes.add("RecoveredVotedFor");
  }
  recovery.term = s.term;
  recovery.isTermKnown ||= call.state.currentTerm !== undefined;
  recovery.isVoteKnown ||= call.state.votedFor !== undefined;
}

function hasLostVote(s: Server, { state, sent }: Call): boolean {
  if (s.vote === NOBODY || s.isVoteShown) return false;
  const granted = sent.find(({ term, voteGranted }) => voteGranted === true && term === s.term);
  const name = state.votedFor === undefined ? granted?.to : state.votedFor;
  if (name === undefined) return false;
  const vote = name === null ? NOBODY : s.cluster.idOf(name);
  return vote !== s.vote && vote !== s.heard.leader?.from;
}

function rollBackTerm(s: Server, { state, sent }: Call, term: number): void {
  // The first call after the restart may begin an election. Then the disk had the term before.
  const asks = sent.some(({ type }) => type === "RequestVoteRequest");
  const isNewElection = (asks || state.role === "Candidate") && term > s.shownTerm;
  const stored = isNewElection ? term - 1 : term;
  const past = s.past.get(stored);
  const lastTerm = state.log?.entries.at(-1)?.term ?? state.lastLogTerm ?? 0;
  // Otherwise the entries reached the disk before their term did, and they stay.
  if (state.currentTerm !== undefined && lastTerm <= stored) {
    const isHidden = shownEnd(state) === undefined;
    if (isHidden && past?.end !== undefined && hasRemovedEntries(s, past.end))
      recoverLog(s, past.end);
    dropLaterEntries(s, stored);
  }
  revertToTerm(s, stored);
  restoreReceived(s);
  if (state.currentTerm !== undefined) s.cluster.notes.add("RecoveredCurrentTerm");
}

/**
 * Lowers a term that no restart may take back. The spec refuses that, unless the rule is allowed.
 * Later lines are then judged as after any other lost term.
 *
 * @throws LineFails
 */
export function loseTerm(s: Server, term: number): void {
  if (s.role === "Leader") stepDown(s);
  s.take("RaiseTerm", term);
  const kept = s.past.get(term)?.asCandidate === undefined ? Math.max(0, term - 1) : term;
  s.keepsCampaignsUpTo = Math.min(s.keepsCampaignsUpTo, kept);
  forgetLostTerms(s);
  restoreReceived(s);
}

/** Restores what the server had received when it left the term to which it has returned. */
function restoreReceived(s: Server): void {
  const past = s.past.get(s.term);
  s.heard = past?.heard ?? new ReceivedInTerm();
  s.heard.owed.clear();
  s.early = [];
  if ((s.highestCommitRequest?.term ?? 0) > s.term) s.highestCommitRequest = null;
  if (past?.end !== undefined) restoreAgreed(s, new ServerView(past.end, s.id));
}

function hasRemovedEntries(s: Server, since: Moment): boolean {
  const former = new ServerView(since, s.id);
  return s.termAt(former.lastIndex) !== former.termAt(former.lastIndex);
}

function dropLaterEntries(s: Server, term: number): void {
  let kept = s.lastIndex;
  while ((s.termAt(kept) ?? 0) > term) kept--;
  if (kept === s.lastIndex) return;
  stepDown(s, kept);
  s.take("Drop", kept);
}

function revertToTerm(s: Server, term: number): void {
  let commitIndex = s.commitIndex;
  while (!s.cluster.spec.holds("WasCommittedBy", commitIndex, term)) commitIndex--;
  s.take("TakeBack", term, commitIndex);
  forgetLostTerms(s);
}

/** Messages that the server could have sent in the lost terms must not be accepted later. */
function forgetLostTerms(s: Server): void {
  for (const [term, past] of s.past) {
    if (term > s.term) s.past.delete(term);
    else if (term === s.term) {
      past.asVoter = undefined;
      past.asked = undefined;
    }
  }
}

/**
 * Restores how much of the leader's log the server had matched when it left this term. Later
 * heartbeats rely on that.
 */
function restoreAgreed(s: Server, former: ServerView): void {
  const agreed = Math.min(former.agreed, s.lastIndex);
  if (agreed === 0) return;
  for (const request of s.inbox.between(s.term, s.term)) {
    if (request.type !== "Entries" || agreed < request.index || agreed > request.last) continue;
    if (request.termAt(agreed) !== s.termAt(agreed)) continue;
    s.use("Agree", request, agreed);
    break;
  }
  learnCommits(s);
}
