import { scatter } from "../../../support/random.ts";
import {
  ACTIONS,
  noActions,
  type TraceAction,
  type TraceEvent,
  type TraceHeader,
} from "../../../trace/format.ts";
import { search } from "../../engine/search.ts";
import { addFaults, type FaultCounts, noFaults } from "../../moves/faults.ts";
import {
  parametersArbitrary,
  parametersOfRun,
  type SimulationParameters,
} from "../../moves/parameters.ts";
import { MovePlanner, type MoveTarget } from "../../moves/planner.ts";
import type { FailedRun, RunOrigin } from "./core-failure.ts";
import { type CoreRun, type CoreRunSettings, coreRunner } from "./core-runner.ts";
import { NEVER_RETURNS } from "./endless.ts";
import { executionHeader } from "./execution-header.ts";
import type { RunResult } from "./run.ts";
import type { CheckedDivergence, Watch } from "./watch.ts";

export type { CheckedDivergence };

/** The trace of one execution, in memory. */
export interface ExecutionTrace {
  readonly name: string;
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
}

/** Checks traces against the spec, and returns their verdicts in the same order. */
export type Checker<Divergence extends CheckedDivergence = CheckedDivergence> = (
  traces: readonly ExecutionTrace[],
) => Promise<readonly { readonly divergence: Divergence | null }[]>;

/** The range for the number of steps in a safety phase. */
export interface Steps {
  readonly min: number;
  readonly max: number;
}

/** Long enough for several terms and a few dozen entries, short enough to be checked by TLC. */
export const STEPS: Steps = { min: 100, max: 300 };

/** Longer runs with a forgotten rule, because the failure may be rare. */
const STEPS_WITH_FORGET: Steps = { min: 200, max: 600 };

export interface CampaignOptions<Divergence extends CheckedDivergence = CheckedDivergence> {
  /** The seed of the first run; each further run has the next one. */
  readonly seed: number;
  readonly runs: number;
  /** Sizes of clusters to draw from. */
  readonly sizes: readonly number[];
  /** How long a safety phase is, in steps. By default `STEPS`, or `STEPS_WITH_FORGET`. */
  readonly steps?: Steps;
  /** The rule that the servers forget; null for none. */
  readonly forgotten: string | null;
  /** Checks the traces. With null, only the simulator's own invariants and oracles check a run. */
  readonly checker: Checker<Divergence> | null;
  /** Checks each step of the sampled runs while they run. It works with or without `checker`. */
  readonly watch?: (name: string, header: TraceHeader) => Watch<Divergence>;
  /** The trace of every Nth run is checked. */
  readonly checkEvery: number;
  /** The parameters of each run, for tests. By default they are drawn from the seed. */
  readonly parametersOf?: (seed: number) => SimulationParameters;
  /** Whether the scheduler makes runs too. By default each is made in virtual time from its seed. */
  readonly isGuiding?: boolean;
  /** Is awaited after each run, so that the host can handle signals. */
  readonly betweenRuns?: () => Promise<void>;
  /**
   * Calls a run with a time limit, and may restart it. By default there is no limit. @returns
   * whether it ended
   */
  readonly runUnlessEndless?: (run: () => void) => Promise<boolean>;
  /** Is called with each sampled trace, unless the checker has rejected it. */
  readonly onTrace?: (trace: ExecutionTrace) => void | Promise<void>;
}

/** A key whose history in one run was too large for the linearizability check. */
export interface UndecidedHistory {
  readonly seed: number;
  readonly key: string;
}

export interface CampaignResult<Divergence extends CheckedDivergence = CheckedDivergence> {
  readonly runs: number;
  readonly events: number;
  /** Operations that clients asked for. */
  readonly commands: number;
  readonly faults: FaultCounts;
  readonly actions: Readonly<Record<TraceAction, number>>;
  /** The traces that were checked against the spec, and their events. */
  readonly checkedTraces: number;
  readonly checkedEvents: number;
  /** Histories that were too large for the linearizability check. */
  readonly undecided: readonly UndecidedHistory[];
  /** The first failed run; null if there is none. */
  readonly failure: FailedRun<Divergence> | null;
}

/** With a forgotten rule, an early failure is likely, so the first batch is small. */
const FIRST_BATCH_WITH_FORGET = 25;
const MAX_BATCH = 400;

/** Makes runs, each with its own parameters and faults, until one fails. It is not shrunk. */
export async function runCampaign<Divergence extends CheckedDivergence = CheckedDivergence>(
  options: CampaignOptions<Divergence>,
): Promise<CampaignResult<Divergence>> {
  const target = coreTarget(options);
  const failure = await search(target, { seed: options.seed, runs: options.runs });
  return { ...target.total, failure };
}

/**
 * Our core for a campaign. Oracles check every step. The checker gets the traces in growing
 * batches, so that an early failure is found early, and a long campaign stays cheap.
 */
export function coreTarget<Divergence extends CheckedDivergence>(
  options: CampaignOptions<Divergence>,
): MoveTarget<CoreRun<Divergence>, FailedRun<Divergence>> & { readonly total: Totals } {
  const { forgotten } = options;
  const total = new Totals();
  const parametersOf = options.parametersOf ?? defaultParameters(options);
  const toCheck: CheckedRun[] = [];
  const finish = () => checkBatch(options, total, toCheck.splice(0));
  let batchSize = forgotten === null ? MAX_BATCH : FIRST_BATCH_WITH_FORGET;
  let runsInBatch = 0;
  return {
    total,
    finish,
    runner: coreRunner({ ...options, ...settingsOf(options) }),
    planner: new MovePlanner((seed) => ({ parameters: parametersOf(seed), forgotten, moves: [] })),
    take: async ({ result, divergence, events, schedules, isWatched }, { seed, start }) => {
      await options.betweenRuns?.();
      const origin = { seed, parameters: start.parameters, schedules };
      if (result !== null) total.add(seed, result, isWatched);
      const violation = result === null ? NEVER_RETURNS : result.violation;
      // A step that the spec forbids is the cause of a violation that follows it.
      if (divergence !== null) return { ...origin, violation: null, divergence };
      if (violation !== null) return { ...origin, violation, divergence: null };
      // Only a sampled run keeps its events.
      if (events.length > 0) {
        const header = executionHeader(origin.parameters, { seed, forgotten });
        toCheck.push({ ...origin, trace: { name: `run of seed ${seed}`, header, events } });
      }
      if (++runsInBatch < batchSize) return null;
      runsInBatch = 0;
      batchSize = Math.min(2 * batchSize, MAX_BATCH);
      return await finish();
    },
  };
}

/** What a runner of this campaign needs to know. */
export function settingsOf(options: CampaignOptions): CoreRunSettings {
  const { seed, checkEvery, checker, onTrace, isGuiding = false } = options;
  return { seed, checkEvery, keepsEvents: checker !== null || onTrace !== undefined, isGuiding };
}

/** Draws the parameters of a run from its seed, for clusters of the wanted sizes. */
export function defaultParameters(
  options: Pick<CampaignOptions, "sizes" | "steps" | "forgotten">,
): (seed: number) => SimulationParameters {
  const usual = options.forgotten === null ? STEPS : STEPS_WITH_FORGET;
  const arbitrary = parametersArbitrary(options.sizes, options.steps ?? usual);
  return (seed) => parametersOfRun(arbitrary, scatter(seed));
}

class Totals {
  runs = 0;
  events = 0;
  commands = 0;
  checkedTraces = 0;
  checkedEvents = 0;
  readonly undecided: UndecidedHistory[] = [];
  readonly faults = noFaults();
  readonly actions = noActions();

  /** @param isChecked whether a watch has checked it. `checkBatch` counts the other checked runs */
  add(seed: number, result: RunResult, isChecked: boolean): void {
    this.runs++;
    this.events += result.steps;
    this.commands += result.commands;
    this.undecided.push(...result.undecided.map((key) => ({ seed, key })));
    addFaults(this.faults, result.faults);
    for (const action of ACTIONS) this.actions[action] += result.actions[action];
    if (!isChecked) return;
    this.checkedTraces++;
    this.checkedEvents += result.steps;
  }
}

interface CheckedRun extends RunOrigin {
  readonly trace: ExecutionTrace;
}

async function checkBatch<Divergence extends CheckedDivergence>(
  options: CampaignOptions<Divergence>,
  total: Totals,
  runs: readonly CheckedRun[],
): Promise<FailedRun<Divergence> | null> {
  if (options.checker === null) {
    for (const { trace } of runs) await options.onTrace?.(trace);
    return null;
  }
  if (runs.length === 0) return null;
  const verdicts = await options.checker(runs.map(({ trace }) => trace));
  for (const [index, { trace, ...origin }] of runs.entries()) {
    const verdict = verdicts[index];
    if (verdict === undefined) throw new Error(`the checker gave no verdict on ${trace.name}`);
    total.checkedTraces++;
    total.checkedEvents += trace.events.length;
    const { divergence } = verdict;
    if (divergence !== null) return { ...origin, violation: null, divergence };
    await options.onTrace?.(trace);
  }
  return null;
}
