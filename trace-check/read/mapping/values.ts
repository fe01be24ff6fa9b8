/** The values in a logged object, by their paths. */
import { isObject } from "../../kernel/read/json.ts";
import { escapeName } from "../../kernel/read/notation.ts";

export const MAX_DEPTH = 7;
/** The places of a list that may be fields of their own, as in [term, index]. */
export const MAX_TUPLE = 3;

/** Values by their paths, as an entry of a mapping writes them. */
export type Leaves = ReadonlyMap<string, unknown>;

/** The values in nested objects. An object or a list counts itself, and by its parts. */
export function listLeaves(
  fields: Iterable<readonly [string, unknown]>,
  depth = 0,
): Map<string, unknown> {
  const leaves = new Map<string, unknown>();
  for (const [path, value] of fields) {
    leaves.set(path, value);
    const isTuple =
      Array.isArray(value) && value.length <= MAX_TUPLE && typeof value[0] === "number";
    if (depth >= MAX_DEPTH || !(isObject(value) || isTuple)) continue;
    for (const [inner, it] of listLeaves(listFieldsIn(value), depth + 1))
      leaves.set(`${path}.${inner}`, it);
  }
  return leaves;
}

/** The fields of an object, named as in an entry of a mapping. */
export function listFieldsIn(object: object): readonly (readonly [string, unknown])[] {
  return Object.entries(object).map(([key, value]) => [escapeName(key), value]);
}

/** All values of an object, at any depth. */
export function listValuesIn(object: object): readonly (readonly [path: string, value: unknown])[] {
  return [...listLeaves(listFieldsIn(object))];
}

/** Some encoders write a number of 64 bits as a string. */
export const isNumber = (value: unknown) =>
  Number.isInteger(value) || (typeof value === "string" && /^(\d+|-1)$/.test(value));

export const isMissing = (value: unknown) => value === undefined || value === null;

/** The length of a list, or a value as a number. */
export const measure = (value: unknown) => (Array.isArray(value) ? value.length : Number(value));
