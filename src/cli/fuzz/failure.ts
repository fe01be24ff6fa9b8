/** A failure of `lockstep fuzz`: written to files, and explained by the trace check. */

import {
  type CheckResult,
  checkPaths,
  type Divergence,
  type Engine,
  readWords,
  Watch,
} from "../../../trace-check/index.ts";
import { defaultParameters } from "../../fuzz/sim/campaign.ts";
import { coreFailureOf, type FailedRun } from "../../fuzz/sim/core-failure.ts";
import { shortestFailure } from "../../fuzz/sim/driver/shrink.ts";
import { type Attempt, NEVER_RETURNS } from "../../fuzz/sim/endless.ts";
import { executionHeader } from "../../fuzz/sim/execution-header.ts";
import { forgetRule } from "../../fuzz/sim/forgotten-rules.ts";
import { formatMove } from "../../fuzz/sim/moves.ts";
import { runExecution } from "../../fuzz/sim/run.ts";
import { type ReplayResult, replaySchedule, type Schedule } from "../../fuzz/sim/schedule.ts";
import { formatSchedule } from "../../fuzz/sim/schedule-file.ts";
import type { TraceEvent } from "../../trace/format.ts";
import { traceText } from "../../trace/writer.ts";
import { LOCKSTEP, quoted } from "../quoted.ts";
import {
  type FailureFiles,
  type FailureOutput,
  saveFailure,
  saveUnshrunk,
} from "./failure-files.ts";
import { FAILURE_FOLDER, type FuzzOptions, replayBySeed } from "./options.ts";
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
  readonly moves: readonly string[];
  readonly events: number;
  /** The result of checking the trace; null if there is no trace file. */
  readonly check: CheckResult | null;
}

/** A failure for the report, with the run that it was shrunk from. */
export interface ReportedFailure extends ReplayedFailure {
  readonly seed: number;
  /** How many moves the run had before it was shrunk. */
  readonly movesBefore: number;
}

const replayCommand = (file: string) => `${LOCKSTEP} fuzz --replay ${quoted(file)}`;

/** Replays the schedule of a file, writes its trace, and checks that. */
export async function reportReplay(
  schedule: Schedule,
  file: string,
  options: FuzzOptions,
  engine: Engine,
  warn: FailureOutput["warn"],
): Promise<ReplayedFailure> {
  const output = {
    folder: options.out ?? FAILURE_FOLDER,
    replayOf: () => replayCommand(file),
    warn,
  };
  const run = replaySchedule(schedule, true, longAttempt);
  const files = saveFailure(output, "replayed", null, traceTextOf(schedule, run));
  return await described(run, { ...files, scheduleFile: file }, engine);
}

/** Shrinks a failure of a campaign, writes its files, and explains its first wrong step. */
export async function reportFailure(
  failure: FailedRun<Divergence>,
  options: FuzzOptions,
  engine: Engine,
  warn: FailureOutput["warn"],
): Promise<ReportedFailure> {
  const { seed, parameters, schedules, violation } = failure;
  const { forgotten } = options;
  // Its seed alone does not repeat a run that has schedules.
  const bySeed = replayBySeed(seed, options, schedules.length > 0 ? options.seed : seed);
  const replayOf = (file: string | null) => (file === null ? bySeed : replayCommand(file));
  const output = { folder: options.out ?? FAILURE_FOLDER, replayOf, warn };
  const name = `failure-seed-${seed}`;
  const shrinkable = coreFailureOf(failure, forgotten, {
    watch: (each, header) => new Watch(each, header),
    attempt: violation?.property === NEVER_RETURNS.property ? shortAttempt : longAttempt,
    betweenRuns: yieldToEventLoop,
  });
  const whole = shrinkable?.found.schedule ?? schedules[0];
  if (whole === undefined) {
    // No list of moves shows this failure.
    warn(`Seed ${seed} fails. Repeat it: ${bySeed}\n`);
    const run = { violation, undecided: [], applied: [], events: eventsOf(failure, forgotten) };
    const files = saveFailure(
      output,
      name,
      null,
      traceTextOf({ parameters, forgotten }, run, seed),
    );
    return { seed, movesBefore: 0, ...(await described(run, files, engine)) };
  }
  saveUnshrunk(output, seed, formatSchedule(whole));
  const parametersOf = defaultParameters(options);
  const clusterOf = (other: number) => ({ parameters: parametersOf(other), forgotten, moves: [] });
  const short = shrinkable === null ? whole : await shortestFailure(shrinkable, clusterOf);
  const run = replaySchedule(short, true, longAttempt);
  const files = saveFailure(output, name, formatSchedule(short), traceTextOf(short, run));
  return { seed, movesBefore: whole.moves.length, ...(await described(run, files, engine)) };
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

async function described(
  { violation, undecided, applied, events }: Omit<ReplayResult, "records" | "steps">,
  files: FailureFiles,
  engine: Engine,
): Promise<ReplayedFailure> {
  const traceFile = events.length === 0 ? null : files.traceFile;
  return {
    property: violation?.property ?? null,
    explanation: violation?.explanation ?? null,
    undecided,
    moves: applied.map(formatMove),
    events: events.length,
    check:
      traceFile === null ? null : await checkPaths([traceFile], { engine, words: readWords() }),
    ...files,
  };
}
