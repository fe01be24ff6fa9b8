/** The long cases of core.costly.test.ts. */
import { expect, test } from "vitest";
import { compareAll, NEVER_TAKEN } from "./core.setup.ts";
import { Coverage } from "./coverage.ts";

test("every function and every arm does what its translation says", {
  timeout: 3_600_000,
}, async () => {
  const coverage = new Coverage();
  const total = await compareAll(() => true, 50, coverage);
  // No function of the core calls `positionIn`. queries.costly.test.ts compares it.
  const missed = coverage.missed.filter((arm) => !arm.startsWith("positionIn:"));
  expect(missed.sort()).toEqual([...NEVER_TAKEN].sort());
  expect(total.excused).toBeLessThan(total.same / 20);
});
