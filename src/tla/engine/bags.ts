/** The module Bags: functions to the positive numbers, as in TLC. */
import { compare } from "./compare.ts";
import { domainOf } from "./domains.ts";
import { uncertain } from "./errors.ts";
import { asFunction } from "./functions.ts";
import { ListedSet, setOf } from "./listed-set.ts";
import { elements } from "./sets.ts";
import { show } from "./show.ts";
import { FunctionValue, type Value } from "./values.ts";

type Counts = readonly (readonly [Value, number])[];

function counts(bag: Value): Counts {
  const counted = asFunction(bag);
  return counted.list().map((count, i) => {
    if (typeof count === "number" && count > 0) return [counted.domain.key(i), count] as const;
    throw uncertain(`A bag was expected, but found ${show(bag)}.`);
  });
}

/** The elements must be distinct. Those with a count of 0 or less are left out. */
function bagOf(pairs: Counts): FunctionValue {
  const kept = pairs.filter(([, count]) => count > 0).sort(([a], [b]) => compare(a, b));
  return new FunctionValue(
    domainOf(kept.map(([key]) => key)),
    kept.map(([, count]) => count),
  );
}

function copies(bag: Counts, element: Value): number {
  return bag.find(([key]) => compare(key, element) === 0)?.[1] ?? 0;
}

export const EmptyBag: Value = bagOf([]);

export function IsABag(given: Value): boolean {
  return asFunction(given)
    .list()
    .every((count) => typeof count === "number" && count > 0);
}

export function BagToSet(bag: Value): Value {
  return new ListedSet(counts(bag).map(([key]) => key));
}

export function SetToBag(set: Value): Value {
  return bagOf(elements(set).map((element) => [element, 1] as const));
}

export function BagIn(element: Value, bag: Value): boolean {
  return copies(counts(bag), element) > 0;
}

export function CopiesIn(element: Value, bag: Value): number {
  return copies(counts(bag), element);
}

export function bagSum(a: Value, b: Value): Value {
  const left = counts(a);
  const right = counts(b);
  const keys = setOf([...left, ...right].map(([key]) => key)).elements;
  return bagOf(keys.map((key) => [key, copies(left, key) + copies(right, key)] as const));
}

export function bagDifference(a: Value, b: Value): Value {
  const right = counts(b);
  return bagOf(counts(a).map(([key, count]) => [key, count - copies(right, key)] as const));
}

export function isSubBag(a: Value, b: Value): boolean {
  const right = counts(b);
  return counts(a).every(([key, count]) => count <= copies(right, key));
}

export function BagCardinality(bag: Value): number {
  return counts(bag).reduce((sum, [, count]) => sum + count, 0);
}

export function BagUnion(bags: Value): Value {
  return elements(bags).reduce<Value>((all, bag) => bagSum(all, bag), EmptyBag);
}

export function BagOfAll(change: (element: Value) => Value, bag: Value): Value {
  return counts(bag).reduce<Value>(
    (all, [key, count]) => bagSum(all, bagOf([[change(key), count]])),
    EmptyBag,
  );
}

export function SubBag(bag: Value): Value {
  let subBags: Counts[] = [[]];
  for (const [key, count] of counts(bag)) {
    subBags = subBags.flatMap((chosen) =>
      Array.from({ length: count + 1 }, (_, taken): Counts => [...chosen, [key, taken]]),
    );
  }
  return setOf(subBags.map(bagOf));
}
