/**
 * `--corpus`: a folder of schedules, one in each file. A file is named after its content, so the
 * folders of several searches can be copied into one.
 */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Corpus } from "../../fuzz/engine/corpus.ts";
import type { Schedule } from "../../fuzz/moves/schedule.ts";
import {
  formatSchedule,
  parseSchedule,
  ScheduleFormatError,
} from "../../fuzz/moves/schedule-file.ts";
import { codeOf, reasonOf } from "../../support/system-error.ts";
import { decodeText } from "../../support/typed-text.ts";
import { outFolder } from "../out-folder.ts";
import { counted } from "../progress.ts";

const SUFFIX = ".schedule.json";
const MAX_FILE_BYTES = 4 * 1024 * 1024;

/** Loads a corpus from a folder, and keeps the folder up to date. */
export class CorpusFolder {
  readonly #folder: string;
  readonly #warn: (text: string) => void;
  /** The files that a search has written, by their schedules. Other files are never removed. */
  readonly #names = new Map<Schedule, string>();
  /**
   * By file: the number of runs after which the corpus has its features. From then on, the file is
   * removed if the corpus does not keep its schedule.
   */
  readonly #knownAfter = new Map<string, number>();
  #hasWarned = false;

  /** @throws CommandError if the folder cannot be made or written */
  constructor(folder: string, warn: (text: string) => void) {
    outFolder(folder, "--corpus");
    this.#folder = folder;
    this.#warn = warn;
  }

  /** The schedules that fit, in the order of their names. A damaged file is reported and skipped. */
  read(fits: (schedule: Schedule) => boolean): readonly Schedule[] {
    const names = readdirSync(this.#folder).filter((name) => name.endsWith(SUFFIX));
    const all = names.sort().flatMap((name) => this.#readFile(name) ?? []);
    const schedules = all.filter(fits);
    const others = all.length - schedules.length;
    const skipped = others === 0 ? "" : `; ${others} more are for another Raft or other options`;
    this.#warn(
      `${this.#folder} has ${counted(schedules.length, "schedule")} to begin with${skipped}\n`,
    );
    return schedules;
  }

  /** Notes that a run made all moves of a schedule. @param runs the runs so far, with this one */
  noteRepeated(schedule: Schedule, runs: number): void {
    const name = this.#names.get(schedule);
    if (name !== undefined) this.#knownAfter.set(name, runs);
  }

  /** Writes the schedules that are new, and then removes those that add nothing any more. */
  save(corpus: Corpus<Schedule>): void {
    const texts = corpus.schedules.map(formatSchedule);
    const kept = new Map(texts.map((text) => [nameOf(text), text]));
    try {
      for (const [name, text] of kept) {
        if (!this.#knownAfter.has(name)) this.#write(name, text);
        this.#knownAfter.set(name, 0);
      }
      for (const [name, runs] of this.#knownAfter) {
        if (kept.has(name) || runs > corpus.runs) continue;
        rmSync(join(this.#folder, name), { force: true });
        this.#knownAfter.delete(name);
      }
    } catch (error) {
      // The search may still find a failure, which matters more.
      if (!this.#hasWarned)
        this.#warn(
          `--corpus ${this.#folder} cannot be written (${reasonOf(error)}). The search goes on.\n`,
        );
      this.#hasWarned = true;
    }
  }

  /** Writes atomically, because another search may read the folder at any time. */
  #write(name: string, text: string): void {
    const temporary = join(this.#folder, `.${name}.${process.pid}.tmp`);
    try {
      writeFileSync(temporary, text);
      renameSync(temporary, join(this.#folder, name));
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
  }

  #readFile(name: string): Schedule | null {
    const file = join(this.#folder, name);
    try {
      const stats = statSync(file);
      if (!stats.isFile() || stats.size > MAX_FILE_BYTES)
        throw new ScheduleFormatError("it is not a file of at most 4 MiB");
      const schedule = parseSchedule(decodeText(readFileSync(file)));
      if (name === nameOf(formatSchedule(schedule))) this.#names.set(schedule, name);
      return schedule;
    } catch (error) {
      // Another search has just removed it.
      if (codeOf(error) === "ENOENT") return null;
      const reason = error instanceof ScheduleFormatError ? error.message : reasonOf(error);
      this.#warn(`${file} is skipped: ${reason}. Correct or remove it.\n`);
      return null;
    }
  }
}

function nameOf(text: string): string {
  return `${createHash("sha256").update(text).digest("hex").slice(0, 16)}${SUFFIX}`;
}
