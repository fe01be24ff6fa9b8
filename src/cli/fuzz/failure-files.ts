/** The files of a failure, for our own core and for another Raft. */
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeFolder } from "../../support/folders.ts";
import { codeOf, reasonOf } from "../../support/system-error.ts";

/** Where the files of a failure go. */
export interface FailureOutput {
  readonly folder: string;
  /** The command that repeats the failure, from this file or else by its seed. */
  replayOf(scheduleFile: string | null): string;
  readonly warn: (text: string) => void;
}

/** A file is null if the failure has none, or if writing failed. */
export interface FailureFiles {
  readonly scheduleFile: string | null;
  readonly traceFile: string | null;
  /** The command that repeats the failure. */
  readonly replay: string;
}

/**
 * Writes the schedule and the trace of a failure, if it has them.
 *
 * @param name of the files, without their extensions
 * @param traceOf gives the trace, which may name the command that repeats it
 */
export function saveFailure(
  { folder, replayOf, warn }: FailureOutput,
  name: string,
  schedule: string | null,
  traceOf?: (replay: string) => string,
): FailureFiles {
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
export function saveUnshrunk(output: FailureOutput, seed: number, schedule: string): void {
  const { scheduleFile, replay } = saveFailure(output, `unshrunk-seed-${seed}`, schedule);
  const saved = scheduleFile === null ? "" : `It is saved: ${replay}\n`;
  output.warn(`Seed ${seed} fails. Looking for the fewest moves.\n${saved}`);
}

/** The last lines of a failure's report. */
export function filesText({ scheduleFile, traceFile, replay }: FailureFiles): string {
  const schedule = scheduleFile === null ? "" : `schedule  ${scheduleFile}\n`;
  const trace = traceFile === null ? "" : `trace     ${traceFile}\n`;
  return `${schedule}${trace}replay    ${replay}\n`;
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
