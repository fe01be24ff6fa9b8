/** Reads entries. Every field of an entry is kept, so that every field is compared. */
import type { TraceConfiguration } from "../../src/trace/format.ts";
import { asArray, asObject } from "../../src/trace/shape.ts";
import { plain, Spelling } from "../as-saved/spelling.ts";
import { integer, listOf, numberOf, serverName, within } from "../as-saved/values.ts";
import { canonicalJson } from "../reading/json.ts";
import type { AppliedValue, LoggedEntry } from "./call.ts";

/** The first of these that an entry has is its command. */
const COMMAND_NAMES = ["command", "data", "value", "op", "cmd"];

const CONFIGURATION = new Spelling("a configuration", ["voters", "newVoters", "learners"]);

/** Throws a FormFault. */
export function readEntries(value: unknown): readonly LoggedEntry[] {
  // An empty slice of Go may be null.
  return listOf(value ?? [], "the entries", "", (each) =>
    readEntry(asObject(each, "an entry"), termIn),
  );
}

function termIn(value: unknown): number {
  return within("term", () => integer(value, 0));
}

/** A command, or an entry of the log. */
export function readApplied(value: unknown): AppliedValue {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  // A command may have a field "term" of any type. As an entry, it then equals no entry of the log.
  const termOf = (term: unknown) => {
    const number = numberOf(term);
    return number === undefined || typeof number === "number" ? number : -1;
  };
  const entry = isObject ? readEntry(asObject(value, "an entry"), termOf) : undefined;
  return { json: canonicalJson(value), entry };
}

function readEntry(
  object: Readonly<Record<string, unknown>>,
  termOf: (term: unknown) => number | undefined,
): LoggedEntry {
  let term: unknown;
  let command: string | undefined;
  let fields = undefined as Map<string, string> | undefined;
  let configuration: TraceConfiguration | undefined;
  const keep = (name: string, value: unknown) => {
    fields ??= new Map();
    fields.set(name, canonicalJson(value));
  };
  for (const key in object) {
    const value = object[key];
    if (value === undefined) continue;
    const name = key === "term" || key === "command" ? key : plain(key);
    if (name === "term" && term === undefined) term = value;
    else if (name === "command" && command === undefined) command = canonicalJson(value);
    else if (name === "configuration" && (value === null || hasVoters(value))) {
      configuration = readConfiguration(value ?? {}, keep);
    } else keep(name === "" || fields?.has(name) ? `"${key}"` : name, value);
  }
  if (command === undefined && fields !== undefined) {
    const name = COMMAND_NAMES.find((each) => fields?.has(each)) ?? "";
    command = fields.get(name);
    if (fields.delete(name) && fields.size === 0) fields = undefined;
  }
  return { term: termOf(term), command, fields, configuration };
}

function hasVoters(value: unknown): boolean {
  return Object.keys(Object(value)).some((key) => plain(key) === "voters");
}

/**
 * Undefined for a value that names no voters. Throws a FormFault.
 *
 * @param keep gets what else the value has, such as addresses
 */
function readConfiguration(
  value: unknown,
  keep: (name: string, value: unknown) => void,
): TraceConfiguration | undefined {
  const { fields, unknown } = within("configuration", () => CONFIGURATION.read(value));
  for (const key of unknown) keep(`configuration${plain(key)}`, Reflect.get(Object(value), key));
  const list = (name: string) =>
    within(`configuration.${name}`, () =>
      [...new Set(asArray(fields[name] ?? [], "the servers").map(serverName))].sort(),
    );
  const members = {
    voters: list("voters"),
    newVoters: list("newVoters"),
    learners: list("learners"),
  };
  if (members.voters.length > 0) return members;
  if (members.newVoters.length + members.learners.length > 0) keep("configuration", members);
  return undefined;
}
