import * as fc from "fast-check";
import { expect, test } from "vitest";
import { drawValues } from "../../../src/fuzz/moves/draw.ts";

test.for([true, false])(
  "a seed gives the values of fast-check, with bias: %s",
  async (isBiased) => {
    const arbitrary = fc.tuple(fc.nat(), fc.string());
    const expected = await fc.sample(isBiased ? arbitrary : fc.noBias(arbitrary), {
      seed: 7,
      numRuns: 120,
    });
    expect(drawValues(arbitrary, { seed: 7, count: 120, isBiased })).toEqual(expected);
  },
);
