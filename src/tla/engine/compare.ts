/** Equality, and TLC's order of values. Like TLC, both throw for values of different kinds. */
import {
  EvaluationError,
  RefusedError,
  rethrowAsUncertain,
  uncertain,
  type ValueKind,
} from "./errors.ts";
import { show } from "./show.ts";
import {
  type Domain,
  FunctionValue,
  forced,
  LazyFunction,
  ModelValue,
  SetValue,
  type Value,
} from "./values.ts";

/** The kind of a value in TLC's messages. */
export function kindOf(value: Value): ValueKind {
  if (typeof value === "number") return "integer";
  if (typeof value !== "object") return typeof value === "string" ? "string" : "boolean";
  if (value instanceof ModelValue) return "model value";
  if (value instanceof SetValue) return "set";
  if (value instanceof LazyFunction) return "function";
  return value.domain.kind;
}

/**
 * Whether this is a model value without a type. It is in no set of numbers or functions. For a
 * typed one, TLC fails on that question.
 */
export function isUntypedModelValue(value: Value): boolean {
  return value instanceof ModelValue && value.type === null;
}

/** Whether a and b are equal; throws where TLC cannot compare them. */
export function equal(a: Value, b: Value): boolean {
  if (typeof a === "object" && typeof b === "object") return equalObjects(a, b);
  if (a === b) return true;
  // Two different primitives of one type. Of two types, as in `1 = "a"`, TLC fails, unless one is a
  // model value.
  if (typeof a === typeof b) return false;
  if (a instanceof ModelValue || b instanceof ModelValue) return differFromModelValue(a, b);
  throw incomparable(a, b);
}

/** Equality of two values that are not primitive. It throws for a pair that TLC cannot compare. */
function equalObjects(a: Value & object, b: Value & object): boolean {
  if (a instanceof FunctionValue && b instanceof FunctionValue)
    return a === b || equalFunctions(a, b);
  if (a instanceof SetValue && b instanceof SetValue) return equalSets(a, b);
  // Being one object is not enough for the others: a function on Nat must still throw below.
  if (a === b && a instanceof ModelValue) return true;
  if (a instanceof ModelValue || b instanceof ModelValue) return differFromModelValue(a, b);
  // A lazy function is evaluated, and compared again. If neither changes, they cannot be compared.
  const [one, other] = [forced(a), forced(b)];
  if (one !== a || other !== b) return equal(one, other);
  throw incomparable(a, b);
}

/**
 * A model value differs from every other value. A typed one, such as `s_1`, can be compared only
 * with model values of its own type or of none.
 */
function differFromModelValue(a: Value, b: Value): false {
  const [model, other] = a instanceof ModelValue ? [a, b] : [b as ModelValue, a];
  if (model.type !== null) {
    const isComparable =
      other instanceof ModelValue && (other.type === null || other.type === model.type);
    if (!isComparable) throw incomparable(a, b);
  }
  // TLC enumerates a set, and evaluates a function, before it looks at the model value.
  const isInfinite =
    other instanceof SetValue ? !other.isFinite : forced(other) instanceof LazyFunction;
  if (isInfinite) throw incomparable(a, b);
  return false;
}

/** Whether two domains have the same keys. It never throws. */
export function isSameDomain(a: Domain, b: Domain): boolean {
  if (a === b) return true;
  return a.era !== b.era && a.kind === "function" && b.kind === "function" && hasKeys(a, b.keys());
}

/** Whether a domain has exactly these sorted keys. It never throws. */
export function hasKeys(domain: Domain, keys: readonly Value[]): boolean {
  if (domain.size !== keys.length) return false;
  try {
    return keys.every((key, position) => equal(key, domain.key(position)));
  } catch (error) {
    // The spec did not ask for this comparison. Keys that cannot be compared are just different.
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}

/** The arrays may be longer than the domain, so only the domain says how many values count. */
function equalFunctions(a: FunctionValue, b: FunctionValue): boolean {
  if (!isSameDomain(a.domain, b.domain)) return differByDomain(a, b);
  const these = a.values;
  const those = b.values;
  if (these === those) return true;
  const { size } = a.domain;
  for (let i = 0; i < size; i++) {
    const one = these[i] as Value;
    const other = those[i] as Value;
    if (one !== other && !equalParts(one, other)) return false;
  }
  return true;
}

/**
 * An error here is uncertain. TLC compares fields in its own order, so it may find a difference
 * first.
 */
function equalParts(a: Value, b: Value): boolean {
  try {
    return equal(a, b);
  } catch (error) {
    return rethrowAsUncertain(error);
  }
}

/** Functions with different domains differ. The loop only throws the errors that TLC may meet. */
function differByDomain(a: FunctionValue, b: FunctionValue): boolean {
  requireSameKind(a, b);
  if (a.domain.size !== b.domain.size || a.domain.kind === "record") return false;
  for (let i = 0; i < a.domain.size; i++) {
    if (!equalParts(a.domain.key(i), b.domain.key(i))) return false;
    if (!equalParts(a.values[i] as Value, b.values[i] as Value)) return false;
  }
  return false;
}

/** Sets that cannot be listed are tested first, so that `Nat = Nat` is unsupported too. */
function equalSets(a: SetValue, b: SetValue): boolean {
  if (!a.isFinite && !b.isFinite) {
    throw new RefusedError(
      `The equality of ${show(a)} and ${show(b)} is not covered by the compiled engine.`,
    );
  }
  if (!a.isFinite || !b.isFinite) {
    throw uncertain(`Attempted to compare ${show(a)} with ${show(b)}.`, {
      reason: { code: "incomparable" },
    });
  }
  if (a === b) return true;
  // Both lists are sorted and have no repeats, so equal sets agree at each position.
  const these = a.list();
  const those = b.list();
  if (these.length !== those.length) return false;
  for (let i = 0; i < these.length; i++) {
    if (!equalParts(these[i] as Value, those[i] as Value)) return false;
  }
  return true;
}

/** Throws if the keys of two functions are of different kinds, such as names and numbers. */
function requireSameKind(a: FunctionValue, b: FunctionValue): void {
  if (a.domain.kind === b.domain.kind) return;
  const { size } = a.domain;
  // The empty function has the kind "tuple", but it has no key that could be of a wrong kind.
  if (size === 0 || b.domain.size === 0) return;
  if (a.domain.kind === "record" || b.domain.kind === "record") throw incomparable(a, b);
  // One is a sequence. The other may have numbers as keys too, such as {2, 3}. If the sizes
  // differ, they decide, and no keys are compared.
  const areNumbers = typeof a.domain.key(0) === "number" && typeof b.domain.key(0) === "number";
  if (size === b.domain.size && !areNumbers) throw incomparable(a, b);
}

/**
 * Negative if a comes before b, 0 if they are equal, positive otherwise. This is TLC's order where
 * `isOrderCertain` says so.
 */
export function compare(a: Value, b: Value): number {
  if (a === b) return 0;
  if (typeof a === "number" && typeof b === "number") return a - b;
  if (typeof a === "string" && typeof b === "string") return a < b ? -1 : 1;
  if (typeof a === "boolean" && typeof b === "boolean") return a ? 1 : -1;
  if (a instanceof FunctionValue && b instanceof FunctionValue) return compareFunctions(a, b);
  if (a instanceof ModelValue || b instanceof ModelValue) return compareModelValues(a, b);
  if (a instanceof SetValue && b instanceof SetValue) return compareLists(a.list(), b.list());
  // A lazy function is evaluated, and compared again. If neither changes, they have no order.
  const [one, other] = [forced(a), forced(b)];
  if (one !== a || other !== b) return compare(one, other);
  throw unordered(a, b);
}

/** The order of two values of which one is a model value. Model values come before all others. */
function compareModelValues(a: Value, b: Value): number {
  if (a instanceof ModelValue && b instanceof ModelValue && a.type === b.type)
    return a.index - b.index;
  try {
    // It throws if they cannot be compared. In a sort, that error is never certain.
    differFromModelValue(a, b);
  } catch {
    throw unordered(a, b);
  }
  if (a instanceof ModelValue) return b instanceof ModelValue ? a.index - b.index : -1;
  return 1;
}

/** Orders functions by their domains, and those with one domain by their values. */
function compareFunctions(a: FunctionValue, b: FunctionValue): number {
  // The arrays may be longer than the domain, so its size says how many values count.
  if (a.domain === b.domain) return compareFirst(a.values, b.values, a.domain.size);
  requireSameKind(a, b);
  if (a.domain.size !== b.domain.size) return a.domain.size - b.domain.size;
  // Any fixed order will do here, because `isOrderCertain` is false for different domains.
  if (a.domain.kind !== b.domain.kind) return a.domain.kind < b.domain.kind ? -1 : 1;
  for (let i = 0; i < a.domain.size; i++) {
    const order = compare(a.domain.key(i), b.domain.key(i));
    if (order !== 0) return order;
  }
  return compareFirst(a.values, b.values, a.domain.size);
}

function compareLists(a: readonly Value[], b: readonly Value[]): number {
  if (a.length !== b.length) return a.length - b.length;
  return compareFirst(a, b, a.length);
}

/** Compares the first `count` elements of two lists. */
function compareFirst(a: readonly Value[], b: readonly Value[], count: number): number {
  if (a === b) return 0;
  for (let i = 0; i < count; i++) {
    if (a[i] === b[i]) continue;
    const order = compare(a[i] as Value, b[i] as Value);
    if (order !== 0) return order;
  }
  return 0;
}

/**
 * Binary search. Returns the index of x, or else -1 minus the index at which it would be inserted.
 */
export function find(sorted: readonly Value[], x: Value): number {
  let low = 0;
  let high = sorted.length - 1;
  while (low <= high) {
    const middle = (low + high) >> 1;
    const order = compare(sorted[middle] as Value, x);
    if (order === 0) return middle;
    if (order < 0) low = middle + 1;
    else high = middle - 1;
  }
  return -1 - low;
}

/**
 * TLC certainly fails only for simple values. It has several representations of the others, each
 * with its own rules.
 */
function incomparable(a: Value, b: Value): EvaluationError {
  const isSimple = (value: Value) => typeof value !== "object" || value instanceof ModelValue;
  const error = unordered(a, b);
  error.isCertain = isSimple(a) && isSimple(b);
  return error;
}

/** TLC sorts a set only when it must, so it may never compare two of its elements. */
function unordered(a: Value, b: Value): EvaluationError {
  return uncertain(
    `Attempted to check equality of ${kindOf(a)} ${show(a)} with ${kindOf(b)}: ${show(b)}`,
    { reason: { code: "incomparable", left: kindOf(a) } },
  );
}
