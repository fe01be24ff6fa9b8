/** A header that says how the log is numbered. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { checkTraces, HandlerChecker } from "../../../src/check.ts";
import { findVerdict } from "../rates/verdict.ts";
import { good, voteTwice } from "../suite/traces.ts";

const X = { term: 1, command: "x" };
const LEADS = { currentTerm: 1, votedFor: "n1", role: "Leader" };

function check(firstIndex: unknown, ...lines: readonly object[]) {
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n1"], firstIndex };
  return findVerdict([{ lines: [header, ...lines.map((it) => ({ server: "n1", ...it }))] }]);
}

const answerAt = (index: number) => ({
  asked: [{ id: "w", command: "x" }],
  answered: [{ id: "w", index }],
  state: { ...LEADS, log: [X] },
});

test.each([
  [0, 0, "PASSED"],
  [1, 1, "PASSED"],
  [0, 1, "FAILED"],
  [1, 2, "FAILED"],
])("with firstIndex %i, the answer %i for the only entry is %s", async (first, index, verdict) => {
  const empty = { state: { ...LEADS, log: [] } };
  expect(await check(first, empty, answerAt(index))).toMatchObject({ verdict });
});

test("with firstIndex 0, a commitIndex that begins at 0 counts the entries", async () => {
  const states = [
    { ...LEADS, log: [], commitIndex: 0 },
    { ...LEADS, log: [X], lastLogIndex: 0, commitIndex: 1 },
  ];
  expect(await check(0, ...states.map((state) => ({ state })))).toMatchObject({
    verdict: "PASSED",
  });
});

test("with firstIndex 1, a -1 only means none", async () => {
  const states = [
    { ...LEADS, log: [], snapshotIndex: -1, commitIndex: -1 },
    { ...LEADS, log: [X], snapshotIndex: -1, lastLogIndex: 1, commitIndex: 1 },
  ];
  expect(await check(1, ...states.map((state) => ({ state })))).toMatchObject({
    verdict: "PASSED",
  });
});

test.each([1, 2])("any other firstIndex is the user's own field: the answer %i", async (index) => {
  expect(await check(2, answerAt(index))).toEqual(await check(undefined, answerAt(index)));
});

test.each([0, 1])("a wire trace with firstIndex %i is certified", async (firstIndex) => {
  const header = { format: "lockstep-raft-wire", version: 1, servers: ["a", "b"], firstIndex };
  const [term, none] = [1, firstIndex - 1];
  const pass = (from: string, to: string, message: object) => [
    { server: from, sent: { ...message, term, to } },
    { server: to, received: { ...message, term, from } },
  ];
  const request = { prevLogIndex: none, prevLogTerm: 0, entries: [X], leaderCommit: none };
  const lines = [
    header,
    ...pass("a", "b", { type: "RequestVoteRequest", lastLogIndex: none, lastLogTerm: 0 }),
    ...pass("b", "a", { type: "RequestVoteResponse", voteGranted: true }),
    ...pass("a", "b", { type: "AppendEntriesRequest", ...request }),
    ...pass("b", "a", { type: "AppendEntriesResponse", success: true, matchIndex: firstIndex }),
    { server: "a", applied: { index: firstIndex, command: "x" } },
  ];
  expect(await findVerdict([{ lines }])).toMatchObject({ verdict: "PASSED" });
});

test.each([
  ["0", "PASSED"],
  ["-1", "FAILED"],
  ["-2", "NO VERDICT"],
])('after "lastLogIndex":"-1", %j for the first entry is %s', async (lastLogIndex, verdict) => {
  const empty = { ...LEADS, log: [], lastLogIndex: "-1", lastLogTerm: "-1", commitIndex: "-1" };
  const lines = [{ state: empty }, { state: { ...LEADS, log: [X], lastLogIndex } }];
  for (const first of ["0", undefined])
    expect(await check(first, ...lines)).toMatchObject({ verdict });
});

function readExample(name: string): readonly object[] {
  const lines = readFileSync(`docs/examples/${name}.ndjson`, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line));
}

const addOwnField = ([header, ...rest]: readonly object[], name = "first_index") => [
  { ...header, [name]: 0 },
  ...rest,
];

test.each([
  ["first_index", readExample("one-write"), readExample("votes-twice")],
  ["firstIndex", readExample("one-write"), readExample("votes-twice")],
])(
  "a %s that the empty logs contradict is ignored, and hides no fault",
  async (name, safe, unsafe) => {
    const { certified, notes } = await checkTraces({ lines: addOwnField(safe, name) });
    expect(certified).toBe(true);
    expect(notes.join()).toContain(`the header's ${name} is ignored`);
    expect((await checkTraces({ lines: addOwnField(unsafe, name) })).passed).toBe(false);
  },
);

test("HandlerChecker ignores it too", () => {
  const [header, ...calls] = addOwnField(readExample("one-write"));
  const checker = new HandlerChecker(header);
  for (const call of calls) expect(checker.take(call)).toBeNull();
  expect([checker.finish(), checker.certified]).toEqual([null, true]);
});

test("a first_index that differs between the files is ignored, and hides no fault", async () => {
  const split = ([header, ...rest]: readonly object[]) =>
    ["n1", "n2", "n3"].map((name, at) => ({
      name,
      lines: [
        { ...header, execution: "run", first_index: at },
        ...rest.filter((it) => "server" in it && it.server === name),
      ],
    }));
  expect(await findVerdict(split(good().lines))).toMatchObject({ verdict: "PASSED" });
  expect((await checkTraces(split(voteTwice().lines))).passed).toBe(false);
});

test("a log that counts from 0, and ends at 0 while it is empty, is not accused", async () => {
  const empty = { ...LEADS, log: [], lastLogIndex: 0, lastLogTerm: 0 };
  const one = { ...empty, log: [X], lastLogTerm: 1 };
  expect(await check(0, { state: empty }, { state: one })).toMatchObject({
    verdict: "NO VERDICT",
    why: expect.stringContaining("an empty log ends at index 0"),
  });
});

test.each([
  [undefined, "NO VERDICT"],
  [0, "PASSED"],
  [1, "FAILED"],
])("with a stored log and firstIndex %s, a low lastApplied is %s", async (first, verdict) => {
  const stored = { currentTerm: 1, votedFor: "n1", role: "Follower", log: [X] };
  const leads = { ...LEADS, currentTerm: 2, log: [X, { term: 2, command: "y" }] };
  const lines = [
    { initial: true, state: stored },
    { applied: ["x", "y"], state: { ...leads, commitIndex: 1, lastApplied: 1 } },
  ];
  expect(await check(first, ...lines)).toMatchObject({ verdict });
});
