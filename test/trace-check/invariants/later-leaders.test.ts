/** A later leader that lacks a committed entry is harm, before any second entry is committed. */
import { expect, test } from "vitest";
import { invariantChecker } from "./invariants-alone.ts";

const entries = (...terms: number[]) => terms.map((term) => ({ term, command: null }));
const leads = (server: string, currentTerm: number, state: object) => ({
  server,
  state: { currentTerm, role: "Leader", ...state },
});
const COMMITS = leads("n1", 3, { log: entries(1, 3), commitIndex: 2 });
const LACKS = leads("n2", 4, { log: entries(1, 4), commitIndex: 0 });

function findHarm(calls: readonly object[], isWaived = true) {
  const { checker, take } = invariantChecker();
  for (const call of calls) expect(take(call)).toBeNull();
  return checker.end({ isWaived });
}

test.each([
  ["another entry", { log: entries(1, 4) }, "has an entry of term 4 there"],
  [
    "a shorter log, of which it logs only the end",
    { lastLogIndex: 1, lastLogTerm: 4 },
    "has no entry there",
  ],
])("a later leader with %s is harm", (_, state, has) => {
  expect(findHarm([COMMITS, leads("n2", 4, state)])).toMatchObject({
    property: "OneEntryPerIndex",
    message: `n1 has committed index 2 as the leader of term 3 (line 2). n2 leads term 4, and ${has}.`,
  });
});

test("so is a leader that removes the entry, or whose predecessor commits it late", () => {
  const removes = [
    leads("n2", 4, { log: entries(1, 3) }),
    leads("n2", 4, { log: [2, entries(4)] }),
  ];
  expect(findHarm([COMMITS, ...removes])?.call.line).toBe(4);
  expect(findHarm([LACKS, COMMITS, leads("n2", 4, { log: [3, []] })])?.call.line).toBe(4);
});

test.each([
  ["has the entry", [COMMITS, leads("n2", 4, { log: entries(1, 3, 4) })]],
  ["has appended nothing, and may still fetch it", [COMMITS, leads("n2", 4, { log: entries(1) })]],
  ["is stale, and of an earlier term", [COMMITS, leads("n2", 2, { log: entries(1, 2) })]],
  ["has it in a snapshot", [COMMITS, leads("n2", 4, { log: [], snapshotIndex: 2 })]],
  [
    "has applied it",
    [COMMITS, leads("n2", 4, { lastLogIndex: 0, lastLogTerm: 4, lastApplied: 2 })],
  ],
  ["does not log its log", [COMMITS, leads("n2", 4, {})]],
  ["does not log its role", [COMMITS, leads("n2", 4, { log: [], role: undefined })]],
  [
    "has replaced its entry in a line without the log",
    [
      leads("n2", 2, { log: entries(1, 2) }),
      COMMITS,
      leads("n2", 4, { lastLogIndex: 3, lastLogTerm: 4 }),
    ],
  ],
  [
    "lacks what a follower has learned from a still later term",
    [leads("n1", 3, { log: entries(1, 3), commitIndex: 2, role: "Follower" }), LACKS],
  ],
  [
    "has lost its own commit in a crash, as a sole voter may",
    [COMMITS, { ...leads("n1", 4, { log: entries(1, 4), commitIndex: 0 }), restarted: true }],
  ],
])("a leader that %s is no harm", (_, calls) => {
  expect(findHarm(calls)).toBeNull();
});

test("it hides no other harm, which an expectation may name", () => {
  const { take } = invariantChecker();
  const lines = [COMMITS, LACKS, leads("n3", 4, {})];
  expect(lines.map(take)).toEqual([null, null, "OneLeaderPerTerm"]);
});

test("a trace that has kept every rule is not accused", () => {
  expect(findHarm([COMMITS, LACKS], false)).toBeNull();
});
