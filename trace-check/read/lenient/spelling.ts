/**
 * Accepts the spellings of many languages: `voted_for`, `VotedFor` and `votedFor` are the same
 * field.
 */

import { closestName } from "../../../src/support/suggest.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { asObject } from "../../../src/trace/shape.ts";
import type { Fields } from "../files/fields.ts";

/** A trace may have any number of names, of any length. These limits bound a cache of them. */
const MAX_CACHED_NAMES = 1000;
const MAX_CACHED_LENGTH = 100;

const NO_FIELDS: readonly string[] = [];

/** Finds the fields of one kind of object, however they are spelled. */
export class Spelling {
  readonly #what: string;
  readonly #closest: (name: string) => string | null;
  readonly #names = new Map<string, string>();
  readonly #aliases: ReadonlyMap<string, string>;
  /**
   * By position, a key that was exact. A program writes its fields in a fixed order, so most keys
   * need no look-up.
   */
  readonly #lastExactKeys: string[] = [];

  /**
   * @param what names the object in error messages, such as "a message"
   * @param fields the names of its fields, separated by spaces
   * @param aliases other names for the fields. An alias is used only if the field itself is
   * missing.
   */
  constructor(what: string, fields: string, aliases: Readonly<Record<string, string>> = {}) {
    const known = fields.match(/\w+/g) ?? [];
    this.#what = what;
    this.#closest = memoized((name) => closestName(name, known));
    for (const name of known) this.#names.set(normalizeName(name), name).set(name, name);
    this.#aliases = new Map(
      Object.entries(aliases).map(([other, name]) => [normalizeName(other), name]),
    );
  }

  /**
   * Returns the known fields under the format's names, and the names of the unknown fields. If no
   * name needs a change, `fields` is the value itself and not a copy.
   *
   * @throws FormatError if a field appears twice, or looks like a misspelling of a known field
   */
  read(value: unknown): { readonly fields: Fields; readonly unknown: readonly string[] } {
    const object = asObject(value, this.#what);
    if (this.#isExact(object)) return { fields: object, unknown: NO_FIELDS };
    const fields: Record<string, unknown> = {};
    const rest: string[] = [];
    for (const key in object) {
      const name = this.#names.get(key) ?? this.#names.get(normalizeName(key));
      if (name === undefined) rest.push(key);
      else if (fields[name] === undefined) fields[name] = object[key];
      else throw new FormatError(key, `${name} is there twice`, "Write it once");
    }
    // An alias fills a missing field. It stays unknown if it contradicts the field.
    const unknown = rest.filter((key) => {
      const name = this.#aliases.get(normalizeName(key));
      if (name === undefined) return true;
      fields[name] ??= object[key];
      return fields[name] !== object[key] && textOf(fields[name]) !== textOf(object[key]);
    });
    for (const key of unknown) {
      const suggested = this.#closest(key);
      // A similar name is an error only if the known field is missing. Otherwise it is another
      // field.
      if (suggested === null || fields[suggested] !== undefined) continue;
      throw new FormatError(key, `${this.#what} has no such field`, `Did you mean ${suggested}?`);
    }
    return { fields, unknown };
  }

  /** Whether all fields of the object are known, and have the format's own spelling. */
  #isExact(object: object): boolean {
    let position = 0;
    for (const key in object) {
      if (key !== this.#lastExactKeys[position]) {
        if (this.#names.get(key) !== key) return false;
        this.#lastExactKeys[position] = key;
      }
      position++;
    }
    return true;
  }
}

/** Converts a name to lower case, and removes its punctuation. */
export const normalizeName = memoized((name) => name.toLowerCase().replace(/[^a-z0-9]/g, ""));

/** The value of one field, in any spelling. @param name a result of `normalizeName` */
export function fieldNamed(object: Fields, name: string): unknown {
  for (const key in object)
    if (key.length >= name.length && normalizeName(key) === name) return object[key];
  return undefined;
}

/** Caches a function of a name. Every line has the same few names. */
function memoized<Value>(compute: (name: string) => Value): (name: string) => Value {
  const known = new Map<string, Value>();
  return (name) => {
    const before = known.get(name);
    if (before !== undefined) return before;
    const value = compute(name);
    if (known.size < MAX_CACHED_NAMES && name.length < MAX_CACHED_LENGTH) known.set(name, value);
    return value;
  };
}

/** A number and its digits as a string are the same. */
function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : JSON.stringify(value);
}
