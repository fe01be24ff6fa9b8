/** A leader commits with the log that it has. It counts only the acknowledgements that it needs. */
import type { Arrival } from "./agenda.ts";
import { mayCommit } from "./quorums.ts";
import type { Server } from "./server.ts";

/**
 * Commits at least this index, if the acknowledgements allow it.
 *
 * @param mayPromise up to which index the leader may count itself, which is a promise
 */
export function tryToCommit(server: Server, index: number, mayPromise = Infinity): boolean {
  const { state, history, id } = server;
  if (index <= state.commitIndex) return true;
  if (index > state.log.index) return false;
  readAcks(server);
  const own = Math.max(index, state.firstOwnIndex);
  const isHeldBy = (at: number, countsItself: boolean) => (peer: number) =>
    peer === id
      ? at <= state.promised || (countsItself && at <= mayPromise)
      : at <= (state.acks[peer]?.promise ?? 0);
  for (const countsItself of own <= state.log.index ? [false, true] : []) {
    const holds = isHeldBy(own, countsItself);
    if (!mayCommit(server.counting, own, holds) || !isStored(server, holds)) continue;
    commit(server, "Commit", own, holds);
    return true;
  }
  const holds = isHeldBy(index, true);
  for (let peer = 1; peer <= history.header.size; peer++) if (!holds(peer)) return false;
  commit(server, "CommitOnAll", index, holds);
  return true;
}

/** Commits all that it can without a promise that it will break. A later term may need that. */
export function commitMost(server: Server): void {
  const { state, choices } = server;
  readAcks(server);
  const mayPromise = choices.mayPromise(state.log, server.now);
  const ends = [mayPromise, state.log.configuration.index, state.promised];
  for (const ack of state.acks) if (ack) ends.push(Math.min(ack.promise, state.log.index));
  ends.sort((a, b) => b - a);
  // A commit can make the latest configuration count, and that may commit more.
  for (let before = -1; before < state.commitIndex;) {
    before = state.commitIndex;
    ends.some((index) => tryToCommit(server, index, mayPromise));
  }
}

function readAcks({ state, inbox, now }: Server): void {
  for (; state.acksSeen < inbox.acks.length; state.acksSeen++) {
    const { position, send } = inbox.acks[state.acksSeen] as Arrival;
    if (position > now) break;
    const { from } = send.message;
    if (send.promise > (state.acks[from]?.promise ?? 0))
      state.acks = withItem(state.acks, from, send);
  }
}

/** Whether a server that is not a witness holds the entry. */
function isStored({ history: { header } }: Server, holds: (peer: number) => boolean): boolean {
  for (let peer = 1; peer <= header.size; peer++)
    if (holds(peer) && !header.witnesses.includes(peer)) return true;
  return false;
}

function commit(server: Server, action: string, index: number, holds: (peer: number) => boolean) {
  const { state, history, id } = server;
  for (let peer = 1; peer <= history.header.size; peer++) {
    if (!holds(peer) || (state.matchIndex[peer] ?? 0) >= index) continue;
    const ack = peer === id ? undefined : state.acks[peer];
    server.take("CountAck", [], ack ?? server.acknowledge(id, index));
    state.matchIndex = withItem(state.matchIndex, peer, ack?.promise ?? index);
  }
  server.take(action, [index]);
  state.commitIndex = index;
}

function withItem<Item>(items: readonly Item[], position: number, item: Item): readonly Item[] {
  const copy = items.slice();
  copy[position] = item;
  return copy;
}
