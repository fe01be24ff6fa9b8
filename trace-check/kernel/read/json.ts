/** Parses JSON without loss, and compares its values. */
import { need, reject } from "../verdict.ts";

/** A JSON object. */
export type Fields = Readonly<Record<string, unknown>>;

/** A number that a double may not hold exactly becomes a string: this prefix and its digits. */
export const EXACT_NUMBER = "\0#";

/** The compiled spec counts with 32 bits, as TLC does. */
export const MAX_NATURAL = 2 ** 31 - 1;

/**
 * The deepest nesting of arrays and objects in a line.
 * @limit traces
 */
export const MAX_JSON_DEPTH = 100;

/** The codes of all white space in JSON are lower than that of a quote. */
const QUOTE = 34;

const STRINGS = /"[^"\\]*(?:\\.[^"\\]*)*"/g;
const STRINGS_AND_NUMBERS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const MAY_BE_ROUNDED = /[\d.]{16}|\d[eE][-+]?\d{3}|-0(?![.\d]*[1-9])/;

export const NONE: readonly never[] = [];

export function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function hasOnly(object: Fields, names: ReadonlySet<string>): boolean {
  for (const key in object) if (!names.has(key)) return false;
  return true;
}

/**
 * Parses a line, and counts its values. JSON.parse alone would round numbers, and drop a repeated
 * key. Undefined if the text is not JSON.
 *
 * @param isExact false if only integers must stay as they are written
 */
export function parseLine(text: string, isExact = true) {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const counts = { keys: 0, values: 0, hasLargeNumber: false };
  count(value, counts, MAX_JSON_DEPTH);
  // Most lines have only small integers. But a number with a dot or a minus may be rounded to one.
  const mayBeRounded =
    counts.hasLargeNumber || (isExact && (text.includes(".") || text.includes("-")));
  if ((mayBeRounded && MAY_BE_ROUNDED.test(text)) || (isExact && text.includes("\\u0000")))
    value = JSON.parse(text.replace(STRINGS_AND_NUMBERS, (token) => markToken(token, isExact)));
  // Each key has one colon. Other colons occur only inside strings, and rarely after a quote.
  const { keys, values } = counts;
  const hasAllKeys =
    countColons(text) === keys || countColons(text.replace(STRINGS, '""')) === keys;
  need(hasAllKeys, "a field is there twice");
  return { value, values };
}

function markToken(token: string, isExact: boolean): string {
  // A string that begins like EXACT_NUMBER gets a second zero, so that it equals no number.
  if (token.startsWith('"')) return isExact ? token.replace(/^"\\u0000/, "$&\\u0000") : token;
  const isLarge = /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  const isRounded = isExact && MAY_BE_ROUNDED.test(token) && `${Number(token)}` !== token;
  return isLarge || isRounded ? JSON.stringify(EXACT_NUMBER + token) : token;
}

/** Counts the colons that may follow a key: those after a quote or white space. */
function countColons(text: string): number {
  let colons = 0;
  for (let at = text.indexOf(":"); at >= 0; at = text.indexOf(":", at + 1))
    if (text.charCodeAt(at - 1) <= QUOTE) colons++;
  return colons;
}

function count(
  value: unknown,
  counts: { keys: number; values: number; hasLargeNumber: boolean },
  room = Number.POSITIVE_INFINITY,
) {
  if (typeof value === "object" && value !== null) {
    need(room > 0, "the line is nested too deeply");
    if (Array.isArray(value)) for (const item of value) count(item, counts, room - 1);
    else
      for (const key in value) {
        counts.keys++;
        count((value as Fields)[key], counts, room - 1);
      }
  } else if (value !== undefined) {
    counts.values++;
    if (typeof value === "number" && Math.abs(value) > MAX_NATURAL) counts.hasLargeNumber = true;
  }
}

/** How many numbers, strings, booleans and nulls a value has. */
export function countValues(value: unknown): number {
  const counts = { keys: 0, values: 0, hasLargeNumber: false };
  count(value, counts);
  return counts.values;
}

/** JSON with sorted keys. Two values are equal exactly if these texts are. */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical)}]`;
  if (!isObject(value)) return JSON.stringify(value ?? null);
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonical(value[key])}`)}}`;
}

/** Whether two JSON values are equal. A missing value equals null. */
export function isSame(one: unknown, other: unknown): boolean {
  if ((one ?? null) === (other ?? null)) return true;
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((item, at) => isSame(item, other[at]));
  if (!isObject(one) || !isObject(other)) return false;
  let keys = 0;
  for (const key in one) {
    if (!Object.hasOwn(other, key) || !isSame(one[key], other[key])) return false;
    keys++;
  }
  return keys === Object.keys(other).length;
}

/** The name of a server, a group or a request. A number equals its digits as a string. */
export function nameOf(value: unknown): string {
  if (typeof value === "number") return `${value}`;
  if (typeof value !== "string") return canonical(value);
  return value.startsWith(EXACT_NUMBER) ? value.slice(EXACT_NUMBER.length) : value;
}

/** Returns the value if it is a natural number of the spec. */
export function natural(value: unknown, name: string): number {
  return isNatural(value) ? value : reject(`${name} is not a natural number`);
}

/** Returns the value if it is a list. A missing list is empty. */
export function list(value: unknown, name: string): readonly unknown[] {
  if (value === undefined || value === null) return NONE;
  return Array.isArray(value) ? value : reject(`${name} is not a list`);
}

/** Returns the value if it is a boolean, or undefined if it is missing. */
export function flag(value: unknown, name: string): boolean | undefined {
  if (value === undefined || value === null) return undefined;
  return typeof value === "boolean" ? value : reject(`${name} is neither true nor false`);
}

export const isNatural = (value: unknown): value is number =>
  typeof value === "number" && (value & MAX_NATURAL) === value;

/** One item, or a list of them. */
export type Few<Item> = Item | readonly Item[];

export const toList = <Item>(few: Few<Item> = NONE): readonly Item[] =>
  Array.isArray(few) ? few : [few as Item];

/** The object itself, if the field has that value. */
export function replace(object: Fields, field: string, value: unknown): Fields {
  return object[field] === value ? object : { ...object, [field]: value };
}

/** The list itself, if no item changes. */
export function convertItems<Item>(
  items: readonly unknown[],
  convert: (item: unknown, position: number) => Item,
) {
  let copy: unknown[] | undefined;
  for (let position = 0; position < items.length; position++) {
    const item = convert(items[position], position);
    if (item !== items[position]) copy ??= [...items];
    if (copy !== undefined) copy[position] = item;
  }
  return (copy ?? items) as readonly Item[];
}
