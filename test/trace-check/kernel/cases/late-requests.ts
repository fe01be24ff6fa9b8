/** A RequestVote that a slow thread has built after its election. */
import type { Fields } from "../../../../trace-check/kernel/read/json.ts";
import { APPEND, ASK, type Case, handlers, LAST, type Run, VOTE, wire } from "../run.ts";

const LATE_ASK = { ...ASK, to: "n3", lastLogIndex: 1, lastLogTerm: 1 };

const withEntry = (run = wire()) => run.elected().sends().stores();

const asksLate = (run: Run, changes: Fields = {}) =>
  run.call(1, { sent: { ...LATE_ASK, ...changes } }, ["StoreLog", 1]);

/** A server stores its log, and n1 names that step in a later line. */
function asksWithLogOf(server: number, fields: Fields = {}): Run {
  const run = withEntry().take(["StoreLog", server]);
  return run.call(1, { sent: LATE_ASK, ...fields }).matching({ sent: [run.lastSent] });
}

const grants = (run: Run, changes: Fields) =>
  run.receives(3, { sent: { ...VOTE, from: "n3", ...changes } }).matching({ sent: [0] });

// biome-ignore format: one case a line
export const LATE_REQUESTS: readonly Case[] = [
  ["a late RequestVote with an entry that its sender lacks", "the term at that index", (ok) => asksLate(withEntry(), { lastLogIndex: ok ? 1 : 2 })],
  ["a late RequestVote of another term", "the term of a message", (ok) => asksLate(withEntry(), { term: ok ? 1 : 2 })],
  ["a timely RequestVote that is called late", "the last term", (ok) => asksLate(ok ? withEntry() : withEntry().take(["RaiseTerm", 1, 2]), { term: ok ? 1 : 2 })],
  ["a late RequestVote with the log of another server", "the sender", (ok) => asksWithLogOf(ok ? 1 : 2)],
  ["a late RequestVote with a log from before a restart", "the restarts", (ok) => asksWithLogOf(1, ok ? {} : { restarted: true })],
  ["a late RequestVote in a handler trace", "a stored log", (ok) => asksLate(withEntry(ok ? wire() : handlers()))],
  ["entries that stand for a stored log", "a stored log", (ok) => withEntry().call(1, { sent: ok ? LATE_ASK : { ...APPEND, prevLogIndex: 1, prevLogTerm: 1 } }, ["StoreLog", 1])],
  ["a vote without a step, in another term than the late RequestVote", "no step sends", (ok) => grants(asksLate(withEntry()), { term: ok ? 1 : 2 })],
  ["a vote without a step, for a timely RequestVote", "no step sends", (ok) => grants(ok ? asksLate(withEntry()) : wire().asks().call(1, { sent: { ...ASK, to: "n3" } }, ["AskForVote", 1, 3]), {})],
  ["a vote of the spec for a late RequestVote", "GrantVote", (ok) => ok ? asksLate(withEntry()) : asksLate(withEntry()).receives(3, {}, ["RaiseTerm", 3, 1], ["RecordVote", 3, 1], ["GrantVote", 3, LAST])],
];
