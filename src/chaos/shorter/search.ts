/** After a red run: looks for a shorter one with the same cause. No result of it changes the verdict. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LACKS, STALLS } from "../../../trace-check/index.ts";
import type { Cause, Checker } from "../checker.ts";
import type { Tape } from "../plan/tape.ts";
import { writeTape } from "../plan/tape-text.ts";
import type { Run, Script } from "../run.ts";
import type { Settings } from "../settings.ts";
import { Edits, type Found, pad, type Tries, type Try } from "./edits.ts";

/** The plan finds these at the end of the calm phases, so a shorter run keeps those whole. */
const FOUND_IN_CALM: readonly string[] = [
  ...STALLS,
  "RequestsEnd",
  "AnswerIsApplied",
  "CommandRunsOnce",
];
/** The share of the time that is left for the tries whether the best run repeats. */
const LAST_SHARE = 0.1;
/** Threads may need several tries for one failure. */
const REAL_REPEATS = 3;
/** A try may run so many lines past the best length, because its red line may need a later one. */
const SPARE_LINES = 20;

export interface SearchOptions {
  readonly settings: Settings;
  readonly checker: Checker;
  /** For the short trace and its replay. */
  readonly folder: string;
  readonly seconds: number;
  readonly createId: () => number;
}

/** What the report says about the search. */
export interface ShortRun {
  readonly first: Found;
  readonly best: Found;
  /** The file that plays it again. There is none if it would pass each time, with the bug. */
  readonly replay: string | undefined;
  /** Whether that file has given the same cause, or undefined if it was not played. */
  readonly hasRepeated: boolean | undefined;
}

/** No fault leads to a question about the trace, or to a mistake of the test. */
export function isWorthSearch({ rule }: Cause): boolean {
  return FOUND_IN_CALM.includes(rule) || ![...LACKS, "NO_VERDICT", "ERROR"].includes(rule);
}

export class Search {
  /** For the traces of its tries. */
  readonly folder: string;
  readonly #red: Run;
  readonly #cause: Cause;
  readonly #options: SearchOptions;
  readonly #needsCalm: boolean;
  readonly #first: Found;
  readonly #edits: Edits;
  readonly #tries = this.#chooseTries();
  readonly #began = process.uptime();
  /** The run of the best result, if that is not the first. */
  #bestRun: Run | undefined;
  #hasRepeated: boolean | undefined;
  #count = 0;

  constructor(red: Run, cause: Cause, options: SearchOptions) {
    this.#red = red;
    this.#cause = cause;
    this.#options = options;
    this.#needsCalm = FOUND_IN_CALM.includes(cause.rule);
    this.#first = this.#cut(red, cause);
    this.#edits = new Edits(this.#first);
    this.folder = join(options.folder, "tries");
    mkdirSync(this.folder);
  }

  /** The next run to play. Undefined at the end. @param last the run of the last try, which has ended */
  async next(last?: Run): Promise<Script | undefined> {
    const { checker } = this.#options;
    const cause = last?.recording && (await checker.findAgain(last.recording.file, this.#cause));
    const found = last && cause && this.#cut(last, cause);
    const { value } = this.#tries.next(found);
    const isBest = found !== undefined && found === this.#edits.best;
    (isBest ? this.#bestRun : last)?.recording?.remove();
    if (isBest) this.#bestRun = last;
    return value ? this.#write(value) : undefined;
  }

  /** Keeps the best run so far, and removes all else. */
  async end(): Promise<ShortRun> {
    const { folder, checker, settings } = this.#options;
    const { best } = this.#edits;
    const stem = join(folder, this.#red.script.name);
    const trace = this.#bestRun?.recording?.moveTo(`${stem}-short`);
    rmSync(this.folder, { recursive: true });
    if (trace !== undefined) await checker.putFirst(trace);

    const hasRepeated = this.#hasRepeated;
    const isUseless = hasRepeated === false && settings.clock === "seeded";
    const replay = isUseless ? undefined : `${stem}.replay`;
    const doubt = hasRepeated ? "" : " This file has not repeated that.";
    const remark = `It was red by ${this.#cause.name}.${doubt}`;
    if (replay !== undefined) writeFileSync(replay, writeTape(best.tape, settings.names, remark));
    return { first: this.#first, best, replay, hasRepeated };
  }

  *#chooseTries(): Tries {
    const edits = this.#edits;
    const { settings, seconds } = this.#options;
    if (seconds === 0) return;
    const repeats =
      settings.clock !== "real" && (yield { tape: pad(this.#first.tape) }) !== undefined;
    const tries = repeats ? edits.all() : edits.seeds();
    for (let turn = tries.next(); !turn.done && this.#hasTime(1 - LAST_SHARE);)
      turn = tries.next(yield turn.value);

    // The file must be red as it is stored. If it is red at its end, that run is the one to show.
    const { tape } = edits.best;
    for (const each of repeats ? [tape, pad(tape)] : []) {
      const found = yield { tape: each };
      if (found === undefined) continue;
      [edits.best, this.#hasRepeated] = [Object.assign(found, { tape: each }), true];
      return;
    }
    edits.best = { ...edits.best, tape: pad(tape) };
    for (let left = repeats ? 1 : REAL_REPEATS; left > 0 && !this.#hasRepeated; left--) {
      this.#hasRepeated = (yield { tape: edits.best.tape, isWhole: true }) !== undefined;
      if (!this.#hasTime(1)) return;
    }
  }

  #hasTime(share: number): boolean {
    return process.uptime() - this.#began < share * this.#options.seconds;
  }

  #write(next: Try): Script {
    const { createId, settings } = this.#options;
    const { lines } = this.#edits.best;
    const id = createId();
    const name = `try-${++this.#count}`;
    const needsCalm = this.#needsCalm;
    if ("shape" in next) {
      const { rates } = this.#red.plan.cluster;
      const limit = { lines: needsCalm ? lines / 2 : lines, needsCalm };
      return { id, name, seed: id, shape: next.shape, rates, limit };
    }
    const { chance, items, ...shape } = next.tape;
    const limit = next.isWhole ? {} : { limit: { lines: lines + SPARE_LINES, needsCalm } };
    // A test with its own clock takes its chance from the id.
    return {
      id: settings.clock === "own" ? chance : id,
      name,
      seed: chance,
      shape,
      items,
      ...limit,
    };
  }

  /** A red run up to its red line. */
  #cut({ plan: { recorder }, script }: Run, { line }: Cause): Found {
    const tape: Tape = { ...script.shape, chance: script.seed, items: recorder.listUpTo(line) };
    return { tape, lines: this.#needsCalm ? Math.min(line, recorder.calmAt ?? line) : line };
  }
}
