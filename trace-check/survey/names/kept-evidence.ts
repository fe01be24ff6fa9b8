/**
 * The sample of a folder mixes runs, and has only a few of them. So it can miss what a field means.
 * A proposal ignores no field for which the lines of any one trace suggest a meaning.
 */
import { type Rule, writePath } from "../../kernel/notation.ts";
import type { Section } from "../../read/files/sections.ts";
import type { Work } from "../../read/files/work.ts";
import type { Guess } from "../../read/mapping/guess/guess.ts";
import { propose } from "../../read/mapping/guess/propose.ts";
import { takeSample } from "../../read/mapping/sample.ts";

interface Kept {
  readonly guesses: readonly Guess[];
  /** Those that no trace speaks against. */
  readonly ignores: readonly Guess[];
}

/** @param settled the other entries of the proposal */
export function* keepEvidence(
  executions: readonly (readonly Section[])[],
  proposed: readonly Guess[],
  settled: readonly Rule[],
): Work<Kept> {
  const guesses: Guess[] = [];
  let ignores = proposed;
  for (const logged of executions) {
    if (!ignores.some(({ field }) => field === "ignore")) break;

    const own = propose(yield* takeSample(logged), [...guesses, ...settled]).guesses;
    guesses.push(...own.filter((guess) => ignores.some((it) => hides(it, guess))));
    ignores = ignores.filter((it) => !guesses.some((guess) => hides(it, guess)));
  }
  return { guesses, ignores };
}

function hides(ignore: Rule, guess: Rule): boolean {
  const isOfSameObjects =
    ignore.place === guess.place && ignore.selector?.name === guess.selector?.name;
  if (ignore.field !== "ignore" || !isOfSameObjects) return false;

  const ignored = ignore.source.paths.map(writePath);
  return guess.source.paths
    .map(writePath)
    .some((path) => ignored.some((it) => path === it || path.startsWith(`${it}.`)));
}
