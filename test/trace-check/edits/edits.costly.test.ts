/** Mechanical edits of real recordings. Each is checked whole, with a late start, and with a gap. */
import { beforeAll, expect, test } from "vitest";
import { listSeeds } from "../../sample.ts";
import { findVerdict, type Outcome } from "../rates/verdict.ts";
import { drawEdit } from "./draw.ts";
import { CONTRADICTIONS } from "./oracle.ts";

/** Contradictions are rare. These seeds have each kind. */
const HARD_SEEDS = [314, 510, 659, 1211, 1387, 1527, 2497];
/** The bounds were designed with the seeds below this one. */
const FIRST_SEED = 2400;

const results: (Outcome & { name: string; ofWhole: string; contradictions: string[] })[] = [];

beforeAll(async () => {
  const seeds = listSeeds({ daily: 30, long: 800, soak: 800 }).map((it) => FIRST_SEED + it);
  for (const seed of [...HARD_SEEDS, ...seeds]) {
    let ofWhole: string | undefined;
    for (const { name, lines } of drawEdit(seed)) {
      const [header = {}, ...others] = lines;
      const outcome = await findVerdict([{ lines }]);
      const contradictions = Object.entries(CONTRADICTIONS).flatMap(([kind, isIn]) =>
        isIn(others, header) ? kind : [],
      );
      ofWhole ??= outcome.verdict;
      results.push({ name, ...outcome, ofWhole, contradictions });
    }
  }
});

test.each(Object.keys(CONTRADICTIONS))("no pass has %s", (kind) => {
  const found = results.filter(({ contradictions }) => contradictions.includes(kind));
  console.log(`${found.length} of ${results.length} traces have ${kind}`);
  expect(found).not.toEqual([]);
  expect(found.filter(({ verdict }) => verdict === "PASSED")).toEqual([]);
});

test("no part of a passing trace is FAILED", () => {
  const parts = results.filter(({ ofWhole }) => ofWhole === "PASSED");
  expect(parts).not.toEqual([]);
  expect(parts.filter(({ verdict }) => verdict === "FAILED")).toEqual([]);
});

test("no edit crashes the checker", () => {
  expect(
    results.filter(({ why }) => /bug in Lockstep|TypeError|RangeError|is damaged/i.test(why)),
  ).toEqual([]);
});
