/** Truth, quantifiers, sets by comprehension, CHOOSE. */
import { isOrderCertain } from "./choice-order.ts";
import { kindOf } from "./compare.ts";
import {
  EvaluationError,
  parseLocation,
  RefusedError,
  rethrowAsUncertain,
  uncertain,
} from "./errors.ts";
import { Interval } from "./intervals.ts";
import { ListedSet, setOf } from "./listed-set.ts";
import { RuleSet } from "./rule-sets.ts";
import { elements } from "./sets.ts";
import { show } from "./show.ts";
import { SetValue, type Value } from "./values.ts";

/** The value as TRUE or FALSE; throws where it is neither. */
export function truth(value: Value): boolean {
  if (typeof value === "boolean") return value;
  throw new EvaluationError(`Attempted to evaluate ${show(value)}, not a boolean, as one.`, {
    reason: { code: "notBoolean", found: kindOf(value) },
  });
}

/**
 * The elements of a set, for uses where their order does not matter. An interval is not enumerated.
 */
export function members(set: Value): { readonly length: number; at(i: number): Value | undefined } {
  if (set instanceof ListedSet) return set.elements;
  if (set instanceof Interval) return set;
  return set instanceof SetValue ? set.inAnyOrder() : elements(set);
}

/** {x \in set : holds(x)}. */
export function filter(set: Value, holds: (x: Value) => boolean): SetValue {
  if (set instanceof ListedSet) return set.where(holds);
  if (set instanceof SetValue && !set.isFinite)
    return RuleSet.unlisted(
      () => `{x \\in ${show(set)} : ...}`,
      (x) => set.has(x) && holds(x),
    );
  // The result stays symbolic, as in TLC. `holds` may read the state, so it must not run again
  // later.
  if (set instanceof SetValue && set.isLazy) return RuleSet.filtered(set, holds, { isPure: false });
  return new ListedSet(elements(set)).where(holds);
}

/** element \in {x \in set : holds(x)}. Like TLC, it does not list a symbolic set for that. */
export function isInFiltered(element: Value, set: Value, holds: (x: Value) => boolean): boolean {
  if (set instanceof SetValue && set.isLazy) return set.has(element) && holds(element);
  return filter(set, holds).has(element);
}

/** {make(x) : x \in set}, for one bound variable. */
export function map(set: Value, make: (x: Value) => Value): ListedSet {
  const all = elements(set);
  const made: Value[] = [];
  for (let i = 0; i < all.length; i++) made.push(make(all[i] as Value));
  return setOf(made);
}

/** The elements of a comprehension with several bound variables, one variable at a time. */
export function flatMap(set: Value, make: (element: Value) => readonly Value[]): readonly Value[] {
  return elements(set).flatMap((element) => make(element));
}

/**
 * While `places` is set, a CHOOSE for which TLC's witness is not known takes the first in our order,
 * and adds its location. TLA+ allows any witness, if it is the same each time.
 */
export const ownChoices: { places: Set<string> | null } = { places: null };

/**
 * CHOOSE x \in set : holds(x). TLC takes the first in its own order of values. Several
 * witnesses are unsupported where that order is not certain, except with `ownChoices`.
 */
export function choose(set: Value, holds: (x: Value) => boolean, where: string): Value {
  let chosen: Value | undefined;
  for (const x of elements(set)) {
    // The loop goes on after a witness, to look for another that TLC may meet first.
    if (chosen !== undefined && isOrderCertain(chosen, x)) continue;
    // TLC may have taken the first witness, and never test this element.
    const isWitness = chosen === undefined ? holds(x) : speculate(() => holds(x));
    if (!isWitness) continue;
    if (chosen !== undefined) {
      if (ownChoices.places?.add(where)) return chosen;
      throw new RefusedError(
        `The CHOOSE at ${where} has more than one witness, ${show(chosen)} and ${show(x)}, and it is not known which one TLC takes.`,
        { place: parseLocation(where) },
      );
    }
    if (ownChoices.places?.has(where)) return x;
    chosen = x;
  }
  if (chosen !== undefined) return chosen;
  throw new EvaluationError(
    `Attempted to compute the value of an expression of form\nCHOOSE x \\in S: P, but no element of S satisfied P.\n${where}`,
    { place: parseLocation(where) },
  );
}

/** A value that is computed when it is first needed, and then kept. */
export function lazy<T>(compute: () => T): () => T {
  let value: T | undefined;
  return () => {
    value ??= compute();
    return value;
  };
}

/**
 * Evaluates something that TLC may skip, such as an unused operand. An error in it is uncertain.
 */
export function speculate(compute: () => Value): Value {
  try {
    return compute();
  } catch (error) {
    return rethrowAsUncertain(error);
  }
}

/** Evaluates an operand that TLC may skip. An error in it is thrown only when the value is used. */
export function deferError(compute: () => Value): () => Value {
  try {
    const value = compute();
    return () => value;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

/** A variable was read before it had a value. */
class UnassignedError extends EvaluationError {}

/** Evaluates a formula in which TLC may assign a variable. So a missing value is an uncertain error. */
export function withoutAssigning(compute: () => Value): Value {
  try {
    return compute();
  } catch (error) {
    return rethrowFromGuard(error);
  }
}

/** Rethrows an error. One about a variable without a value becomes uncertain. */
export function rethrowFromGuard(error: unknown): never {
  if (error instanceof UnassignedError) rethrowAsUncertain(error);
  throw error;
}

/**
 * A copy of a state that is being generated, for an operand of a recursive action. A lazy function or
 * set in the operand reads its variables later. In the state itself it would find values that change
 * as the search backtracks, but the action takes an operand for a constant. TLC may have a value for
 * a variable that the copy lacks, so reading one is an uncertain error.
 */
export function assignedSoFar(state: Record<string, Value | undefined>): typeof state {
  const get = (copy: typeof state, variable: string): Value => {
    const value = copy[variable];
    if (value !== undefined) return value;
    throw uncertain(
      `An operand of a recursive action uses ${variable}, which is not assigned before the call.`,
    );
  };
  return new Proxy({ ...state }, { get });
}

/** No arm of a CASE was true. */
export function noCase(where: string): never {
  throw new EvaluationError(`Attempted to evaluate a CASE with no conditions true.\n${where}`, {
    place: parseLocation(where),
  });
}

/** The value of a primed variable. Throws if the step has not assigned it yet. */
export function primed(value: Value | undefined, variable: string): Value {
  if (value !== undefined) return value;
  throw new UnassignedError(
    `In evaluation, the identifier ${variable} is either undefined or not an operator.`,
    { reason: { code: "unassignedVariable", name: variable } },
  );
}
