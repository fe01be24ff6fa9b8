/** Reads entries. Every field of an entry is kept, so that every field is compared. */

import { FormatError } from "../../../src/trace/error.ts";
import { decodeMembers } from "../../kernel/read/decode.ts";
import { decodeAt, parseDigits } from "../../kernel/read/forms.ts";
import { countValues, type Fields, isObject } from "../../kernel/read/json.ts";
import { joinSets } from "../../kernel/read/read-entry.ts";
import { fieldsOf } from "../files/fields.ts";
import { canonicalJson, parseJson } from "../files/json.ts";
import { fieldNamed, normalizeName, Spelling } from "../lenient/spelling.ts";
import type { AppliedValue, LoggedConfiguration, LoggedEntry } from "./call.ts";
import { hasAnyContent, isCalledNoOp, isEmptyCommand } from "./empty-entries.ts";
import { type EntryTypes, hasTypes, readTypes } from "./entry-types.ts";

/** The first of these that an entry has is what a state machine gets, if it has no `command`. */
export const PAYLOADS = ["data", "value", "op", "cmd"];

/** The fields of the format. Their case is not part of a command. */
const OWN_NAMES = new Set(["term", "index", "command", "configuration"]);

const CONFIGURATION = new Spelling("a configuration", "voters newVoters voterSets learners");

/** A term that matches no entry of a log. */
const IMPOSSIBLE_TERM = -1;

/** A command may have a field "term" of any type. As an entry, it then equals no entry of a log. */
function readTerm(term: unknown): number | undefined {
  const number = parseDigits(term);
  return number === undefined || typeof number === "number" ? number : IMPOSSIBLE_TERM;
}

/** An applied value is a command, or an entry of the log. */
export function readApplied(value: unknown): AppliedValue {
  const json = canonicalJson(value);
  try {
    return { json, entry: isObject(value) ? readEntry(value) : undefined };
  } catch (error) {
    // A command may have any field. If it cannot be read as an entry, it is only a command.
    if (error instanceof FormatError) return { json, entry: undefined };
    throw error;
  }
}

/** Reads an entry. Its values become canonical JSON. @throws FormatError */
export function readEntry(object: Fields): LoggedEntry {
  // Most entries have only a term and a command, and a line may repeat the whole log.
  for (const key in object)
    if (key !== "term" && key !== "command") return readWithOtherFields(object);
  const command = object.command === undefined ? undefined : canonicalJson(object.command);
  return { term: readTerm(object.term), command, fields: undefined, configuration: undefined };
}

/**
 * Reads an entry that has more than `term` and `command`. Each key that is renamed on the way goes
 * into `names`, so that a pass can say that it matched fields by their names.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function readWithOtherFields(object: Record<string, unknown>): LoggedEntry {
  let term: unknown;
  let command: string | undefined;
  let fields = undefined as Map<string, string> | undefined;
  let configuration: LoggedConfiguration | undefined;
  let types: EntryTypes | undefined;
  const names: string[] = [];
  const keep = (name: string, value: unknown) => {
    fields ??= new Map();
    fields.set(name, canonicalJson(value));
  };
  for (const key of keysOf(object)) {
    const value = object[key];
    if (value === undefined) continue;
    const name = normalizeName(key);
    const isOfFormat = OWN_NAMES.has(key.toLowerCase()) || hasTypes(key, value);
    if (name !== key && !isOfFormat) names.push(key);
    // The first key with a name of the format gets that meaning. A second one is kept as a field.
    // So is a `configuration` that is not null and has no `voters`.
    if (hasTypes(key, value)) types = readTypes(value);
    else if (name === "term" && term === undefined) term = value;
    else if (name === "command" && command === undefined) command = canonicalJson(value);
    else if (
      name === "configuration" &&
      configuration === undefined &&
      (value === null ||
        ["voters", "votersets"].some((it) => fieldNamed(fieldsOf(value), it) !== undefined))
    ) {
      configuration = decodeAt(name, (it) => readConfiguration(it, keep), value ?? {});
      // A command may have a field of this name. Then a list without voters is not its null.
      if (configuration === undefined && value !== null) names.push(key);
      // Encoders write the null beside `command`. Among the fields of a command, it is one of them.
      if (value === null && fieldNamed(object, "command") === undefined) names.push(`${key}:null`);
    } else {
      // A key without a normalized name of its own keeps its spelling, in quotes.
      keep(name === "" || fields?.has(name) ? `"${key}"` : name, value);
    }
  }
  // Without `command`, a field such as `data` takes its place.
  if (command === undefined && fields !== undefined) {
    const name = PAYLOADS.find((each) => fields?.has(each));
    if (name !== undefined) {
      names.push(name);
      command = takeCommand(fields, name);
      if (fields.size === 0) fields = undefined;
    }
  }
  // `names` is one sorted text, so that `===` compares it and the order of the keys does not count.
  const renamed = names.length === 0 ? undefined : JSON.stringify(names.sort());
  const entry = { term: readTerm(term), command, fields, configuration, names: renamed };
  return types === undefined ? entry : { ...entry, types };
}

/** Removes a field such as `data` from the fields of an entry, and returns it as the command. */
function takeCommand(fields: Map<string, string>, name: string): string | undefined {
  const command = fields.get(name);
  fields.delete(name);
  // The null of {op:"delete",key:"x",value:null} is a part of a command, and no empty command.
  // Canonical JSON has no spaces. So this differs from the command of {value:{value:null}}.
  const isPart = isEmptyCommand(command) && hasAnyContent(fields) && !isCalledNoOp(fields);
  return isPart ? `{"${name}": ${command}}` : command;
}

/**
 * The keys of an entry, in the order in which they are read. If two keys have one normalized name,
 * their order in the line must not decide which gets it.
 */
function keysOf(object: object): readonly string[] {
  const keys = Object.keys(object);
  const isNormalized = (key: string) => normalizeName(key) === key;
  if (keys.every(isNormalized) || new Set(keys.map(normalizeName)).size === keys.length)
    return keys;
  return [...keys.filter(isNormalized), ...keys.filter((key) => !isNormalized(key)).sort()];
}

/**
 * Reads the members in an entry. Returns undefined if the value names no voters.
 *
 * @param keep is called for each other field, such as addresses
 */
function readConfiguration(value: unknown, keep: (name: string, value: unknown) => void) {
  const { fields, unknown } = CONFIGURATION.read(value);
  for (const key of unknown) keep(`configuration.${key}`, fieldsOf(value)[key]);
  const members = decodeMembers(fields);
  if (!members && countValues([fields.newVoters ?? [], fields.learners ?? []]) > 0)
    keep("configuration", fields);
  return toConfiguration(members);
}

export function toConfiguration(
  members: ReturnType<typeof decodeMembers>,
): LoggedConfiguration | undefined {
  return members && { ...joinSets(members.sets), learners: members.learners };
}

/** A client's command, as a value that `carries` can compare with an entry. */
export function commandAsValue(json: string): AppliedValue {
  if (!json.startsWith("{")) return { json, entry: undefined };
  return { json, entry: readApplied(parseJson(json)).entry };
}

/** An applied value that stays in memory. Its entry is ten times as large, and is rarely needed. */
export class KeptValue implements AppliedValue {
  readonly json: string;

  constructor({ json }: AppliedValue) {
    this.json = json;
  }

  get entry(): LoggedEntry | undefined {
    return commandAsValue(this.json).entry;
  }
}
