/** Reads entries. Every field of an entry is kept, so that every field is compared. */

import { FormatError } from "../../../src/trace/error.ts";
import { asObject } from "../../../src/trace/shape.ts";
import { makeVoters } from "../../kernel/read-entry.ts";
import { fieldsOf } from "../files/fields.ts";
import { canonicalJson, parseJson } from "../files/json.ts";
import { fieldNamed, normalizeName, Spelling } from "../lenient/spelling.ts";
import { inField, integer, listOf, numberOf, serverName } from "../lenient/values.ts";
import type { AppliedValue, LoggedConfiguration, LoggedEntry } from "./call.ts";
import { hasAnyContent, isCalledNoOp, isEmptyCommand } from "./empty-entries.ts";
import { type EntryTypes, hasTypes, readTypes } from "./entry-types.ts";

/** The first of these that an entry has is what a state machine gets, if it has no `command`. */
export const PAYLOADS = ["data", "value", "op", "cmd"];

/** The fields of the format. Their case is not part of a command. */
const OWN_NAMES = new Set(["term", "index", "command", "configuration"]);

const CONFIGURATION = new Spelling("a configuration", "voters newVoters voterSets learners");

/** Throws a FormatError. */
export function readEntries(value: unknown): readonly LoggedEntry[] {
  return listOf(value, "the entries", readEntryOfLog);
}

/** A term that matches no entry of a log. */
const IMPOSSIBLE_TERM = -1;

const readTerm = (term: unknown) => integer(term, "term");
const readEntryOfLog = (entry: unknown) => readEntry(entry, readTerm);

/** Reads the applied values. Each is a command, or an entry of the log. @throws FormatError */
export function readApplied(all: unknown): readonly AppliedValue[] {
  // A command may have a field "term" of any type. As an entry, it then equals no entry of the log.
  const termOf = (term: unknown) => {
    const number = numberOf(term);
    return number === undefined || typeof number === "number" ? number : IMPOSSIBLE_TERM;
  };
  return listOf(all, "what was applied", (value) => {
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    return { json: canonicalJson(value), entry: isObject ? asEntry(value, termOf) : undefined };
  });
}

/** A command may have any field. If it cannot be read as an entry, it is only a command. */
function asEntry(value: object, termOf: TermReader): LoggedEntry | undefined {
  try {
    return readEntry(value, termOf);
  } catch (error) {
    if (error instanceof FormatError) return undefined;
    throw error;
  }
}

type TermReader = (term: unknown) => number | undefined;

/** Reads an entry. Its values become canonical JSON. @throws FormatError */
function readEntry(entry: unknown, termOf: TermReader): LoggedEntry {
  const object = asObject(entry, "an entry");
  // Most entries have only a term and a command, and a line may repeat the whole log.
  for (const key in object)
    if (key !== "term" && key !== "command") return readWithOtherFields(object, termOf);
  const command = object.command === undefined ? undefined : canonicalJson(object.command);
  return { term: termOf(object.term), command, fields: undefined, configuration: undefined };
}

/**
 * Reads an entry that has more than `term` and `command`. Each key that is renamed on the way goes
 * into `names`, so that a pass can say that it matched fields by their names.
 */
function readWithOtherFields(object: Record<string, unknown>, termOf: TermReader): LoggedEntry {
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
      configuration = inField(name, () => readConfiguration(value ?? {}, keep));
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
  const entry = { term: termOf(term), command, fields, configuration, names: renamed };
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
  const readSet = (names: unknown) => [...new Set(listOf(names, "the servers", serverName))].sort();
  const list = (name: string) => inField(name, () => readSet(fields[name]));
  const [voters, newVoters, learners] = [list("voters"), list("newVoters"), list("learners")];
  const sets = inField("voterSets", () => listOf(fields.voterSets, "the voter sets", readSet));
  const [first, ...later] = sets;
  if (first !== undefined) {
    if (voters.length + newVoters.length > 0)
      throw new FormatError(
        "voterSets",
        "the configuration also has voters or newVoters",
        "Log only voterSets",
      );
    if (sets.some((set) => set.length === 0))
      throw new FormatError("voterSets", "one set is empty", "Leave that set out");
    return { ...makeVoters(first, later.slice(0, -1), later.at(-1) ?? []), learners };
  }
  if (voters.length > 0) return { voters, newVoters, learners };
  if (newVoters.length + learners.length > 0)
    keep("configuration", { voters, newVoters, learners });
  return undefined;
}

/** The members of a snapshot. Undefined unless the value lists the names of voters. */
export function readSnapshotMembers(value: unknown): LoggedConfiguration | undefined {
  const { voters, voterSets } = fieldsOf(value);
  const names = Array.isArray(voterSets) ? voterSets.flat() : voters;
  const hasNames = Array.isArray(names) && names.every((it) => typeof it !== "object");
  return hasNames ? readConfiguration(value, () => {}) : undefined;
}

/** A client's command, as a value that `carries` can compare with an entry. */
export function commandAsValue(json: string): AppliedValue {
  if (!json.startsWith("{")) return { json, entry: undefined };
  return { json, entry: readApplied([parseJson(json)])[0]?.entry };
}
