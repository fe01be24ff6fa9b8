/** Which lane takes which stage, with lanes that answer when the test says so. */
import { setImmediate as settled } from "node:timers/promises";
import { expect, test } from "vitest";
import {
  type Lane,
  SideBySide,
  type Trial,
  UNFINISHED,
} from "../../../src/teach/lab/side-by-side.ts";
import type { Stage } from "../../../src/teach/lab/stages.ts";

const passed = (...texts: string[]): Trial => ({
  kind: "passed",
  notes: texts.map((text) => ({ kind: text, text })),
});
const INVALID: Trial = { kind: "invalid", message: "That is no JSON." };

/** Four stages with two tests each. The third is the longest. */
function begin() {
  const stages = [1, 2, 9, 3].map((runs) => ({ runs }) as Stage);
  const running = new Map<number, (trial: Trial | Promise<Trial>) => void>();
  const lane = (): Lane => ({
    run: (position) => new Promise((resolve) => running.set(position, resolve)),
    stop: async () => {},
  });
  const tests = stages.flatMap((stage) => [{ stage }, { stage }]);
  const together = new SideBySide(tests, [lane(), lane()]);
  /** Ends a test, and gives those that run then. */
  const end = async (position: number, trial: Trial | Promise<Trial> = passed()) => {
    running.get(position)?.(trial);
    running.delete(position);
    await settled();
    return [...running.keys()].sort();
  };
  return { together, end };
}

test("one lane goes in order, the other takes the longest stages, and each note keeps its test", async () => {
  const { together, end } = begin();

  expect(await end(4, passed("of test 4"))).toEqual([0, 5]);
  expect(await end(5)).toEqual([0, 6]);
  expect(await end(0)).toEqual([1, 6]);
  expect(await end(1)).toEqual([2, 6]);

  expect([await together.trialOf(0), await together.trialOf(4)]).toEqual([
    passed(),
    passed("of test 4"),
  ]);
});

test.each([
  ["a time limit", () => UNFINISHED],
  ["an error", () => Promise.reject(new Error("The worker has ended."))],
])("after %s only the earlier tests go on", async (_, fail) => {
  const { together, end } = begin();

  expect(await end(4, fail())).toEqual([0, 2]);
  await end(2);

  expect(await end(3)).toEqual([0]);
  expect(await together.trialOf(4)).toEqual(UNFINISHED);
  expect(together.faults.size).toBe(0);
});

test("no test begins after a stop", async () => {
  const { together, end } = begin();

  await together.stop();

  await end(0);
  expect(await end(4)).toEqual([]);
});

test("the fault of a later stage is kept, although an earlier one runs out of time", async () => {
  const { together, end } = begin();

  await end(4, INVALID);
  await end(0, UNFINISHED);

  expect([...together.faults]).toEqual([[4, INVALID]]);
});

test("a test that the stop has broken is no fault", async () => {
  const { together, end } = begin();

  await together.stop();
  await end(4, INVALID);

  expect(together.faults.size).toBe(0);
});
