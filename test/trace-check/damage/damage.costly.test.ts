/** Damaged traces against an oracle of the test's own. */
import { expect, test } from "vitest";
import { committed, HEADER, LOG, reportOn, verdictOf } from "../handlers/lines.ts";
import { CLAIM, expectRightVerdicts } from "./damage.setup.ts";
import { harmsIn } from "./oracle.ts";

test(CLAIM, { timeout: 600_000 }, async () => {
  await expectRightVerdicts({ first: 1, last: 12 }, 25);
});

test.each([
  ["the same log", LOG, [], "passes"],
  ["a log without its first entry", LOG.slice(1), ["two entries"], "log"],
])("a snapshotIndex of -1 means no snapshot, with %s", async (_, log, harms, verdict) => {
  const calls = [
    ...committed,
    { server: "n1", state: { log: LOG, commitIndex: 3, snapshotIndex: 0 } },
    { server: "n1", state: { log, commitIndex: 3, snapshotIndex: -1 } },
  ];
  expect(harmsIn([HEADER, ...calls])).toEqual(harms);
  expect(verdictOf(await reportOn(calls))).toBe(verdict);
});

// A search through every index below it would take minutes.
test("a snapshotIndex in the billions is invalid", async () => {
  const state = { log: LOG, commitIndex: 3, lastApplied: 3 };
  const applied = LOG.map(({ command }) => command);
  const calls = [
    ...committed,
    { server: "n1", state, applied },
    { server: "n1", state: { ...state, snapshotIndex: 2 ** 31 - 1 }, applied: [] },
  ];
  expect(await reportOn(calls)).toMatchObject({ passed: false });
});
