/** A failure of our own core, for the shrinker. */
import type { TraceHeader } from "../../../trace/format.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { Schedule } from "../../moves/schedule.ts";
import type { Failure, Trial } from "../../moves/shrink/failure.ts";
import type { Script } from "../../moves/shrink/script.ts";
import type { Violation } from "../../moves/violation.ts";
import { coreRunner } from "./core-runner.ts";
import { type Attempt, NEVER_RETURNS, withoutLimit } from "./endless.ts";
import { executionHeader } from "./execution-header.ts";
import { recordSchedule, replaySchedule } from "./schedule.ts";
import type { CheckedDivergence, Watch } from "./watch.ts";

/** What is needed to repeat a run. */
export interface RunOrigin {
  readonly seed: number;
  readonly parameters: SimulationParameters;
  /** Those of a `CoreRun`. Without any, the seed repeats the run. */
  readonly schedules: readonly Schedule[];
}

/** A failed run. Either an oracle found a violation, or its trace diverges. */
export type FailedRun<Divergence extends CheckedDivergence = CheckedDivergence> = RunOrigin &
  (
    | { readonly violation: Violation; readonly divergence: null }
    | { readonly violation: null; readonly divergence: Divergence }
  );

/** What shrinking needs from its caller. */
export interface ShrinkHost {
  /** Checks steps against the spec. Only a divergence needs it. */
  readonly watch?: ((name: string, header: TraceHeader) => Watch) | undefined;
  /** Sets a time limit for one run. */
  readonly attempt?: Attempt;
  /** Is awaited after each run, so that the host can handle signals. */
  readonly betweenRuns?: () => Promise<void>;
}

/** Costs, in the unit of `Trial.cost`. */
const COST_OF_A_RUN = 1;
const COST_OF_A_STEP = 0.04;
const COST_OF_A_WATCHED_STEP = 0.3;
const COST_OF_AN_ENDLESS_RUN = 2500;

/** Null if no list of moves shows the failure, as with a lack of progress in virtual time. */
export function coreFailureOf(
  run: FailedRun,
  forgotten: string | null,
  host: ShrinkHost = {},
): Failure | null {
  const unwatched = { ...host, watch: undefined };
  const schedules = schedulesOf(run, forgotten, host.attempt);
  // If the moves alone do not show a violation, their trace may still have a wrong step.
  for (const each of run.violation === null ? [host] : [unwatched, host]) {
    for (const schedule of schedules) {
      const { kind } = replayOn(each, schedule);
      // With a watch, any failure will do, and its kind becomes the one to keep.
      const isShown = each.watch ? kind !== undefined : kind === kindOf(run);
      if (isShown) return failureOf(each, schedule, kind);
    }
  }
  return null;
}

function schedulesOf(run: RunOrigin, forgotten: string | null, attempt?: Attempt) {
  if (run.schedules.length > 0) return run.schedules;
  return [recordSchedule(run.parameters, run.seed, forgotten, attempt)];
}

/**
 * A failure of our own core, for the shrinker. `wanted` is its kind, which a shorter run must have
 * too.
 */
function failureOf(host: ShrinkHost, found: Schedule, wanted: string | undefined): Failure {
  const { watch, attempt = withoutLimit } = host;
  const trialOf = (schedule: Schedule, script?: Script): Trial => {
    const { kind, applied, records, steps } = replayOn(host, schedule, script);
    return {
      schedule: { ...schedule, moves: applied },
      records,
      failsAlike: kind === wanted,
      waitsForProgress: schedule.healingSeed !== undefined,
      isCertain: true,
      cost: kind === NEVER_RETURNS.property ? COST_OF_AN_ENDLESS_RUN : costOf(steps, host),
    };
  };
  const runner = coreRunner({
    seed: 0,
    checkEvery: 1,
    keepsEvents: false,
    isGuiding: true,
    watch,
    runUnlessEndless: async (run) => attempt(run),
  });
  return {
    found: trialOf(found),
    // With a link that stays broken, fewer servers may be unable to make progress.
    minServers: found.healingSeed === undefined ? 1 : found.parameters.servers,
    hasSettings: false,
    play: async (schedule, script) => {
      await host.betweenRuns?.();
      return trialOf(schedule, script);
    },
    explore: async (plan) => {
      await host.betweenRuns?.();
      const { result, ...run } = await runner(plan);
      const { parameters, forgotten } = plan.start;
      const failed = {
        ...run,
        ...plan,
        parameters,
        violation: result ? result.violation : NEVER_RETURNS,
      };
      const cost = result ? costOf(result.steps, host) : COST_OF_AN_ENDLESS_RUN;
      const schedules = kindOf(failed) === wanted ? schedulesOf(failed, forgotten, attempt) : [];
      const trial = schedules.map((each) => trialOf(each)).find(({ failsAlike }) => failsAlike);
      // If no run fails alike, an empty one stands in for it, so that the cost is still counted.
      return { ...(trial ?? trialOf({ parameters, forgotten, moves: [] })), cost };
    },
  };
}

function replayOn({ watch, attempt }: ShrinkHost, schedule: Schedule, script?: Script) {
  const { parameters, forgotten } = schedule;
  const watching = watch?.("a shorter run", executionHeader(parameters, { forgotten }));
  const result = replaySchedule(schedule, { isTraced: false }, attempt, {
    script,
    watch: watching,
  });
  return { ...result, kind: kindOf({ ...result, divergence: watching?.divergence ?? null }) };
}

/** Two failures of one kind are taken for the same bug. Undefined if the run has not failed. */
export function kindOf({ violation, divergence }: Pick<FailedRun, "violation" | "divergence">) {
  if (divergence === null) return violation?.property;
  return `${divergence.kind} ${divergence.action} ${divergence.findings[0]?.name}`;
}

function costOf(steps: number, { watch }: ShrinkHost): number {
  return COST_OF_A_RUN + steps * (watch ? COST_OF_A_WATCHED_STEP : COST_OF_A_STEP);
}
