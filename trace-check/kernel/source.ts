/** Where a message has the value of a field, in the notation of `--read`. */
import { type Fields, isObject } from "./json.ts";

/** Where the value of a field comes from. */
export interface Source {
  /** As the report prints it, and as `--read` takes it. */
  readonly text: string;
  /** Null for a constant. */
  readonly path: string | null;
  read(body: unknown): unknown;
}

/**
 * Parses `a.b`, `a+1`, `a-1`, `!a`, `a=word`, `true` or `false`. If `a` is a list, `a+1` is that
 * list without its first item.
 */
export function sourceOf(text: string): Source {
  if (text === "true" || text === "false") return { text, path: null, read: () => text === "true" };
  // The path is the shortest start that leaves an offset, an `=word` or nothing.
  const [, not, path = "", offset, word] = /^(!)?(.*?)(?:([+-]\d+)|=(.*))?$/s.exec(text) ?? [];
  const read = (body: unknown) => {
    const value = valueAt(body, path);
    if (offset !== undefined && Array.isArray(value)) return value.slice(Number(offset));
    if (offset !== undefined) return typeof value === "number" ? value + Number(offset) : value;
    // `!a=word` negates the comparison.
    if (word !== undefined) return (String(value) === word) !== (not !== undefined);
    return not === undefined ? value : !value;
  };
  return { text, path, read };
}

/** The value at a path with dots; undefined if there is none. */
export function valueAt(value: unknown, path: string): unknown {
  let inner = value;
  for (const name of path.split(".")) {
    if (typeof inner !== "object" || inner === null || !Object.hasOwn(inner, name))
      return undefined;
    inner = (inner as Fields)[name];
  }
  return inner;
}

/** A copy without the value at a path. An inner object that becomes empty is removed too. */
export function without(object: Fields, path: string): Fields {
  const [name = "", ...inner] = path.split(".");
  const { [name]: value, ...others } = object;
  if (inner.length === 0) return others;
  if (!isObject(value)) return object;
  const rest = without(value, inner.join("."));
  return Object.keys(rest).length === 0 ? others : { ...others, [name]: rest };
}
