/** Reads the requests of clients in a call, and the call's answers. */
import { FormatError } from "../../../src/trace/error.ts";
import { boolean, describeValue } from "../../../src/trace/shape.ts";
import { findSerial } from "../../kernel/retries.ts";
import type { Fields } from "../files/fields.ts";
import { canonicalJson, largeInteger } from "../files/json.ts";
import { readOptional } from "../lenient/values.ts";
import type { Answered, Asked } from "./call.ts";
import { flatNameOf, isEmptyCommand } from "./entries.ts";
import { readApplied } from "./read-entry.ts";

export { findSerial };

/** Reads a client's request: a read, or a command. @throws FormatError */
export function readAsked(fields: Fields): Asked {
  const id = readId(fields.id);
  const { command } = fields;
  if (readOptional(fields.read, "read", boolean) === true) {
    // A struct logs an empty command together with "read":true.
    const hasCommand = !isEmptyCommand(canonicalJson(command));
    return hasCommand ? { id, command: null, hasIgnoredCommand: true } : { id, command: null };
  }
  if (command !== undefined) {
    const flatName = flatNameOfCommand(command);
    return { id, command: canonicalJson(command), serial: findSerial(command), flatName };
  }
  throw new FormatError(
    "",
    "the request is neither a command nor a read",
    'Write its "command", or "read":true',
  );
}

/**
 * The name of the entry that has the fields of this command beside its term. Undefined unless the
 * command is an object.
 */
function flatNameOfCommand(command: unknown): string | undefined {
  if (typeof command !== "object" || command === null || Array.isArray(command)) return undefined;
  const entry = readApplied([command])[0]?.entry;
  return entry && flatNameOf(entry);
}

/**
 * Reads an answer to a client: a rejection, or an index.
 *
 * @param readIndex reads an index as the program counts it
 * @throws FormatError
 */
export function readAnswered(
  fields: Fields,
  readIndex: (value: unknown) => number | undefined,
): Answered {
  const id = readId(fields.id);
  if (readOptional(fields.refused, "refused", boolean) === true) return { id, index: null };
  const index = readIndex(fields.index);
  if (index !== undefined) return { id, index };
  throw new FormatError(
    "index",
    "the field is missing",
    'Write the index of the command, or how much the state machine had applied for the read, or "refused":true',
  );
}

/** A number and its digits as a string are the same id. */
function readId(value: unknown): string {
  if (typeof value === "string") return largeInteger(value) ?? value;
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  const problem =
    value === undefined ? "the field is missing" : `${describeValue(value)} is not an id`;
  throw new FormatError("id", problem, "Name each request with a string or a number of its own");
}
