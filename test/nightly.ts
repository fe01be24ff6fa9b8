import { type TestOptions, test } from "vitest";

/**
 * Whether this is the long run. It may decide how much a test does, but not which tests are defined
 * or how they are named: test/architecture/same-tests.test.ts checks that.
 */
export const isLong = process.env.LOCKSTEP_LONG === "1";

/**
 * A test of `npm run test:long` alone, since it takes long and only a rare change breaks it. Say
 * beside it what `npm test` has of the same.
 */
export const nightly: ReturnType<typeof test.runIf> = Object.assign(marked(test.runIf(isLong)), {
  each: ((cases: never) => marked(test.runIf(isLong).each(cases))) as typeof test.each,
});

/** What `test.each` passes to a test: the items of a case that is an array, or else the case. */
type ArgumentsOf<Case> = [Case] extends [readonly unknown[]]
  ? [Case[0], Case[1], Case[2], Case[3], Case[4], Case[5]]
  : [Case];

type Body<Case> = (...args: ArgumentsOf<Case>) => unknown;

interface DefineEach<Case> {
  (name: string, body: Body<Case>, timeout?: number): void;
  (name: string, options: TestOptions, body: Body<Case>): void;
}

/** Like `test.each`, but `npm test` runs only a sample of the cases. The others are nightly. */
export function sampled<const Case>(
  cases: readonly Case[],
  isDaily: (each: Case, position: number) => boolean,
): DefineEach<Case> {
  return (...definition: unknown[]) => {
    for (const [position, each] of cases.entries()) {
      const define = (isDaily(each, position) ? test : nightly).each([each]);
      Reflect.apply(define, undefined, definition);
    }
  };
}

/** By this word in its name, the summary distinguishes a nightly test from one whose tool is missing. */
function marked<Define extends (name: string, ...rest: never[]) => unknown>(
  define: Define,
): Define {
  return ((name: string, ...rest: never[]) => define(`${name} (nightly)`, ...rest)) as Define;
}
