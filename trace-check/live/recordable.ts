/** A line as JSON, although a program may give all fields of its server, such as a timer. */
import { isKind } from "../kernel/read/canonical.ts";
import type { Ignored } from "../kernel/read/interpreter.ts";
import { isObject, MAX_JSON_DEPTH } from "../kernel/read/json.ts";
import { lineJson } from "../read/files/json.ts";

/** Leaves room for the objects around an ignored value. */
const MAX_DEPTH = MAX_JSON_DEPTH - 10;

/**
 * A value that JSON cannot hold becomes null, if the check ignores it. Other ignored values stay,
 * because all lines together may show what they mean.
 *
 * @returns null if the check needs such a value
 */
export function writeLine(line: unknown, ignored: readonly Ignored[]): string | null {
  return writeWithout(line, ignored) ?? writeWithout(line, [...ignored, ...listExtras(line)]);
}

/** A message that is not Raft's keeps all its fields, so none of them is listed as ignored. */
function listExtras(line: unknown): readonly Ignored[] {
  const messages = isObject(line) ? [line.received, line.sent].flat().filter(isObject) : [];
  return messages
    .filter(({ type }) => !isKind(String(type)))
    .flatMap((message) => Object.entries(message))
    .filter(([, value]) => !Array.isArray(value))
    .map(([key, value]) => ["message", [key], value]);
}

function writeWithout(line: unknown, ignored: readonly Ignored[]): string | null {
  const dropped = new Map<unknown, Set<unknown>>();
  for (const [, path, value] of ignored) {
    if (!dropped.has(value) && isRecordable(value)) continue;
    dropped.getOrInsertComputed(value, () => new Set()).add(path.at(-1));
  }
  const isDropped = ([key, value]: [string, unknown]) => dropped.get(value)?.has(key) === true;
  const clear = (value: unknown): unknown => {
    const fields = isObject(value) ? Object.entries(value).filter(isDropped) : [];
    if (fields.length === 0) return value;
    return Object.assign({}, value, Object.fromEntries(fields.map(([key]) => [key, null])));
  };
  try {
    return dropped.size === 0 ? lineJson(line) : lineJson(line, clear);
  } catch {
    return null;
  }
}

function isRecordable(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return true;
  try {
    return isShallow(value, MAX_DEPTH) && lineJson([value]) !== "";
  } catch {
    // A getter or a method `toJSON` has thrown.
    return false;
  }
}

/** A circle has no end, so it is too deep. */
function isShallow(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return true;
  if (depth === 0) return false;
  const parts =
    value instanceof Map || value instanceof Set ? value.values() : Object.values(value);
  for (const part of parts) if (!isShallow(part, depth - 1)) return false;
  return true;
}
