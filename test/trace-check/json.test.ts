import * as fc from "fast-check";
import { expect, test } from "vitest";
import { canonicalJson } from "../../trace-check/read/files/json.ts";

test("a string or a number is written as JSON.stringify writes it", async () => {
  const strings = [fc.string({ unit: "binary-ascii" }), fc.string({ unit: "binary" })];
  const value = fc.oneof(...strings, fc.double(), fc.integer());
  await fc.assert(
    fc.property(value, (each) => canonicalJson(each) === JSON.stringify(each)),
    { seed: 1, numRuns: 2000 },
  );
});

test("fields are sorted by name, and one without a value is left out", () => {
  const value = { b: [1, { y: '"', x: null }], 10: true, 9: false, a: undefined };
  expect(canonicalJson(value)).toBe('{"10":true,"9":false,"b":[1,{"x":null,"y":"\\""}]}');
});
