/**
 * The `$types` of an entry: what a logger knows of a command, and JSON does not show. A set and a
 * tuple are both written as a list. A part without a type may be what a wire format has made of any
 * type.
 */
import { canonicalJson } from "../files/json.ts";

/** By the path of a part of the entry: its type, as JSON. */
export type EntryTypes = ReadonlyMap<string, string>;

/** Whether a field of an entry has its types. In any other form, it is a field like the others. */
export function hasTypes(key: string, value: unknown): value is object {
  return key === "$types" && typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Reads the field `$types`. */
export function readTypes(types: object): EntryTypes {
  return new Map(Object.entries(types).map(([path, type]) => [path, canonicalJson(type)]));
}

/** Whether each part that has a type in both has the same. */
export function typesAgree(one: EntryTypes | undefined, other: EntryTypes | undefined): boolean {
  if (one === undefined || other === undefined) return true;
  for (const [path, type] of other) if ((one.get(path) ?? type) !== type) return false;
  return true;
}

/** The types of both. It is `known` itself if `logged` has nothing new. */
export function joinedTypes(
  known: EntryTypes | undefined,
  logged: EntryTypes | undefined,
): EntryTypes | undefined {
  if (known === undefined || logged === undefined) return known ?? logged;
  return [...logged.keys()].every((path) => known.has(path))
    ? known
    : new Map([...known, ...logged]);
}

/** The types as JSON. */
export function typesJson(types: EntryTypes): string {
  return `{${[...types].map(([path, type]) => `${JSON.stringify(path)}:${type}`)}}`;
}
