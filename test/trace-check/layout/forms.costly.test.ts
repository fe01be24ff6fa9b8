/**
 * Many ways to log lists, entries and requests. Each one that may hide harm fails, or is not
 * certified.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MAX_CLOSED } from "../../../trace-check/violations/invariants/recent.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { checkTraces } from "../assuming.ts";
import { written } from "../clients/cases.ts";
import type { ScriptedRun } from "../clients/scripted-run.ts";
import { filesOf, standingOf, verdictOf } from "../handlers/lines.ts";

async function outcomeOf(traces: Parameters<typeof checkTraces>[0]): Promise<string> {
  return standingOf(await checkTraces(traces, { engine: "compiled" }));
}

/** Entry 1 has "c1". These commands follow it. n1 and n2 know that all are committed. */
function committed(...commands: unknown[]): ScriptedRun {
  const run = written();
  for (const [at, command] of commands.entries())
    run
      .write("n1", `w${at}`, command)
      .commit("n1", "n2")
      .answer("n1", `w${at}`, at + 2);
  return run.round("n1", "n2");
}

const followed = (run: ScriptedRun, ...calls: object[]) => [...run.lines, ...calls];
const n2 = (applied: unknown[] | undefined, state: object = {}) => ({
  server: "n2",
  applied,
  state,
});
const at = (lastApplied: number, ...applied: unknown[]) => n2(applied, { lastApplied });
const restart = (state: object) => ({ ...n2(undefined, state), restarted: true });
const asks = (id: string, command: unknown) => ({ asked: [{ id, command }] });
const NUMBERED = { client: 7, seq: 1 };

/** n2 gets a snapshot. Its line shows `state`. */
function installed(lastIncludedIndex: number, state: object) {
  const header = { type: "InstallSnapshotRequest", from: "n1", to: "n2", term: 1 };
  const received = { ...header, lastIncludedIndex, lastIncludedTerm: 1 };
  return [
    { server: "n1", sent: [received], state: {} },
    { ...n2(undefined, state), received },
  ];
}
const leaderAt = (lastApplied: number) => ({
  server: "n1",
  applied: ["c1", "b"].slice(0, lastApplied),
  state: { lastApplied },
});

/** The same lines, where each entry with the command "E" has these fields instead. */
function withEntry(lines: readonly object[], fields: object): object[] {
  const entry = `"term":1,${JSON.stringify(fields).slice(1, -1)}`;
  return JSON.parse(JSON.stringify(lines).replaceAll('"term":1,"command":"E"', entry));
}

const flat = (asked: unknown, fields: object, ...calls: object[]) => {
  const run = written().append("n1", "E", asks("c", asked)).commit("n1", "n2");
  return withEntry(followed(run.answer("n1", "c", 2).round("n1", "n2"), ...calls), fields);
};

/** One attempt at a server, and two entries. */
const twice = (command: unknown, server = "n1") =>
  written()
    .call(server, asks("c", command))
    .deliver("Forward", "n2", "n1")
    .append("n1", command)
    .append("n1", command)
    .commit("n1", "n2")
    .round("n1", "n2")
    .answer("n1", "c", 2);

const batch = () =>
  written()
    .call("n1", asks("x", "x"))
    .append("n1", ["x", "y"], asks("y", "y"))
    .commit("n1", "n2")
    .round("n1", "n2");

const retryInBatch = () =>
  committed(NUMBERED)
    .call("n1", asks("x", NUMBERED))
    .append("n1", [NUMBERED, "y"], asks("y", "y"))
    .commit("n1", "n2")
    .round("n1", "n2");

/** Gives the request "c" this command. */
const asksFor = (command: unknown) => (line: object) =>
  JSON.stringify(line).includes('"asked":[{"id":"c",') ? { ...line, ...asks("c", command) } : line;

const CHANGE = { configuration: { voters: ["n1", "n2"] } };

/** n2 serves a read at an index, after these lines of its own. */
function readAfter(run: ScriptedRun, calls: object[], index: number, state: object = {}) {
  const { length } = run.lines;
  run.read("n2", "r").deliver("Ask", "n2", "n1").round("n1", "n3").deliver("Tell", "n1", "n2");
  const answer = { ...n2(undefined, state), answered: [{ id: "r", index }] };
  return [...run.lines.slice(0, length), ...calls, ...run.lines.slice(length), answer];
}

const replayed = [n2(["c1", "i", "i"]), restart({ commitIndex: 3 })];
const OLD = { snapshotIndex: 1, snapshotTerm: 1 };

// A safe program writes each certified run. Those that look wrong have these explanations:
// - A jump, or a command again: the state machine has loaded the snapshot that its server received.
// - A list that lacks "": no client has asked for it, so it is a leader's empty entry.
// - One attempt in two entries: the network has repeated a forwarded request, or a session drops it.
// - An entry without an earlier request: the trace does not log every client, and answers none wrongly.
// biome-ignore format: one run a line
const CASES: readonly (readonly [name: string, lines: () => readonly object[], outcome: string])[] = [
  ["lists with lastApplied", () => followed(committed("b"), at(1, "c1"), at(2, "b")), "certified"],
  ["lists of entries with indexes", () => followed(committed(), n2([{ term: 1, index: 1, command: "c1" }])), "certified"],
  ["lists without a position", () => followed(committed("b"), n2(["c1", "b"])), "certified"],
  ["a list that ends before its lastApplied", () => followed(committed("b"), at(2, "c1"), n2(["b"])), "applied"],
  ["a list behind its lastApplied", () => followed(committed(), at(1), at(1, "c1")), "certified"],
  ["a restart that resumes", () => followed(committed("b"), at(1, "c1"), restart({ lastApplied: 1, commitIndex: 2 }), at(2, "b")), "certified"],
  ["a restart that applies again what it has", () => followed(committed("b"), at(1, "c1"), restart({ lastApplied: 1, commitIndex: 2 }), at(2, "c1", "b")), "applied"],
  ["a restart that begins anew", () => followed(committed("b"), at(1, "c1"), restart({ lastApplied: 0, commitIndex: 2 }), at(2, "c1", "b")), "certified"],
  ["a restart that jumps over a command", () => followed(committed("b"), at(1, "c1"), restart({ lastApplied: 2, commitIndex: 2 })), "uncertified 0+1"],
  ["a skipped command before a restart", () => followed(committed("b"), at(1, "c1"), at(2), restart({ lastApplied: 0 })), "uncertified 0+1"],
  ["a snapshot of what was applied", () => followed(committed("b"), leaderAt(2), ...installed(2, { snapshotIndex: 2, snapshotTerm: 1, lastApplied: 2 })), "certified"],
  ["a snapshot that is ahead of its sender", () => followed(committed("b"), leaderAt(1), ...installed(2, { snapshotIndex: 2, snapshotTerm: 1, lastApplied: 2 })), "uncertified 0+1"],
  ["a compaction that is ahead", () => followed(committed(), at(0), n2(undefined, OLD), leaderAt(1)), "uncertified 0+1"],
  ["a jump to a snapshot that is not kept", () => followed(committed("b"), leaderAt(2), ...installed(1, {}), at(2, "b")), "certified"],
  ["an old snapshot, and its next command again", () => followed(committed("b"), leaderAt(2), n2(["c1", "b"]), ...installed(1, OLD), n2(["b"])), "certified"],
  ["the same where the snapshot is its own", () => followed(committed("b"), n2(["c1", "b"]), n2(undefined, OLD), n2(["b"])), "MayApply"],
  ["a read behind an old snapshot", () => readAfter(committed("b"), [leaderAt(2), at(2, "c1", "b"), ...installed(1, {})], 2), "certified 1+0"],
  ["a read behind one of two equal commands", () => readAfter(committed("i", "i"), [...replayed, n2(["i"])], 3), "uncertified 1+1"],
  ["the same with lastApplied", () => readAfter(committed("i", "i"), [...replayed, n2(["i"])], 3, { lastApplied: 2 }), "ReadsAreApplied"],
  ["a read that lacks a client's empty value", () => readAfter(committed(""), [], 1), "uncertified 1+0"],
  ["a list that lacks a bare empty entry", () => followed(written().append("n1", null).commit("n1", "n2").round("n1", "n2"), at(2, "c1")), "certified"],
  ["a list that lacks an entry that looks empty", () => followed(written().append("n1", "").commit("n1", "n2").round("n1", "n2"), at(2, "c1")), "certified"],
  ["a batch, command by command", () => followed(batch(), at(2, "c1", "x", "y")), "certified"],
  ["a batch in another order", () => followed(batch(), at(2, "c1", "y", "x")), "applied"],
  ["a part of a batch", () => followed(batch(), at(2, "c1", "x")), "applied"],
  ["a retry that a session drops", () => followed(twice(NUMBERED), at(2, "c1", NUMBERED), at(3)), "certified"],
  ["the same in one list", () => followed(twice(NUMBERED), at(3, "c1", NUMBERED)), "certified"],
  ["the same without a serial number", () => followed(twice("i"), at(3, "c1", "i")), "applied"],
  ["a dropped first attempt", () => followed(twice(NUMBERED), at(3, "c1")), "applied"],
  ["one attempt in two entries", () => twice("i").lines, "uncertified 1+0"],
  ["the same through a follower", () => twice("i", "n2").lines, "certified"],
  ["one attempt, acknowledged at two indexes", () => twice("i").answer("n1", "c", 3).lines, "AcknowledgedIsCommitted"],
  ["the same with a serial number", () => twice(NUMBERED).answer("n1", "c", 3).lines, "certified"],
  ["equal commands of two requests", () => committed("i", "i").lines, "certified"],
  ["one serial number in two commands", () => committed({ ...NUMBERED, at: 1 }, { ...NUMBERED, at: 2 }).lines, "certified"],
  ["two serial numbers", () => committed(NUMBERED, { ...NUMBERED, seq: 2 }).lines, "certified"],
  ["a new id that is answered from an old entry", () => committed(NUMBERED).call("n1", asks("d", NUMBERED)).answer("n1", "d", 2).lines, "certified"],
  ["a forwarded attempt, acknowledged at two indexes", () => twice("i", "n2").answer("n1", "c", 3).lines, "uncertified 1+0"],
  ["a batch without its retry", () => followed(retryInBatch(), at(3, "c1", NUMBERED, "y")), "certified"],
  ["a batch without its new command", () => followed(retryInBatch(), at(3, "c1", NUMBERED, NUMBERED)), "applied"],
  ["a dropped retry with its fields beside the term", () => withEntry(followed(twice("E"), at(3, "c1", NUMBERED)), NUMBERED).map(asksFor(NUMBERED)), "uncertified"],
  ["the same without a serial number", () => withEntry(followed(twice("E"), at(3, "c1", { x: 1 })), { x: 1 }).map(asksFor({ x: 1 })), "applied"],
  ["a request after its entry is committed", () => written().append("n1", "b").commit("n1", "n2").call("n1", asks("d", "b")).lines, "certified"],
  ["a change of members", () => flat(CHANGE, CHANGE), "uncertified"],
  ["a type that one log lacks", () => flat([1], { command: [1] }, n2(undefined, { log: [2, [{ term: 1, command: [1], $types: { command: "set" } }]] })), "certified"],
  ["a restart from a snapshot that no line showed before", () => followed(committed("b"), at(1, "c1"), restart({ snapshotIndex: 2, snapshotTerm: 1, lastApplied: 2, commitIndex: 2 })), "uncertified"],
  ["a jump in a restart to a snapshot that was ignored", () => followed(committed("b"), leaderAt(2), at(1, "c1"), ...installed(2, {}), restart({ lastApplied: 2, commitIndex: 2 })), "certified"],
  ["a request with another sign before a name of the format", () => flat({ op: "alter", "+types": 1 }, { op: "alter", "-types": 1 }), "uncertified 1+0"],
  ["a request with a configuration that is null", () => flat({ op: "set", configuration: null }, { op: "set" }), "uncertified 1+0"],
  ["an entry without a request", () => written().append("n1", "b").commit("n1", "n2").lines, "certified"],
  ["a request with the fields of its entry", () => flat({ X: 1 }, { X: 1 }, at(2, "c1", { X: 1 })), "certified"],
  ["a request with a name in another case", () => flat({ x: 1 }, { X: 1 }), "uncertified 1+0"],
  ["a request with another name for the command", () => flat({ value: "a" }, { op: "a" }), "uncertified 1+0"],
  ["a request that lacks a field", () => flat("del", { op: "del", id: 5 }), "certified"],
  ["an applied name in another case", () => flat({ X: 1 }, { X: 1 }, at(2, "c1", { x: 1 })), "uncertified"],
  ["a logged name in another case", () => flat({ X: 1 }, { X: 1 }, n2(undefined, { log: [2, [{ term: 1, x: 1 }]] })), "uncertified"],
  ["an applied value that lacks a 0", () => flat({ op: "cas", old: 0 }, { op: "cas", old: 0 }, at(2, "c1", { op: "cas" })), "uncertified"],
];

test.each(CASES)("%s", async (_, run, outcome) => {
  const lines = run();
  expect(await outcomeOf({ lines })).toBe(outcome);
  expect(await outcomeOf(filesOf(lines))).toBe(outcome);
});

test("a string that looks like a large integer is not taken for it", async () => {
  const text = followed(committed("S"), at(2, "c1", "N")).map((line) => JSON.stringify(line));
  const digits = "12345678901234567890";
  const lines = [text.join("\n").replaceAll('"S"', `"\\u0000#${digits}"`).replace('"N"', digits)];
  expect(await outcomeOf({ lines })).toBe("applied");
});

test("a server that never showed an entry does not count as keeping it", async () => {
  const heartbeat = { type: "AppendEntriesRequest", from: "n1", to: "n3", term: 1 };
  const received = { ...heartbeat, prevLogIndex: 0, prevLogTerm: 0, entries: [] };
  const lines = followed(
    committed("b"),
    { server: "n1", sent: [received], state: {} },
    { server: "n3", received, state: {} },
    ...["n1", "n2"].map((server) => ({ server, restarted: true, state: {} })),
  );
  expect(await outcomeOf({ lines })).toBe("certified 1+0");
});

test("a numbering that changes after a commit is not certified", async () => {
  const idle = Array.from({ length: 5000 }, () => n2(undefined));
  const restarted = (commitIndex: number) =>
    outcomeOf({ lines: [...written().lines, ...idle, restart({ commitIndex })] });
  expect(await restarted(-1)).toBe("uncertified");
  expect(await restarted(0)).toBe("certified");
});

test.each([
  ["a\0b", "utf8", "zero bytes inside a line"],
  ["a\ud83db", "utf16le", "not valid UTF-16"],
] as const)("a pass says that it could not read all of %j", async (command, encoding, note) => {
  const text = committed("C").lines.map((line) => `${JSON.stringify(line)}\n`);
  const folder = makeTemporaryFolder();
  const notesOf = async (own: string) => {
    const file = join(folder, "trace.ndjson");
    writeFileSync(file, `\uFEFF${text.join("").replaceAll('"C"', `"${own}"`)}`, encoding);
    return JSON.stringify(await checkTraces(file, { engine: "compiled" }));
  };
  expect(await notesOf(command)).toContain(note);
  expect(await notesOf("ab")).not.toContain(note);
});

test("a rejection does not accuse an entry whose names differ in case", async () => {
  const run = written()
    .call("n1", asks("d", { X: 1 }))
    .call("n1", asks("c", { x: 1 }));
  const { lines } = run.reject("n1", "c").append("n1", "E").commit("n1", "n2");
  expect(await outcomeOf({ lines: withEntry(lines, { X: 1 }) })).toBe("certified");
  expect(await outcomeOf({ lines: withEntry(lines, { x: 1 }) })).toBe("RefusedStaysOut");
});

test.each([
  ["0.10000000000000000001", "uncertified"],
  ["0.1", "certified"],
  ["-0.0", "uncertified"],
  ["0.0", "certified"],
])("a command with the number %s", async (number, outcome) => {
  const lines = followed(committed(Math.abs(Number(number))), at(2, "c1", "N")).map((line) =>
    JSON.stringify(line),
  );
  expect(await outcomeOf({ lines: [lines.join("\n").replace('"N"', number)] })).toBe(outcome);
});

test("a list in an initial line is not certified", async () => {
  const [header = {}, ...calls] = followed(committed(), leaderAt(1));
  const initial = { server: "n3", initial: true, state: { currentTerm: 0, log: [] } };
  const after = (first: object) => outcomeOf({ lines: [header, first, ...calls] });
  expect(await after(initial)).toBe("certified");
  expect(await after({ ...initial, applied: ["x"] })).toBe("uncertified");
});

test("a rejected command that runs after the rules have forgotten it is not certified", async () => {
  const ids = Array.from({ length: 2 * MAX_CLOSED + 1 }, (_, id) => `r${id}`);
  const asked = ids.map((id) => ({ id, command: id }));
  const answered = ids.map((id) => ({ id, refused: true }));
  const run = written().call("n2", { asked, answered });
  expect(await outcomeOf(run.write("n1", "new").commit("n1", "n2"))).toBe("certified");
  expect(await outcomeOf(run.append("n1", "r0").commit("n1", "n2"))).toMatch(/^uncertified/);
});

test("a rejected read that is asked again is decided only by evidence for its last attempt", async () => {
  const again = () => written().read("n1", "r").round("n1", "n2").reject("n1", "r").read("n1", "r");
  expect(await outcomeOf(filesOf(again().answer("n1", "r", 1).lines))).toBe("certified 1+0");
  expect(await outcomeOf(filesOf(again().round("n1", "n2").answer("n1", "r", 1).lines))).toBe(
    "certified",
  );
});

test("a key with an escaped letter means what it spells", async () => {
  const text = written().lines.map((line) => JSON.stringify(line));
  const verdictWith = async (key: string) => {
    const lines = [[...text, `{"server":"n2","${key}":"json","state":{}}`].join("\n")];
    return verdictOf(await checkTraces({ lines }, { engine: "compiled" }));
  };
  expect(await verdictWith("format")).not.toBe("passes");
  expect(await verdictWith("\\u0066orma\\u0074")).toBe(await verdictWith("format"));
});
