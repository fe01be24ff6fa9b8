/**
 * Strings and commands. A command is one of the spec, so its text is not known. But the code can
 * write and read the command of a configuration: JSON.parse is trusted to undo JSON.stringify.
 */
import { knownElements, type Methods } from "./arrays.ts";
import { newObject, reading } from "./heap.ts";
import { bool, FALSE, int, ite, max, serversWhere, type Term, ZERO } from "./logic.ts";
import {
  type Commands,
  type Members,
  merge,
  run,
  split,
  termOf,
  unknown,
  unsupported,
  unsupportedUnless,
} from "./machine.ts";
import { asList, listOf, serversOf } from "./tables.ts";
import { describe, type Opaque, opaque, UNDEFINED, type Value } from "./values.ts";

/** How the command of a configuration begins. Stored logs have it, so it must not change. */
export const PREFIX = "§members ";

/** The fields of a configuration that have its members. */
export const SETS = ["voters", "newVoters", "learners"] as const;

/** The fields of a configuration that the spec does not have. */
export const HOST_FIELDS = ["addresses", "left"];

/** The value of `addresses`. */
export const HOST_DATA: Opaque = { kind: "opaque", what: "the host's data", isObject: true };

function commands(): Commands {
  return run.hooks.commands ?? unsupported("a command outside of a function");
}

/** The text of a string that is written in the source. Any other string is unsupported. */
function literalOf(value: Value | undefined): string {
  const { literal } = termOf("Str", value);
  return typeof literal === "string" ? literal : unsupported("a string that is not known");
}

/** The length of a command. Two texts of one command may differ in it. */
export function lengthOfCommand(): Term {
  return max(ZERO, unknown("Int"));
}

/** The methods of a command. They can only tell whether it has the prefix, and take the rest. */
export const COMMAND: Methods<Term> = {
  charCodeAt: [
    1,
    (command, i) => {
      if (termOf("Int", i).literal !== 0) unsupported("a character of a command, except the first");
      // For the empty command it is NaN, which no term stands for. But NaN differs from each
      // constant, as some whole number does. So `===` with a constant is its only use.
      const code = ite(commands().hasMembers(command), int(PREFIX.charCodeAt(0)), unknown("Int"));
      return { ...opaque("the code of a character, which may be NaN,"), code };
    },
  ],
  startsWith: [
    1,
    (command, prefix) =>
      literalOf(prefix) === PREFIX ? commands().hasMembers(command) : unsupported("this prefix"),
  ],
  slice: [
    1,
    (command, begin) => {
      if (termOf("Int", begin).literal !== PREFIX.length) unsupported("this part of a command");
      unsupportedUnless(commands().hasMembers(command), "a part of a client's command");
      return { kind: "members", command };
    },
  ],
};

export const STRING: Methods<Term> = {
  endsWith: [1, (text, end) => bool(literalOf(text).endsWith(literalOf(end)))],
  startsWith: [1, (text, start) => bool(literalOf(text).startsWith(literalOf(start)))],
};

/** `JSON.parse(text)`. */
export function parse(text: Value): Value {
  if (text.kind !== "members") unsupported(`JSON.parse of ${describe(text)}`);
  const members = commands().membersIn(text.command);
  const object = newObject([
    ...SETS.map((name) => [name, listOf(members[name])] as const),
    ["addresses", merge(unknown("Bool"), HOST_DATA, UNDEFINED)],
    ["left", merge(members.hasLeft, listOf(members.left), UNDEFINED)],
  ]);
  return { ...object, isFrozen: true, isTyped: true };
}

function requireNoObjects(value: Value): void {
  split(value, (each) =>
    ["term", "list", "null", "undefined"].includes(each.kind) || each === HOST_DATA
      ? UNDEFINED
      : unsupported(`JSON of ${describe(each)} inside another value`),
  );
}

/** Whether a configuration has `left`, and the servers in it. */
function splitLeft(value: Value): Pick<Members, "hasLeft" | "left"> {
  const list = split(value, (each) => {
    if (each === UNDEFINED) return listOf(serversWhere(() => FALSE));
    return (
      asList(each) ?? unsupported(`JSON of ${describe(each)} as left: give an array of servers`)
    );
  });
  const hasLeft = split(value, (each) => bool(each !== UNDEFINED));
  return { hasLeft: termOf("Bool", hasLeft), left: serversOf(list) };
}

/** The command of a configuration. */
export function commandOfConfiguration(configuration: Value): Term {
  const command = split(configuration, (each) => {
    if (each.kind !== "object" || each.of || each.isPartial)
      unsupported(`JSON of ${describe(each)}`);
    const { fields } = reading(each);
    const other = fields.keys().find((name) => ![...SETS, ...HOST_FIELDS].includes(name));
    if (other !== undefined) unsupported(`the field ${other} in a configuration`);
    // `parse` gives back only these two.
    split(fields.get("addresses") ?? UNDEFINED, (data) =>
      data === HOST_DATA || data === UNDEFINED
        ? UNDEFINED
        : unsupported(`JSON of ${describe(data)} as addresses: pass on what the host gave`),
    );
    const set = (name: string) =>
      serversOf(fields.get(name) ?? unsupported(`a configuration without ${name}`));
    const members = {
      voters: set("voters"),
      newVoters: set("newVoters"),
      learners: set("learners"),
      ...splitLeft(fields.get("left") ?? UNDEFINED),
    };
    return commands().commandOf(members);
  });
  return termOf("Cmd", command);
}

/** `JSON.stringify(value)`: of a configuration, or else of an array, whose text is left open. */
export function stringify(value: Value): Value {
  if (value.kind === "array") {
    // An object in it could have a circle, for which JSON.stringify throws.
    const elements = knownElements(value) ?? unsupported("JSON of an array of unknown length");
    for (const each of elements) requireNoObjects(each);
    return unknown("Str");
  }
  return { kind: "members", command: commandOfConfiguration(value) };
}

/** `left + right`, if that is the prefix and the JSON of a configuration. */
export function concatenated(left: Value, right: Value): Term | undefined {
  const isPrefix = left.kind === "term" && left.literal === PREFIX;
  return isPrefix && right.kind === "members" ? right.command : undefined;
}
