/** The recording of false conjuncts ends with the evaluation. */
import { expect, test } from "vitest";
import { failedConjuncts } from "../../../src/tla/engine/failed-conjuncts.ts";

test("guards stop being waived when the evaluation ends, even if it throws", () => {
  const { result, failed } = failedConjuncts.during(() => failedConjuncts.guard(7, 1, 2), {
    waivesGuards: true,
  });
  expect({ result, failed }).toEqual({ result: true, failed: [{ conjunct: 7, values: [1, 2] }] });
  const fails = (): never => {
    throw new RangeError("too much");
  };
  expect(() => failedConjuncts.during(fails, { waivesGuards: true })).toThrow("too much");
  expect(failedConjuncts.isOn).toBe(false);
  expect(failedConjuncts.guard(7)).toBe(false);
});
