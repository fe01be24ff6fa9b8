/** Membership, elements and size, for every representation of a set. */

import { kindOf } from "./compare.ts";
import { domainOf, tupleDomain } from "./domains.ts";
import { EvaluationError, uncertain } from "./errors.ts";
import { Interval } from "./intervals.ts";
import { ListedSet } from "./listed-set.ts";
import { show } from "./show.ts";
import { type Domain, SetValue, type Value } from "./values.ts";

/** The value as a set. */
export function asSet(value: Value): SetValue {
  if (value instanceof SetValue) return value;
  // TLC does not look at the other operand of an empty set, as in `{} \cup 1`.
  throw uncertain(`A set was expected, but found ${show(value)}.`);
}

/** x \in set. */
export function isIn(x: Value, set: Value): boolean {
  if (set instanceof SetValue) return set.has(x);
  throw new EvaluationError(
    `Attempted to check if the value: ${show(x)} is an element of ${show(set)}, which is not a set.`,
  );
}

/** The elements of a set, in order. Throws if it is not a set, or cannot be enumerated. */
export function elements(set: Value): readonly Value[] {
  if (set instanceof ListedSet) return set.elements;
  return asSet(set).list();
}

/** Many functions are built on one symbolic set, such as `S \X T`. */
let last: { set: Value | null; domain: Domain } = { set: null, domain: tupleDomain(0) };

/** The domain of functions on a set. It does not list 1..n, which may be as long as a log. */
export function domainOfSet(value: Value): Domain {
  if (value instanceof Interval && value.low === 1) return tupleDomain(value.size);
  if (!(value instanceof ListedSet)) {
    if (value !== last.set) last = { set: value, domain: domainOf(elements(value)) };
    return last.domain;
  }
  value.domain ??= domainOf(value.elements);
  return value.domain;
}

/** a \subseteq b. */
export function isSubset(a: Value, b: Value): boolean {
  const right = asSet(b);
  return elements(a).every((candidate) => right.has(candidate));
}

/** Throws unless the elements of a set can be listed. `elements` is called only for its error. */
export function requireListable(set: Value): void {
  if (!asSet(set).isFinite) elements(set);
}

/** Cardinality(set). */
export function Cardinality(set: Value): number {
  if (set instanceof SetValue && set.isFinite) return set.size;
  throw new EvaluationError(`Attempted to compute cardinality of the value ${show(set)}.`, {
    reason: { code: "noCardinality", found: kindOf(set) },
  });
}

/** IsFiniteSet(set). A set that cannot be listed may still be finite: `{n \in Nat : n < 2}`. */
export function IsFiniteSet(value: Value): boolean {
  const set = asSet(value);
  if (set.isFinite || ["Nat", "Int", "STRING"].includes(show(set))) return set.isFinite;
  throw uncertain(`Attempted to decide whether ${show(set)} is finite.`);
}
