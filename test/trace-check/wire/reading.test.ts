/** Recorded runs, other ways to log, and traces that cannot be checked. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf, linesOf, verdictOf } from "../handlers/lines.ts";
import { change, EMPTY, entry, names, Script } from "./script.ts";

const sample = (name: string) => join(import.meta.dirname, "samples", `${name}.ndjson.gz`);

test.each([
  ["hashicorp-replaced-leader", "IsCommitted"],
  ["maelstrom-demo-truncates", "KeepsPromise"],
  ["planted-figure-8", "EntryIsOfThisTerm"],
  ["ratis-commit-without-quorum", "IsCommitted"],
])("%s breaks %s in its last line, in any layout", async (name, rule) => {
  const lines = linesOf(sample(name));
  const [failure] = (await checkTraces(sample(name))).divergences;
  expect(failure).toMatchObject({ property: rule, line: lines.length, byMessages: true });
  expect(verdictOf(await checkTraces(filesOf(lines)))).toBe(rule);
  expect(verdictOf(await checkTraces({ lines: lines.slice(0, -1) }))).toBe("passes");
});

test.each(["late-step-down", "no-log", "reply-with-old-term"])(
  "a handler trace without a state passes by its messages: %s",
  async (name) => {
    const report = await checkTraces(sample(`by-handler-${name}`));
    expect(report).toMatchObject({ certified: true, coveredByProof: true, engine: "wire" });
    expect(report.notes.at(-1)).toContain("only its messages are checked");
    expect((await checkTraces(sample(`by-handler-${name}`), { strict: true })).certified).toBe(
      false,
    );
  },
);

/** n1 commits two entries with n2. With `isSafe` false, it has only the first acknowledged. */
function run(isSafe: boolean, header: Line = {}): Line[] {
  const script = new Script("123", header).elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  script.copy(1, isSafe ? "2" : "", 1, [1, 1], [entry(1)]).commit(1, 1, [2, 1]);
  script.elect(2, "3", 2, [isSafe ? 2 : 1, 1]);
  return JSON.parse(JSON.stringify(script.lines));
}

/** Changes each field of each line. A field is left out if it becomes undefined. */
const changed = (lines: readonly Line[], change: (name: string, value: never) => unknown): Line[] =>
  JSON.parse(JSON.stringify(lines, (name, value) => change(name, value as never)));

const shifted = (pattern: RegExp, by: number) => (lines: readonly Line[]) =>
  changed(lines, (name, value: number) => (pattern.test(name) ? value + by : value));

const renamed = (from: RegExp, to: (name: string) => string) => (lines: readonly Line[]) => [
  lines[0],
  ...JSON.parse(JSON.stringify(lines.slice(1)).replaceAll(from, to)),
];

test.each<[string, (lines: readonly Line[]) => Line[]]>([
  ["indexes from 0", shifted(/LogIndex|leaderCommit/, -1)],
  ["indexes from 0, and a commit index that is a length", shifted(/LogIndex/, -1)],
  ["a placeholder at index 1", shifted(/LogIndex|leaderCommit/, 1)],
  ["a lastLogIndex from 0", shifted(/lastLogIndex/, -1)],
  ["indexes from 0, and a lastLogIndex that is a length", shifted(/prevLogIndex|leaderCommit/, -1)],
  ["a lastLogIndex that counts a placeholder", shifted(/lastLogIndex/, 1)],
  [
    "no field that is 0",
    (lines) => changed(lines, (_, value) => (value === 0 ? undefined : value)),
  ],
  ["names in snake case", renamed(/[a-z][A-Z]/g, (it) => `${it[0]}_${it[1]?.toLowerCase()}`)],
  ["names of protobuf", renamed(/(Request|Response)"/g, (it) => `${it.slice(0, -1)}Proto"`)],
  [
    "numbers for servers",
    (lines) => JSON.parse(JSON.stringify(lines).replaceAll(/"n(\d)"/g, "$1")),
  ],
  ["lists", (lines) => changed(lines, (name, it) => (/^(sent|received)$/.test(name) ? [it] : it))],
])("a trace with %s gets the same verdicts", async (_, rewrite) => {
  expect(verdictOf(await checkTraces({ lines: rewrite(run(true)) }))).toBe("passes");
  expect(verdictOf(await checkTraces({ lines: rewrite(run(false)) }))).toBe("IsCommitted");
});

test("pre-votes claim nothing, also if only the request says what it is", async () => {
  const script = new Script().elect(1, "2", 1);
  const request = script.send(3, 2, { type: "RequestVoteRequest", term: 1, preVote: true });
  expect(verdictOf(await checkTraces(script.accept(request)))).toBe("passes");
  request.preVote = false;
  expect(verdictOf(await checkTraces(script))).toBe("VoteIsFree");
});

test("each group of a file is checked alone", async () => {
  const [header = {}, ...safe] = run(true);
  const inGroup = (group: number) => (line: Line) => ({ ...line, group });
  const lines = [header, ...safe.map(inGroup(1)), ...run(false).slice(1).map(inGroup(2))];
  expect(await checkTraces({ lines })).toMatchObject({ valid: 1, divergences: [{ group: "2" }] });
});

test("an allowed rule is counted", async () => {
  expect(await checkTraces({ lines: run(false) }, { allow: ["IsCommitted"] })).toMatchObject({
    passed: true,
    allowed: [{ rule: "IsCommitted", count: 1, first: { server: "n1", line: 10 } }],
  });
});

test("a leader whose file is cut is neither accused nor certified", async () => {
  const script = new Script().elect(1, "2", 1);
  script.receive(script.append(1, 2, 1, EMPTY, [entry(1)], 1));
  script.lines.splice(-2, 1);
  expect(await checkTraces(script)).toMatchObject({ rows: [{ verdict: "UNCERTIFIED" }] });
});

test("a server that votes for itself in a message votes for no other", async () => {
  const script = new Script().elect(1, "12", 1);
  expect(verdictOf(await checkTraces(script))).toBe("passes");
  expect(verdictOf(await checkTraces(script.elect(2, "1", 1)))).toBe("VoteIsFree");
});

test("a reply without the field success is a rejection", async () => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  script.accept(script.append(1, 3, 1, [1, 1], [entry(1)]), { success: undefined, matchIndex: 1 });
  expect(verdictOf(await checkTraces(script))).toBe("passes");
});

test("one request with the term 0 does not renumber a log that has an entry there", async () => {
  const script = new Script().elect(1, "2", 1);
  script.append(1, 2, 1, EMPTY, [entry(1)]);
  expect(verdictOf(await checkTraces(script.commit(1, 1, [1, 0])))).toBe("IsCommitted");
});

test.each<[string, Script]>([
  [
    "commits that need a change of the voters which no message shows",
    new Script("123", { voters: names("12") })
      .elect(1, "2", 1)
      .copy(1, "3", 1, EMPTY, [entry(1)])
      .commit(1, 1, [1, 1]),
  ],
  [
    "what a single voter may have done without a message",
    new Script("12")
      .elect(1, "2", 1)
      .copy(1, "2", 1, EMPTY, [change(1, "12")])
      .apply(1, 2, "x"),
  ],
  [
    "entries of term 0, and what follows them",
    new Script()
      .elect(1, "2", 1)
      .copy(1, "2", 1, EMPTY, [entry(1)])
      .copy(1, "3", 1, [5, 0], [entry(1)]),
  ],
])("no certificate: %s", async (_, script) => {
  const report = await checkTraces(script);
  expect(report).toMatchObject({ rows: [{ verdict: "UNCERTIFIED" }] });
});

const without = (isLeftOut: (line: Line) => boolean) => run(true).filter((it) => !isLeftOut(it));

const withSeq = (lines: readonly Line[]) => {
  const counts = new Map<string, number>();
  return lines.map((line) => {
    counts.set(line.server, (counts.get(line.server) ?? 0) + 1);
    return line.server === undefined ? line : { ...line, seq: counts.get(line.server) };
  });
};

const unmarkedChange = new Script("1234")
  .elect(1, "23", 1)
  .copy(1, "2", 1, EMPTY, [entry(1, "remove_server n4")])
  .commit(1, 1, [1, 1]);

test.each<[string, readonly Line[], RegExp]>([
  [
    "a repeated line",
    withSeq(run(true)).flatMap((line, at) => (at === 5 ? [line, line] : [line])),
    /n1 should go on with 4, and has 3/,
  ],
  [
    "a positive reply without its request",
    run(true).toSpliced(2, 1),
    /n2 has received no request from n1/,
  ],
  ["no receipt of replies", without((it) => it.received?.success), /no line logs an Append/],
  ["no election", without((it) => /Vote/.test(JSON.stringify(it))), /no line shows its election/],
  [
    "no field success",
    changed(run(true), (name, value) => (name === "success" ? undefined : value)),
    /success.*no message has this field/,
  ],
  ["a change without its configuration", unmarkedChange.lines, /seems to change the members/],
  [
    "a first configuration that the header lacks",
    new Script("12345")
      .elect(1, "2", 2, [1, 1])
      .copy(1, "2", 2, EMPTY, [change(1, "123"), entry(2)]).lines,
    /first configuration has the voters n1, n2, n3/,
  ],
  [
    "a late beginning",
    new Script().copy(1, "2", 3, [7, 3], [change(3, "123")]).lines,
    /begins in term 3/,
  ],
  ["no message", new Script().restart(1).lines, /no message about votes or logs/],
  ["an unknown rule", run(true, { allow: ["Nonsense"] }), /"Nonsense" is not a rule/],
  [
    "a message at another server",
    run(true).map((it, position) => (position === 1 ? { ...it, server: "n3" } : it)),
    /n3 logs it as sent, but the message names n1/,
  ],
])("a trace with %s is invalid", async (_, lines, message) => {
  const { malformed, divergences } = await checkTraces({ lines });
  expect(divergences).toEqual([]);
  expect(malformed[0]?.message).toMatch(message);
});

test("a whole seq passes, and may begin again with a restart", async () => {
  const lines = [...withSeq(run(true)), { server: "n1", restarted: true, seq: 1 }];
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
});

test("two files of one server are invalid", async () => {
  const lines = run(true, { execution: "run", voters: names("123") });
  const { malformed } = await checkTraces([{ lines }, { lines }]);
  expect(malformed[0]?.message).toMatch(/has lines of n1 too/);
});

test("two servers may give one request different ids", async () => {
  const lines = run(true).map((line) => {
    const end = line.sent ? "sent" : "received";
    return line.server === "n2" ? { ...line, [end]: { ...line[end], id: line[end].id + 1 } } : line;
  });
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
});

test("a logger may leave out all replies that are sent", async () => {
  const lines = without((it) => /Response/.test(it.sent?.type));
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
});

test.each<[Line, string]>([
  [{ type: "Ping" }, "MayApply"],
  [{ type: "Ping", commit: 0, commitTerm: 1 }, "MayApply"],
  [{ type: "Ping", hwm: 1 }, "passes"],
  [{ type: "Commit", id: 1 }, "passes"],
  [{ type: "Commit(1)" }, "passes"],
  [{ type: "Notice", payload: "CAE=" }, "passes"],
  [{ type: "Ping", state: { committedIndex: "1" } }, "passes"],
])("applying after %j: %s", async (fields, verdict) => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  const message = { from: "n1", to: "n2", term: 1, ...fields };
  script.lines.push({ server: "n1", sent: message });
  script.receive(message);
  expect(verdictOf(await checkTraces(script.apply(2, 1, "set 1")))).toBe(verdict);
});

test("a logger may leave out applied entries, and repeat an index without a command", async () => {
  const applied = [{ index: 2, command: "set 1" }, { index: 2 }];
  const lines = [...run(true), { server: "n1", applied }];
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
});
