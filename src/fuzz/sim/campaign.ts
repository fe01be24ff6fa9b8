import {
  ACTIONS,
  noActions,
  type TraceAction,
  type TraceEvent,
  type TraceHeader,
} from "../../trace/format.ts";
import { type CoreRun, type CoreRunSettings, coreRunner } from "./core-runner.ts";
import { NEVER_RETURNS } from "./endless.ts";
import { executionHeader } from "./execution-header.ts";
import { addFaults, type FaultCounts, noFaults } from "./faults.ts";
import type { Violation } from "./oracles/violation.ts";
import { parametersArbitrary, parametersOfRun, type SimulationParameters } from "./parameters.ts";
import { scatter } from "./random.ts";
import type { RunResult } from "./run.ts";
import type { Schedule } from "./schedule.ts";
import { Corpus } from "./search/corpus.ts";
import { type Plan, type SearchOptions, search } from "./search/search.ts";
import type { JudgedDivergence, Watch } from "./watch.ts";

export type { JudgedDivergence };

/** The trace of one execution, in memory. */
export interface ExecutionTrace {
  readonly name: string;
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
}

/** Holds traces against the spec: one verdict each, in their order. */
export type Judge<Divergence extends JudgedDivergence = JudgedDivergence> = (
  traces: readonly ExecutionTrace[],
) => Promise<readonly { readonly divergence: Divergence | null }[]>;

/** The least and the most steps of a safety phase. */
export interface Steps {
  readonly min: number;
  readonly max: number;
}

/** Long enough for several terms and a few dozen entries, short enough to be checked by TLC. */
export const STEPS: Steps = { min: 100, max: 300 };

/** Where a rule is forgotten, longer: what it takes to go wrong may be rare. */
const STEPS_FORGETFUL: Steps = { min: 200, max: 600 };

export interface CampaignOptions<Divergence extends JudgedDivergence = JudgedDivergence> {
  /** The seed of the first run; each further run has the next one. */
  readonly seed: number;
  readonly runs: number;
  /** Sizes of clusters to draw from. */
  readonly sizes: readonly number[];
  /** How long a safety phase is, in steps; by default STEPS, or STEPS_FORGETFUL. */
  readonly steps?: Steps;
  /** The rule that the servers forget; null for none. */
  readonly forgotten: string | null;
  /** Judges the traces; null: only the simulator's own invariants and oracles look on. */
  readonly judge: Judge<Divergence> | null;
  /** Looks on at each step of the runs that are judged, in place of a judge or besides. */
  readonly watch?: (name: string, header: TraceHeader) => Watch<Divergence>;
  /** Of how many runs one trace is judged. */
  readonly judgeEvery: number;
  /** The dials, for a test that wants its own; by default they follow from the seed. */
  readonly parametersOf?: (seed: number) => SimulationParameters;
  /** Runners that aim, and their corpus. Without it, each run is made in virtual time from its seed. */
  readonly search?: Omit<SearchOptions<CoreRun<Divergence>>, "clusterOf">;
  /** Awaited after each run, so that the host can see to what else has come: a signal, say. */
  readonly betweenRuns?: () => Promise<void>;
  /** Calls a run, again from its beginning if need be. @returns whether it ended; absent: it waits */
  readonly runUnlessEndless?: (run: () => void) => Promise<boolean>;
  /** Given each trace that stood before the judge, where there is one. */
  readonly onTrace?: (trace: ExecutionTrace) => void | Promise<void>;
}

/** What repeats a run that went wrong. */
export interface FailedRun {
  readonly seed: number;
  readonly parameters: SimulationParameters;
  /** Those of a `CoreRun`. Without any, the seed repeats the run. */
  readonly schedules?: readonly Schedule[];
}

/** A run that went wrong: by what an oracle saw, or by its trace. */
export type CampaignFailure<Divergence extends JudgedDivergence> = FailedRun &
  (
    | { readonly violation: Violation; readonly divergence: null }
    | { readonly violation: null; readonly divergence: Divergence }
  );

/** What clients saw of a key in the run of a seed: too much to say whether one store could have shown it. */
export interface UndecidedHistory {
  readonly seed: number;
  readonly key: string;
}

export interface CampaignResult<Divergence extends JudgedDivergence = JudgedDivergence> {
  readonly runs: number;
  readonly events: number;
  /** Operations that clients asked for. */
  readonly commands: number;
  readonly faults: FaultCounts;
  readonly actions: Readonly<Record<TraceAction, number>>;
  /** Traces that a judge held against the spec, and their events. */
  readonly judgedTraces: number;
  readonly judgedEvents: number;
  /** Histories that were too much for the linearizability check. */
  readonly undecided: readonly UndecidedHistory[];
  /** The first run that went wrong; null where none did. */
  readonly failure: CampaignFailure<Divergence> | null;
}

/** Where a rule is forgotten, a failure is near. */
const FIRST_BATCH_FORGETFUL = 25;
const LARGEST_BATCH = 400;

/**
 * Runs executions, each with dials and faults of its own, until one goes wrong. Oracles look on at
 * every step; the traces go to the judge in batches that grow, so that an early failure is found
 * early and a late one at little cost a run.
 */
export async function runCampaign<Divergence extends JudgedDivergence = JudgedDivergence>(
  options: CampaignOptions<Divergence>,
): Promise<CampaignResult<Divergence>> {
  const { seed: firstSeed, forgotten, search: outer } = options;
  const total = new Totals();
  const parametersOf = options.parametersOf ?? defaultParameters(options);
  const toJudge: JudgedRun[] = [];
  let failure: CampaignFailure<Divergence> | null = null;
  let batchSize = forgotten === null ? LARGEST_BATCH : FIRST_BATCH_FORGETFUL;
  let runsInBatch = 0;
  const onRun = async (run: CoreRun<Divergence>, plan: Plan) => {
    const { result, divergence, events, schedules } = run;
    const { seed } = plan;
    const origin = { seed, parameters: plan.start.parameters, schedules };
    if (result !== null) total.add(seed, result, run.isWatched);
    const violation = result === null ? NEVER_RETURNS : result.violation;
    // A step that the spec forbids is the cause of a violation that follows it.
    if (divergence !== null) failure = { ...origin, violation: null, divergence };
    else if (violation !== null) failure = { ...origin, violation, divergence: null };
    await outer?.onRun(run, plan);
    if (failure !== null) return;
    await options.betweenRuns?.();
    if (events.length > 0) {
      const header = executionHeader(origin.parameters, { seed, forgotten });
      toJudge.push({ ...origin, trace: { name: `run of seed ${seed}`, header, events } });
    }
    if (++runsInBatch < batchSize) return;
    runsInBatch = 0;
    batchSize = Math.min(2 * batchSize, LARGEST_BATCH);
    failure = await judgeBatch(options, total, toJudge.splice(0));
  };
  await search<CoreRun<Divergence>>({
    ...{ seed: firstSeed, runs: options.runs, corpus: new Corpus() },
    runners: [coreRunner({ ...options, ...settingsOf(options), aims: false })],
    ...outer,
    clusterOf: (seed) => ({ parameters: parametersOf(seed), forgotten, moves: [] }),
    isOver: () => failure !== null || outer?.isOver?.() === true,
    onRun,
  });
  failure ??= await judgeBatch(options, total, toJudge);
  return { ...total, failure };
}

/** What a runner for the `search` of this campaign needs to know. */
export function settingsOf<Divergence extends JudgedDivergence>({
  seed,
  judgeEvery,
  judge,
  onTrace,
}: CampaignOptions<Divergence>): CoreRunSettings {
  return { seed, judgeEvery, keepsEvents: judge !== null || onTrace !== undefined, aims: true };
}

/** Dials that follow from a run's seed, for clusters of the wanted sizes. */
export function defaultParameters(
  options: Pick<CampaignOptions, "sizes" | "steps" | "forgotten">,
): (seed: number) => SimulationParameters {
  const usual = options.forgotten === null ? STEPS : STEPS_FORGETFUL;
  const arbitrary = parametersArbitrary(options.sizes, options.steps ?? usual);
  return (seed) => parametersOfRun(arbitrary, scatter(seed));
}

class Totals {
  runs = 0;
  events = 0;
  commands = 0;
  judgedTraces = 0;
  judgedEvents = 0;
  readonly undecided: UndecidedHistory[] = [];
  readonly faults = noFaults();
  readonly actions = noActions();

  add(seed: number, result: RunResult, isJudged: boolean): void {
    this.runs++;
    this.events += result.steps;
    this.commands += result.commands;
    this.undecided.push(...result.undecided.map((key) => ({ seed, key })));
    addFaults(this.faults, result.faults);
    for (const action of ACTIONS) this.actions[action] += result.actions[action];
    if (!isJudged) return;
    this.judgedTraces++;
    this.judgedEvents += result.steps;
  }
}

interface JudgedRun extends FailedRun {
  readonly trace: ExecutionTrace;
}

async function judgeBatch<Divergence extends JudgedDivergence>(
  options: CampaignOptions<Divergence>,
  total: Totals,
  runs: readonly JudgedRun[],
): Promise<CampaignFailure<Divergence> | null> {
  if (options.judge === null) {
    for (const { trace } of runs) await options.onTrace?.(trace);
    return null;
  }
  if (runs.length === 0) return null;
  const verdicts = await options.judge(runs.map(({ trace }) => trace));
  for (const [place, { trace, ...origin }] of runs.entries()) {
    const verdict = verdicts[place];
    if (verdict === undefined) throw new Error(`the judge gave no verdict on ${trace.name}`);
    total.judgedTraces++;
    total.judgedEvents += trace.events.length;
    const { divergence } = verdict;
    if (divergence !== null) return { ...origin, violation: null, divergence };
    await options.onTrace?.(trace);
  }
  return null;
}
