/**
 * The corpus of a search: prefixes of walks in which the forgotten rule made a difference.
 * Later walks continue from them.
 */
import type { Random } from "../../../../support/random.ts";
import type { TrialStep, Walk } from "./walk.ts";

type Prefix = readonly TrialStep[];

const MAX_ENTRIES = 32;

/** Chances in thousandths, as `Random.happens` takes them. */
const HALF = 500;
const ONE_IN_TEN = 100;

export class Corpus {
  /** Prefixes that end where the forgotten rule first made a difference. */
  readonly #withMistake: Prefix[] = [];
  /**
   * Prefixes that violate a property which is not wanted, such as one that only restates the rule.
   */
  readonly #withOtherViolation: Prefix[] = [];
  /** Prefixes in which a leader counts a wrong acknowledgement or confirmation. */
  readonly #withFalseMatch: Prefix[] = [];

  /** The prefix for a new walk. At least half of the walks have none. */
  prefix(random: Random): Prefix {
    return random.happens(HALF) ? (this.#pick(random) ?? []) : [];
  }

  #pick(random: Random): Prefix | null {
    for (const rare of [this.#withFalseMatch, this.#withOtherViolation]) {
      if (rare.length > 0 && random.happens(HALF)) return random.pick(rare);
    }
    return this.#withMistake.length === 0 ? null : random.pick(this.#withMistake);
  }

  add(walk: Walk, random: Random): void {
    const { steps, firstMistake, firstOtherViolation, firstFalseMatch } = walk;
    const until = (last: number): Prefix => steps.slice(0, last);
    if (firstMistake > 0) keep(this.#withMistake, until(firstMistake), random);
    if (firstOtherViolation > 0) keep(this.#withOtherViolation, until(firstOtherViolation), random);
    if (firstFalseMatch > 0) keep(this.#withFalseMatch, until(firstFalseMatch), random);
  }
}

/** Adds a prefix. A full list prefers shorter ones, because they leave more possibilities open. */
function keep(entries: Prefix[], entry: Prefix, random: Random): void {
  if (entries.some((prefix) => isSame(prefix, entry))) return;
  if (entries.length < MAX_ENTRIES) {
    entries.push(entry);
    return;
  }
  const index = random.below(MAX_ENTRIES);
  const isShorter = entry.length <= (entries[index]?.length ?? 0);
  if (isShorter || random.happens(ONE_IN_TEN)) entries[index] = entry;
}

/** Whether two prefixes have the identical choices, because one walk continued the other. */
function isSame(one: Prefix, other: Prefix): boolean {
  return one.length === other.length && one.every(({ choice }, i) => choice === other[i]?.choice);
}
