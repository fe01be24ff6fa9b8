/** A server goes through its terms. It stays in each as long as its lines allow. */
import { firstPosition } from "../../../src/support/collections.ts";
import type { Inbox } from "./agenda.ts";
import { type Decision, turnOf } from "./decisions.ts";
import { askAgain, askForVote, grantVote } from "./election.ts";
import { absorb, acknowledge } from "./follower.ts";
import { askLate, finishLeading, sendEntries } from "./leader.ts";
import type { Server } from "./server.ts";

/** Takes the decisions in their order, up to but not including the one with this number. */
export function decideBefore(server: Server, end: number): void {
  const { state, agenda } = server;
  for (; state.decided < end; state.decided++)
    decide(server, agenda.decisions[state.decided] as Decision);
}

/** Comes to a term, with all decisions of earlier terms, and with its campaign and vote in it. */
export function advanceTo(server: Server, term: number): void {
  const { state, agenda, now } = server;
  const isLater = (it: Decision) =>
    (it.incarnation - state.incarnation || it.term - term || turnOf(it) - now) >= 0;
  decideBefore(server, firstPosition(agenda.decisions, isLater));
  enter(server, term);
}

/** The next term that the server leads, or of which a message has arrived. */
export function nextTerm({ agenda, state, now }: Server, below = Infinity): number | undefined {
  const { terms, inboxes } = agenda;
  for (let at = firstPosition(terms, (term) => term > state.term); at < terms.length; at++) {
    const term = terms[at] as number;
    const { opensAt, anyOpensAt } = inboxes.get(term) as Inbox;
    if (term >= below || anyOpensAt > now) break;
    if (opensAt <= now) return term;
  }
  return undefined;
}

/** Raises the term. It passes through each term between in which it may have done something. */
export function enter(server: Server, term: number): void {
  const { state } = server;
  while (state.term < term) {
    const next = nextTerm(server, term) ?? term;
    finishTerm(server);
    state.left = { term: state.term, commitIndex: state.commitIndex, before: state.left };
    server.take("RaiseTerm", [next]);
    server.beginTerm(next);
  }
}

export function finishTerm(server: Server): void {
  finishLeading(server);
  absorb(server);
}

const ACTIONS = {
  Ask: "AskForVote",
  Vote: "GrantVote",
  Entries: "SendEntries",
  Ack: "Acknowledge",
};

function decide(server: Server, decision: Decision): void {
  const { state, now } = server;
  const { send, term, earliest, latest, isOptional } = decision;
  const kind = send.message.kind as keyof typeof ACTIONS;
  // A server may repeat its vote in any later term.
  if (kind === "Vote" && state.vote?.term === term && state.vote.to === send.message.to) {
    server.match(send, state.vote.step);
    return;
  }
  if (earliest > now || latest < now || term < state.term) {
    if (isOptional) return;
    server.fail(ACTIONS[kind], kind === "Vote" ? "VoteIsRecorded" : "RequestIsOfThisTerm");
  }
  enter(server, term);
  if (decision.isRepeat) askAgain(server, decision);
  else if (kind === "Ask" && decision.claim === undefined) askLate(server, decision);
  else if (kind === "Ask") askForVote(server, decision);
  else if (kind === "Vote") grantVote(server, decision);
  else if (kind === "Entries") sendEntries(server, decision);
  else acknowledge(server, decision);
}
