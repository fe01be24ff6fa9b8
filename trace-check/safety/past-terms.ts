/** A line may show a vote, or a request for one, long after the step that allowed it. */
import type { PastTerm, Server } from "./cluster.ts";
import { type Message, NOBODY } from "./state.ts";

/** A line may show a message from up to this many earlier terms of its server. */
export const MAX_PAST_TERMS = 256;

/** The record of a server's current term. It is created on first use. */
export function pastOf({ past, term }: Server): PastTerm {
  const known = past.get(term) ?? {};
  past.set(term, known);
  if (past.size > MAX_PAST_TERMS) past.delete(past.keys().next().value as number);
  return known;
}

/**
 * A line without votedFor received a request for a vote. The vote may be sent much later, once it
 * is stored.
 */
export function notePossibleVote(s: Server, candidate: number, ask: Message): void {
  if (s.vote !== NOBODY || candidate === s.id || !s.holds("LogIsUpToDate", ask.value)) return;
  const past = pastOf(s);
  past.asked ??= new Map();
  if (!past.asked.has(candidate)) past.asked.set(candidate, { ...s.cluster.spec.now, ask });
}

/** Records a vote at the moment at which the server was asked for it, if no line showed one since. */
export function recordHiddenVote(s: Server, vote: number, term: number): void {
  const past = s.past.get(term);
  const moment = past?.asked?.get(vote);
  if (past === undefined || moment === undefined) return;
  past.asked = undefined;
  const voted = s.cluster.spec.recordVoteAt(moment, s.id, vote);
  past.asVoter = (past.asVoter ?? new Map()).set(vote, { ...voted, ask: moment.ask });
}

/** Sends a request for a vote, dated back to the moment when the server began that election. */
export function voteRequestOf(s: Server, to: Server, term: number): Message | undefined {
  const route = to.inbox.route("RequestVoteRequest", s.id, term);
  const moment = s.past.get(term)?.asCandidate;
  route.ready ??= s.cluster.spec.sendAt(moment, "AskForVote", s.id, [to.id]) ?? undefined;
  return route.ready;
}

/** Sends a vote, dated back to the moment when the server recorded it. */
export function grantedVoteOf(s: Server, to: Server, term: number): Message | undefined {
  const route = to.inbox.route("RequestVoteResponse", s.id, term);
  recordHiddenVote(s, to.id, term);
  const moment = s.past.get(term)?.asVoter?.get(to.id);
  if (route.ready !== undefined || moment === undefined) return route.ready;
  const ask = moment.ask ?? voteRequestOf(s, s, term);
  route.ready = (ask && s.cluster.spec.sendAt(moment, "GrantVote", s.id, [], ask)) ?? undefined;
  return route.ready;
}
