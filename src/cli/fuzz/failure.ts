/** A failure of `lockstep fuzz`: written to files, and explained by the trace check. */

import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type CheckResult,
  checkPaths,
  type Divergence,
  type Engine,
  readWords,
  Watch,
} from "../../../trace-check/index.ts";
import { defaultParameters, type ExecutionTrace } from "../../fuzz/sim/campaign.ts";
import { coreFailureOf, type FailedRun } from "../../fuzz/sim/core-failure.ts";
import { shortestFailure } from "../../fuzz/sim/driver/shrink.ts";
import { type Attempt, NEVER_RETURNS } from "../../fuzz/sim/endless.ts";
import { executionHeader } from "../../fuzz/sim/execution-header.ts";
import { forgetRule } from "../../fuzz/sim/forgotten-rules.ts";
import { formatMove } from "../../fuzz/sim/moves.ts";
import { runExecution } from "../../fuzz/sim/run.ts";
import { replaySchedule, type Schedule } from "../../fuzz/sim/schedule.ts";
import { formatSchedule } from "../../fuzz/sim/schedule-file.ts";
import { makeFolder } from "../../support/folders.ts";
import { codeOf, reasonOf } from "../../support/system-error.ts";
import type { TraceEvent } from "../../trace/format.ts";
import { traceText } from "../../trace/writer.ts";
import { LOCKSTEP, quoted } from "../quoted.ts";
import { FAILURE_FOLDER, type FuzzOptions, replayBySeed } from "./options.ts";
import { endsWithin, nextTurn } from "./time-limit.ts";

/** For a run that is known to be endless. Others take a few milliseconds, and many are tried. */
const shortAttempt: Attempt = (run) => endsWithin(500, run);
const longAttempt: Attempt = (run) => endsWithin(10_000, run);

/** The result of replaying a schedule, and the spec's verdict on its trace. */
export interface ReplayedFailure {
  /** The property that an oracle found violated; null if there is none. */
  readonly property: string | null;
  readonly explanation: string | null;
  /** Keys whose history was too large for the linearizability check. */
  readonly undecided: readonly string[];
  readonly moves: readonly string[];
  readonly events: number;
  /** The result of checking the trace; null if there is no trace file. */
  readonly check: CheckResult | null;
  /**
   * Null if the moves alone do not show the failure, as with a lack of progress, or if writing
   * failed.
   */
  readonly scheduleFile: string | null;
  /** Null if writing failed. */
  readonly traceFile: string | null;
  /** The command that repeats the failure. */
  readonly replay: string;
}

/** Where a replay writes its files. */
export interface ReplayOutput {
  readonly folder: string;
  /** The name of the files, without their extensions. */
  readonly name: string;
  /** The file that has the schedule already; null to write a new one. */
  readonly scheduleFile: string | null;
  /** The command that repeats the failure if the schedule cannot be written. */
  readonly replayWithoutFile: string;
  /** Prints a warning if a folder cannot be written. */
  readonly warn: (text: string) => void;
}

/** Replays a schedule, writes it and its trace to a folder, and checks the trace. */
export async function replayAndWrite(
  schedule: Schedule,
  output: ReplayOutput,
  engine: Engine,
): Promise<ReplayedFailure> {
  const { folder, name, warn } = output;
  const { violation, undecided, applied, events } = replaySchedule(schedule, true, longAttempt);
  const scheduleFileAt = (stem: string) => output.scheduleFile ?? `${stem}.schedule.json`;
  const replayAt = (stem: string) => `${LOCKSTEP} fuzz --replay ${quoted(scheduleFileAt(stem))}`;
  const headerAt = (stem: string) =>
    executionHeader(schedule.parameters, { forgotten: schedule.forgotten, replay: replayAt(stem) });
  const stem = writeFailureFiles(
    folder,
    name,
    (at) => ({
      ...(output.scheduleFile === null ? { ".schedule.json": formatSchedule(schedule) } : {}),
      ".ndjson": traceText(headerAt(at), events),
    }),
    warn,
  );
  const traceFile = stem === null ? null : `${stem}.ndjson`;
  return {
    property: violation?.property ?? null,
    explanation: violation?.explanation ?? null,
    undecided,
    moves: applied.map(formatMove),
    events: events.length,
    check: traceFile === null || events.length === 0 ? null : await checkFile(traceFile, engine),
    scheduleFile: stem === null ? output.scheduleFile : scheduleFileAt(stem),
    traceFile,
    replay: stem === null ? output.replayWithoutFile : replayAt(stem),
  };
}

/** A failure for the report, with the run that it was shrunk from. */
export interface ReportedFailure extends ReplayedFailure {
  readonly seed: number;
  /** How many moves the run had before it was shrunk. */
  readonly movesBefore: number;
}

/** Shrinks a failure of a campaign, writes its files, and explains its first wrong step. */
export async function reportFailure(
  failure: FailedRun<Divergence>,
  options: FuzzOptions,
  engine: Engine,
  warn: (text: string) => void,
): Promise<ReportedFailure> {
  const folder = options.out ?? FAILURE_FOLDER;
  const { seed, schedules } = failure;
  const { forgotten } = options;
  const shrinkable = coreFailureOf(failure, forgotten, {
    watch: (name, header) => new Watch(name, header),
    attempt: failure.violation?.property === NEVER_RETURNS.property ? shortAttempt : longAttempt,
    betweenRuns: nextTurn,
  });
  const output = {
    folder,
    name: `failure-seed-${seed}`,
    scheduleFile: null,
    // Its seed alone does not repeat a run that has schedules.
    replayWithoutFile: replayBySeed(seed, options, schedules.length > 0 ? options.seed : seed),
    warn,
  };
  const whole = shrinkable?.found.schedule ?? schedules[0];
  if (whole === undefined) {
    warn(`Seed ${seed} fails. Repeat it: ${output.replayWithoutFile}\n`);
    return await reportWholeRun(failure, forgotten, output, engine);
  }
  const replayOf = (file: string) => `${LOCKSTEP} fuzz --replay ${quoted(file)}`;
  saveUnshrunk(formatSchedule(whole), seed, folder, replayOf, warn);
  const parametersOf = defaultParameters(options);
  const clusterOf = (other: number) => ({ parameters: parametersOf(other), forgotten, moves: [] });
  const schedule = shrinkable === null ? whole : await shortestFailure(shrinkable, clusterOf);
  const movesBefore = whole.moves.length;
  return { seed, movesBefore, ...(await replayAndWrite(schedule, output, engine)) };
}

/** Reports a failure by its seed, because no list of moves shows it. */
async function reportWholeRun(
  failure: FailedRun<Divergence>,
  forgotten: string | null,
  { folder, name, replayWithoutFile: replay, warn }: ReplayOutput,
  engine: Engine,
): Promise<ReportedFailure> {
  const { seed, parameters, violation } = failure;
  const { events } = traceOf(failure, forgotten);
  const header = executionHeader(parameters, { seed, forgotten, replay });
  const text = traceText(header, events);
  const stem = writeFailureFiles(folder, name, () => ({ ".ndjson": text }), warn);
  const traceFile = stem === null ? null : `${stem}.ndjson`;
  return {
    seed,
    movesBefore: 0,
    property: violation?.property ?? null,
    explanation: violation?.explanation ?? null,
    undecided: [],
    moves: [],
    events: events.length,
    check: traceFile === null ? null : await checkFile(traceFile, engine),
    scheduleFile: null,
    traceFile,
    replay,
  };
}

/** Repeats the run to get its trace. */
function traceOf(failure: FailedRun<Divergence>, forgotten: string | null): ExecutionTrace {
  const { seed, parameters } = failure;
  const events: TraceEvent[] = [];
  const rules = forgotten === null ? null : forgetRule(forgotten);
  const trace = (event: TraceEvent) => events.push(event);
  longAttempt(() => runExecution({ parameters, seed, rules: rules ?? undefined, trace }));
  const header = executionHeader(parameters, { seed, forgotten });
  return { name: `run of seed ${seed}`, header, events };
}

async function checkFile(file: string, engine: Engine): Promise<CheckResult> {
  return await checkPaths([file], { engine, words: readWords() });
}

/**
 * Writes the schedule of a run that has just failed. Shrinking takes time, and may be interrupted.
 *
 * @param replayOf gives the command that repeats the schedule in a file
 */
export function saveUnshrunk(
  schedule: string,
  seed: number,
  folder: string,
  replayOf: (file: string) => string,
  warn: (text: string) => void,
): void {
  const files = () => ({ ".schedule.json": schedule });
  const stem = writeFailureFiles(folder, `unshrunk-seed-${seed}`, files, warn);
  const saved = stem === null ? "" : `It is saved: ${replayOf(`${stem}.schedule.json`)}\n`;
  warn(`Seed ${seed} fails. Looking for the fewest moves.\n${saved}`);
}

/**
 * Gives the text of each file by its extension. `stem` is their path without it, which a text may
 * mention.
 */
export type FilesOf = (stem: string) => Readonly<Record<string, string>>;

/**
 * Writes files into a folder. If that fails, it writes them into a new temporary folder. It never
 * overwrites a file with different content, but adds a number to the name.
 *
 * @param warn prints a warning if the wanted folder cannot be written
 * @returns the path of the files without their extensions; null if nothing could be written
 */
export function writeFailureFiles(
  wanted: string,
  name: string,
  filesOf: FilesOf,
  warn: (text: string) => void,
): string | null {
  try {
    makeFolder(wanted);
    return writeWithFreeName(wanted, name, filesOf);
  } catch (error) {
    const why = `${wanted} cannot be written (${reasonOf(error)})`;
    try {
      const stem = writeWithFreeName(mkdtempSync(join(tmpdir(), "lockstep-fuzz-")), name, filesOf);
      warn(`${why}: the failure is in ${stem}.* instead\n`);
      return stem;
    } catch (other) {
      warn(`${why}, nor can ${tmpdir()} (${reasonOf(other)}): name another folder with --out\n`);
      return null;
    }
  }
}

function writeWithFreeName(folder: string, name: string, filesOf: FilesOf): string {
  for (let number = 1; ; number++) {
    const stem = join(folder, number === 1 ? name : `${name}-${number}`);
    const files = Object.entries(filesOf(stem));
    if (files.every(([extension, text]) => writeUnlessDifferent(`${stem}${extension}`, text)))
      return stem;
  }
}

/** Writes the file. @returns false if a file with different content exists */
function writeUnlessDifferent(file: string, text: string): boolean {
  try {
    writeFileSync(file, text, { flag: "wx" });
    return true;
  } catch (error) {
    if (codeOf(error) !== "EEXIST") throw error;
    return readFileSync(file, "utf8") === text;
  }
}
