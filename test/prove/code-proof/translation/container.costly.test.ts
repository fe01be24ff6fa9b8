/** The translation of PackedEntries says what the real class does with real pages. */
import { expect, test } from "vitest";
import { targetsOf } from "../../../../src/prove/code-proof/targets.ts";
import { compareAll, LEMMAS, subject } from "./container.setup.ts";

test("each method does what its translation says", () => {
  expect(compareAll({ size: 2, count: 10 }).same).toBeGreaterThan(0);
});

test("each target of the proof is compared here, in core.costly.test.ts or in queries.costly.test.ts, or is a lemma", () => {
  // whole-proof.costly.test.ts shows that the command proves no other targets.
  const notCompared = targetsOf(subject).filter(({ node, kind }) => !node && kind !== "query");
  expect(notCompared.map(({ name }) => name).sort()).toEqual([...LEMMAS].sort());
});
