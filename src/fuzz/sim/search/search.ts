/** Plans runs, hands them out, and learns from their results. */

import { Random, scatter } from "../../../support/random.ts";
import type { SimulationParameters } from "../parameters.ts";
import type { Schedule } from "../schedule.ts";
import type { Corpus } from "./corpus.ts";
import type { Reached } from "./features.ts";

/** After each so many runs, a generation has one run more. */
const RUNS_PER_LARGER_GENERATION = 6;

/** All that one run depends on. It can be sent to another thread. */
export interface Plan {
  /** Names the run. Each run of a search has the next one. */
  readonly seed: number;
  /** For the scheduler's choices. */
  readonly choices: number;
  /** The cluster, and the moves with which the run begins. */
  readonly start: Schedule;
  /** How many moves the scheduler adds. */
  readonly newMoves: number;
  /** Present if the search continues after a failure. */
  readonly keepsGoing?: {
    /** The failures that this run goes past. */
    readonly skips: readonly string[];
    /** For a run with only one phase without faults: whether a minority is down in it. */
    readonly short?: { readonly hasDown: boolean } | undefined;
    /** Whether an earlier run has failed. */
    readonly hasFailed: boolean;
  };
}

/** What the search needs to know of a run. */
export interface SearchedRun {
  readonly hasFailed: boolean;
  /** The moves until the faults ended. */
  readonly moves: Schedule["moves"];
  readonly reached: Reached;
}

/** Makes one run at a time. */
export type Runner<Result> = (plan: Plan) => Promise<Result>;

export interface SearchOptions<Result extends SearchedRun> {
  readonly seed: number;
  /** Not counting those that repeat `earlier`. */
  readonly runs: number;
  /** The cluster of a run that begins with no moves. */
  clusterOf(seed: number): Schedule;
  /** They work at the same time. Their number does not change the result. */
  readonly runners: readonly Runner<Result>[];
  readonly corpus: Corpus;
  /** Schedules of earlier searches. Each is run first, so that the corpus knows what it reaches. */
  readonly earlier?: readonly Schedule[] | undefined;
  /** May change each plan, before the runs of its generation begin. */
  readonly steer?: ((plan: Plan) => Plan) | undefined;
  /** Asked after each run. True ends the search. */
  readonly isOver?: (() => boolean) | undefined;
  /** Gets the runs in the order of their seeds. */
  onRun(result: Result, plan: Plan): void | Promise<void>;
}

/** The search learns only between generations. Small ones learn soon, and large ones keep many cores busy. */
const MIN_GENERATION = 4;
const MAX_GENERATION = 512;
/** In thousandths: the runs that begin with moves from the corpus. */
const VARIED_RATE = 400;
/** Before so many runs, everything is new. */
const FIRST_VARIED = 24;

/** Among so many first runs, a failure ends its generation. The other plans would mostly fail alike. */
const REPLANNED_RUNS = 30;

/** Makes runs until one fails. A longer search begins with the same runs as a shorter one. */
export async function search<Result extends SearchedRun>(
  options: SearchOptions<Result>,
): Promise<void> {
  const { corpus, earlier = [], steer = (plan) => plan } = options;
  const total = earlier.length + options.runs;
  for (let done = 0; done < total; ) {
    const size = Math.min(
      MAX_GENERATION,
      MIN_GENERATION + Math.floor(done / RUNS_PER_LARGER_GENERATION),
    );
    // All plans of a generation are made from the same corpus. So they do not depend on the number
    // of runners, or on which run ends first.
    const plans = Array.from({ length: Math.min(size, total - done) }, (_, offset) =>
      steer(planOf(options, done + offset)),
    );
    const finished: [Schedule, Reached][] = [];
    let isOutdated = false;
    try {
      for await (const [plan, result] of runInOrder(plans, options.runners, () => isOutdated)) {
        await options.onRun(result, plan);
        if (result.hasFailed && !plan.keepsGoing) return;
        finished.push([{ ...plan.start, moves: result.moves }, result.reached]);
        if (options.isOver?.()) return;
        isOutdated = result.hasFailed && done < REPLANNED_RUNS;
      }
    } finally {
      // Also after an early return, so that the caller's corpus has these runs.
      for (const [schedule, reached] of finished) corpus.add(schedule, reached);
    }
    done += finished.length;
  }
}

/**
 * The plan of the run with this number. It repeats an earlier schedule, goes on from a part of one
 * in the corpus, or begins anew.
 */
function planOf(
  options: Omit<SearchOptions<SearchedRun>, "runners" | "onRun">,
  number: number,
): Plan {
  const { corpus, earlier = [] } = options;
  const seed = options.seed + number;
  // With the features, a search that begins from another corpus makes other choices.
  const random = new Random(scatter(seed, corpus.features));
  const common = { seed, choices: random.next() };
  const repeated = earlier[number];
  if (repeated !== undefined) return { ...common, start: repeated, newMoves: 0 };
  const isVaried = number >= FIRST_VARIED && random.happens(VARIED_RATE);
  const prefix = isVaried ? corpus.pick(random) : null;
  if (prefix !== null)
    return { ...common, start: prefix, newMoves: newMovesOf(prefix.parameters, random) };
  const start = options.clusterOf(seed);
  return { ...common, start, newMoves: start.parameters.steps };
}

/** Progress is checked where a run ends, so some runs end close to the rare feature. */
function newMovesOf({ steps }: SimulationParameters, random: Random): number {
  return random.between(0, random.pick([10, 100, Math.min(steps, 600)]));
}

/** Gives the results in the order of the plans, whichever runner ends first, until they are outdated. */
async function* runInOrder<Result>(
  plans: readonly Plan[],
  runners: readonly Runner<Result>[],
  isOutdated: () => boolean,
): AsyncGenerator<[Plan, Result]> {
  const [only] = runners;
  if (only !== undefined && runners.length === 1) {
    // The caller may use this runner between two runs.
    for (const plan of plans) if (!isOutdated()) yield [plan, await only(plan)];
    return;
  }
  const started: Promise<Result>[] = [];
  let isStopped = false;
  const startNext = (runner: Runner<Result>) => {
    const plan = plans[started.length];
    if (plan === undefined || isStopped || isOutdated()) return;
    const result = runner(plan);
    started.push(result);
    // A rejection is thrown below, when its turn comes.
    result.then(
      () => startNext(runner),
      () => {},
    );
  };
  try {
    runners.forEach(startNext);
    // `started[index]` is there by then: each result starts the next plan before it is given out.
    for (const [index, plan] of plans.entries())
      if (!isOutdated()) yield [plan, await (started[index] as Promise<Result>)];
    // Each runner must be free for the next plans.
    await Promise.allSettled(started);
  } finally {
    isStopped = true;
  }
}
