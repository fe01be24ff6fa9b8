/** Which lane takes which stage, with lanes that answer when the test says so. */
import { setImmediate as settled } from "node:timers/promises";
import { expect, test } from "vitest";
import { type Lane, SideBySide, type Trial } from "../../../src/teach/lab/side-by-side.ts";
import type { Stage } from "../../../src/teach/lab/stages.ts";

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
  const end = async (position: number, trial: Trial | Promise<Trial> = []) => {
    running.get(position)?.(trial);
    running.delete(position);
    await settled();
    return [...running.keys()].sort();
  };
  return { together, end };
}

test("one lane goes in order, the other takes the longest stages, and each note keeps its test", async () => {
  const { together, end } = begin();

  expect(await end(4, ["of test 4"])).toEqual([0, 5]);
  expect(await end(5)).toEqual([0, 6]);
  expect(await end(0)).toEqual([1, 6]);
  expect(await end(1)).toEqual([2, 6]);

  expect([await together.trialOf(0), await together.trialOf(4)]).toEqual([[], ["of test 4"]]);
});

test.each([
  ["a failure", () => null],
  ["an error", () => Promise.reject(new Error("The worker has ended."))],
])("after %s only the earlier tests go on", async (_, fail) => {
  const { together, end } = begin();

  expect(await end(4, fail())).toEqual([0, 2]);
  await end(2);

  expect(await end(3)).toEqual([0]);
  expect(await together.trialOf(4)).toBeNull();
});

test("no test begins after a stop", async () => {
  const { together, end } = begin();

  await together.stop();

  await end(0);
  expect(await end(4)).toEqual([]);
});
