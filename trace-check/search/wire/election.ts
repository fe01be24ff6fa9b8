/** A server campaigns, votes, and becomes the leader. */

import type { Copies } from "./copies.ts";
import type { Decision } from "./decisions.ts";
import { absorb } from "./follower.ts";
import type { Entry } from "./log-tree.ts";
import { mayElect } from "./quorums.ts";
import type { Server } from "./server.ts";

export function askForVote(server: Server, { send, holds }: Decision): void {
  const { state } = server;
  campaign(server, holds);
  if (state.role !== "Candidate") server.fail("AskForVote", "IsCandidate");
  if (state.log !== holds) server.fail("AskForVote", "ClaimsOwnLog");
  state.shownTerm = state.term;
  server.match(send, server.take("AskForVote", [send.message.to]));
}

/** A restarted server that repeats a RequestVote must be back at the log which that claims. */
export function askAgain(server: Server, { holds }: Decision): void {
  if (holds === undefined || !server.state.log.has(holds))
    server.fail("AskForVote", "ClaimsOwnLog");
  server.drop(holds.index);
}

/** Begins the campaign of this term with this log, unless it has begun. */
function campaign(server: Server, log: Entry | undefined): void {
  const { state } = server;
  if (state.campaigned >= state.term) return;
  if (log === undefined || !state.log.has(log)) server.fail("AskForVote", "ClaimsOwnLog");
  server.drop(log.index);
  server.take("Campaign");
  state.role = "Candidate";
  state.campaigned = state.term;
}

export function grantVote(server: Server, { send, claim }: Decision): void {
  const { state } = server;
  const { from: candidate, index = 0, indexTerm, first } = claim as Copies;
  if (state.vote?.term !== state.term || state.vote.to !== candidate) {
    const isAhead = (log: Entry) =>
      log.term > indexTerm || (log.term === indexTerm && log.index > index);
    // The leader of this term may have ended the promise.
    if (isAhead(state.log.upTo(state.promised)) && state.role !== "Leader") absorb(server);
    let kept = state.log;
    while (isAhead(kept)) kept = kept.parent;
    if (kept.index < state.promised)
      server.fail("GrantVote", "LogIsUpToDate", state.log.upTo(kept.index + 1));
    if (kept !== state.log) server.rereadRequests();
    server.drop(kept.index);
    recordVote(server, candidate);
    state.shownTerm = state.term;
    state.vote = { term: state.term, to: candidate, step: server.take("GrantVote", [], first) };
  }
  server.match(send, state.vote.step);
}

function recordVote(server: Server, candidate: number): void {
  const { state } = server;
  if (state.votedFor === candidate) return;
  if (state.votedFor !== 0) server.fail("RecordVote", "VoteIsFree");
  server.take("RecordVote", [candidate]);
  state.votedFor = candidate;
}

/**
 * Makes the server the leader of its term.
 *
 * @param base the log with which it campaigns
 * @returns false if it lacks votes
 */
export function tryToLead(server: Server, base: Entry): boolean {
  const { state, id, history } = server;
  if (state.role === "Leader") return true;
  if (state.lastLed?.term === state.term) {
    if (!state.log.has(state.lastLed.log)) server.fail("Resume", "HasWholeLog");
    server.drop(state.lastLed.log.index);
    server.take("Resume");
    state.lastLed = undefined;
  } else {
    campaign(server, base);
    if (state.role !== "Candidate") server.fail("Lead", "IsCandidate");
    const votes = server.inbox.votes.filter(({ position }) => position <= server.now);
    const byVoter = new Map(votes.map(({ send }) => [send.message.from, send]));
    if (!mayElect(server.counting, (voter) => byVoter.has(voter))) {
      const mayVote = state.votedFor === 0 || state.votedFor === id;
      if (!mayVote || !mayElect(server.counting, (it) => it === id || byVoter.has(it)))
        return false;
      recordVote(server, id);
    }
    for (const vote of byVoter.values()) server.take("CountVote", [], vote);
    server.take("Lead");
    state.firstOwnIndex = state.log.index + 1;
    state.commitIndex = Math.max(state.commitIndex, history.start.index);
    state.shownTerm = state.term;
  }
  state.role = "Leader";
  state.agreed = state.log.index;
  return true;
}
