/** The operators of the module TLC that have a meaning outside TLC. */
import { equal, kindOf } from "./compare.ts";
import { domainOf } from "./domains.ts";
import { EvaluationError, RefusedError } from "./errors.ts";
import { tuple } from "./functions.ts";
import { hashLane } from "./hash.ts";
import { EMPTY_SET, setOf } from "./listed-set.ts";
import { truth } from "./logic.ts";
import { sequence } from "./sequences.ts";
import { elements } from "./sets.ts";
import { show } from "./show.ts";
import { FunctionValue, forced, ModelValue, type Value } from "./values.ts";

export function Assert(condition: Value, message: Value): boolean {
  if (condition === true) return true;
  throw new EvaluationError(
    `The first argument of Assert evaluated to FALSE; the second argument was:\n${show(message)}`,
  );
}

export function Permutations(set: Value): Value {
  const keys = elements(set);
  const domain = domainOf(keys);
  const orders: Value[][] = [];
  const extend = (chosen: readonly Value[]): void => {
    if (chosen.length === keys.length) orders.push([...chosen]);
    for (const key of keys)
      if (!chosen.some((other) => equal(other, key))) extend([...chosen, key]);
  };
  extend([]);
  return setOf(orders.map((values) => new FunctionValue(domain, values)));
}

/**
 * The symmetry set if it has more than `threshold` permutations, and otherwise the empty set. TLC
 * ignores a small one: see `#symmetry` in src/tla/compiler/model-fields.ts.
 */
export function symmetryOf(permutations: Value, threshold: number): Value {
  return elements(permutations).length > threshold ? permutations : EMPTY_SET;
}

/** Insertion sort, as in TLC. The order of calls matters if the test is not a total order. */
export function SortSeq(given: Value, isBefore: (a: Value, b: Value) => Value): Value {
  const sorted: Value[] = [];
  const { values, domain } = sequence(given, "SortSeq");
  // The test may append to the shared array, so only the domain says where the sequence ends.
  for (let i = 0; i < domain.size; i++) {
    const element = values[i] as Value;
    let at = sorted.length;
    while (at > 0 && truth(isBefore(element, sorted[at - 1] as Value))) at--;
    sorted.splice(at, 0, element);
  }
  return tuple(sorted);
}

export function TLCEval(value: Value): Value {
  requireListableThroughout(value);
  return forced(value);
}

/** Nothing is printed: only the value counts here. */
export function Print(text: Value, value: Value): Value {
  PrintT(text);
  return value;
}

export function PrintT(text: Value): boolean {
  requireListableThroughout(text);
  return true;
}

/**
 * TLC lists every set and function in the operand of TLCEval or Print, and fails where it cannot.
 * Hashing visits the same parts, and throws there too.
 */
function requireListableThroughout(value: Value): void {
  hashLane(value);
}

/** TLC's text of a set or a function depends on how the value was made, and on its order of names. */
export function ToString(value: Value): string {
  if (typeof value !== "object" || value instanceof ModelValue) return show(value);
  throw new RefusedError(
    `ToString of a ${kindOf(value)}, ${show(value)}, is not covered by the compiled engine.`,
  );
}
