/** Damaged traces against an oracle of the test's own. The long run has 100,000 traces. */
import { expect, test } from "vitest";
import { nightly } from "../../nightly.ts";
import { committed, HEADER, LOG, reportOn, verdictOf } from "../handlers/lines.ts";
import { HARMS, harmsIn } from "./oracle.ts";
import { Trial } from "./trial.ts";

const CLAIM =
  "no damaged trace passes that shows harm, whatever is allowed, and none breaks the checker";

async function expectRightVerdicts(seeds: { first: number; last: number }, copies: number) {
  const trial = new Trial();
  for (let seed = seeds.first; seed <= seeds.last; seed++) await trial.add(seed, copies);
  const { counts, faults } = trial;
  const traces = (seeds.last - seeds.first + 1) * copies;
  expect(faults).toEqual([]);
  expect(HARMS.filter((harm) => counts[harm] === undefined)).toEqual([]);
  expect(counts.harmful).toBeGreaterThan(traces / 5);
  expect(counts.passes).toBeGreaterThan(traces / 20);
  return counts;
}

test(CLAIM, { timeout: 600_000 }, async () => {
  await expectRightVerdicts({ first: 1, last: 12 }, 25);
});

// Each part takes minutes, and can be run alone by its name.
nightly.each([
  [1, 250],
  [251, 500],
  [501, 750],
  [751, 1000],
])(`${CLAIM}: seeds %i to %i`, { timeout: 3_600_000 }, async (first, last) => {
  console.log(await expectRightVerdicts({ first, last }, 100));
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
