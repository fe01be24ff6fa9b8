/** For searches whose runs do not repeat: asserts how many of the runs find a bug. */
import { expect } from "vitest";

/**
 * Expects at least `least` hits in `of` runs. It makes no more runs once it has those hits, because
 * the others could not change the result.
 *
 * @param makeRuns makes so many runs, and counts the hits among them
 */
export async function expectRate(
  { least, of }: { readonly least: number; readonly of: number },
  makeRuns: (count: number) => Promise<number>,
): Promise<void> {
  let runs = 0;
  let hits = 0;
  while (hits < least && runs < of) {
    const count = Math.min(least - hits, of - runs);
    hits += await makeRuns(count);
    runs += count;
  }
  expect(hits, `hits in ${runs} runs`).toBeGreaterThanOrEqual(least);
}
