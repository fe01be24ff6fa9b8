/** A failure of `lockstep fuzz` in our own core, explained by the trace check. */

import {
  type CheckResult,
  checkPaths,
  type Divergence,
  type Engine,
  readWords,
  Watch,
} from "../../../trace-check/index.ts";
import type { Deadline } from "../../fuzz/engine/deadline.ts";
import { forgetRule } from "../../fuzz/moves/forgotten-rules.ts";
import { formatMove } from "../../fuzz/moves/move.ts";
import type { Schedule } from "../../fuzz/moves/schedule.ts";
import { formatSchedule } from "../../fuzz/moves/schedule-file.ts";
import type { Find } from "../../fuzz/moves/shrink/explain.ts";
import { coreFailureOf, type FailedRun } from "../../fuzz/targets/core/core-failure.ts";
import { type Attempt, NEVER_RETURNS } from "../../fuzz/targets/core/endless.ts";
import { executionHeader } from "../../fuzz/targets/core/execution-header.ts";
import { runExecution } from "../../fuzz/targets/core/run.ts";
import { type ReplayResult, replaySchedule } from "../../fuzz/targets/core/schedule.ts";
import type { TraceEvent } from "../../trace/format.ts";
import { traceText } from "../../trace/writer.ts";
import { type CoreFunction, locateInCore } from "./core-functions.ts";
import type { Evidence, FailureFiles, Unshrunk } from "./failure-files.ts";
import { endsWithin, yieldToEventLoop } from "./time-limit.ts";

/** For a run that is known to be endless. Others take a few milliseconds, and many are tried. */
const shortAttempt: Attempt = (run) => endsWithin(500, run);
const longAttempt: Attempt = (run) => endsWithin(10_000, run);

/** The result of replaying a schedule, and the spec's verdict on its trace. */
export interface ReplayedFailure extends FailureFiles {
  /** The property that an oracle found violated; null if there is none. */
  readonly property: string | null;
  readonly explanation: string | null;
  /** Keys whose history was too large for the linearizability check. */
  readonly undecided: readonly string[];
  readonly servers: number;
  readonly moves: readonly string[];
  readonly events: number;
  /** The result of checking the trace; null if there is no trace file. */
  readonly check: CheckResult | null;
  /** Where to look in src/core. */
  readonly functions: readonly CoreFunction[];
}

/** A failure for the report, with the run that it was shrunk from. */
export interface ReportedFailure extends ReplayedFailure {
  readonly seed: number;
  /** How many moves the run had before it was shrunk. */
  readonly movesBefore: number;
}

/** A run that may have failed, before its trace is checked. */
export interface CoreCounterexample extends Omit<Evidence, "seed"> {
  readonly servers: number;
  readonly run: Omit<ReplayResult, "records" | "steps">;
}

/** Replays a schedule. */
export function coreCounterexampleOf(schedule: Schedule): CoreCounterexample {
  const run = replaySchedule(schedule, { isTraced: true }, longAttempt);
  const { servers } = schedule.parameters;
  return { servers, run, schedule: formatSchedule(schedule), trace: traceTextOf(schedule, run) };
}

/**
 * A failed run of a campaign, with the way to repeat it. `repeat` has three cases:
 *
 * 1. A schedule repeats the failure. It is shrunk.
 * 2. The run has a schedule, but its replay does not fail in the same way. It is reported whole.
 * 3. The run was in virtual time, and its recorded moves do not repeat the failure. It is run again
 *    by its seed, only for its trace.
 *
 * @param deadline when shrinking must end
 */
export function coreFindOf(
  found: FailedRun<Divergence>,
  forgotten: string | null,
  deadline?: Deadline,
): Unshrunk & Find<CoreCounterexample & Pick<ReportedFailure, "seed" | "movesBefore">> {
  const { seed, parameters, schedules, violation, divergence } = found;
  const failure = coreFailureOf(found, forgotten, {
    watch: (each, header) => new Watch(each, header),
    attempt: violation?.property === NEVER_RETURNS.property ? shortAttempt : longAttempt,
    betweenRuns: yieldToEventLoop,
  });
  const whole = failure?.found.schedule ?? schedules[0];
  const origin = { seed, movesBefore: whole?.moves.length ?? 0 };
  const counterexampleFor = async (short: Schedule) => ({
    ...origin,
    ...coreCounterexampleOf(short),
  });
  return {
    seed,
    property: violation?.property ?? `a wrong step of ${divergence?.action}`,
    schedule: whole === undefined ? null : formatSchedule(whole),
    repeat: async () => {
      const isOutOfTime = () => deadline?.isOver() === true;
      if (failure !== null) return { failure: { ...failure, isOutOfTime }, counterexampleFor };
      if (whole !== undefined) return { counterexample: await counterexampleFor(whole) };
      const run = { violation, undecided: [], applied: [], events: eventsOf(found, forgotten) };
      const trace = traceTextOf({ parameters, forgotten }, run, seed);
      return {
        counterexample: { ...origin, servers: parameters.servers, run, schedule: null, trace },
      };
    },
  };
}

/** Repeats a run in virtual time to get its trace. */
function eventsOf({ seed, parameters }: FailedRun, forgotten: string | null): TraceEvent[] {
  const events: TraceEvent[] = [];
  const rules = forgotten === null ? null : forgetRule(forgotten);
  const trace = (event: TraceEvent) => events.push(event);
  longAttempt(() => runExecution({ parameters, seed, rules: rules ?? undefined, trace }));
  return events;
}

function traceTextOf(
  { parameters, forgotten }: Omit<Schedule, "moves">,
  { events }: Pick<ReplayResult, "events">,
  seed?: number,
): (replay: string) => string {
  const origin = { ...(seed !== undefined && { seed }), forgotten };
  return (replay) => traceText(executionHeader(parameters, { ...origin, replay }), events);
}

/** Checks the saved trace of a run, which explains its first wrong step. */
export async function described(
  { servers, run }: CoreCounterexample,
  files: FailureFiles,
  engine: Engine,
): Promise<ReplayedFailure> {
  const { violation, undecided, applied, events } = run;
  const traceFile = events.length === 0 ? null : files.traceFile;
  const check =
    traceFile === null ? null : await checkPaths([traceFile], { engine, words: readWords() });
  return {
    property: violation?.property ?? null,
    explanation: violation?.explanation ?? null,
    undecided,
    servers,
    moves: applied.map(formatMove),
    events: events.length,
    check,
    functions: locateInCore(run, check?.divergences[0]),
    ...files,
  };
}
