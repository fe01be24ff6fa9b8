/** The shape of the paper's Figure 16. The seeds are fixed. */
import { expect, test } from "vitest";
import { summarize } from "../../../../src/fuzz/targets/core/elections/curves.ts";
import {
  type Experiment,
  PAPER_DELAY,
  runTrials,
} from "../../../../src/fuzz/targets/core/elections/trial.ts";
import { makePreVotes } from "../../../../tools/bench/elections/pre-votes.ts";

function measure(timeouts: Experiment["timeouts"], count: number, more: Partial<Experiment> = {}) {
  return summarize(runTrials({ timeouts, delay: PAPER_DELAY, ...more }, count));
}

// @claim RandomTimeoutsEndSplitVotes
test("split votes go on without randomness, and end sooner with more of it", () => {
  expect(measure([150, 150], 10).givenUp).toBe(10);

  const [narrow, wide] = [measure([150, 155], 100), measure([150, 200], 300)];
  expect(narrow.givenUp).toBe(0);
  expect(wide.median).toBeLessThan(narrow.median / 4);
  expect(wide.longest).toBeLessThan(1000);
});

test("shorter timeouts elect sooner, until they come near the delay", () => {
  const meanFor = (shortest: number) => measure([shortest, 2 * shortest], 200).mean;
  expect(meanFor(25)).toBeLessThan(meanFor(150) / 2);
  expect(meanFor(12)).toBeGreaterThan(meanFor(25));
});

test("nobody wins the first term if the range is narrower than the delay", () => {
  const firstTermEnds = 155 + 4 * 8;
  const shortestWith = (delay: number) =>
    Math.min(...runTrials({ timeouts: [150, 155], delay }, 100));
  expect(shortestWith(PAPER_DELAY)).toBeGreaterThan(firstTermEnds);
  expect(shortestWith(2)).toBeLessThan(firstTermEnds);
});

test("our pre-votes end a tie without random timeouts", () => {
  expect(measure([150, 150], 100, { makePreVotes }).longest).toBeLessThan(1000);
});
