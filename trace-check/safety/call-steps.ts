/**
 * Maps a call to steps of SafeRaft, always in the same order. No step is undone. The mapping
 * chooses steps and compares values: what is allowed is in the spec.
 */
import type { Call, LoggedEntry, LoggedMessage, LoggedState } from "../handlers/call.ts";
import { apply, unapply } from "./applying.ts";
import type { Server } from "./cluster.ts";
import { commitThrough, commitUpTo, reachCommit } from "./commits.ts";
import { mismatch } from "./faults.ts";
import { isTermUnknown, lowestTerm, passHiddenTerms, withoutVotes } from "./hidden-terms.ts";
import { isIdle, repeatsOnly } from "./idle-lines.ts";
import { followLog, propose } from "./logs.ts";
import { receiveOther, sendOthers } from "./other-messages.ts";
import { notePossibleVote } from "./past-terms.ts";
import { learnCommits, receive } from "./receiving.ts";
import { restart } from "./restarts.ts";
import { loseTerm, rollBack } from "./rollback.ts";
import { send } from "./sending.ts";
import { type Message, NOBODY } from "./state.ts";
import { campaign, lead, raiseTerm, recordVote, stepDown } from "./terms.ts";
import type { Sent } from "./wire.ts";

/**
 * @param found the received message, if it was looked up already
 * @returns the received message in the spec
 * @throws LineFails
 */
export function takeSteps(s: Server, logged: Call, found: Sent | undefined): Message | null {
  if (s.recovery === null && repeatsOnly(s, logged)) return null;
  const hidesTerm = isTermUnknown(s, logged);
  const call = hidesTerm ? withoutVotes(logged) : logged;
  const { state, received, sent } = call;
  if (call.isRestart) restart(s, call);
  else if (s.recovery !== null) rollBack(s, call);
  if (state.currentTerm !== undefined && state.currentTerm < s.term) loseTerm(s, state.currentTerm);
  if (received !== null && received.to !== s.name) {
    mismatch({ name: "received", part: "to", expected: s.name, actual: received.to });
  }
  const request = received === null ? null : receive(s, call, found);
  receiveOther(s, call);
  const term = state.currentTerm ?? lowestTerm(s, call);

  unapply(s, call);
  // A leader may append and commit, and then learn of a later term.
  if (term > s.term && s.role === "Leader") {
    const { from = 1, entries = [] } = state.log ?? {};
    const next = () => entries[s.lastIndex + 1 - from];
    const prevLogIndex = request?.type === "Entries" ? request.index : Number.POSITIVE_INFINITY;
    while (s.lastIndex < prevLogIndex && next()?.term === s.term)
      propose(s, next() as LoggedEntry, call);
    commitUpTo(s, state.commitIndex ?? 0);
  }
  if (s.hidesTerm) passHiddenTerms(s, request === null ? term : Math.min(term, request.term));
  // The call may handle its message, and then move to a later term.
  if (request !== null && request.term >= s.term && request.term < term) {
    raiseTerm(s, request.term);
    if (request.type === "Entries") followLog(s, call, request);
    learnCommits(s);
    recordVote(s, voteInMessages(s, call));
  }

  if (s.hidesTerm) passHiddenTerms(s, term);
  raiseTerm(s, term);
  s.hidesTerm = hidesTerm;
  const mayBeCandidate = (state.role ?? "Candidate") === "Candidate";
  s.mayHaveCampaigned = s.hidesTerm && (s.mayHaveCampaigned || mayBeCandidate);
  learnCommits(s);
  const ownEntries = followLog(s, call, request);
  learnCommits(s);

  recordVote(s, voteOf(s, call));
  if (state.votedFor === undefined && request?.type === "Ask" && request.term === term)
    notePossibleVote(s, s.cluster.idOf(received?.from as string), request);
  if (sent.some((each) => each.type === "RequestVoteRequest" && each.term === term)) campaign(s);
  if (leads(s, call, ownEntries)) lead(s);
  claimCounts(s, state);
  for (const entry of ownEntries) propose(s, entry, call);
  claimCommit(s, call);
  for (const message of sent) send(s, message, call, request);
  sendOthers(s, call);
  apply(s, call);
  compareEnds(s, state);
  if (s.role === "Leader" && (state.role ?? "Leader") !== "Leader") stepDown(s);
  return request;
}

function voteOf(s: Server, call: Call): number {
  const { votedFor, role = "Follower", currentTerm } = call.state;
  if (votedFor !== undefined) return votedFor === null ? NOBODY : s.cluster.idOf(votedFor);
  const isForItself = role === "Leader" || (role === "Candidate" && currentTerm !== undefined);
  return voteInMessages(s, call) || (isForItself ? s.id : NOBODY);
}

function voteInMessages(s: Server, { sent }: Call): number {
  if (s.vote !== NOBODY) return s.vote;
  for (const { type, term, to, voteGranted } of sent) {
    if (term !== s.term) continue;
    if (type === "RequestVoteRequest") return s.id;
    if (voteGranted === true) return s.cluster.idOf(to);
  }
  return NOBODY;
}

/** Without a role in the line, a candidate or a former leader leads once it does what only leaders do. */
function leads(s: Server, { state, sent }: Call, ownEntries: readonly LoggedEntry[]): boolean {
  if (state.role !== undefined) return state.role === "Leader";
  const mayResume = s.shown.role === undefined && s.hasLed && s.holds("HasWholeLog");
  if (s.role !== "Candidate" && !mayResume) return false;
  const replicates = sent.some((it) => it.type === "AppendEntriesRequest" && it.term === s.term);
  return ownEntries.length > 0 || replicates;
}

function claimCounts(s: Server, state: LoggedState): void {
  if (state.role === "Candidate" && s.role === "Candidate") {
    for (const voter of state.votesGranted ?? []) s.take("ClaimVote", s.cluster.idOf(voter));
  }
  if (s.role !== "Leader") return;
  const shown = (state.role ?? "Leader") === "Leader" ? state.matchIndex : undefined;
  s.heard.bareAcks.forEach((highest, peer) => {
    const index = shown?.get(s.cluster.nameOf(peer) ?? "") ?? highest.index;
    if (index <= (s.matches[peer - 1] ?? 0)) return;
    const { bareAcks } = s.inbox.route("AppendEntriesResponse", peer, s.term);
    const exact = index < highest.index && bareAcks !== undefined ? bareAcks.get(index) : highest;
    if (exact === undefined) s.cluster.notes.add("MatchIndexOfNoReply");
    s.use("CountAck", exact ?? highest);
  });
  shown?.forEach((index, name) => {
    const { id } = s.cluster.server(name);
    const isRepeated = index === s.shown.matchIndex?.get(name) && index <= (s.matches[id - 1] ?? 0);
    if (id !== s.id && index > 0 && !isRepeated) s.take("ClaimMatch", id, index);
  });
}

/** Whether the receiver is credited with all that the sender may have committed. */
function hidesCommit({ type, leaderCommit, lastIncludedIndex }: LoggedMessage): boolean {
  if (type === "InstallSnapshotRequest") return lastIncludedIndex === undefined;
  return type === "AppendEntriesRequest" && leaderCommit === undefined;
}

function claimCommit(s: Server, call: Call): void {
  const { state, sent } = call;
  const { commitIndex, snapshotIndex = 0 } = state;
  const isOnlyLeftOut = isIdle(call) && s.shown.commitIndex !== undefined && !call.isRestart;
  if (commitIndex !== undefined || !isOnlyLeftOut) s.hidesCommitIndex = commitIndex === undefined;
  if (commitIndex === undefined) {
    if (sent.some(hidesCommit)) commitUpTo(s, s.lastIndex);
  } else if (commitIndex > s.commitIndex) reachCommit(s, commitIndex);
  else if (commitIndex !== s.shown.commitIndex) s.take("ClaimCommit", commitIndex);
  if (snapshotIndex <= s.commitIndex) return;
  commitThrough(s, snapshotIndex);
  s.take("ClaimCommit", snapshotIndex);
}

function compareEnds(s: Server, state: LoggedState): void {
  const { lastLogIndex, lastLogTerm, snapshotIndex = 0, snapshotTerm } = state;
  // Some programs say 0 for the end of a log that a snapshot has emptied.
  if (lastLogIndex === undefined || lastLogIndex >= snapshotIndex) {
    compare("lastLogIndex", s.lastIndex, lastLogIndex);
    compare("lastLogTerm", s.termAt(s.lastIndex), lastLogTerm);
  } else s.cluster.harmless.add("ends");
  if (snapshotIndex > 0) compare("snapshotTerm", s.termAt(snapshotIndex), snapshotTerm);
}

function compare(name: string, expected: number | undefined, actual: number | undefined): void {
  if (actual === undefined || actual === expected) return;
  mismatch({ name, part: name, expected: expected ?? null, actual });
}
