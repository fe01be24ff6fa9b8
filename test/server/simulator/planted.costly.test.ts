import { expect, test } from "vitest";
import { findNeeds } from "../../../src/server/simulator/plan.ts";
import { DEFECTS_BY_TASK, expectFound, NAMES, QUICK, sourcesWith } from "./planted.setup.ts";

test.each(NAMES)("can be planted: %s", (name) => {
  expect(sourcesWith(name).size).toBeGreaterThan(0);
});

test("each defect is stored with one task of the simulator", () => {
  expect(Object.values(DEFECTS_BY_TASK).flat().sort()).toEqual([...NAMES].sort());
  for (const task of Object.keys(DEFECTS_BY_TASK)) expect(() => findNeeds(task)).not.toThrow();
});

test.each(QUICK)("is found, and again with the same seed: %s", (name) => expectFound(name));
