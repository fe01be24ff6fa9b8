/** The long cases of container.costly.test.ts. */
import { expect, test } from "vitest";
import { targetsOf } from "../../../../src/prove/code-proof/targets.ts";
import { DIFFERENCES } from "./container.edits.ts";
import { compareAll, edited, LEMMAS, REAL_SIZE, subject, withPagesOf } from "./container.setup.ts";

test.each([
  { size: 2, count: 150, spoilt: 150 },
  { size: 3, count: 150, spoilt: 150 },
  // A world tries only small positions for an obligation, so it could not excuse a spoilt state here.
  { size: REAL_SIZE, count: 40, spoilt: 0 },
])("so does each arm, with pages of $size entries", { timeout: 1_200_000 }, (options) => {
  const { same, excused, missed } = compareAll(options);
  expect(missed).toEqual([]);
  expect(excused).toBeLessThan(same / 10);
});

test.each(DIFFERENCES)(
  "a difference is noticed: %s runs as %s",
  { timeout: 1_200_000 },
  (find, by, message) => {
    const real = edited(withPagesOf(2), find, by);
    expect(() => compareAll({ size: 2, count: 50 }, real)).toThrow(message);
  },
);

test.each(LEMMAS)("the lemma %s runs no code", { timeout: 1_200_000 }, (lemma) => {
  const executions = targetsOf(subject)
    .find(({ name }) => name === lemma)
    ?.execute();
  expect(executions?.flatMap(({ called }) => [...called]).length).toBe(0);
});
