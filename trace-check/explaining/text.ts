/** Values that an engine found, their parts, and sentences, as texts. */
import { VARIABLE, type VariableName } from "../../src/protocol/index.ts";
import type { Value } from "../judging/engine.ts";

const MOST_COMMAND = 40;
const MOST_VALUE = 120;

/** The elements of a list; none of anything else. */
export function list(value: Value): readonly Value[] {
  return Array.isArray(value) ? value : [];
}

/** A field of a record; null where it has none of that name. */
export function fieldOf(record: Value | undefined, name: string): Value {
  const value: unknown = Reflect.get(Object(record), name);
  return value === undefined ? null : (value as Value);
}

/** The first place at which a list has something that another has not there; -1 for none. */
export function firstDifference(some: readonly Value[], others: readonly Value[]): number {
  return some.findIndex((each, place) => JSON.stringify(each) !== JSON.stringify(others[place]));
}

/** Whether two records have the same in these fields. */
export function isAlike(fields: readonly string[], one?: Value, other?: Value): boolean {
  return fields.every((name) => fieldOf(one, name) === fieldOf(other, name));
}

/** Those that are not among the others. */
export function without(some: readonly Value[], others: readonly Value[]): readonly Value[] {
  const known = new Set(others.map((each) => JSON.stringify(each)));
  return some.filter((each) => !known.has(JSON.stringify(each)));
}

/** An entry of a log, in words; of term 0, which the spec shows in place of what a change leaves out. */
export function entryText(entry: Value): string {
  if (fieldOf(entry, "term") === 0) return "a gap";
  const command = fieldOf(entry, "command");
  const what = command === null ? "the empty entry" : `the command ${oneLine(String(command))}`;
  return `${what} of term ${quoteValue(fieldOf(entry, "term"))}`;
}

/** A paragraph as lines of at most so many characters; a longer word is a line of its own. */
export function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    if (line !== "" && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else {
      line = line === "" ? word : `${line} ${word}`;
    }
  }
  return [...lines, line];
}

/** "a, b and c". */
export function joined(parts: readonly string[], word: string): string {
  const last = parts.at(-1);
  if (last === undefined) return "";
  return parts.length === 1 ? last : `${parts.slice(0, -1).join(", ")} ${word} ${last}`;
}

/** A value in words: servers bare, nobody for null, the rest as JSON, cut where it is long. */
export function quoteValue(value: Value): string {
  if (value === null) return "nobody";
  if (typeof value === "string") return cut(value, MOST_VALUE);
  return cut(JSON.stringify(value), MOST_VALUE);
}

/** In one line, as it is: most commands bring quotes of their own. */
export function oneLine(command: string): string {
  return cut(command.replaceAll(/\s+/g, " "), MOST_COMMAND);
}

export function cut(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most - 1)}…`;
}

/** Whether a variable has a value for each other server. */
export function isByPeer(name: string): boolean {
  return name in VARIABLE && VARIABLE[name as VariableName].isByPeer;
}
