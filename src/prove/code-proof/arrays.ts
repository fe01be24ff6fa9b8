/** The methods of arrays, as far as the core uses them. */
import { isSame, isTruthy } from "./equality.ts";
import { changingOnly, effect, isOuter, newArray, reading, writing } from "./heap.ts";
import {
  and,
  type Direction,
  eq,
  FALSE,
  int,
  isWithin,
  ite,
  le,
  lt,
  max,
  min,
  minus,
  named,
  not,
  ONE,
  or,
  plus,
  type Range,
  type Term,
  TRUE,
  variable,
  ZERO,
} from "./logic.ts";
import { branch, here, merge, never, run, split, termOf, unknown, unsupported } from "./machine.ts";
import { search, selection } from "./searches.ts";
import { allNumbers, append, applyPushes, callBack, joined, pureTerm } from "./turns.ts";
import {
  type ArrayRef,
  type BagRef,
  DEAD,
  type Elements,
  opaque,
  UNDEFINED,
  type Value,
} from "./values.ts";

/** Methods by name, each with the most arguments that it is understood with. */
export type Methods<T> = Readonly<
  Record<string, readonly [most: number, (self: T, ...args: (Value | undefined)[]) => Value]>
>;

/** These elements. */
export function elementsOf(values: readonly Value[]): Elements {
  const at = (i: Term) =>
    values.reduce<Value>((rest, value, index) => merge(eq(i, int(index)), value, rest), DEAD);
  return { length: int(values.length), at };
}

/** `array[i]`. */
export function elementAt(array: ArrayRef, i: Term): Value {
  const { length, at } = reading(array);
  const isInside = length.literal === 0 ? FALSE : and(le(ZERO, i), lt(i, length));
  return isInside === FALSE ? UNDEFINED : merge(named(isInside), at(i), UNDEFINED);
}

/** `array.length = length`. */
export function setLength(array: ArrayRef, length: Term): void {
  never(
    or(lt(length, ZERO), lt(array.length, length)),
    "gives an array holes or a negative length",
  );
  writing(array).length = here(length, array.length);
}

/** All positions of an array. */
export function positionsOf({ length }: Elements): Range {
  return { i: variable("Int"), low: ZERO, high: length };
}

type Test = (element: Value, position?: Term) => Term;

/** A callback of the code as a condition on an element. */
function testOf(callback: Value | undefined): Test {
  return (element, position) => isTruthy(callBack(callback, element, position));
}

/**
 * Whether the element at any position passes the test. `holds` is a formula in the variable
 * `range.i`. The test runs once, for all positions together.
 */
function passes(array: ArrayRef, test: Test): { range: Range; holds: Term } {
  const range = positionsOf(reading(array));
  if (array.length.literal === 0) return { range, holds: FALSE };
  return {
    range,
    holds: pureTerm(range.i, isWithin(range), () => test(reading(array).at(range.i), range.i)),
  };
}

/** The first position whose element passes the test, or the length; downwards the last, or -1. */
function positionOf(array: ArrayRef, test: Test, direction: Direction): Term {
  if (array.length.literal === 0) return direction === "up" ? ZERO : int(-1);
  const { range, holds } = passes(array, test);
  return search(range, holds, direction);
}

/** `array.forEach(callback)`, which is understood like a loop that only pushes to other arrays. */
function forEach(array: ArrayRef, callback: Value | undefined): Value {
  const range = positionsOf(reading(array));
  if (array.length.literal === 0) return UNDEFINED;
  // The array is read in the turn, so a callback that changes it is unsupported.
  const turn = () => callBack(callback, reading(array).at(range.i), range.i);
  applyPushes(allNumbers(range, turn), range);
  return UNDEFINED;
}

/** The elements of an array whose length is known. */
export function knownElements(array: ArrayRef): Value[] | undefined {
  const { length, at } = reading(array);
  if (typeof length.literal !== "number") return undefined;
  return Array.from({ length: length.literal }, (_, index) => at(int(index)));
}

const pure = <T>(callback: () => T): T =>
  changingOnly([], "a callback that changes something", callback);

/**
 * `array.some(test)`. If the length is known, the test runs on each element in turn and stops at
 * the first that passes, as in JavaScript. Otherwise a search stands for it.
 */
function some(array: ArrayRef, test: Test): Term {
  const known = knownElements(array);
  if (known === undefined) return lt(positionOf(array, test, "up"), array.length);
  const from = ([first, ...rest]: readonly Value[]): Value =>
    first === undefined
      ? FALSE
      : branch(
          test(first),
          () => TRUE,
          () => from(rest),
        );
  return termOf(
    "Bool",
    pure(() => from(known)),
  );
}

/**
 * In a `@step`, `some` and `every` only decide when to act. So the result is left open, and both outcomes are
 * proved. The test runs on any element, so that it is seen to throw nothing.
 */
function someLeftOpen(array: ArrayRef, test: Test): Term {
  const i = unknown("Int");
  const { length, at } = reading(array);
  pure(() =>
    branch(
      and(le(ZERO, i), lt(i, length)),
      () => test(at(i)),
      () => UNDEFINED,
    ),
  );
  return and(unknown("Bool"), lt(ZERO, length));
}

function someOrOpen(array: ArrayRef, test: Test): Term {
  const { takesSteps, isContract } = run.hooks;
  return takesSteps && !isContract && array.isArbitrary
    ? someLeftOpen(array, test)
    : some(array, test);
}

/** A position as `slice` and `splice` read it. */
function clamped({ length }: Elements, position: Value | undefined): Term {
  const i = termOf("Int", position);
  return named(ite(lt(i, ZERO), max(ZERO, plus(length, i)), min(i, length)));
}

/** The elements from `from` up to, but without, `to`. */
function part({ at }: Elements, from: Term, to: Term): Elements {
  return { length: max(ZERO, minus(to, from)), at: (i) => at(plus(i, from)) };
}

/**
 * `array.splice(start, count)`. The array changes only on the present paths. Returns the removed
 * elements.
 */
function splice(array: ArrayRef, start?: Value, count?: Value): Value {
  const old = { ...writing(array) };
  const from = clamped(old, start);
  const most = count === undefined ? old.length : max(ZERO, termOf("Int", count));
  const to = min(plus(from, most), old.length);
  const rest = joined({ length: from, at: old.at }, part(old, to, old.length));
  const { paths } = run;
  array.length = here(rest.length, old.length);
  array.at = (i) => merge(paths, rest.at(i), old.at(i));
  array.isArbitrary = false;
  return newArray(part(old, from, to));
}

/** The methods of an array. Any other one is unsupported. */
export const ARRAY: Methods<ArrayRef> = {
  at: [
    1,
    (array, position) => {
      const i = termOf("Int", position);
      return elementAt(array, ite(lt(i, ZERO), plus(i, array.length), i));
    },
  ],
  slice: [
    2,
    (array, begin = ZERO, end = array.length) =>
      newArray(part(reading(array), clamped(array, begin), clamped(array, end))),
  ],
  splice: [2, splice],
  push: [
    1,
    (array, value = unsupported("a push of nothing")) => {
      if (isOuter(array)) effect({ kind: "push", target: array, value });
      else append(array, elementsOf([value]));
      return opaque("the result of push");
    },
  ],
  find: [1, (array, callback) => elementAt(array, positionOf(array, testOf(callback), "up"))],
  concat: [
    1,
    (array, more = unsupported("a concat of nothing")) =>
      split(more, (each) =>
        each.kind === "array"
          ? newArray(joined({ ...reading(array) }, reading(each)))
          : unsupported("a concat of anything but an array"),
      ),
  ],
  forEach: [1, forEach],
  findLastIndex: [1, (array, callback) => positionOf(array, testOf(callback), "down")],
  some: [1, (array, callback) => someOrOpen(array, testOf(callback))],
  every: [
    1,
    (array, callback) => not(someOrOpen(array, (each, at) => not(testOf(callback)(each, at)))),
  ],
  includes: [1, (array, value = UNDEFINED) => some(array, (each) => isSame(each, value))],
  filter: [
    1,
    (array, callback) => {
      const { range, holds } = passes(array, testOf(callback));
      if (holds === FALSE) return newArray(elementsOf([]));
      const { at } = array;
      const { count, position } = selection(range, holds);
      return newArray({ length: count, at: (index) => at(position(index)) });
    },
  ],
  map: [
    1,
    (array, callback) => {
      const known =
        knownElements(array) ??
        unsupported("map on an array of unknown length: push in a for … of");
      return newArray(elementsOf(pure(() => known.map((each) => callBack(callback, each)))));
    },
  ],
};

/** The methods of the output's messages. Code may add to them, but it cannot read them. */
export const BAG: Methods<BagRef> = {
  push: [
    1,
    (bag, value = unsupported("a push of nothing")) => {
      if (isOuter(bag)) effect({ kind: "push", target: bag, value });
      else {
        writing(bag).added.push({ vars: [], guard: run.paths, value });
        bag.length = here(plus(bag.length, ONE), bag.length);
      }
      return opaque("the result of push");
    },
  ],
  slice: [
    2,
    (bag, start = ZERO, end) => {
      reading(bag);
      const from = termOf("Int", start);
      if (end !== undefined) termOf("Int", end);
      return { ...opaque("earlier messages"), ...(end === undefined && { start: from }) };
    },
  ],
};
