/** Opens the object in which a structured logger has wrapped each line, as in `{"record":{…}}`. */
import { listFields } from "../../../kernel/read/canonical.ts";
import { isObject } from "../../../kernel/read/json.ts";
import { escapeName } from "../../../kernel/read/notation.ts";
import { normalizeName } from "../../lenient/spelling.ts";
import type { Sighting } from "../census.ts";
import { type Guess, makeGuess } from "./guess.ts";

/** Loggers put a line at most this deep into their own record. */
const MAX_DEPTH = 3;

type Field = readonly [path: string, value: unknown];

/** Says whether a field with this name and value is a part that only a whole line has. */
type IsPart = (name: string, value: unknown) => boolean;

/** The same lines, with the fields of each envelope as their own. Null if they have no envelope. */
export function openEnvelopes(
  lines: readonly Sighting[],
  isPart: IsPart,
): readonly Sighting[] | null {
  if (lines.some(({ read }) => (read.sent ?? read.received ?? read.state) !== undefined))
    return null;

  const envelopes = new Set(
    lines.flatMap(({ unknown }) => [...unknown].flatMap((it) => findEnvelopes(it, isPart, 1))),
  );
  const open = (field: Field): readonly Field[] =>
    envelopes.has(field[0]) && isObject(field[1]) ? listInner(field).flatMap(open) : [field];
  if (envelopes.size === 0) return null;
  return lines.map((it) => ({ ...it, unknown: new Map([...it.unknown].flatMap(open)) }));
}

/** The paths of the objects, from this field inwards, that lead to a part of a line. */
function findEnvelopes(field: Field, isPart: IsPart, depth: number): readonly string[] {
  const [path, value] = field;
  if (depth > MAX_DEPTH || isPart(findName(path), value)) return [];

  const inner = listInner(field);
  const deeper = inner.flatMap((it) => findEnvelopes(it, isPart, depth + 1));
  const hasPart = inner.some(([innerPath, it]) => isPart(findName(innerPath), it));
  return hasPart || deeper.length > 0 ? [path, ...deeper] : [];
}

function listInner([path, value]: Field): readonly Field[] {
  if (!isObject(value)) return [];
  return Object.entries(value).map(([key, it]) => [`${path}.${escapeName(key)}`, it]);
}

/** The last name of a path. */
export function findName(path: string): string {
  return path.slice(path.lastIndexOf(".") + 1);
}

/** A field of an envelope that has the name of a field of a line, as `record.seq` has. */
export function guessByOwnName(path: string, value: unknown): Guess | undefined {
  const name = normalizeName(findName(path));
  const field = path.includes(".") ? listFields("line").find((it) => it === name) : undefined;
  // In a state that stands beside the messages, `state` may be the role, and `applied` an index.
  const isOfState = (field === "state" || field === "applied") && typeof value !== "object";
  return field === undefined || isOfState ? undefined : makeGuess(`line.${field}=${path}`, value);
}
