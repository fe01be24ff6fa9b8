/** A run that passes the rules only by a guess is not certified. Its twin needs no guess. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { written } from "../clients/cases.ts";
import { ScriptedRun } from "../clients/scripted-run.ts";
import { fullRun, type Line } from "../damage/correct-runs.ts";
import { filesOf, standingOf } from "../handlers/lines.ts";

const outcomeOf = async (lines: readonly object[]) => standingOf(await checkTraces({ lines }));

const asks = (id: string, command: unknown = id) => ({ asked: [{ id, command }] });
const asked = (command: unknown, id = "c") => written().call("n1", asks(id, command));
const runs = (run: ScriptedRun, command: unknown) => run.append("n1", command).commit("n1", "n2");
const acknowledged = (command: unknown) => runs(asked(command), command).answer("n1", "c", 2);
const rejected = (command: unknown) => asked(command).reject("n1", "c");
const readAt = (run: ScriptedRun, index: number) =>
  run.read("n1", "r").round("n1", "n2").answer("n1", "r", index).lines;

/** The same lines, where each entry with the command "E" has these fields instead. */
const withEntry = (lines: readonly object[], fields: object): Line[] =>
  JSON.parse(
    JSON.stringify(lines).replaceAll('"command":"E"', JSON.stringify(fields).slice(1, -1)),
  );

const withState = (lines: readonly Line[], change: (call: Line) => object) =>
  lines.map((line) => (line.state ? { ...line, state: { ...line.state, ...change(line) } } : line));

const NUMBERED = { client: 7, seq: 1, op: "incr" };
const ALL = ["n1", "n2", "n3"];
const change = (command: string, fields = {}) =>
  written().append("n1", command, fields, ALL).commit("n1", "n2");
const unanswered = (command: unknown) =>
  runs(asked(command, "first"), command).call("n1", asks("c", command));
const twice = (command: unknown) =>
  acknowledged(command).call("n1", asks("c", command)).answer("n1", "c", 2).lines;
const skipped = (fields: object) =>
  withEntry(runs(runs(written(), "E"), "b").call("n1", { applied: ["c1", "b"] }).lines, fields);

/** n2 acknowledges a write, and n1 serves a read under its old lease. */
const deposed = (run: ScriptedRun) =>
  run.elect("n2", "n3").write("n2", "b").commit("n2", "n3").answer("n2", "b", 2);
const rejectedRead = () => written({ reads: "lease" }).read("n1", "r").reject("n1", "r");

function hinted(isEarly: boolean) {
  const run = written({ reads: "lease" });
  const hint = run.message("Hint", "n2", "n1");
  if (isEarly) run.receive(hint);
  return run.call("n2", { sent: [hint] }).receive(hint).lines;
}

/** All three restart. A line without a state shows no log. */
const restarted = (state: object) => [
  ...written().lines,
  ...ALL.map((server) => ({ server, restarted: true, state })),
];

/** n1 applies two commands, restarts, and applies these. */
function resumed(state: object, applied: readonly string[]) {
  const { lines } = runs(written(), "b").call("n1", { applied: ["c1", "b"] });
  const restart = { server: "n1", restarted: true, state: { role: "Follower", ...state } };
  return [...lines, restart, { server: "n1", applied, state: {} }];
}

/** n1 restarts with a snapshot of its only entry, and serves a read. */
function fromSnapshot(state: object) {
  const { lines } = written({ reads: "lease" }).call("n1", { applied: ["c1"] });
  const snapshot = { role: "Follower", snapshotIndex: 1, snapshotTerm: 1, log: [] };
  const read = { asked: [{ id: "r", read: true }], answered: [{ id: "r", index: 1 }] };
  const restart = { server: "n1", restarted: true, state: snapshot };
  return [...lines, restart, { server: "n1", ...read, state }];
}

/** A single voter answers for an entry that only a later message shows. */
function answeredFirst(batch: readonly string[], commands: readonly string[], isShown = true) {
  const run = new ScriptedRun({ voters: ["n1"] }).elect("n1");
  for (const [id, command] of commands.entries()) run.call("n1", asks(`c${id}`, command));
  run.append("n1", batch).commit("n1");
  for (const id of commands.keys()) run.answer("n1", `c${id}`, 1);
  if (isShown) run.round("n1", "n2");
  return withState(run.lines, ({ state }) => ({ log: undefined, lastLogIndex: state.log.length }));
}

/** A single voter applies "a" and "b", or not, before a message shows them. */
function appliedFirst(applied: readonly string[], state: object) {
  const run = new ScriptedRun({ voters: ["n1"] }).elect("n1").append("n1", "a").append("n1", "b");
  const { lines } = run.commit("n1").call("n1", { applied }).round("n1", "n2");
  return withState(lines, (line) => ({
    log: undefined,
    lastLogIndex: line.state.log.length,
    ...(line.applied && state),
  }));
}

// An applied value may be the command alone: a safe program need not log the other fields again.
// biome-ignore format: one run a line
const CASES: readonly (readonly [name: string, lines: () => readonly object[], outcome: string])[] = [
  ["the entry of an earlier, equal request", () => unanswered("incr").answer("n1", "c", 2).lines, "uncertified 1+0"],
  ["the same with a serial number", () => unanswered(NUMBERED).answer("n1", "c", 2).lines, "certified"],
  ["an entry of its own behind an equal one", () => runs(unanswered("incr"), "incr").answer("n1", "c", 3).lines, "certified"],
  ["a part of another client's list", () => runs(asked("x").call("n1", asks("w", ["del", "x"])), ["del", "x"]).answer("n1", "c", 2).lines, "uncertified 1+0"],
  ["a part of a list that nobody asked for", () => runs(asked("x"), ["del", "x"]).answer("n1", "c", 2).lines, "uncertified 1+0"],
  ["a list whose other part has run before", () => runs(asked("x"), ["c1", "x"]).answer("n1", "c", 2).lines, "uncertified 2+0"],
  ["a command whose own term is the entry's", () => withEntry(runs(asked({ op: "find", term: 1 }), "E").answer("n1", "c", 2).lines, { op: "find" }), "uncertified 1+0"],
  ["a list that has one request twice", () => runs(asked("x"), ["x", "x"]).answer("n1", "c", 2).lines, "uncertified 1+0"],
  ["a list whose other part has run, and got no answer", () => runs(runs(asked("del"), "del").call("n1", asks("d", "x")), ["del", "x"]).answer("n1", "d", 3).lines, "uncertified 2+0"],
  ["a list that is logged after its answer", () => answeredFirst(["del", "x"], ["x"]), "uncertified 1+0"],
  ["one field of an entry that has no command", () => withEntry(runs(asked("x"), "E").answer("n1", "c", 2).lines, { verb: "del", key: "x" }), "uncertified 1+0"],
  ["all fields of such an entry", () => withEntry(runs(asked({ verb: "del" }), "E").answer("n1", "c", 2).lines, { verb: "del" }), "certified"],
  ["a batch of two requests", () => runs(asked("x").call("n1", asks("y")), ["y", "x"]).answer("n1", "c", 2).answer("n1", "y", 2).lines, "certified"],
  ["a list that is one command", () => acknowledged(["del", "x"]).lines, "certified"],
  ["an entry with more fields than the command", () => withEntry(runs(asked({ op: "put" }), "E").answer("n1", "c", 2).lines, { op: "put", key: "x" }), "uncertified 1+0"],
  ["an entry of which the command is one field", () => withEntry(runs(asked("del"), "E").answer("n1", "c", 2).lines, { op: "del", account: "x" }), "certified 1+0"],
  ["an entry with the command and a time", () => withEntry(runs(asked("x"), "E").answer("n1", "c", 2).lines, { command: "x", ts: 5, id: "c" }), "certified"],
  ["a rejected command that runs with a time", () => runs(rejected({ k: 1 }), { k: 1, ts: 5 }).lines, "uncertified 1+0"],
  ["the same, rejected afterwards", () => runs(asked({ k: 1 }), { k: 1, ts: 5 }).reject("n1", "c").lines, "uncertified 1+0"],
  ["a rejection behind an entry without a request", () => runs(written(), "own").call("n1", asks("c")).reject("n1", "c").lines, "uncertified"],
  ["a rejection before another request's entry", () => rejected({ k: 1 }).write("n1", "d").commit("n1", "n2").lines, "certified"],
  ["a rejected request that is logged after its entry", () => runs(written(), "c").call("n1", asks("c")).reject("n1", "c").lines, "uncertified 1+0"],
  ["the same as the first request", () => runs(new ScriptedRun().elect("n1", "n2"), "c").call("n1", asks("c")).reject("n1", "c").lines, "uncertified 1+0"],
  ["a rejected change, and a change without a request", () => rejected("remove n3").append("n1", null, {}, ["n1", "n2"]).lines, "uncertified 1+0"],
  ["a rejected write, and such a change", () => rejected("x=1").append("n1", null, {}, ["n1", "n2"]).lines, "certified"],
  ["the same with the command of our adapters", () => rejected("x=1").append("n1", "members", {}, ["n1", "n2"]).lines, "certified"],
  ["the same with another command", () => rejected("x=1").append("n1", "x=1 at 5", {}, ["n1", "n2"]).lines, "uncertified 1+0"],
  ["a read behind an acknowledged empty value", () => readAt(acknowledged(""), 1), "uncertified 1+0"],
  ["a read that has it", () => readAt(acknowledged(""), 2), "certified"],
  ["a read behind a leader's empty entry", () => readAt(runs(written(), null), 1), "certified"],
  ["a read behind a no-op with content", () => withEntry(readAt(runs(written(), "E"), 1), { type: "noop", body: "x" }), "certified 1+0"],
  ["a read behind a command in a change of members", () => readAt(change("x=1", asks("c", "x=1")).answer("n1", "c", 2), 1), "uncertified 1+0"],
  ["a read behind a change that names its members", () => readAt(change("members n1 n2 n3"), 1), "certified"],
  ["a read that goes back by an entry without content", () => withEntry(readAt(runs(written({ reads: "lease" }), "E").read("n1", "q").answer("n1", "q", 2), 1), { index: 2 }), "uncertified 1+0"],
  ["a skipped entry of zeros", () => skipped({ op: 0, key: 0, value: null }), "uncertified 0+1"],
  ["an applied value that is one field of its entry", () => withEntry(runs(written(), "E").call("n1", { applied: ["c1", "add"] }).lines, { op: "add", amount: 5 }), "certified"],
  ["a skipped empty entry", () => skipped({ type: "EntryNormal", data: null }), "certified"],
  ["a skipped empty value of a client", () => runs(acknowledged(""), "b").call("n1", { applied: ["c1", "b"] }).lines, "uncertified 0+1"],
  ["a read before the line that shows it as applied", () => [...readAt(written(), 1), { server: "n1", state: { lastApplied: 1 } }], "certified 1+0"],
  ["a read behind the line that shows it as applied", () => readAt(written().call("n1", { applied: ["c1"] }), 1), "certified"],
  ["a read before any list has its index", () => readAt(written().call("n1", { applied: [] }), 1), "uncertified 1+0"],
  ["a read from a snapshot that may not be loaded", () => fromSnapshot({}), "uncertified 1+0"],
  ["such a read with lastApplied", () => fromSnapshot({ lastApplied: 1 }), "uncertified"],
  ["a list that resumes in the middle after a restart", () => resumed({}, ["b"]), "certified 0+1"],
  ["the same behind a lastApplied", () => resumed({ lastApplied: 1 }, ["b"]), "certified"],
  ["a skipped entry that only a later line shows", () => appliedFirst(["b"], { lastApplied: 2 }), "AppliedInOrder"],
  ["a wrong command for such an entry", () => appliedFirst(["a", "z"], {}), "AppliedInOrder"],
  ["the same with lastApplied", () => appliedFirst(["a", "z"], { lastApplied: 2 }), "OneEntryPerIndex"],
  ["the right commands with lastApplied", () => appliedFirst(["a", "b"], { lastApplied: 2 }), "certified"],
  ["a list that begins anew after a restart", () => resumed({}, ["c1", "b"]), "certified"],
  ["a rejected read that is asked again, and is stale by then", () => deposed(rejectedRead()).read("n1", "r").answer("n1", "r", 1).lines, "uncertified 1+0"],
  ["a rejected read that is asked again, and is fresh", () => deposed(rejectedRead()).read("n2", "r").answer("n2", "r", 2).lines, "uncertified"],
  ["an id that is acknowledged twice for one entry", () => twice("incr"), "certified 1+0"],
  ["the same id and serial number", () => twice(NUMBERED), "certified"],
  ["an id for another command", () => acknowledged("x").call("n1", asks("c", "y")).lines, "certified"],
  ["a message of an unknown type that is received before it is sent", () => hinted(true), "certified 1+0"],
  ["the same in order", () => hinted(false), "certified"],
  ["restarts that show no log", () => restarted({}), "certified 1+0"],
  ["restarts that show the log", () => restarted({ log: [{ term: 1, command: "c1" }] }), "certified"],
  ["a batch that is logged after its answers", () => answeredFirst(["x", "y", "x"], ["x", "y", "x"]), "certified"],
  ["such a batch that lacks a command", () => answeredFirst(["x", "z"], ["x", "y"]), "AnswerHoldsCommand"],
  ["such a batch that lacks a copy", () => answeredFirst(["x", "z"], ["x", "x"]), "AcknowledgedIsCommitted"],
];

test.each(CASES)("%s", async (_, run, outcome) => {
  const lines = run();
  expect(await outcomeOf(lines)).toBe(outcome);

  if (!/^uncertified [1-9]/.test(outcome)) return;
  expect(standingOf(await checkTraces(filesOf(lines)))).toMatch(/^uncertified [1-9]/);
});

test("a batch that is answered and never logged gets a question", async () => {
  expect(await outcomeOf(answeredFirst(["x", "y"], ["x", "y"], false))).toContain("Add `log`");
});

test("behind an allowed rule, a log that the last lines leave out may have lost a write", async () => {
  const lost = (server: string) => ({ server, restarted: true, state: { log: [] } });
  const lines = [...written({ allow: ["RecoveredLog"] }).lines, lost("n1"), lost("n2")];
  expect(await outcomeOf(lines)).toBe("uncertified");
  expect(await outcomeOf([...lines, { server: "n3", state: { lastLogIndex: 1 } }])).toBe(
    "uncertified 1+0",
  );
  expect(await outcomeOf([...lines, lost("n3")])).toBe("AcknowledgedIsKept");
});

test.each([1, 2, 3])("a run of our core needs no guess, seed %i", async (seed) => {
  expect(await outcomeOf(fullRun(seed))).toBe("certified");
});
