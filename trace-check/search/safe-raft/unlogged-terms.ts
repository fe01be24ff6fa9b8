/**
 * Handles lines without currentTerm. The spec then has the lowest term that the server can be in.
 * The real term may be higher: the server may ignore a RequestVote, or send a message
 * several terms later.
 */
import { type Call, type LoggedMessage, loggedLastTerm } from "../../read/handlers/call.ts";
import type { Server } from "./cluster.ts";
import { loggedLastIndex } from "./logs.ts";
import { MAX_PAST_TERMS, notePossibleVote } from "./past-terms.ts";
import { campaign, raiseTerm } from "./terms.ts";

/**
 * Whether the server may be in a higher term than the lowest possible. A line may also just leave
 * out an unchanged value.
 */
export function isTermUnknown(server: Server, call: Call): boolean {
  const { state, received, otherReceived, isRestart } = call;
  const { currentTerm, votedFor, role } = state;
  // A leader's term shows in its election.
  if (currentTerm !== undefined || role === "Leader") return false;
  if (server.omitsTerm || (isRestart && server.term > server.shownTerm)) return true;
  // The server may have adopted the term of such a message, or ignored it.
  if (received?.type === "PreVote" || otherReceived !== undefined) return true;
  if (received?.type === "RequestVoteRequest" && received.term > server.term) return true;
  // It may have begun an election that no message shows yet.
  if (role !== undefined) return role === "Candidate";
  return votedFor === undefined || votedFor === server.name;
}

/**
 * Removes the votes from a call: without their term they mean nothing. The messages show each vote
 * that counts.
 */
export function withoutVotes(call: Call): Call {
  return { ...call, state: { ...call.state, votedFor: undefined, votesGranted: undefined } };
}

function mayBeIgnored({ type }: LoggedMessage): boolean {
  return type === "PreVote" || type === "RequestVoteRequest";
}

/** Whether a message rejects a RequestVote with that request's term. Its server need not be in it. */
function repeatsCandidateTerm({ voteGranted, term }: LoggedMessage, received: Call["received"]) {
  return voteGranted === false && received?.type === "RequestVoteRequest" && received.term === term;
}

/** Remembers a candidate's term that the server may have adopted. A logged term ends that doubt. */
export function noteRepeatedTerm(server: Server, { state, received, sent }: Call): void {
  if (state.currentTerm !== undefined) server.repeatedTerm = 0;
  else if (sent.some((it) => repeatsCandidateTerm(it, received)))
    server.repeatedTerm = Math.max(server.repeatedTerm, received?.term ?? 0);
}

/** The lowest term that the server can be in after this call. */
export function lowestTerm(server: Server, { state, received, sent, isRestart }: Call): number {
  let term = Math.max(server.term, received === null || mayBeIgnored(received) ? 0 : received.term);
  for (const message of sent) {
    // By the paper, each reply has its server's term. A strict check allows nothing else.
    const mayRepeat = !server.cluster.isStrict && repeatsCandidateTerm(message, received);
    if (message.type !== "PreVote" && !mayRepeat) term = Math.max(term, message.term);
  }
  // A log that has grown without a restart has no entry of a later term than its server's. After a
  // restart it may have one: entries can reach the disk before their term does.
  if (!isRestart && (loggedLastIndex(state) ?? 0) > server.lastIndex) {
    term = Math.max(term, loggedLastTerm(state) ?? 0);
  }
  // The only voter wins an election without a message.
  const isElected = state.role === "Leader" && server.role === "Follower" && !server.hasLed;
  return isElected && term === server.term ? term + 1 : term;
}

/** The lowest term that the server can have found on its disk. */
export function lowestStoredTerm(server: Server, { state }: Call): number {
  const known = Math.max(state.commitIndex ?? 0, state.snapshotIndex ?? 0, state.lastApplied ?? 0);
  const isEnough = (term: number) => server.cluster.spec.holds("WasCommittedBy", known, term);
  let term = Math.max(server.shownTerm, server.term - MAX_PAST_TERMS);
  while (term < server.term && !isEnough(term)) term++;
  return term;
}

/**
 * Raises the term one by one up to `last`. In each term, the server may have voted or begun an
 * election, and a later line may show that message.
 */
export function passUnloggedTerms(server: Server, last: number): void {
  for (let term = Math.max(server.term + 1, last - MAX_PAST_TERMS); term <= last; term++) {
    raiseTerm(server, term);
    for (const [candidate, voteRequest] of server.heard.voteRequests)
      notePossibleVote(server, candidate, voteRequest);
    if (server.mayHaveCampaigned) campaign(server);
  }
}
