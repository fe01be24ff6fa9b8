import { type TestOptions, test } from "vitest";

/** Whether this is the long run. There, each test takes all of its seeds and cases. */
export const isLong = process.env.LOCKSTEP_LONG === "1";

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
