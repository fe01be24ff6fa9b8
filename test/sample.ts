import { type TestOptions, test } from "vitest";

/** Whether this is the long run, or a soak. There, a {@link sample} has all cases. */
export const isLong = process.env.LOCKSTEP_LONG === "1";

/** Whether `npm run test:soak` runs this file. It runs each test file that uses one of the next five, or `thinned`. */
export const isSoak = process.env.LOCKSTEP_SOAK !== undefined;

/** A test adds this to its seeds. It is 0, except in a soak, where each round has a new one. */
export const SEED_OFFSET = Number(process.env.LOCKSTEP_SOAK ?? 0);

/** How many random inputs a test takes in each kind of run. */
interface Counts {
  /** In `npm test` and `.ci/run`. A long test has none. */
  readonly daily?: number;
  readonly long: number;
  /** In one round of a soak. */
  readonly soak: number;
}

/** The count for this run. */
export function chooseCount({ long, soak, daily = long }: Counts): number {
  if (isSoak) return soak;
  return isLong ? long : daily;
}

/** Consecutive seeds for this run. They begin with 1, except in a soak. */
export function listSeeds(counts: Counts): number[] {
  return Array.from({ length: chooseCount(counts) }, (_, position) => SEED_OFFSET + position + 1);
}

/** For a table that takes minutes: all cases in a soak, and otherwise `count` evenly spread ones. */
export function thin<const Case>(cases: readonly Case[], count: number): readonly Case[] {
  if (isSoak) return cases;
  return cases.filter((_, position) => (position * count) % cases.length < count);
}

/** All cases in the long run, and otherwise the chosen ones. */
export function sample<Case>(
  cases: readonly Case[],
  isChosen: (each: Case, position: number) => boolean,
): readonly Case[] {
  if (isLong) return cases;
  const chosen = cases.filter(isChosen);
  if (chosen.length === 0) throw new Error("The sample is empty. Was its case renamed?");
  return chosen;
}

/** What `test.each` passes to a test: the items of a case that is an array, or else the case. */
type ArgumentsOf<Case> = [Case] extends [readonly unknown[]]
  ? [Case[0], Case[1], Case[2], Case[3], Case[4], Case[5]]
  : [Case];

type Body<Case> = (...args: ArgumentsOf<Case>) => unknown;

interface DefineEach<Case> {
  (name: string, body: Body<Case>, timeout?: number): void;
  (name: string, options: TestOptions, body: Body<Case>): void;
}

/** `test.each` for a {@link sample} of the cases. */
export function sampled<const Case>(
  cases: readonly Case[],
  isChosen: (each: Case, position: number) => boolean,
): DefineEach<Case> {
  return (...definition: unknown[]) => {
    for (const each of sample(cases, isChosen))
      Reflect.apply(test.each([each]), undefined, definition);
  };
}

/** As {@link sampled}, but the long run adds only the `count` cases that {@link thin} takes. */
export function thinned<const Case>(
  cases: readonly Case[],
  isChosen: (each: Case, position: number) => boolean,
  count: number,
): DefineEach<Case> {
  const daily = cases.filter(isChosen);
  const taken = new Set([...daily, ...thin(cases, count)]);
  return sampled([...taken], (each) => daily.includes(each));
}
