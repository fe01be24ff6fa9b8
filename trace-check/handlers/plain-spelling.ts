/**
 * The one spelling in which a command can be read in only one way. The judges accept many others,
 * and then match fields by their names. Such a match may be wrong, so a pass says that it made one.
 */

import { fieldNamed } from "../lenient-decoding/spelling.ts";
import { parseJson } from "../reading/json.ts";
import type { AppliedValue, LoggedEntry } from "./call.ts";
import { namedIndexOf } from "./entries.ts";

/** Most commands have neither word, and need not be parsed. A name may have other signs in it. */
const MAY_NAME_ENTRY_FIELD = new RegExp(
  ["term", "command"].map((word) => [...word].join("[^a-z]*")).join("|"),
  "i",
);

/**
 * Whether an entry has only a term, a command that is not like an entry, and its position.
 *
 * @param position its index, as the program counts
 */
export function isUnambiguousEntry(entry: LoggedEntry, position: number): boolean {
  const { command, fields, names } = entry;
  if (names !== undefined) return false;
  if (fields !== undefined && (fields.size > 1 || namedIndexOf(entry) !== position)) return false;
  return command === undefined || !isLikeEntry(command);
}

/** Whether an applied value that matches an entry is its command, or the whole entry. */
export function isUnambiguousValue(
  { json, entry: whole }: AppliedValue,
  entry: LoggedEntry,
): boolean {
  if (json === (entry.command ?? "null")) return true;
  return whole?.term !== undefined && whole.names === undefined;
}

/**
 * Whether a command is an object with a field `term` or `command`. As an applied value it could be
 * read as an entry.
 */
function isLikeEntry(command: string): boolean {
  if (!command.startsWith("{") || !MAY_NAME_ENTRY_FIELD.test(command)) return false;
  const fields = parseJson(command) as Record<string, unknown>;
  return fieldNamed(fields, "term") !== undefined || fieldNamed(fields, "command") !== undefined;
}
