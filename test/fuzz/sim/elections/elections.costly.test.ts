/** The manual and the book show what the experiment gives. With `-u`, their pictures are written. */
import { expect, test } from "vitest";
import {
  describeTime,
  drawCurves,
  summarize,
} from "../../../../src/fuzz/targets/core/elections/curves.ts";
import {
  type Experiment,
  PAPER_DELAY,
  runTrials,
  TRIALS,
} from "../../../../src/fuzz/targets/core/elections/trial.ts";
import { Random } from "../../../../src/support/random.ts";
import { measureElections } from "../../../../tools/bench/elections.ts";
import { ROOT, readDocument } from "../../../docs/documents.ts";
import { electByFigure2 } from "./figure-2.ts";

const panels = measureElections(TRIALS, () => {});

test("the pictures have the measured curves", async () => {
  await expect(drawCurves(panels)).toMatchFileSnapshot(`${ROOT}/docs/elections.svg`);

  const ofBook = { title: `A message takes ${PAPER_DELAY} ms`, curves: panels[0]?.curves ?? [] };
  await expect(drawCurves([ofBook])).toMatchFileSnapshot(`${ROOT}/docs/book/figures/elections.svg`);
});

test.each([
  ["150-150 ms", "median"],
  ["150-155 ms", "median"],
  ["150-200 ms", "longest"],
  ["12-24 ms", "mean"],
  ["12-24 ms", "longest"],
] as const)("the manual has the measured figures: %s, %s", (range, figure) => {
  const curves = panels.flatMap(({ curves }) => curves).filter(({ label }) => label === range);
  const cells = curves.map(({ times }) => describeTime(summarize(times)[figure]));
  expect(readDocument("docs/measurements.md")).toContain(
    `| ${range} | ${figure} | ${cells.join(" | ")} |`,
  );
});

test.each([155, 200])("our core elects as fast as Figure 2 does, with 150 to %i ms", (longest) => {
  const experiment: Experiment = { timeouts: [150, longest], delay: PAPER_DELAY };
  const random = new Random(1);
  const byPaper = Array.from({ length: TRIALS }, () => electByFigure2(experiment, random));
  const ratio = summarize(runTrials(experiment)).mean / summarize(byPaper).mean;
  expect(Math.abs(ratio - 1)).toBeLessThan(0.1);
});

test.each([
  ["150-155 ms", "median", 287],
  ["12-24 ms", "mean", 35],
] as const)("the paper's result lies between ours for 2 and 4 ms: %s", (range, figure, ofPaper) => {
  const curves = panels.find(({ title }) => title.endsWith(range))?.curves;
  const readResult = (delay: number) =>
    summarize(curves?.find(({ label }) => label === `delay ${delay} ms`)?.times ?? [])[figure];
  expect(readResult(2)).toBeLessThan(ofPaper);
  expect(readResult(4)).toBeGreaterThan(ofPaper);
});
