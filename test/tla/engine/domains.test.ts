/** The table of domains starts again when it is large. Functions from before and after must agree. */
import { expect, test } from "vitest";
import { isOrderCertain } from "../../../src/tla/engine/choice-order.ts";
import { compare, equal } from "../../../src/tla/engine/compare.ts";
import { domainOf, KEYS_OF_ERA } from "../../../src/tla/engine/domains.ts";
import { hashLane } from "../../../src/tla/engine/hash.ts";
import { functionsOf, setOf, singleton, tuple } from "../../../src/tla/engine/runtime.ts";

test("a domain is dropped in the end, and equal functions stay equal", () => {
  const before = singleton(tuple([7]), 1);
  expect(singleton(tuple([7]), 1).domain).toBe(before.domain);

  domainOf(Array.from({ length: KEYS_OF_ERA + 1 }, (_, i) => i + 2));
  domainOf([-1]);
  const after = singleton(tuple([7]), 1);

  expect(after.domain).not.toBe(before.domain);
  expect([equal(before, after), compare(before, after)]).toEqual([true, 0]);
  expect(hashLane(after)).toBe(hashLane(before));
  expect(equal(before, singleton(tuple([7]), 2))).toBe(false);
  expect(equal(before, singleton(tuple([8]), 1))).toBe(false);
  expect(isOrderCertain(before, singleton(tuple([7]), 2))).toBe(true);
  const into = (value: number) => functionsOf(setOf([tuple([7])]), setOf([value]));
  expect([into(1).has(before), into(2).has(before)]).toEqual([true, false]);
});
