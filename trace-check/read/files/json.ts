/** Parses JSON without loss: large integers stay exact, and a duplicate key is rejected. */

import { duplicateKey } from "../../../src/trace/duplicate-keys.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { EXACT_NUMBER, MAX_JSON_DEPTH, parseLine } from "../../kernel/read/json.ts";

const LARGE_INTEGER = /^-?\d{16,}$/;

const SHORT_STRING = 20;
const [SPACE, QUOTE, BACKSLASH, TILDE] = [0x20, 0x22, 0x5c, 0x7e];

/** The value of a JSON text; undefined if it is not JSON. Throws a FormatError. */
export function parseJson(text: string): unknown {
  return parseAndCount(text, false)?.value;
}

/** The kernel's `parseLine`, with errors that say what to do. @throws FormatError */
export function parseAndCount(text: string, isExact: boolean) {
  try {
    return parseLine(text, isExact);
  } catch {
    const duplicate = duplicateKey(text);
    if (duplicate === null) throw tooDeep();
    throw new FormatError(duplicate, "the field is there twice", "Write it once");
  }
}

/** The digits of a number that a double cannot hold; null for any other value. */
export function largeInteger(value: unknown): string | null {
  if (typeof value !== "string" || !value.startsWith(EXACT_NUMBER)) return null;
  const digits = value.slice(EXACT_NUMBER.length);
  // Two encoders may round a fraction differently. That costs the certificate, and fails no rule.
  if (LARGE_INTEGER.test(digits)) return digits;
  return Number.isNaN(Number(digits)) ? null : JSON.stringify(Number(digits));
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

function tooDeep(): FormatError {
  const problem = `arrays and objects are nested more than ${MAX_JSON_DEPTH} deep`;
  return new FormatError("", problem, "Log a hash of such a command");
}

/**
 * A line as JSON. JSON.stringify would write a Map or a Set as {}, and different commands would
 * look the same.
 */
export function lineJson(line: unknown, convert = (value: unknown) => value): string {
  return JSON.stringify(line ?? null, (_, value: unknown) => {
    if (value instanceof Map) return Object.fromEntries(value);
    if (typeof value === "bigint") return parseJson(String(value));
    return value instanceof Set ? [...value] : convert(value);
  }).replace(/(?<!\\)"\\u0000#(-?\d+)"/g, "$1");
}
