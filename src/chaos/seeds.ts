/** Which seeds a test plays, and for how long. */
import { ClientMistake, type Clock, MAX_SEED } from "./settings.ts";

/** Some real bugs show in only one run of twelve. */
const USUAL_RUNS = 48;
/** But a test must stay quick. So it ends after these runs, once these seconds have passed. */
const LEAST_RUNS = 12;
const USUAL_SECONDS = 30;

export interface Budget {
  readonly first: number;
  readonly last: number;
  /** After these seconds, no run begins beyond the first `least`. */
  readonly seconds: number;
  readonly least: number;
}

/**
 * @param range the text of LOCKSTEP_SEEDS
 * @param seconds of LOCKSTEP_FOR
 * @param clock in virtual time, the machine's speed does not choose the seeds
 * @throws ClientMistake
 */
export function chooseBudget(
  runs: number | undefined,
  range: string | undefined,
  seconds: number | undefined,
  clock: Clock = "real",
): Budget {
  const [first, last] = range ? parseRange(range) : [1, undefined];
  if (seconds !== undefined) return { first, last: last ?? MAX_SEED, seconds, least: 1 };
  if (range || runs !== undefined)
    return { first, last: last ?? (range ? first : (runs ?? first)), seconds: Infinity, least: 1 };
  const usualSeconds = clock === "real" ? USUAL_SECONDS : Infinity;
  return { first, last: USUAL_RUNS, seconds: usualSeconds, least: LEAST_RUNS };
}

function parseRange(text: string): readonly [number, number | undefined] {
  const [, first, last] = /^([1-9]\d{0,8})(?:-([1-9]\d{0,8}))?$/.exec(text) ?? [];
  if (Number(first) <= Number(last ?? first))
    return [Number(first), last === undefined ? undefined : Number(last)];
  throw new ClientMistake(
    `The seeds are ${text}. Set LOCKSTEP_SEEDS to one seed, such as 7, or to a range, such as 1-500.`,
  );
}

/** A test may name its storage by the seed. So a repeated run has this much more, and the same plan. */
const REPEAT_OFFSET = MAX_SEED + 1;

/** The seed that chooses the plan of a run. */
export function findFirstSeed(seed: number): number {
  return seed % REPEAT_OFFSET;
}

/** Hands out the seeds of a budget, and those that must be played again. */
export class Seeds {
  readonly #budget: Budget;
  readonly #again: number[] = [];
  #next: number;

  constructor(budget: Budget) {
    this.#budget = budget;
    this.#next = budget.first;
  }

  /** Up to `count` different seeds. Empty at the end of the test. */
  take(count: number, elapsedSeconds: number): readonly number[] {
    const { first, last, seconds, least } = this.#budget;
    const end = elapsedSeconds < seconds ? last : Math.min(last, first + least - 1);
    const seeds = this.#again.splice(0, count);
    while (seeds.length < count && this.#next <= end) seeds.push(this.#next++);
    return seeds;
  }

  /** Gives a starved seed one more run, but no third. */
  repeat(seed: number): void {
    if (seed < REPEAT_OFFSET) this.#again.push(seed + REPEAT_OFFSET);
  }
}
