import type { SimulationParameters } from "../../src/fuzz/moves/parameters.ts";
import { defaultParameters } from "../../src/fuzz/targets/core/campaign.ts";
import { executionHeader } from "../../src/fuzz/targets/core/execution-header.ts";
import { runExecution } from "../../src/fuzz/targets/core/run.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { eventLine } from "../../src/trace/writer.ts";
import { Watch } from "../../trace-check/index.ts";
import { type Bench, type Benchmark, figure, sized } from "./benchmark.ts";
import { alternating, medianOf, repeat, startCpuClock } from "./measuring.ts";

const SEEDS = 2000;
const WATCHED_SEEDS = 500;

/**
 * The simulator's steps for each second of CPU time, under all faults, on one core. A step is one
 * action of the spec by one server. Every invariant is checked at every step. The time includes the
 * start and end of each run, and the check of its clients' history.
 */
export const simBenchmark: Benchmark = {
  name: "sim",
  summary: "the simulator's steps a second, without and with traces",
  measure: async (bench) => {
    let steps = 0;
    let bytes = 0;
    const without = () =>
      stepsPerSecond(sized(bench, SEEDS), (parameters, seed) =>
        execute(parameters, seed, undefined),
      );
    const withTrace = () =>
      stepsPerSecond(sized(bench, SEEDS), (parameters, seed) => {
        const taken = execute(parameters, seed, (event) => {
          bytes += eventLine(event).length;
        });
        steps += taken;
        return taken;
      });
    withTrace(); // so that neither pays for the compiler
    const ways = { untraced: without, traced: withTrace };
    const { untraced = [], traced = [] } = await alternating(bench, "simulated", ways, (way) =>
      way(),
    );
    const watched = await measureWatching(bench);
    const unit = "steps a CPU second";
    return [
      figure("simulated, invariants on, no trace", medianOf(untraced), unit, { least: 500_000 }),
      figure("simulated and traced as deltas", medianOf(traced), unit, { least: 150_000 }),
      figure("simulated, and each step held against the compiled spec", watched, unit, {
        least: 50_000,
      }),
      figure("trace", Math.round(bytes / steps), "bytes a step"),
    ];
  },
};

/**
 * Steps for each second of CPU time while the compiled spec checks each step: the median of the
 * runs.
 */
export async function measureWatching(bench: Bench): Promise<number> {
  const measure = () =>
    stepsPerSecond(sized(bench, WATCHED_SEEDS), (parameters, seed) => {
      const watch = new Watch(
        `seed ${seed}`,
        executionHeader(parameters, { seed, forgotten: null }),
      );
      execute(parameters, seed, (event) => watch.take(event));
      if (watch.divergence !== null) throw new Error(`seed ${seed} diverges: nothing was measured`);
      return watch.events;
    });
  measure(); // so that no run pays for the compiler
  return medianOf(await repeat(bench, "each step checked", measure));
}

/**
 * Runs the same executions of 3 and 5 servers each time. `take` runs one, and returns its steps.
 */
function stepsPerSecond(
  seeds: number,
  take: (parameters: SimulationParameters, seed: number) => number,
): number {
  const parametersOf = defaultParameters({ sizes: [3, 5], forgotten: null });
  const parameters = Array.from({ length: seeds }, (_, seed) => parametersOf(seed));
  const cpuSeconds = startCpuClock();
  const steps = parameters.reduce((sum, each, seed) => sum + take(each, seed), 0);
  return Math.round(steps / cpuSeconds());
}

/** @returns how many steps it had */
function execute(
  parameters: SimulationParameters,
  seed: number,
  trace: ((event: TraceEvent) => void) | undefined,
): number {
  const { violation, steps } = runExecution({ parameters, seed, trace });
  if (violation !== null) throw new Error(`seed ${seed}: ${violation.explanation}`);
  return steps;
}
