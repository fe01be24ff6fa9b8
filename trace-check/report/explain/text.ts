/** Helpers that compare the values of an engine, and format values and sentences. */

import { contrast } from "../../../src/support/contrast.ts";
import { truncate } from "../../../src/support/text.ts";
import { VARIABLE, type VariableName } from "../../../src/trace/protocol/index.ts";
import type { Value } from "../../search/steps/engine.ts";
import { recordOf } from "../../search/steps/plain-values.ts";

const MAX_COMMAND_LENGTH = 40;
const MAX_VALUE_LENGTH = 120;

const isSame = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other);

/**
 * The first position at which `some` differs from `others`. -1 if `some` is a prefix of `others`.
 */
export function firstDifference(some: readonly Value[], others: readonly Value[]): number {
  return some.findIndex((each, position) => !isSame(each, others[position]));
}

/** The fields of `one` that have a different value in `other`, each with both values. */
export function differingFields(one: Value, other: Value): (readonly [string, Value, Value])[] {
  return Object.entries(recordOf(one))
    .map(([name, own]) => [name, own, recordOf(other)[name] ?? null] as const)
    .filter(([, own, other]) => !isSame(own, other));
}

/** The values of `some` that are not in `others`. */
export function without(some: readonly Value[], others: readonly Value[]): Value[] {
  return some.filter((each) => !others.some((other) => isSame(each, other)));
}

/**
 * An entry in words. The spec fills a gap in a logged change with entries of term 0.
 *
 * @param other the entry from which it differs
 */
export function entryText(entry: Value, other: Value): string {
  const { term, command } = recordOf(entry);
  if (term === 0) return "a gap";
  if (command === null) return `the empty entry of term ${term}`;
  const [own] = contrast(String(command), String(recordOf(other).command), MAX_VALUE_LENGTH);
  return `the command ${oneLine(own, MAX_VALUE_LENGTH)} of term ${term}`;
}

/** Two values that differ, as `quoteValue` writes them, around their first difference. */
export function quoteBoth(one: Value, other: Value): [string, string] {
  return contrast(writeValue(one), writeValue(other), MAX_VALUE_LENGTH);
}

/**
 * A value as text: a string without quotes, "nobody" for null, otherwise JSON. Long values are
 * truncated.
 */
export function quoteValue(value: Value): string {
  return truncate(writeValue(value), MAX_VALUE_LENGTH);
}

function writeValue(value: Value): string {
  if (value === null) return "nobody";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** A command on one line. It adds no quotes, because most commands have their own. */
export function oneLine(command: unknown, maxLength = MAX_COMMAND_LENGTH): string {
  return truncate(String(command).replaceAll(/\s+/g, " "), maxLength);
}

/** Whether a variable has a value for each other server. */
export function isByPeer(name: string): boolean {
  return name in VARIABLE && VARIABLE[name as VariableName].isByPeer;
}

/** As one word for a POSIX shell. */
export function quoteWord(word: string): string {
  return /^[\w./:@=,+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
