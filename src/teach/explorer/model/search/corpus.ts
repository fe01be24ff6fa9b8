/**
 * The corpus of a search: prefixes of walks in which the forgotten rule made a difference, with the
 * parameters that led there. Later walks continue from them.
 */
import type { Random } from "../../../../fuzz/sim/random.ts";
import type { WalkParameters } from "./parameters.ts";
import type { TrialStep, Walk } from "./walk.ts";

type Prefix = readonly TrialStep[];

interface CorpusEntry {
  readonly prefix: Prefix;
  readonly parameters: WalkParameters;
}

const MAX_ENTRIES = 32;

export class Corpus {
  readonly #withMistake: CorpusEntry[] = [];
  /** Prefixes that violate a property which only restates the rule. */
  readonly #withOtherViolation: CorpusEntry[] = [];
  /** Prefixes in which a leader counts a wrong acknowledgement or confirmation. */
  readonly #withFalseMatch: CorpusEntry[] = [];

  /** The prefix for a new walk. Half of the walks have none. */
  prefix(random: Random): Prefix {
    return random.happens(500) ? (this.#pick(random)?.prefix ?? []) : [];
  }

  /** The parameters of an earlier walk; null to draw new ones. */
  parameters(random: Random): WalkParameters | null {
    return random.happens(500) ? (this.#pick(random)?.parameters ?? null) : null;
  }

  #pick(random: Random): CorpusEntry | null {
    for (const rare of [this.#withFalseMatch, this.#withOtherViolation]) {
      if (rare.length > 0 && random.happens(500)) return random.pick(rare);
    }
    return this.#withMistake.length === 0 ? null : random.pick(this.#withMistake);
  }

  add(walk: Walk, parameters: WalkParameters, random: Random): void {
    const { steps, firstMistake, firstOtherViolation, firstFalseMatch } = walk;
    const until = (last: number): CorpusEntry => ({ prefix: steps.slice(0, last), parameters });
    if (firstMistake > 0) keep(this.#withMistake, until(firstMistake), random);
    if (firstOtherViolation > 0) keep(this.#withOtherViolation, until(firstOtherViolation), random);
    if (firstFalseMatch > 0) keep(this.#withFalseMatch, until(firstFalseMatch), random);
  }
}

/** Adds a prefix. A full list prefers shorter ones, because they leave more possibilities open. */
function keep(entries: CorpusEntry[], entry: CorpusEntry, random: Random): void {
  if (entries.some(({ prefix }) => isSame(prefix, entry.prefix))) return;
  if (entries.length < MAX_ENTRIES) {
    entries.push(entry);
    return;
  }
  const index = random.below(MAX_ENTRIES);
  const isShorter = entry.prefix.length <= (entries[index]?.prefix.length ?? 0);
  if (isShorter || random.happens(100)) entries[index] = entry;
}

/** Whether two prefixes have the identical choices, because one walk continued the other. */
function isSame(one: Prefix, other: Prefix): boolean {
  return one.length === other.length && one.every(({ choice }, i) => choice === other[i]?.choice);
}
