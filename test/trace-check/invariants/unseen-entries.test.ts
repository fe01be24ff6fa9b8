/**
 * The invariant check alone, on entries that the lines show only in part. twins.test.ts has more.
 */
import { expect, test } from "vitest";
import { invariantChecker, outcomeOf } from "./invariants-alone.ts";

const line = (state: object, more: object = {}) => ({
  server: "n1",
  state: { currentTerm: 1, role: "Leader", ...state },
  ...more,
});
const logOf = (...entries: object[]) => entries.map((entry) => ({ term: 1, ...entry }));
const upTo = (index: number) => ({ commitIndex: index, lastApplied: index });

const verdict = (...calls: object[]) => outcomeOf(calls);

test("a leader that commits and compacts in one line must apply its older entries", () => {
  const leads = line({ currentTerm: 2, log: logOf({ command: "a" }, { command: "b" }) });
  const compacts = (...applied: string[]) =>
    line({ currentTerm: 2, log: [3, []], snapshotIndex: 2, ...upTo(2) }, { applied });
  expect(verdict(leads, compacts("a", "b"))).toBeNull();
  expect(verdict(leads, compacts("b", "a"))).toBe("AppliedInOrder");
});

test("an entry that became unknown does not show that an acknowledged write is kept", () => {
  const { checker, take, undecided } = invariantChecker();
  const other = (state: object) => ({ ...line({ role: "Follower", ...state }), server: "n2" });
  const write = { asked: [{ id: "w", command: "x" }], answered: [{ id: "w", index: 1 }] };
  const calls = [
    other({ log: logOf({ command: "old" }) }),
    line({ currentTerm: 2, log: [{ term: 2, command: "x" }], commitIndex: 1 }, write),
    other({ currentTerm: 3 }),
    other({ currentTerm: 3, log: [2, []] }),
    line({ currentTerm: 3, role: "Follower", log: [] }),
  ];
  for (const call of calls) expect(take(call)).toBeNull();
  expect(undecided.count).toBe(0);
  expect(checker.end({ isWaived: true })).toBeNull();
  expect(undecided.count).toBe(1);
});

const put = (value: unknown) => ({ op: "put", key: "x", value });
const change = (more: object) => ({ configuration: { voters: ["n1"], ...more } });

test.each([
  [put(null), put({ value: null })],
  [put(""), put({ value: "" })],
  [change({ "10.0.1.11": "n1" }), change({ "10.0.11.1": "n1" })],
])("%j is another entry than %j", (first, second) => {
  const commits = (entry: object) => line({ log: logOf(entry), commitIndex: 1 });
  expect(verdict(commits(first), commits(second))).toBe("OneEntryPerIndex");
  expect(verdict(commits(first), commits(first))).not.toBe("OneEntryPerIndex");
});

test("a late initial state does not hide the violation of a call", () => {
  const { checker, take } = invariantChecker({ isInTimeOrder: false });
  const rejects = (id: string) =>
    line({}, { asked: [{ id, command: id }], answered: [{ id, refused: true }] });
  const log = logOf({ command: "a" }, { command: "b" });
  take(rejects("a"));
  take({ server: "n2", initial: true, state: { currentTerm: 1, log: [log[0]], commitIndex: 1 } });
  expect(checker.end()).toBeNull();
  take(rejects("b"));
  take(line({ log, commitIndex: 2 }));
  expect(checker.end()).toMatchObject({ property: "RefusedNeverRuns", call: { line: 5 } });
});

test("the order of the keys of an entry does not matter, and their spelling does", () => {
  const both = (...entries: object[]) =>
    verdict(...entries.map((entry) => line({ log: logOf(entry), commitIndex: 1 })));
  expect(both({ id: 1, _id: 2 }, { _id: 2, id: 1 })).not.toBe("OneEntryPerIndex");
  expect(both({ command: "a", _command: "b" }, { _command: "a", command: "b" })).toBe(
    "OneEntryPerIndex",
  );
});
