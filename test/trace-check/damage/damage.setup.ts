/** What damage.costly.test.ts and its long cases share. */
import { expect } from "vitest";
import { HARMS } from "./oracle.ts";
import { Trial } from "./trial.ts";

export const CLAIM =
  "no damaged trace passes that shows harm, whatever is allowed, and none breaks the checker";

export async function expectRightVerdicts(seeds: { first: number; last: number }, copies: number) {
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
