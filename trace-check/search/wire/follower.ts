/**
 * What a server takes from leaders. It takes all that fits its log, whether a line answers it or
 * not. That does no harm, because it may drop again what it has not acknowledged. Only a truncation
 * is a real choice.
 */

import { firstPosition } from "../../../src/support/collections.ts";
import { NONE } from "../../kernel/read/json.ts";
import type { News, Request } from "./agenda.ts";
import type { Decision } from "./decisions.ts";
import type { Entry } from "./log-tree.ts";
import type { Server } from "./server.ts";

/**
 * How many of the latest requests that did not fit, and of the latest snapshots, are tried again.
 */
const RECENT_REQUESTS = 64;
export const RECENT_NEWS = 16;
/** How many decisions ahead may show which log a server goes on with. */
const LOOKAHEAD = 64;

/** Acknowledges entries or a snapshot. An optional reply promises as much as it safely can. */
export function acknowledge(server: Server, decision: Decision): void {
  const { state, choices } = server;
  const { send, readings, isOptional } = decision;
  const indexes = readings.filter(({ position }) => position <= server.now).map((it) => it.index);
  const [highest = 0] = indexes;
  const lowest = indexes.at(-1) ?? 0;
  const known = () => Math.max(state.agreed, state.commitIndex);
  if (known() < highest) takeRequests(server, false);
  if (known() < highest) absorb(server);
  if (known() < lowest && !isOptional) {
    server.rereadRequests();
    absorb(server, true);
    if (known() < lowest) server.fail("Acknowledge", "AcknowledgedIndex");
  }
  const harmless = Math.max(state.promised, choices.mayPromise(state.log, server.now));
  const most = Math.min(known(), harmless, send.isDelivered ? send.promise : 0);
  const index = indexes.find((it) => it <= most) ?? (isOptional ? 0 : lowest);
  if (index > 0 || !isOptional) server.match(send, server.acknowledge(send.message.to, index));
}

/**
 * Uses all that has arrived for the present term.
 *
 * @param mustTruncate whether an acknowledgement shows that the server has given up entries that
 * conflict
 */
export function absorb(server: Server, mustTruncate = false): void {
  takeRequests(server, mustTruncate);
  const before = server.state.log;
  for (const snapshot of usable(server, server.agenda.snapshots))
    install(server, snapshot, mustTruncate);
  if (server.state.log !== before) takeWaiting(server, mustTruncate);
  learnFromLeader(server);
  matchCommits(server);
}

/** Learns from the messages that name a committed entry of its log. A leader may do that too. */
export function matchCommits(server: Server): void {
  const { state, agenda } = server;
  for (const list of [agenda.snapshots, agenda.commits])
    for (const { send, entry, isNamed } of usable(server, list)) {
      if (entry.index <= state.commitIndex || !state.log.has(entry)) continue;
      server.take("MatchCommit", NONE, isNamed ? { namedBy: send } : send);
      state.commitIndex = entry.index;
    }
}

/**
 * Learns that an index is committed from a request of an earlier term, even one that it has
 * rejected. openraft does that. It is safe for the entries that the present leader has too.
 */
export function learnFromEarlierLeader(server: Server, index: number): boolean {
  const { state, agenda, now } = server;
  if (index <= state.commitIndex) return true;
  if (index > state.agreed) return false;
  const end = firstPosition(agenda.risingCommits, ({ position }) => position > now);
  const request = agenda.risingCommits
    .slice(Math.max(0, end - RECENT_NEWS), end)
    .find(({ send: { message } }) => message.term < state.term && message.leaderCommit >= index);
  if (request === undefined) return false;
  server.take("LearnCommit", [index], request.send);
  state.commitIndex = index;
  return true;
}

/** The latest of these that have arrived and bring something new, the highest first. */
function usable({ now, state }: Server, list: readonly News[]): readonly News[] {
  const end = firstPosition(list, ({ position }) => position > now);
  if (end === 0) return NONE;
  return list
    .slice(Math.max(0, end - RECENT_NEWS), end)
    .filter(({ term, entry }) => term <= state.term && entry.index > state.commitIndex)
    .sort((a, b) => b.entry.index - a.entry.index);
}

function takeRequests(server: Server, mustTruncate: boolean): void {
  const { state, inbox, now } = server;
  for (; state.requestsSeen < inbox.requests.length; state.requestsSeen++) {
    const request = inbox.requests[state.requestsSeen] as Request;
    if (request.position > now) break;
    const before = state.log;
    if (!takeRequest(server, request, mustTruncate))
      state.waiting = [...state.waiting.slice(1 - RECENT_REQUESTS), request];
    else if (state.log !== before) takeWaiting(server, mustTruncate);
  }
}

function takeWaiting(server: Server, mustTruncate: boolean): void {
  const { state } = server;
  for (let before: Entry | undefined; state.waiting.length > 0 && before !== state.log;) {
    before = state.log;
    state.waiting = state.waiting.filter((it) => !takeRequest(server, it, mustTruncate));
  }
}

/** @returns false if the request may be of use once the log has grown */
function takeRequest(server: Server, { send, end }: Request, mustTruncate: boolean): boolean {
  const { state } = server;
  if (end.index <= state.agreed || state.role === "Leader") return true;
  const { index: previous = 0, entries } = send.message;
  const shared = state.log.sharedWith(end).index;
  const conflict = Math.max(shared + 1, previous);
  if (conflict <= Math.min(state.promised, end.index)) {
    server.take("Release", [conflict], send);
    state.promised = conflict - 1;
  }
  if (shared < previous) return entries.length === 0;
  if (shared === end.index || !makeRoom(server, shared, mustTruncate)) {
    if (shared > state.agreed) server.take("Agree", [shared], send);
    state.agreed = Math.max(state.agreed, shared);
    return true;
  }
  server.drop(shared);
  for (let index = shared; index < end.index; index++) server.take("Take", NONE, send);
  state.log = end;
  state.agreed = end.index;
  return true;
}

function install(server: Server, { send, entry }: News, mustTruncate: boolean): void {
  const { state } = server;
  if (state.log.has(entry)) return;
  const shared = state.log.sharedWith(entry).index;
  if (shared < state.promised) {
    server.take("ReleaseBySnapshot", [shared + 1], send);
    state.promised = shared;
  }
  if (!makeRoom(server, shared, mustTruncate)) return;
  server.take("InstallSnapshot", NONE, send);
  state.log = entry;
  state.commitIndex = entry.index;
  state.agreed = Math.min(state.agreed, entry.index);
}

/** Prepares for other entries after the first `length`. False if the server keeps its own. */
function makeRoom(server: Server, length: number, mustTruncate: boolean): boolean {
  const { state, choices } = server;
  if (length < state.log.index) {
    const first = state.log.upTo(length + 1);
    const name = `truncates ${first.index} of ${first.term} in ${state.term}, ${state.incarnation}`;
    if (!mustTruncate && !choices.decide(name, server.now, !goesOnWith(server, first)))
      return false;
    state.stored = { term: state.term, log: state.log, step: server.take("StoreLog") };
  }
  server.stepDown();
  return true;
}

/** Whether the next decision that shows the log at the index of this entry has this entry. */
export function goesOnWith({ agenda, state }: Server, entry: Entry): boolean {
  const next = agenda.decisions
    .slice(state.decided, state.decided + LOOKAHEAD)
    .find(({ holds }) => holds !== undefined && holds.index >= entry.index);
  return next?.holds?.has(entry) === true;
}

function learnFromLeader(server: Server): void {
  const { state, inbox } = server;
  const send = inbox.requests[state.requestsSeen - 1]?.mostCommitted;
  const index = Math.min(send?.message.leaderCommit ?? 0, state.agreed);
  if (index <= state.commitIndex) return;
  server.take("LearnCommit", [index], send);
  state.commitIndex = index;
}
