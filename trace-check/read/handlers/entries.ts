/** Compares logged entries. Programs log an entry in full, in part, or by its command alone. */
import { canonicalJson, parseJson } from "../files/json.ts";
import type { AppliedValue, LoggedEntry } from "./call.ts";
import {
  hasAnyContent,
  hasKnownContent,
  hasMoreThanCommand,
  isCalledNoOp,
  isEmptyCommand,
  mayHaveContent,
} from "./empty-entries.ts";
import { typesAgree, typesJson } from "./entry-types.ts";
import { mayUnwrap, mayWrap } from "./wrapping.ts";

export { isEmptyCommand };

/** Whether an entry shows nothing but its term and its index. */
export function hasNoContent({ command, fields, configuration }: LoggedEntry): boolean {
  if (command !== undefined || configuration !== undefined) return false;
  return fields === undefined || fields.size === (fields.has("index") ? 1 : 0);
}

/**
 * Whether a program may skip this entry, and not give it to its state machine. That is true of a
 * change of the members, of an empty entry, and also of one whose content no line has logged.
 */
export function maySkip(entry: LoggedEntry): boolean {
  return entry.configuration !== undefined || hasNoContent(entry) || isEmptyEntry(entry);
}

/**
 * Whether an entry shows that it has no command. One empty field among others does not show that.
 */
export function isEmptyEntry({ command, fields }: LoggedEntry): boolean {
  if (fields === undefined) return isEmptyCommand(command);
  if (isCalledNoOp(fields)) return true;
  if (command !== undefined) return isEmptyCommand(command) && !hasKnownContent(fields);

  return [...fields.values()].some(isEmptyCommand) && !hasAnyContent(fields);
}

/** Whether an entry that `maySkip` accepts may be a command all the same. */
export function mayHideCommand({ command, fields, configuration }: LoggedEntry): boolean {
  const hasCommand = command !== undefined && !isEmptyCommand(command);
  if (configuration === undefined) return hasCommand || mayHaveContent(fields);
  // Many programs write the new members into the command.
  const isOtherCommand =
    hasCommand &&
    !isBareChange(command) &&
    !configuration.voters.every((it) => wordsOf(command).includes(it));
  return isOtherCommand || hasMoreThanCommand(fields);
}

/** Whether the command of a change of members says nothing more. Our adapters log "members". */
function isBareChange(command: string): boolean {
  return command === '"members"' || isEmptyCommand(command);
}

/** The words of a command. The name of a server may be one of them. */
export function wordsOf(command: string): readonly string[] {
  return command.split(/[\s"',=:()[\]{}+\\]+/);
}

/** Whether two entries have the same term. A term that is not logged agrees with any. */
export function termsAgree(one: LoggedEntry, other: LoggedEntry): boolean {
  return (one.term ?? other.term) === (other.term ?? one.term);
}

/** Whether two entries have the same values in the fields that both show, apart from the term. */
export function agrees(one: LoggedEntry, other: LoggedEntry): boolean {
  if (other.command !== undefined && (one.command ?? other.command) !== other.command) return false;
  if (other.fields !== undefined) {
    for (const [name, value] of other.fields)
      if ((one.fields?.get(name) ?? value) !== value) return false;
  }
  if (!typesAgree(one.types, other.types)) return false;
  if (one.configuration === undefined || other.configuration === undefined) return true;
  return JSON.stringify(one.configuration) === JSON.stringify(other.configuration);
}

/** Whether an entry shows a command or a field that another one does not. */
export function hasMore({ command, fields }: LoggedEntry, other: LoggedEntry): boolean {
  if (command !== undefined && other.command === undefined) return true;
  return fields !== undefined && [...fields.keys()].some((name) => !other.fields?.has(name));
}

/**
 * Whether an applied value is this entry, or its command. An entry without content matches any
 * value.
 */
export function carries(entry: LoggedEntry, applied: AppliedValue): boolean {
  if (applied.json === entry.command || hasNoContent(entry)) return true;
  const { json, entry: whole } = applied;
  // A change of the members has no command, whether its entry says `null` or leaves the field out.
  if (json === "null" && entry.command === undefined && entry.configuration !== undefined)
    return true;
  if (mayUnwrap(entry, json)) return true;
  if (entry.isPart && mayWrap({ command: json }, entry.command ?? "null")) return true;
  // `whole` is undefined if the value cannot be read as an entry. It then had to equal the command.
  if (entry.command !== undefined && whole === undefined) return false;
  // A program may apply one field of an entry. An empty field counts only if the entry is empty.
  const isEmpty = maySkip(entry);
  const fields = [...(entry.fields ?? [])].filter(
    ([name, value]) => name !== "index" && (isEmpty || !isEmptyCommand(value)),
  );
  if (entry.command === undefined && fields.some(([, value]) => value === json)) return true;
  // Otherwise the value must be the entry as an object: they agree, and have some content in
  // common.
  if (whole === undefined || !termsAgree(whole, entry)) return false;
  const addsMembers = whole.configuration !== undefined && entry.configuration === undefined;
  if (addsMembers || !agrees(entry, whole)) return false;
  // `agrees` compares only what both have, so an object with nothing in common would pass it.
  if (entry.command !== undefined) return whole.command !== undefined;
  if (entry.configuration !== undefined) return isChange(entry, whole);
  return fields.some(([name]) => whole.fields?.has(name));
}

/**
 * Whether an applied object stands for an entry that has a change of the members, and no command.
 */
function isChange({ configuration, fields }: LoggedEntry, applied: LoggedEntry): boolean {
  if (applied.command !== undefined && !isEmptyEntry(applied)) return false;
  // The caller has checked that the two agree. A state machine may get a change as an empty entry.
  if (maySkip(applied)) return true;
  // The voters may be a field of the object itself. Those of a configuration are sorted already.
  const voters = parseJson(applied.fields?.get("voters") ?? "null");
  if (Array.isArray(voters)) return `${voters.map(String).sort()}` === `${configuration?.voters}`;
  // Otherwise it must have no field that the entry lacks: such a field may be a client's command.
  return [...(applied.fields?.keys() ?? [])].every((name) => name === "index" || fields?.has(name));
}

/** A cache: the requests of one batch are answered one after the other. */
let lastBatch = { command: "[]", copies: new Map<string, number>() };

/** The commands in an entry whose own command is a list, each with the number of its copies. */
export function batchOf({ command }: LoggedEntry): ReadonlyMap<string, number> | undefined {
  if (!command?.startsWith("[")) return undefined;
  if (command === lastBatch.command) return lastBatch.copies;
  const copies = new Map<string, number>();
  for (const part of parseJson(command) as unknown[]) {
    const json = canonicalJson(part);
    copies.set(json, (copies.get(json) ?? 0) + 1);
  }
  lastBatch = { command, copies };
  return copies;
}

/** Whether a command is in an entry whose own command is a list of several clients' commands. */
export function isInBatch(entry: LoggedEntry, json: string): boolean {
  return batchOf(entry)?.has(json) === true;
}

/**
 * Names an entry by all that it has but its term and its index. A program may put the fields of a
 * command beside the term, and that command then has the same name.
 */
export function flatNameOf({ command = "", fields, names, configuration }: LoggedEntry): string {
  // A shortcut for the usual entry. An entry with nothing but a command has that as its name.
  if (fields === undefined && names === undefined && configuration === undefined) return command;
  const own = [...(fields ?? [])].filter(([name]) => name !== "index");
  if (own.length === 0 && names === undefined && configuration === undefined) return command;
  return `${command} ${names} ${own.map((field) => field.join(":")).sort()} ${JSON.stringify(configuration)}`;
}

/** An entry with one field in place of `command`. That is its command, if a client has asked for it. */
export function unwrapPayload(entry: LoggedEntry, isAsked: (json: string) => boolean): LoggedEntry {
  if (entry.command !== undefined || entry.configuration !== undefined) return entry;
  const [only, other] = [...(entry.fields ?? [])].filter(([name]) => name !== "index");
  return only && !other && isAsked(only[1]) ? { term: entry.term, command: only[1] } : entry;
}

/** An entry as JSON. */
export function entryJson({ term, command, fields, types, configuration }: LoggedEntry): string {
  const all = [
    ["term", term],
    ["command", command],
    ...(fields ?? []),
    ["$types", types && typesJson(types)],
    ["configuration", configuration && writeConfiguration(configuration)],
  ];
  const present = all.filter(([, value]) => value !== undefined);
  return `{${present.map(([name, value]) => `${JSON.stringify(name)}:${value}`)}}`;
}

function writeConfiguration(configuration: NonNullable<LoggedEntry["configuration"]>): string {
  const { voters, middleSets, newVoters, learners } = configuration;
  if (middleSets === undefined) return JSON.stringify(configuration);
  return JSON.stringify({ voterSets: [voters, ...middleSets, newVoters], learners });
}
