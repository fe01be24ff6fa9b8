/** A line may show a vote, or a request for one, long after the step that allowed it. */

import type { LoggedMessage } from "../../read/handlers/call.ts";
import type { PastTerm, Server } from "./cluster.ts";
import { inTerm } from "./matching.ts";
import { type Message, NOBODY } from "./state.ts";

/** A line may show a message from up to this many earlier terms of its server. */
export const MAX_PAST_TERMS = 256;

/** The record of a server's current term. It is created on first use. */
export function pastOf({ past, term }: Server): PastTerm {
  const known = past.getOrInsertComputed(term, () => ({}));
  if (past.size > MAX_PAST_TERMS) past.delete(past.keys().next().value as number);
  return known;
}

/**
 * Remembers the first moment at which the server could vote for a candidate. A line without
 * votedFor received a RequestVote. The vote may be sent much later, once it is stored.
 */
export function notePossibleVote(server: Server, candidate: number, voteRequest: Message): void {
  if (
    server.vote !== NOBODY ||
    candidate === server.id ||
    !server.holds("LogIsUpToDate", voteRequest.value)
  )
    return;
  const past = pastOf(server);
  past.asked ??= new Map();
  if (!past.asked.has(candidate))
    past.asked.set(candidate, { ...server.cluster.spec.now, voteRequest });
}

/**
 * Records a vote at the moment at which the server was asked for it, if no line showed one since.
 */
export function recordUnloggedVote(server: Server, vote: number, term: number): void {
  const past = server.past.get(term);
  const moment = past?.asked?.get(vote);
  if (past === undefined || moment === undefined) return;
  past.asked = undefined;
  const voted = server.cluster.spec.recordVoteAt(moment, server.id, vote);
  past.asVoter = (past.asVoter ?? new Map()).set(vote, {
    ...voted,
    voteRequest: moment.voteRequest,
  });
}

/**
 * Sends a RequestVote, dated back to the moment when the server began that election.
 * Undefined if no such moment is kept, or if the step is not enabled.
 */
export function voteRequestOf(server: Server, to: Server, term: number): Message | undefined {
  const route = to.inbox.route("RequestVoteRequest", server.id, term);
  const past = server.past.get(term);
  const moment = past?.asCandidate;
  if (past !== undefined) past.hasAsked = true;
  route.ballot ??=
    server.cluster.spec.sendAt(moment, "AskForVote", server.id, [to.id]) ?? undefined;
  return route.ballot;
}

/**
 * Sends a vote, dated back to the moment when the server recorded it. Undefined if no such moment
 * is kept, or if the step is not enabled.
 */
export function grantedVoteOf(server: Server, to: Server, term: number): Message | undefined {
  const route = to.inbox.route("RequestVoteResponse", server.id, term);
  recordUnloggedVote(server, to.id, term);
  const moment = server.past.get(term)?.asVoter?.get(to.id);
  if (route.ballot !== undefined || moment === undefined) return route.ballot;
  const voteRequest = moment.voteRequest ?? voteRequestOf(server, server, term);
  route.ballot =
    (voteRequest && server.cluster.spec.sendAt(moment, "GrantVote", server.id, [], voteRequest)) ??
    undefined;
  return route.ballot;
}

/**
 * Sends an acknowledgement. One of a term that the server has left is dated back to the end of that
 * term.
 *
 * @throws LineFails
 */
export function sendAck(server: Server, logged: LoggedMessage, index: number): Message {
  const args = [server.cluster.idOf(logged.to), index];
  const moment = logged.term === server.term ? undefined : server.past.get(logged.term)?.end;
  const late = server.cluster.spec.sendAt(moment, "Acknowledge", server.id, args);
  return late ?? inTerm(server, logged).take("Acknowledge", ...args);
}
