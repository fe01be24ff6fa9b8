/**
 * Which entries change no state machine. Programs log a leader's empty entry with all their usual
 * fields, and many commands have an empty field too. So the other fields decide.
 *
 * The tests of fields look alike, and serve three questions:
 * - `hasKnownContent` and `hasAnyContent` decide whether an entry counts as empty. The first is for
 *   an entry with an empty `command`, and the second for an entry without that field.
 * - `mayHaveContent` decides whether that was a guess, which may leave a request undecided.
 * - `hasMoreThanCommand` decides whether an entry may do more than the command of a request.
 */

import { normalizeName } from "../lenient/spelling.ts";

/** Commands that programs put into a leader's first entry. */
const EMPTY = /^(null|\{\}|\[\]|""|"no.?op")$/i;
/** A longer command is not tested, to save time. */
const LONGEST_EMPTY = '"no-op"'.length;
/** The same for an object that calls itself a no-op. */
const LONGEST_NO_OP = 200;
const NO_OP = /^"(entry|log)?_?no.?op"$/i;
const ZERO = /^(0|false)$/;
const UNSET = /^(null|\{\}|\[\]|"")$/;

/** Fields that say which kind of entry it is, and their values that name no operation. */
const KIND = /^((entry|log|record|value)?(type|kind)|op|operation)$/;
const NEUTRAL_KIND =
  /^"(entry|log)?_?(normal|blank|empty|barrier|command|data|application|metadata|none|nop|dummy|conf(ig|iguration)?_?(change)?(v2)?)_?(entry)?"$/i;

const EMPTY_KIND = /^"(entry|log)?_?(blank|empty|barrier|dummy)_?(entry)?"$/i;

/** Fields that a log adds to any entry. */
const BOOKKEEPING =
  /^((entry|log)?(index|idx|term)|(entry|log)id|time|timestamp|ts|(appended|created)(at|time)?|checksum|crc\d*|synclog|committed|leader(id)?|origin|proposer)$/;

/** Fields that name a client's request. An empty entry has zeros there. */
const REQUEST =
  /^((client|session|series|request)(id)?|(seq|sequence|serial)(no|num|number)?|respondedto)$/;

/** Fields that have a command, even beside a field `command`. */
const CONTENT = /^(op|operation|action|key|value|data|payload|args|cmd)$/;

type EntryFields = ReadonlyMap<string, string> | undefined;

/** Whether a command is one that does nothing. */
export function isEmptyCommand(json: string | undefined): boolean {
  if (json === undefined) return false;
  return json.length <= LONGEST_EMPTY ? EMPTY.test(json) : isNoOpObject(json);
}

/**
 * Whether a command is an object such as {"type":"noop"}, or a variant such as {"Noop":null}. Its
 * other fields must be unset, as in a struct of Go.
 */
function isNoOpObject(json: string): boolean {
  if (json[0] !== "{" || json.length > LONGEST_NO_OP || !/no.?op"/i.test(json)) return false;
  let isNamed = false;
  const object = JSON.parse(json);
  for (const [key, value] of Object.entries(object)) {
    const text = JSON.stringify(value);
    const isKind = KIND.test(normalizeName(key)) && NO_OP.test(text);
    // The word "noop" in a field such as `key` is an operand.
    if (!isKind && !ZERO.test(text) && !UNSET.test(text)) return false;
    isNamed ||=
      isKind || (NO_OP.test(`"${key}"`) && Object.keys(object).length === 1 && UNSET.test(text));
  }
  return isNamed;
}

/** Whether a field that names the entry's kind calls it a no-op. */
export function isCalledNoOp(fields: EntryFields): boolean {
  for (const [name, json] of fields ?? []) if (NO_OP.test(json) && KIND.test(name)) return true;
  return false;
}

/** Whether a field, by its usual name, has a part of a command. */
export function hasKnownContent(fields: EntryFields): boolean {
  for (const [name, json] of fields ?? [])
    if (CONTENT.test(name) && !isEmptyCommand(json) && !ZERO.test(json)) return true;
  return false;
}

/** Whether a field beside an entry's command may change what that command does. */
export function isPartOfCommand(name: string, json: string): boolean {
  if (BOOKKEEPING.test(name) || REQUEST.test(name) || /^(uu)?id$|^configuration/.test(name))
    return false;
  // In a field such as `value`, 0 and false are operands. In any other field they mean "not set".
  if (CONTENT.test(name)) return !isEmptyCommand(json);
  if (isEmptyCommand(json) || ZERO.test(json)) return false;
  // Any other value counts, except a kind that is a number or names no operation.
  return !KIND.test(name) || !(NEUTRAL_KIND.test(json) || /^\d+$/.test(json));
}

/** Whether an entry may do more than its command says. */
export function hasMoreThanCommand(fields: EntryFields): boolean {
  for (const [name, json] of fields ?? []) if (isPartOfCommand(name, json)) return true;
  return false;
}

/** Whether the fields of an entry that counts as empty may also be those of a command. */
export function mayHaveContent(fields: EntryFields): boolean {
  if (fields === undefined) return false;
  const isCalledEmpty = isCalledNoOp(fields);
  return [...fields].some(([name, json]) => {
    if (BOOKKEEPING.test(name) || json === "null") return false;
    if (KIND.test(name) && (NO_OP.test(json) || NEUTRAL_KIND.test(json))) return false;
    // An entry that calls itself a no-op is doubted only for a field that looks like a command's.
    if (isCalledEmpty) return !ZERO.test(json) && isPartOfCommand(name, json);
    // An empty value or a 0 may be an operand too. It is harmless only where it names a request.
    return !(isEmptyCommand(json) || ZERO.test(json)) || !REQUEST.test(name);
  });
}

/** Whether any field has a value that may be a part of a command. */
export function hasAnyContent(fields: EntryFields): boolean {
  if (fields === undefined) return false;
  // An entry of a kind such as "blank" is empty, unless a usual field of commands has a value. `op`
  // and `operation` match both KIND and CONTENT. Here they count as content: "barrier" or a number
  // may be a client's operation.
  const isCalledEmpty = ([name, json]: readonly [string, string]) =>
    KIND.test(name) && !CONTENT.test(name) && EMPTY_KIND.test(json);
  if ([...fields].some(isCalledEmpty)) return hasKnownContent(fields);
  // A struct whose kind is 0 has zeros in all fields that it does not use.
  const isZeroed = [...fields].some(([name, json]) => KIND.test(name) && json === "0");
  for (const [name, json] of fields) {
    if (isEmptyCommand(json) || BOOKKEEPING.test(name)) continue;
    if (ZERO.test(json) && (isZeroed || REQUEST.test(name))) continue;
    const isNumberedKind = !CONTENT.test(name) && /^\d+$/.test(json);
    // Only a kind that is a number, or names no operation, is still no content.
    if (!KIND.test(name) || !(isNumberedKind || NEUTRAL_KIND.test(json))) return true;
  }
  return false;
}
