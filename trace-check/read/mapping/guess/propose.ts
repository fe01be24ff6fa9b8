/** The guesser: it writes entries for the names that a mapping leaves unknown. It is not trusted. */

import type { Rule } from "../../../kernel/read/notation.ts";
import { type Census, takeCensus } from "../census.ts";
import type { Sample } from "../sample.ts";
import type { SpellingOptions } from "../spellings.ts";
import { guessContent } from "./content.ts";
import { guessDigest } from "./digest.ts";
import { guessFields } from "./fields.ts";
import { type Guess, hasEvidence } from "./guess.ts";
import { guessLines } from "./lines.ts";
import { guessRoles, guessState } from "./state.ts";
import { guessSnapshots, guessTypes } from "./types.ts";

/** Each round reads the sample with the guesses so far, and so sees one level deeper. */
const MAX_ROUNDS = 20;

export interface Proposal {
  readonly guesses: readonly Guess[];
  /** Further entries that nothing rules out. */
  readonly possible: readonly Guess[];
  /** The sample, read with the guesses. */
  readonly census: Census;
}

/** What trials have shown. */
export interface Lessons extends SpellingOptions {
  readonly accepted?: readonly Guess[];
  /** The texts of guesses that must not be made again. */
  readonly refuted?: readonly string[];
}

/**
 * Guesses in rounds, until nothing suggests a further entry.
 *
 * @param first the census of the first round, if the caller has it
 */
export function propose(
  sample: Sample,
  stated: readonly Rule[],
  lessons: Lessons = {},
  first?: Census,
): Proposal {
  const { accepted = [], refuted = [] } = lessons;
  const guesses = [...accepted];

  for (let round = 1; ; round++) {
    const known = round === 1 ? first : undefined;
    const census = known ?? takeCensus(sample, [...guesses, ...stated], lessons);
    const found = guessNextLevel(census, guesses, refuted);
    if (!found.some(hasEvidence) || round === MAX_ROUNDS)
      return { guesses, possible: found, census };

    guesses.push(...found.filter(hasEvidence));
  }
}

/** Goes from the outside in: the fields of a message mean nothing until its kind is known. */
function guessNextLevel(
  census: Census,
  earlier: readonly Guess[],
  refuted: readonly string[],
): readonly Guess[] {
  const levels = [
    () => guessLines(census),
    () => guessState(census),
    () => guessTypes(census, earlier),
    () => census.groups.flatMap((group) => guessFields(group, census, refuted)),
    () => [...guessContent(census), ...guessRoles(census)],
    () => [...census.groups.flatMap(guessDigest), ...guessSnapshots(census)],
  ];
  const settled = new Set([...census.mapping.statedTexts, ...refuted]);

  const found: Guess[] = [];
  for (const guessLevel of levels) {
    found.push(...guessLevel().filter(({ text }) => !settled.has(text)));
    if (found.some(hasEvidence)) break;
  }
  return found;
}
