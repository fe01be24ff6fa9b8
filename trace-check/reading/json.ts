/** Parses JSON without loss: large integers stay exact, and a duplicate key is rejected. */
import { countKeys, duplicateKey } from "../../src/trace/duplicate-keys.ts";
import { FormatError } from "../../src/trace/error.ts";

/**
 * The deepest nesting of arrays and objects in a line.
 * @limit traces
 */
export const MAX_JSON_DEPTH = 100;

/** An integer that a double cannot hold becomes a string of this character and its digits. */
const MARK = "\0";
const ESCAPED_MARK = '"\\u0000';

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LARGE_INTEGER = /^-?\d{16,}$/;

const LONG_NUMBER = /[\d.]{17}/;
/** With such an exponent, a number needs no dot to lose digits. */
const LOSSY_EXPONENT = /\d(\d{15}e|e-\d{3})/i;
const DECIMAL = /^-?\d+[.e]/i;

const rounded = new WeakMap<object, readonly string[]>();

const SHORT_STRING = 20;
const [SPACE, QUOTE, BACKSLASH, TILDE] = [0x20, 0x22, 0x5c, 0x7e];

/** The value of a JSON text; undefined if it is not JSON. Throws a FormatError. */
export function parseJson(text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const found = { keys: 0, hasLargeNumber: false, hasMinusZero: false };
  inspect(value, found);
  // JSON.parse keeps only the last of two equal keys. The text then has more keys than the value.
  const duplicate = found.keys === countKeys(text) ? null : duplicateKey(text);
  if (duplicate !== null)
    throw new FormatError(duplicate, "the field is there twice", "Write it once");
  const exact = found.hasLargeNumber ? withLargeIntegers(text) : value;
  // `noteRounded` reads the whole text again, so it runs only if one of these cheap tests holds.
  const mayBeRounded =
    found.hasMinusZero ||
    found.hasLargeNumber ||
    // A string that begins with MARK may be taken for a large integer.
    text.includes(ESCAPED_MARK) ||
    // A decimal may have more digits than a double holds.
    (text.includes(".") && LONG_NUMBER.test(text)) ||
    ((text.includes("e-") || text.includes("E-")) && LOSSY_EXPONENT.test(text));
  if (mayBeRounded) noteRounded(text, exact);
  return exact;
}

/**
 * The numbers in a value of `parseJson` that have lost digits or the sign of a zero, as JSON. A
 * string that cannot be told from a large integer counts too.
 */
export function roundedIn(value: unknown): readonly string[] | undefined {
  return rounded.get(value as object);
}

/** Remembers for `roundedIn` the numbers of a text whose digits differ after parsing. */
function noteRounded(text: string, value: unknown): void {
  if (typeof value !== "object" || value === null) return;
  // The significant digits: no sign, dot or exponent, and no zeros at either end.
  const digitsOf = (number: string) => number.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
  const tokens: readonly string[] = text.match(STRING_OR_NUMBER) ?? [];
  const lossy = tokens.filter(
    (token) =>
      Object.is(Number(token), -0) ||
      (DECIMAL.test(token) && digitsOf(token) !== digitsOf(String(Number(token)))),
  );
  const numbers = lossy.map((token) => JSON.stringify(Number(token)));
  // A string that begins with MARK in the text itself would pass for a large integer.
  for (const token of tokens) {
    const digits = token.startsWith(ESCAPED_MARK) ? largeInteger(JSON.parse(token)) : null;
    if (digits !== null) numbers.push(digits);
  }
  if (numbers.length > 0) rounded.set(value, numbers);
}

/**
 * Parses a text again, with each integer that a double cannot hold as a string that begins with
 * MARK.
 */
function withLargeIntegers(text: string): unknown {
  return JSON.parse(
    text.replace(STRING_OR_NUMBER, (token) =>
      LARGE_INTEGER.test(token) && !Number.isSafeInteger(Number(token))
        ? JSON.stringify(MARK + token)
        : token,
    ),
  );
}

/** The digits of a large integer that `parseJson` has read; null for any other value. */
export function largeInteger(value: unknown): string | null {
  if (typeof value !== "string" || value[0] !== MARK) return null;
  return LARGE_INTEGER.test(value.slice(1)) ? value.slice(1) : null;
}

/** JSON with sorted keys, so that equal values have the same text. */
export function canonicalJson(value: unknown, depth = 0): string {
  if (typeof value === "string") return largeInteger(value) ?? quoted(value);
  if (typeof value === "bigint" || Number.isInteger(value)) return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  if (depth >= MAX_JSON_DEPTH) throw tooDeep();
  if (Array.isArray(value)) return `[${value.map((each) => canonicalJson(each, depth + 1))}]`;
  const fields: string[] = [];
  for (const key of Object.keys(value).sort()) {
    const field = (value as Record<string, unknown>)[key];
    if (field !== undefined) fields.push(`${quoted(key)}:${canonicalJson(field, depth + 1)}`);
  }
  return `{${fields.join()}}`;
}

/** The same as `JSON.stringify`, which is slow for the short commands that every line repeats. */
function quoted(text: string): string {
  if (text.length > SHORT_STRING) return JSON.stringify(text);
  for (let position = 0; position < text.length; position++) {
    const code = text.charCodeAt(position);
    const isUnescapedAscii = code >= SPACE && code <= TILDE && code !== QUOTE && code !== BACKSLASH;
    if (!isUnescapedAscii) return JSON.stringify(text);
  }
  return `"${text}"`;
}

/** What `inspect` finds in a parsed value. */
interface Inspection {
  keys: number;
  hasLargeNumber: boolean;
  hasMinusZero: boolean;
}

/**
 * Counts the keys of a value, and looks for numbers that parsing may have changed.
 *
 * @throws FormatError
 */
function inspect(value: unknown, found: Inspection, depth = 0): void {
  if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    found.hasLargeNumber = true;
  else if (value === 0 && Object.is(value, -0)) found.hasMinusZero = true;
  if (typeof value !== "object" || value === null) return;
  if (depth >= MAX_JSON_DEPTH) throw tooDeep();
  if (Array.isArray(value)) {
    for (let position = 0; position < value.length; position++)
      inspect(value[position], found, depth + 1);
    return;
  }
  for (const key in value) {
    // `parseJson` compares this count with that of the text, to find a duplicate key.
    found.keys++;
    const field = (value as Record<string, unknown>)[key];
    if (typeof field !== "string") inspect(field, found, depth + 1);
  }
}

function tooDeep(): FormatError {
  const problem = `arrays and objects are nested more than ${MAX_JSON_DEPTH} deep`;
  return new FormatError("", problem, "Log a hash of such a command");
}
