/** Compares logged entries. Programs log an entry in full, in part, or by its command alone. */
import { canonicalJson, parseJson } from "../reading/json.ts";
import type { AppliedValue, LoggedEntry } from "./call.ts";
import { typesAgree, typesJson } from "./entry-types.ts";

/** Commands that programs put into a leader's first entry. */
const EMPTY = /^(null|\{\}|\[\]|""|"no.?op")$/i;
const NO_OP = /^"no.?op"$/i;

/** Whether a command is one that does nothing. */
export function isEmptyCommand(json: string | undefined): boolean {
  return json !== undefined && json.length <= 7 && EMPTY.test(json);
}

/** Whether an entry shows nothing but its term and its index. */
export function hasNoContent({ command, fields, configuration }: LoggedEntry): boolean {
  if (command !== undefined || configuration !== undefined) return false;
  return fields === undefined || fields.size === (fields.has("index") ? 1 : 0);
}

/** Whether a program may skip this entry, and not give it to its state machine. */
export function maySkip(entry: LoggedEntry): boolean {
  const { command, fields, configuration } = entry;
  if (configuration !== undefined || isEmptyCommand(command) || hasNoContent(entry)) return true;
  for (const value of fields?.values() ?? []) {
    if (command === undefined ? isEmptyCommand(value) : NO_OP.test(value)) return true;
  }
  return false;
}

/** Whether two entries have the same values in the fields that both show, apart from the term. */
export function agrees(a: LoggedEntry, b: LoggedEntry): boolean {
  if (b.command !== undefined && (a.command ?? b.command) !== b.command) return false;
  if (b.fields !== undefined) {
    for (const [name, value] of b.fields)
      if ((a.fields?.get(name) ?? value) !== value) return false;
  }
  if (!typesAgree(a.types, b.types)) return false;
  if (a.configuration === undefined || b.configuration === undefined) return true;
  return JSON.stringify(a.configuration) === JSON.stringify(b.configuration);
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
export function carries(entry: LoggedEntry, { json, entry: whole }: AppliedValue): boolean {
  if (json === entry.command || hasNoContent(entry)) return true;
  if (entry.command !== undefined && whole === undefined) return false;
  const fields = [...(entry.fields ?? [])].filter(([name]) => name !== "index");
  if (entry.command === undefined && fields.some(([, value]) => value === json)) return true;
  if (whole === undefined || (whole.term ?? entry.term) !== (entry.term ?? whole.term))
    return false;
  const isCompared =
    entry.command === undefined
      ? fields.length === 0 || fields.some(([name]) => whole.fields?.has(name))
      : whole.command !== undefined;
  const addsMembers = whole.configuration !== undefined && entry.configuration === undefined;
  return isCompared && !addsMembers && agrees(entry, whole);
}

/** Whether a command is in an entry whose own command is a list of several clients' commands. */
export function isInBatch({ command }: LoggedEntry, json: string): boolean {
  if (!command?.startsWith("[") || !command.includes(json)) return false;
  return (parseJson(command) as unknown[]).some((each) => canonicalJson(each) === json);
}

/** An entry as JSON. */
export function entryJson({ term, command, fields, types, configuration }: LoggedEntry): string {
  const all = [
    ["term", term],
    ["command", command],
    ...(fields ?? []),
    ["$types", types && typesJson(types)],
    ["configuration", JSON.stringify(configuration)],
  ];
  const present = all.filter(([, value]) => value !== undefined);
  return `{${present.map(([name, value]) => `${JSON.stringify(name)}:${value}`)}}`;
}
