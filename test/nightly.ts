import { test } from "vitest";

/** Whether `npm run test:long` runs, which looks at all there is to look at. */
export const isLong = process.env.LOCKSTEP_LONG === "1";

/**
 * A test of `npm run test:long` alone, since it takes long and only a rare change breaks it. Say
 * beside it what `npm test` has of the same.
 */
export const nightly: ReturnType<typeof test.runIf> = Object.assign(marked(test.runIf(isLong)), {
  each: ((cases: never) => marked(test.runIf(isLong).each(cases))) as typeof test.each,
});

/** By this word in its name, the summary tells a nightly test from one whose tool is missing. */
function marked<Define extends (name: string, ...rest: never[]) => unknown>(
  define: Define,
): Define {
  return ((name: string, ...rest: never[]) => define(`${name} (nightly)`, ...rest)) as Define;
}
