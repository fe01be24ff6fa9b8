/** The files of a failure, for our own core and for another Raft. */

import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeFolder } from "../../support/folders.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { codeOf, reasonOf } from "../../support/system-error.ts";
import type { CommandIo } from "../command.ts";
import { FAILURE_FOLDER, type FuzzOptions } from "./options.ts";

/** Where the files of a failure go. */
export interface FailureOutput {
  readonly folder: string;
  /** The command that repeats the failure, from this file or else by its seed. */
  replayOf(scheduleFile: string | null): string;
  readonly warn: (text: string) => void;
}

/** The output that the options ask for. */
export function failureOutput(
  { out }: FuzzOptions,
  io: CommandIo,
  replayOf: FailureOutput["replayOf"],
): FailureOutput {
  return { folder: out ?? FAILURE_FOLDER, replayOf, warn: io.stderr };
}

/** The texts of a failure's files. */
export interface Evidence {
  readonly seed: number;
  /** Null if no list of moves shows the failure. */
  readonly schedule: string | null;
  /** A trace may name the command that repeats it. */
  readonly trace?: string | ((replay: string) => string);
}

/** A run that has just failed. */
export interface Unshrunk extends Omit<Evidence, "trace"> {
  readonly property: string;
}

/** A file is null if the failure has none, or if writing failed. */
export interface FailureFiles {
  readonly scheduleFile: string | null;
  readonly traceFile: string | null;
  /** The command that repeats the failure. */
  readonly replay: string;
}

/** Writes the files that a failure has. @param name of the files, without their extensions */
export function saveFailure(
  { folder, replayOf, warn }: FailureOutput,
  name: string,
  { schedule, trace }: Omit<Evidence, "seed">,
): FailureFiles {
  const traceOf = typeof trace === "string" ? () => trace : trace;
  // `stem` is the path without an extension. It is null if writing failed.
  const filesAt = (stem: string | null): FailureFiles => {
    const scheduleFile = stem === null || schedule === null ? null : `${stem}.schedule.json`;
    const traceFile = stem === null || traceOf === undefined ? null : `${stem}.ndjson`;
    return { scheduleFile, traceFile, replay: replayOf(scheduleFile) };
  };
  const textsAt: FilesOf = (stem) => ({
    ...(schedule !== null && { ".schedule.json": schedule }),
    ...(traceOf && { ".ndjson": traceOf(filesAt(stem).replay) }),
  });
  return filesAt(writeFailureFiles(folder, name, textsAt, warn));
}

/** Writes the schedule of a run that has just failed. Shrinking takes time, and may be interrupted. */
export function saveUnshrunk(
  output: FailureOutput,
  { seed, property, schedule }: Unshrunk,
  next = "Looking for the fewest moves, also with other seeds.",
): void {
  const fails = `Seed ${seed} fails by ${property}.`;
  if (schedule === null) {
    output.warn(`${fails} Repeat it: ${keepWhole(output.replayOf(null))}\n`);
    return;
  }
  const { scheduleFile, replay } = saveFailure(output, `unshrunk-seed-${seed}`, { schedule });
  output.warn(`${fails} ${next}\n`);
  if (scheduleFile !== null) output.warn(`It is saved: ${keepWhole(replay)}\n`);
}

/** The last lines of a failure's report. */
export function filesText({ scheduleFile, traceFile, replay }: FailureFiles): string {
  const schedule = scheduleFile === null ? "" : `schedule  ${scheduleFile}\n`;
  const trace = traceFile === null ? "" : `trace     ${traceFile}\n`;
  return `${schedule}${trace}replay    ${keepWhole(replay)}\n`;
}

/**
 * Gives the text of each file by its extension. `stem` is their path without it, which a text may
 * mention.
 */
type FilesOf = (stem: string) => Readonly<Record<string, string>>;

/**
 * Writes files into a folder. If that fails, it writes them into a new temporary folder. It never
 * overwrites a file with different content, but adds a number to the name.
 *
 * @param warn prints a warning if the wanted folder cannot be written
 * @returns the path of the files without their extensions; null if nothing could be written
 */
function writeFailureFiles(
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
    // Existing files come first, so that no new one is left beside a file of another failure.
    const exists = (extension: string) => Number(existsSync(`${stem}${extension}`));
    files.sort(([one], [other]) => exists(other) - exists(one));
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
