/** Makes one run of a search on our own core, and sums it up as plain data. */

import type { TraceEvent, TraceHeader } from "../../../trace/format.ts";
import type { Reached } from "../../engine/corpus.ts";
import type { Runner } from "../../engine/target.ts";
import { addFaults } from "../../moves/faults.ts";
import { forgetRule } from "../../moves/forgotten-rules.ts";
import type { Move } from "../../moves/move.ts";
import type { Plan, SearchedRun } from "../../moves/planner.ts";
import type { Schedule } from "../../moves/schedule.ts";
import { makePlannedMoves } from "./core-cluster.ts";
import { executionHeader } from "./execution-header.ts";
import { type RunResult, runExecution, runWithoutFaults } from "./run.ts";
import type { RunOptions } from "./seeded-run.ts";
import type { CheckedDivergence, Watch } from "./watch.ts";
import { World } from "./world.ts";

/** The settings of a runner, as plain data that can be sent to another process. */
export interface CoreRunSettings {
  /** The seed of the first run. */
  readonly seed: number;
  /** Every Nth run is traced. */
  readonly checkEvery: number;
  readonly keepsEvents: boolean;
  /** Whether the scheduler of the search makes runs too. Otherwise all are made in virtual time. */
  readonly isGuiding: boolean;
}

export interface CoreRunOptions<Divergence extends CheckedDivergence> extends CoreRunSettings {
  readonly watch?: ((name: string, header: TraceHeader) => Watch<Divergence>) | undefined;
  readonly runUnlessEndless?: ((run: () => void) => Promise<boolean>) | undefined;
}

export interface CoreRun<Divergence extends CheckedDivergence> extends SearchedRun {
  /** Null if the run does not end. */
  readonly result: RunResult | null;
  readonly isWatched: boolean;
  readonly divergence: Divergence | null;
  readonly events: readonly TraceEvent[];
  /**
   * Two schedules that repeat the run: all its moves, and those until the faults ended. Only the
   * second one shows a lack of progress. Empty for a run in virtual time, which its seed repeats.
   */
  readonly schedules: readonly Schedule[];
}

const NOTHING_REACHED: Reached = { slots: [], after: [] };

/**
 * Every other new run is made in virtual time, because only that has clocks, clients that retry, and
 * crashes in the middle of a step.
 */
export function coreRunner<Divergence extends CheckedDivergence>(
  options: CoreRunOptions<Divergence>,
): Runner<Plan, CoreRun<Divergence>> {
  return async (plan) => {
    const { seed, start } = plan;
    const { parameters, forgotten } = start;
    // A run that begins with the moves of a schedule is not new, and needs the scheduler.
    const isGuided =
      options.isGuiding && (start.moves.length > 0 || (seed - options.seed) % 2 === 1);
    const isTraced = (seed - options.seed) % options.checkEvery === 0;
    const rules = (forgotten === null ? null : forgetRule(forgotten)) ?? undefined;
    // `run` may be ended and called again, so each call begins with a new `RunProgress`.
    let progress = new RunProgress<Divergence>(null);
    const run = (): void => {
      const header = executionHeader(parameters, { seed, forgotten });
      const watch = isTraced && options.watch ? options.watch(`run of seed ${seed}`, header) : null;
      progress = new RunProgress(watch);
      const { events } = progress;
      const take = (event: TraceEvent) => {
        if (options.keepsEvents) events.push(event);
        watch?.take(event);
      };
      const trace = isTraced && (options.keepsEvents || watch !== null) ? take : undefined;
      const isStopped = () => watch !== null && watch.divergence !== null;
      const runOptions = { parameters, seed, rules, trace, isStopped };
      progress.result = isGuided ? progress.runGuided(plan, runOptions) : runExecution(runOptions);
    };
    if (options.runUnlessEndless === undefined) run();
    else await options.runUnlessEndless(run);
    const { result, watch, events, reached, recorded, faultyMoves } = progress;
    const divergence = watch?.divergence ?? null;
    const moves = recorded.slice(0, faultyMoves);
    // Without a result, the time limit has ended the run.
    const hasFailed = result === null || result.violation !== null || divergence !== null;
    const schedules = [
      { parameters, forgotten, moves: recorded },
      { parameters, forgotten, moves, healingSeed: start.healingSeed ?? seed },
    ];
    return {
      hasFailed,
      moves,
      reached,
      result,
      divergence,
      events,
      isWatched: watch !== null,
      // A run that has kept its events may still fail later, when the checker gets its batch.
      schedules: isGuided && (hasFailed || events.length > 0) ? schedules : [],
    };
  };
}

/** What a run has done so far. A time limit may end the run at any point, and restart it. */
class RunProgress<Divergence extends CheckedDivergence> {
  readonly watch: Watch<Divergence> | null;
  readonly events: TraceEvent[] = [];
  readonly recorded: Move[] = [];
  /** How many of `recorded` were made before the faults ended. */
  faultyMoves = 0;
  reached = NOTHING_REACHED;
  /** It stays null if the time limit ends the run. */
  result: RunResult | null = null;

  constructor(watch: Watch<Divergence> | null) {
    this.watch = watch;
  }

  /**
   * Makes the moves that the scheduler chooses, and then a phase without faults in virtual time.
   */
  runGuided(plan: Plan, options: RunOptions & { isStopped(): boolean }): RunResult {
    const { parameters, rules, trace, isStopped } = options;
    const world = new World({ parameters, trace, keepsMessages: true, ...(rules && { rules }) });
    const record = (move: Move) => this.recorded.push(move);
    const { faults, reached } = makePlannedMoves(world, plan, record, isStopped);
    this.reached = reached;
    this.faultyMoves = this.recorded.length;
    const seed = plan.start.healingSeed ?? plan.seed;
    const result = runWithoutFaults(world, { ...options, seed, record });
    addFaults(result.faults, faults);
    return result;
  }
}
