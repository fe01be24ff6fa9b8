/**
 * The sample of a folder mixes runs, and has only a few of them. So it can miss what a field means.
 * A proposal ignores no field for which the lines of any one trace suggest a meaning.
 */
import { type Rule, writePath } from "../../kernel/read/notation.ts";
import type { Section } from "../../read/files/sections.ts";
import type { Work } from "../../read/files/work.ts";
import { findDifferentDigest } from "../../read/mapping/guess/digest.ts";
import type { Guess } from "../../read/mapping/guess/guess.ts";
import { propose } from "../../read/mapping/guess/propose.ts";
import { takeSample } from "../../read/mapping/sample.ts";

interface Kept {
  readonly guesses: readonly Guess[];
  /** Those that no trace speaks against. */
  readonly ignores: readonly Guess[];
  /** Ignored fields that would fail a trace as a digest. Only the user knows whether they are one. */
  readonly digests: readonly Guess[];
}

/** @param settled the other entries of the proposal */
export function* keepEvidence(
  executions: readonly (readonly Section[])[],
  proposed: readonly Guess[],
  settled: readonly Rule[],
): Work<Kept> {
  const guesses: Guess[] = [];
  const digests = new Map<string, Guess>();
  let ignores = proposed;
  for (const logged of executions) {
    if (!ignores.some(({ field }) => field === "ignore")) break;

    const { guesses: own, census } = propose(yield* takeSample(logged), [...guesses, ...settled]);
    for (const { guess } of census.groups.flatMap((it) => findDifferentDigest(it) ?? []))
      digests.set(guess.text, guess);
    guesses.push(...own.filter((guess) => ignores.some((it) => hides(it, guess))));
    ignores = ignores.filter((it) => !guesses.some((guess) => hides(it, guess)));
  }
  const isIgnored = (guess: Guess) => ignores.some((it) => hides(it, guess));
  const hasDigest = [...guesses, ...settled].some(({ field }) => field === "stateDigest");
  return { guesses, ignores, digests: hasDigest ? [] : [...digests.values()].filter(isIgnored) };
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
