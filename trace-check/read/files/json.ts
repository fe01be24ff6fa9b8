/** Parses JSON without loss: large integers stay exact, and a duplicate key is rejected. */
import { countKeys, duplicateKey } from "../../../src/trace/duplicate-keys.ts";
import { FormatError } from "../../../src/trace/error.ts";

/**
 * The deepest nesting of arrays and objects in a line.
 * @limit traces
 */
export const MAX_JSON_DEPTH = 100;

/** An integer that a double cannot hold becomes a string of this character and its digits. */
const MARK = "\0";

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LARGE_INTEGER = /^-?\d{16,}$/;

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
  const found = { keys: 0, hasLargeNumber: false };
  inspect(value, found);
  // JSON.parse keeps only the last of two equal keys. The text then has more keys than the value.
  const duplicate = found.keys === countKeys(text) ? null : duplicateKey(text);
  if (duplicate !== null)
    throw new FormatError(duplicate, "the field is there twice", "Write it once");
  return found.hasLargeNumber ? withLargeIntegers(text) : value;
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
}

/**
 * Counts the keys of a value, and looks for numbers that parsing may have changed.
 *
 * @throws FormatError
 */
function inspect(value: unknown, found: Inspection, depth = 0): void {
  if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    found.hasLargeNumber = true;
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
