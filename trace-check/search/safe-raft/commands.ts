/**
 * In the spec a command is a number, a new one for each entry that a leader appends. The first line
 * that shows a part of an entry fixes that part. Every later line must show the same.
 */
import type { Value } from "../../../src/tla/engine/values.ts";
import type { EntryPlace, LoggedEntry } from "../../read/handlers/call.ts";
import { agrees, hasMore, isEmptyCommand, maySkip } from "../../read/handlers/entries.ts";
import { joinedTypes } from "../../read/handlers/entry-types.ts";
import { commandOf, termOf } from "./state.ts";

/**
 * The command of the entries that exist only in an initial snapshot. The invariant check compares
 * them.
 */
export const IN_SNAPSHOT = 0;

interface EntryContent {
  command: string | undefined;
  fields: ReadonlyMap<string, string> | undefined;
  names: string | undefined;
  types: LoggedEntry["types"];
  configuration: LoggedEntry["configuration"];
  /**
   * How many fields it has in a log; 0 until a log shows any. A message may have other fields than
   * a log.
   */
  fieldsInLog: number;
  /** Whether any line has logged the entry. */
  isSeen: boolean;
}

export class Commands {
  /** By the number of a command. Only IN_SNAPSHOT has undefined here. */
  readonly #contents: (EntryContent | undefined)[] = [undefined];

  /** The number for a new entry. */
  add({ term, command, fields, names, types, configuration }: LoggedEntry): number {
    const isSeen = term !== undefined || configuration !== undefined;
    const content = { command, fields, names, types, configuration, fieldsInLog: 0, isSeen };
    return this.#contents.push(content) - 1;
  }

  /** The number of the last entry that a leader has appended. */
  get last(): number {
    return this.#contents.length - 1;
  }

  /** An entry of the spec, as far as lines have logged it. */
  logged(entry: Value): LoggedEntry {
    const term = termOf(entry);
    const content = this.#contents[commandOf(entry)];
    if (content === undefined) return { term };
    const { command, fields, names, types, configuration } = content;
    return { term, command, fields, names, types, configuration };
  }

  /**
   * Whether a logged entry matches this entry of the spec. If so, its fields are recorded for later
   * lines.
   */
  shows(entry: Value, logged: LoggedEntry, place: EntryPlace): boolean {
    if (logged.term !== undefined && logged.term !== termOf(entry)) return false;
    const content = this.#contents[commandOf(entry)];
    // The entry is IN_SNAPSHOT, and has no content to compare.
    if (content === undefined) return true;
    // An entry without a term may be one that the mapping has inferred, and that no line has
    // logged.
    content.isSeen ||= logged.term !== undefined;
    const isInLog = place === "log";
    if (isInLog && !hasFieldsOfFirstLog(logged, content)) return false;
    if (!agrees(content, logged) || addsMembers(logged, content)) return false;
    // Content is recorded only after both tests. Callers also try entries that do not match.
    if (isInLog) content.fieldsInLog ||= countFields(logged);
    addLoggedParts(content, logged);
    return true;
  }

  /** Whether this line is the first to show the entry, and shows a change of the members. */
  isLateChange(entry: Value, logged: LoggedEntry): boolean {
    const content = this.#contents[commandOf(entry)];
    return content !== undefined && !content.isSeen && addsMembers(logged, content);
  }

  /** Whether an entry is empty, or no line has logged its command. */
  maySkip(entry: Value): boolean {
    return maySkip(this.#contents[commandOf(entry)] ?? {});
  }
}

function countFields({ command, fields }: LoggedEntry): number {
  return Number(command !== undefined) + (fields?.size ?? 0);
}

/** Whether a log shows the same fields of an entry as the first log that showed any. */
function hasFieldsOfFirstLog(logged: LoggedEntry, content: EntryContent): boolean {
  if (content.fieldsInLog === 0) return true;
  const count = countFields(logged);
  // Many encoders leave out an empty command.
  if (count === 0 && (logged.term === undefined || isEmptyCommand(content.command))) return true;
  return count === content.fieldsInLog && !hasMore(logged, content);
}

/** Records the parts of an entry that this line is the first to show. */
function addLoggedParts(content: EntryContent, logged: LoggedEntry): void {
  // `hasMore` is asked twice: first a new command counts too, and then only new fields do.
  if (hasMore(logged, content)) content.names = logged.names;
  content.command ??= logged.command;
  content.types = joinedTypes(content.types, logged.types);
  if (hasMore(logged, content))
    content.fields = new Map([...(content.fields ?? []), ...(logged.fields ?? [])]);
}

/** Whether a line shows a configuration that the entry does not have. */
function addsMembers({ configuration }: LoggedEntry, content: EntryContent): boolean {
  return configuration !== undefined && content.configuration === undefined;
}
