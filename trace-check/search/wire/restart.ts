/**
 * What a restart undoes. Usually it needs no step: the server may drop unpromised entries at any
 * time, and the search has not raised its term without need.
 */
import { goesOnWith } from "./follower.ts";
import type { Server } from "./server.ts";
import { enter, finishTerm, nextTerm } from "./terms.ts";

/** @param lowestTerm of the decisions that the server must still take */
export function restart(server: Server, lowestTerm: number): void {
  const { state, choices, now } = server;
  state.incarnation++;
  // A later leader may have ended a promise, although the server comes back in an earlier term.
  const arrived = () => {
    const term = nextTerm(server);
    const isOwn = term && server.history.leaderships.get(term)?.leader === server.id;
    return isOwn ? undefined : term;
  };
  const mayLoseTerms = Number.isFinite(lowestTerm) && arrived() !== undefined;
  if (mayLoseTerms && choices.decide(`loses terms at ${now}`, now, false)) {
    for (let term = arrived(); term !== undefined; term = arrived()) enter(server, term);
    finishTerm(server);
  }
  recoverLog(server);
  const term = Math.max(lowestTerm, state.shownTerm);
  if (term < state.term) takeBack(server, term);
}

function takeBack(server: Server, term: number): void {
  const { state } = server;
  finishTerm(server);
  while (state.left !== undefined && state.left.term > term) state.left = state.left.before;
  state.commitIndex = Math.min(state.commitIndex, state.left?.commitIndex ?? 0);
  server.take("TakeBack", [term, state.commitIndex]);
  server.beginTerm(term);
  state.campaigned = Math.min(state.campaigned, term);
  if (state.vote?.term === term) state.votedFor = state.vote.to;
}

/** The last truncation may not have reached the disk. */
function recoverLog(server: Server): void {
  const { state, choices, now } = server;
  const { stored } = state;
  if (stored === undefined || stored.term > state.term) return;
  const shared = state.log.sharedWith(stored.log).index;
  if (shared < state.promised || shared === stored.log.index) return;
  const isNeeded = goesOnWith(server, stored.log.upTo(shared + 1));
  if (!choices.decide(`recovers at ${now}`, now, isNeeded)) return;
  server.stepDown();
  server.drop(shared);
  server.take("RecoverLog", [], stored.step);
  state.log = stored.log;
  server.rereadRequests();
}
