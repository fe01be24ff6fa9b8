/**
 * The module Sequences. An extended sequence shares the array of the original, so a growing log is
 * never copied, and two logs with the same array are known to share a prefix. Only the longest of
 * them may append to the array. A shorter one keeps sharing it if it appends the same value, and
 * otherwise gets its own copy.
 */

import { kindOf } from "./compare.ts";
import { tupleDomain } from "./domains.ts";
import { EvaluationError, uncertain } from "./errors.ts";
import { EMPTY_TUPLE, isShallowEqual, tuple } from "./functions.ts";
import { show } from "./show.ts";
import { FunctionValue, forced, type Value } from "./values.ts";

/** The value as a sequence. `operator` is for the message if it is not one. */
export function sequence(value: Value, operator: string): FunctionValue {
  const found = value instanceof FunctionValue ? value : forced(value);
  if (found instanceof FunctionValue && found.domain.kind === "tuple") return found;
  const message = `The argument of ${operator} should be a sequence, but instead it is:\n${show(value)}`;
  // Some operators of TLC take a string for a sequence.
  const facts = { reason: { code: "notSequence", operator, found: kindOf(value) } } as const;
  throw typeof value === "string" ? uncertain(message, facts) : new EvaluationError(message, facts);
}

export function Len(given: Value): number {
  if (typeof given === "string") return given.length;
  return sequence(given, "Len").domain.size;
}

export function Append(given: Value, element: Value): Value {
  if (typeof given === "string" && typeof element === "string") return given + element;
  return extended(sequence(given, "Append"), [element], 1);
}

/** The sequence followed by the first `count` values of a list. */
function extended(before: FunctionValue, after: readonly Value[], count: number): FunctionValue {
  const { size } = before.domain;
  // An array that is not marked as shared must not grow. So it is copied once.
  let values = before.isShared ? (before.values as Value[]) : before.values.slice(0, size);
  for (let i = 0; i < count; i++) {
    const element = after[i] as Value;
    if (values.length === size + i) values.push(element);
    // A longer sequence has this position already. To overwrite it would change that sequence.
    else if (!isShallowEqual(values[size + i] as Value, element)) {
      values = values.slice(0, size + i);
      values.push(element);
    }
  }
  const isShared = true;
  return new FunctionValue(tupleDomain(size + count), values, isShared);
}

export function Head(given: Value): Value {
  if (typeof given === "string" && given !== "") return given.charAt(0);
  const { values, domain } = sequence(given, "Head");
  if (domain.size === 0)
    throw new EvaluationError("Attempted to apply Head to the empty sequence.");
  return values[0] as Value;
}

export function Tail(given: Value): Value {
  if (typeof given === "string" && given !== "") return given.slice(1);
  const { values, domain } = sequence(given, "Tail");
  if (domain.size === 0)
    throw new EvaluationError("Attempted to apply Tail to the empty sequence.");
  return tuple(values.slice(1, domain.size));
}

/** s \o t; of strings as well, as in TLC. */
export function concat(s: Value, t: Value): Value {
  if (typeof s === "string" && typeof t === "string") return s + t;
  const before = sequence(s, "\\o");
  const after = sequence(letters(t), "\\o");
  if (after.domain.size === 0) return before;
  if (before.domain.size === 0) return after;
  return extended(before, after.values, after.domain.size);
}

/** The elements from `from` to `to`, both included. */
export function SubSeq(given: Value, from: Value, to: Value): Value {
  if (typeof given === "string") return textBetween(given, from, to);
  const all = sequence(given, "SubSeq");
  const { values, domain, isShared } = all;
  if (typeof from !== "number" || typeof to !== "number") {
    throw new EvaluationError(
      `The bounds of SubSeq should be integers: ${show(from)}, ${show(to)}.`,
    );
  }
  // An empty range is not an error, even outside the sequence. So this test comes before the next.
  if (from > to) return EMPTY_TUPLE;
  if (from < 1 || to > domain.size) {
    throw new EvaluationError(
      `The bounds of SubSeq, ${from} and ${to}, should be within the domain of\n${show(given)}`,
    );
  }
  if (from === 1 && to === domain.size) return all;
  // A prefix keeps the whole array. Its shorter domain hides the rest.
  if (from === 1) return new FunctionValue(tupleDomain(to), values, isShared);
  return tuple(values.slice(from - 1, to));
}

/** A string as a sequence of letters, which is how some operators of TLC treat it. */
function letters(value: Value): Value {
  return typeof value === "string" ? tuple([...value]) : value;
}

function textBetween(text: string, from: Value, to: Value): string {
  return sequence(SubSeq(letters(text), from, to), "SubSeq")
    .list()
    .join("");
}

export function SelectSeq(given: Value, test: (element: Value) => Value): Value {
  const chosen: Value[] = [];
  selectInto(chosen, given, test);
  return tuple(chosen);
}

/** Appends the elements of s that pass the test of a SelectSeq to `chosen`. */
export function selectInto(chosen: Value[], s: Value, test: (element: Value) => Value): void {
  const { values, domain } = sequence(letters(s), "SelectSeq");
  for (let i = 0; i < domain.size; i++) {
    const element = values[i] as Value;
    const isChosen = test(element);
    if (typeof isChosen !== "boolean") {
      throw new EvaluationError(
        `The test of SelectSeq gave ${show(isChosen)}, which is not a boolean.`,
        { reason: { code: "notBoolean" } },
      );
    }
    if (isChosen) chosen.push(element);
  }
}
