/**
 * Terms (§5.1): how a server finds out that it is out of date.
 *
 * No server can tell whether another has crashed or is only slow, so an old leader may still be
 * sending. Every message therefore has its sender's term. A server adopts a larger term, and
 * rejects a request of a smaller one. So a vote is also a promise: the voter accepts no more
 * entries from any earlier leader. Once a majority has voted, an old leader cannot get a new entry
 * onto a majority.
 *
 * A role and a vote belong to one term, so both end with it. Figure 2 adopts the term first, and
 * then handles the message. Here, as in the spec, both are one step, and the rules see the state
 * before it. `termAfter`, `voteAfter` and `roleAfter` say what the adoption will give.
 */

import type { Term } from "./entries.ts";
import { type Server, setRole, setTermAndVote } from "./server.ts";
import type { LeaderRequest, Message, Role, ServerId } from "./types.ts";

/** The term of the server once it has seen the message: the larger of the two (§5.1). */
export function termAfter(server: Server, message: Message): Term {
  return server.rules.termIsLarger(server, message) ? message.term : server.currentTerm;
}

/** Its vote in that term, before it answers the message. */
export function voteAfter(server: Server, message: Message): ServerId | null {
  return server.rules.termIsLarger(server, message)
    ? server.rules.voteInLargerTerm(server)
    : server.votedFor;
}

/** Its role in that term. */
export function roleAfter(server: Server, message: Message): Role {
  return server.rules.termIsLarger(server, message)
    ? server.rules.roleInLargerTerm(server)
    : server.role;
}

/**
 * Handles a response of a larger term: the server only adopts that term.
 *
 * @claim LargerTermIsAdopted
 */
export function adoptTerm(server: Server, message: Message): void {
  const term = termAfter(server, message);
  const vote = voteAfter(server, message);
  const role = roleAfter(server, message);
  setTermAndVote(server, term, vote);
  setRole(server, role);
  server.knownLeader = null;
}

/** The server's term, vote and role after a request from a leader. */
export interface UnderLeader {
  readonly isStale: boolean;
  readonly term: Term;
  readonly vote: ServerId | null;
  readonly role: Role;
}

/** Computed from the state before the step, like every rule. `hearLeader` applies the result. */
export function underLeader(server: Server, message: LeaderRequest): UnderLeader {
  const isStale = server.rules.termIsStale(server, message);
  return {
    isStale,
    term: termAfter(server, message),
    vote: voteAfter(server, message),
    role: isStale ? roleAfter(server, message) : server.rules.roleUnderLeader(server, message),
  };
}

/**
 * Handles a request from a leader: the server adopts its term and follows it. Nothing changes if
 * the server has seen a larger term.
 */
export function hearLeader(server: Server, message: LeaderRequest, after: UnderLeader): void {
  setTermAndVote(server, after.term, after.vote);
  setRole(server, after.role);
  if (after.isStale) return;
  server.knownLeader = message.from;
  server.output.electionTimerReset = true;
}
