import { expect, test } from "vitest";
import { planPatience } from "../../src/cli/tune-v8.ts";

const FIRST = 27;
const LAST = 1;

/** The patience of a follower that has applied so many commands at each look. */
function listPatience(applied: readonly number[]): number[] {
  const next = planPatience({ role: "Follower", lastApplied: 0 });
  return applied.map((lastApplied) => next({ role: "Follower", lastApplied }));
}

test("the patience sinks with the commands", () => {
  const steps = listPatience(Array.from({ length: 61 }, (_, look) => 25 * look));
  expect([steps[0], steps[10], steps[60]]).toEqual([FIRST, Math.round(FIRST / 2), LAST]);
});

test("it begins again in a new role", () => {
  const next = planPatience({ role: "Follower", lastApplied: 0 });
  expect(next({ role: "Follower", lastApplied: 25 })).toBeLessThan(FIRST);
  expect(next({ role: "Leader", lastApplied: 50 })).toBe(FIRST);
});

test("a replay does not make a server warm", () => {
  expect(listPatience([1_000_000, 1_000_000, 1_000_000])).toEqual(listPatience([50, 50, 50]));
});

test("a busy server has the least patience within 25 looks", () => {
  const applied = Array.from({ length: 25 }, (_, look) => 500 * (look + 1));
  expect(listPatience(applied).at(-1)).toBe(LAST);
});
