/** Which seeds a test plays, and for how long. */
import { ClientMistake, type Clock, MAX_SEED } from "./settings.ts";

/** Some real bugs show in only one run of twelve. */
const USUAL_RUNS = 48;
/** But a test must stay quick. So it ends after these runs, once these seconds have passed. */
const LEAST_RUNS = 12;
const USUAL_SECONDS = 30;
const EXTRA_SEEDS = 6;
const MAX_ATTEMPTS = 5;
/** A search ends at most so long before the runner's own limit. */
const RESERVE_SECONDS = 60;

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

/** Ends a search early enough for its last runs and its report. */
export function fitBudget(budget: Budget, secondsLeft: number): Budget {
  if (budget.seconds === Infinity) return budget;
  const reserve = Math.min(secondsLeft / 3, RESERVE_SECONDS);
  return { ...budget, seconds: Math.min(budget.seconds, secondsLeft - reserve) };
}

/** One try of a seed. */
export interface Turn {
  readonly seed: number;
  /** From 1. */
  readonly attempt: number;
}

/** Hands out the seeds of a budget, and those that must be played again. */
export class Seeds {
  readonly #budget: Budget;
  readonly #again: Turn[] = [];
  #next: number;
  #extra = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
    this.#next = budget.first;
  }

  /** Up to `count` different seeds. Empty at the end of the test. */
  take(count: number, elapsedSeconds: number): readonly Turn[] {
    // Other runs may be what has starved it.
    if (this.#again.length > 0) return this.#again.splice(0, 1);
    const { first, last, seconds, least } = this.#budget;
    const end = elapsedSeconds < seconds ? last : Math.min(last, first + least - 1);
    const turns: Turn[] = [];
    while (turns.length < count && this.#next <= end)
      turns.push({ seed: this.#next++, attempt: 1 });
    return turns;
  }

  /** One seed beyond the budget, for evidence that chance has kept back. Empty after a few. */
  takeExtra(): readonly Turn[] {
    const isLeft = this.#extra++ < EXTRA_SEEDS && this.#next <= MAX_SEED;
    return isLeft ? [{ seed: this.#next++, attempt: 1 }] : [];
  }

  /** Gives a seed one more try. @returns false if it has had them all */
  repeat({ seed, attempt }: Turn): boolean {
    if (attempt < MAX_ATTEMPTS) this.#again.push({ seed, attempt: attempt + 1 });
    return attempt < MAX_ATTEMPTS;
  }
}
