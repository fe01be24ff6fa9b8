import { expect, test } from "vitest";
import { commandOf, Log } from "../../src/core/index.ts";

const ENTRIES = ["a", "bb", "ccc", "dddd"].map((command) => ({ term: 2, command }));

test("an empty log ends at index 0 of term 0", () => {
  expect(new Log()).toMatchObject({ lastIndex: 0, lastTerm: 0 });
});

test("entries after a snapshot are found by their index", () => {
  const log = new Log(ENTRIES, 10, 1);
  expect(log.slice(12, 13)).toEqual(ENTRIES.slice(1, 3));
  expect([4, 5, 8, 9].map((characters) => log.countWithin(12, 3, characters))).toEqual([
    1, 2, 2, 3,
  ]);
});

test("a log cannot be truncated inside its snapshot, and a truncation past its end does nothing", () => {
  const log = new Log(ENTRIES, 10, 1);
  expect(() => log.truncateAfter(9)).toThrow("the log begins after 10");
  log.truncateAfter(20);
  expect(log.lastIndex).toBe(14);
});

test("configurations survive a compaction, so a truncation restores the earlier one", () => {
  const changes = [["s1"], ["s1", "s2"]].map((voters) => {
    return { term: 2, command: commandOf({ voters, newVoters: [], learners: [] }) };
  });
  const log = new Log([...ENTRIES, ...changes]);
  log.compactTo(2);
  log.truncateAfter(5);
  expect(log.configurations).toMatchObject([{ index: 5, configuration: { voters: ["s1"] } }]);
});

test("a client's command may begin with the same sign as a configuration", () => {
  expect(new Log([{ term: 1, command: "§ 5.3" }]).configurations).toEqual([]);
});

test("a slice that ends before it begins is empty, also if it ends inside the snapshot", () => {
  const log = new Log(ENTRIES, 10, 1);
  expect([log.slice(12, 11), log.slice(11, 9)]).toEqual([[], []]);
});
