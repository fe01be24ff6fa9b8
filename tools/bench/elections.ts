import { writeFileSync } from "node:fs";
import { badInput } from "../../src/cli/command.ts";
import {
  type Curve,
  describeTime,
  drawCurves,
  type Panel,
  summarize,
} from "../../src/fuzz/targets/core/elections/curves.ts";
import {
  type Experiment,
  PAPER_DELAY,
  runTrials,
  TRIALS,
} from "../../src/fuzz/targets/core/elections/trial.ts";
import { errorText } from "../../src/support/unknown.ts";
import { type Benchmark, type Figure, figure, sized } from "./benchmark.ts";
import { makePreVotes } from "./elections/pre-votes.ts";

type Timeouts = Experiment["timeouts"];

/** The ranges of the paper's two graphs. */
const RANDOMNESS = [150, 151, 155, 175, 200, 300].map((longest): Timeouts => [150, longest]);
const SCALES = [12, 25, 50, 100].map((shortest): Timeouts => [shortest, 2 * shortest]);

/** The paper does not say how much of its broadcast time a RequestVote takes. */
const SHORTER_DELAYS = [0.5, 1, 2, 4];

/** The paper's Figure 16. The seeds are fixed, so each run gives the same figures. */
export const electionsBenchmark: Benchmark = {
  name: "elections",
  summary: "time without a leader in simulated time, as in Figure 16 of the Raft paper",
  isOnRequest: true,
  measure: async (bench) => {
    // A wrong path should show before the trials.
    if (bench.curvesFile !== undefined) writeCurves(bench.curvesFile, "", "a");

    const panels = measureElections(sized(bench, TRIALS), bench.progress);
    if (bench.curvesFile === undefined) bench.progress("to draw the curves, add --curves FILE.svg");
    else writeCurves(bench.curvesFile, drawCurves(panels), "w");
    return panels.flatMap(({ title, curves }) =>
      curves.flatMap((curve) => listFigures(title, curve)),
    );
  },
};

/** Runs all experiments, each with so many trials. */
export function measureElections(trials: number, progress: (line: string) => void): Panel[] {
  const describeRange = (timeouts: Timeouts) => `${timeouts.join("-")} ms`;
  const varyTimeouts = (title: string, ranges: Timeouts[], more: Partial<Experiment>): Panel => {
    progress(`${title}: ${ranges.map(describeRange).join(", ")}`);
    const curves = ranges.map((timeouts) => ({
      label: describeRange(timeouts),
      times: runTrials({ timeouts, delay: PAPER_DELAY, ...more }, trials),
    }));
    return { title, curves };
  };
  const varyDelay = (timeouts: Timeouts): Panel => ({
    title: `no pre-votes, ${describeRange(timeouts)}`,
    curves: SHORTER_DELAYS.map((delay) => ({
      label: `delay ${delay} ms`,
      times: runTrials({ timeouts, delay }, trials),
    })),
  });

  const ofPaper = [RANDOMNESS, SCALES].flatMap((ranges) => [
    varyTimeouts("no pre-votes", ranges, {}),
    varyTimeouts("pre-votes", ranges, { makePreVotes }),
  ]);
  return [...ofPaper, varyDelay([150, 155]), varyDelay([12, 24])];
}

/** A time that rests on an unfinished trial is not known, so the count of those takes its place. */
function listFigures(title: string, { label, times }: Curve): Figure[] {
  const { givenUp, ...summary } = summarize(times);
  const figures = Object.entries(summary)
    .filter(([, time]) => Number.isFinite(time))
    .map(([name, time]) => figure(`${title}, ${label}, ${name}`, time, "ms"));
  if (givenUp === 0) return figures;

  const what = `${title}, ${label}, ${describeTime(Number.POSITIVE_INFINITY)}`;
  return [...figures, figure(what, (100 * givenUp) / times.length, "% of the trials")];
}

function writeCurves(file: string, svg: string, flag: "a" | "w"): void {
  try {
    writeFileSync(file, svg, { flag });
  } catch (error) {
    throw badInput(
      `--curves cannot write ${file}: ${errorText(error)}. Name a file in an existing folder.`,
    );
  }
}
