/**
 * The spec has a value for each entry, and an old log has millions. So a certificate may leave out
 * a run of indexes that no line names. The entry before the run stands for all of it.
 *
 * This is sound, because the spec only compares indexes and steps from one to the next. Repeat
 * each step for that one entry, and the result is a behavior with the logged indexes.
 */
import { list, natural } from "../read/json.ts";
import { need } from "../verdict.ts";

/** Runs of indexes as the trace numbers them, in rising order. */
export type OmittedRuns = readonly (readonly [first: number, count: number])[];

export class Omitted {
  readonly #runs: OmittedRuns;
  /** The spec's index of each entry that stands for a run. */
  readonly standIns: readonly number[];

  /** @param shift what makes a logged position count from 1 */
  constructor(runs: OmittedRuns, shift: number) {
    let end = 0;
    for (const [first, count] of list(runs, "the omitted indexes") as OmittedRuns) {
      need(natural(first, "an index") > end + 1, "the omitted indexes are not in rising order");
      end = first + natural(count, "a count of entries");
    }
    this.#runs = runs;
    this.standIns = runs.map(([first]) => shorten(first - 1, runs) + shift);
  }

  /** A logged index, less the omitted ones below it. A shift of 1 must not move it into a run. */
  read(index: number): number {
    if (this.#runs.length === 0) return index;
    for (const [first, count] of this.#runs)
      need(index < first - 2 || index > first + count, "the certificate omits a logged index");
    return shorten(index, this.#runs);
  }

  /** The same for an index that may lie in a run. It then counts as the end of that run. */
  roundUp(index: number): number {
    return shorten(index, this.#runs);
  }

  /** A list of entries must not pass through a run, or its later ones would get wrong indexes. */
  requireSingle(index: number): void {
    need(!this.standIns.includes(index), "the certificate omits a logged entry");
  }

  /** How many entries the spec's first ones stand for. */
  expand(length: number): number {
    const within = this.#runs.filter((_, run) => (this.standIns[run] as number) <= length);
    return within.reduce((sum, [, count]) => sum + count, length);
  }
}

/** An index, less the omitted ones up to it. */
export function shorten(index: number, runs: OmittedRuns): number {
  let omitted = 0;
  for (const [first, count] of runs) omitted += Math.max(0, Math.min(count, index - first + 1));
  return index - omitted;
}
