/**
 * The forms of logged values. A form checks a value, and returns it in one spelling: a name as a
 * string, and a number as a number. A value that has that spelling already is not copied.
 */

import { FormatError } from "../../../src/trace/error.ts";
import {
  convertItems,
  type Few,
  type Fields,
  isObject,
  MAX_NATURAL,
  NONE,
  nameOf,
} from "./json.ts";

/** @param servers those of the header @throws FormatError */
export type Form<Value> = (value: unknown, servers?: readonly string[]) => Value;

type Forms = Readonly<Record<string, Form<unknown>>>;

/** An object with these forms. Only the `Required` fields are always there. */
export type Formed<Table extends Forms, Required extends keyof Table = never> = {
  readonly [Name in keyof Table]?: ReturnType<Table[Name]>;
} & { readonly [Name in Required]: ReturnType<Table[Name]> };

export function malformed(field: string, problem: string, remedy: string): never {
  throw new FormatError(field, problem, remedy);
}

function describeFault(value: unknown, expected: string): string {
  if (value === undefined) return "the field is missing";
  if (isObject(value)) return `an object is ${expected}`;
  const text = typeof value === "string" ? JSON.stringify(nameOf(value).slice(0, 40)) : value;
  return `${Array.isArray(value) ? "an array" : text} is ${expected}`;
}

/** Decodes a field or an item of a list, and adds its place to the path of an error. */
export function decodeAt<Value>(
  place: string | number,
  form: Form<Value>,
  value: unknown,
  servers?: readonly string[],
): Value {
  try {
    return form(value, servers);
  } catch (error) {
    const name = typeof place === "number" ? `[${place}]` : place;
    throw error instanceof FormatError ? error.inside(name) : error;
  }
}

export const anything: Form<unknown> = (value) => value;

export const boolean: Form<boolean> = (value) => {
  if (typeof value === "boolean") return value;
  return malformed("", describeFault(value, "neither true nor false"), "Write true or false");
};

/** An integer may be written as a string. Any other value stays as it is. */
export function parseDigits(value: unknown): unknown {
  return typeof value === "string" && /^\d{1,10}$/.test(value) ? Number(value) : value;
}

export const integerFrom =
  (min: number): Form<number> =>
  (value) => {
    const number = parseDigits(value) as number;
    if (Number.isInteger(number) && number >= min && number <= MAX_NATURAL) return number;
    const remedy = `Write an integer from ${min} to ${MAX_NATURAL}`;
    const fault = Number(value) > MAX_NATURAL ? "too large" : `not an integer from ${min}`;
    return malformed("", describeFault(value, fault), remedy);
  };

export const count = integerFrom(0);

const isMinusOne = (value: unknown) => value === -1 || value === "-1";

/** Before the first entry, an index and its term may be -1. The index then shows the numbering. */
export const index: Form<number> = (value) => (isMinusOne(value) ? -1 : count(value));
export const termAtIndex: Form<number> = (value) => (isMinusOne(value) ? 0 : count(value));

const isName = (value: unknown) => typeof value === "string" || typeof value === "number";

/**
 * Any address is a name. It needs a letter or a digit, because a program may write `*` for all
 * servers, and a number needs no sign, because it may write -1 for none.
 */
const NAME = /^(?!-\d+$)(?=.*[\p{L}\p{N}])[^\p{C}\p{Zl}\p{Zp}]{1,255}$/u;

/** The loggers write this as a server, so that the line is invalid. They remove it when the step ends. */
export const UNENDED_STEP = "a forced step has begun, and has no end";

/** The second cannot be the key of a plain object. The third is any object of JavaScript, as text. */
const NO_NAMES = [UNENDED_STEP, "__proto__", "[object Object]"];

export const isServerName = (value: unknown): boolean =>
  isName(value) && NAME.test(nameOf(value)) && !NO_NAMES.includes(nameOf(value));

export const server: Form<string> = (value, servers) => {
  if (servers?.includes(value as string)) return value as string;
  if (isServerName(value)) return nameOf(value);
  if (servers !== undefined && (value ?? null) === null) return member(undefined, servers);
  const remedy = "Write its name or address: 1 to 255 printable characters, with a letter or digit";
  return malformed("", describeFault(value, "not the name of a server"), remedy);
};

/** A server that the header lists. */
export const member: Form<string> = (value, servers = NONE) => {
  if (isName(value) && servers.includes(nameOf(value))) return nameOf(value);
  const remedy = `Name one of the header's servers: ${servers.join(", ")}`;
  return malformed("", describeFault(value, "not a server of the cluster"), remedy);
};

export const requestId: Form<string> = (value) => {
  if (isName(value)) return nameOf(value);
  if (typeof value === "bigint") return `${value}`;
  const remedy = "Name each request with a string or a number of its own";
  return malformed("", describeFault(value, "not an id"), remedy);
};

export function oneOf<const Word>(
  words: readonly Word[],
  what: string,
  remedy: string,
): Form<Word> {
  return (value) =>
    words.find((it) => it === value) ?? malformed("", describeFault(value, `not ${what}`), remedy);
}

/** Go writes an empty list as null. @param what names the list in an error */
export function listOf<Item>(what: string, form: Form<Item>): Form<readonly Item[]> {
  return (value, servers) => {
    const items = value ?? NONE;
    if (Array.isArray(items))
      return convertItems(items, (it, at) => decodeAt(at, form, it, servers));
    return malformed("", describeFault(value, "not an array"), `Write ${what} as a JSON array`);
  };
}

export function oneOrMany<Item>(form: Form<Item>): Form<Few<Item>> {
  const many = listOf("the items", form);
  return (value, servers) => (Array.isArray(value) ? many : form)(value, servers);
}

export function requireObject(value: unknown, what: string): Fields {
  if (isObject(value)) return value;
  return malformed("", describeFault(value, "not an object"), `Write ${what} as a JSON object`);
}

/** In these fields null is a value. In any other, it stands for a missing field. */
const TAKE_NULL = ["votedFor", "log", "entries", "command"];

/** A field without a form stays as it is. */
export function objectOf<Table extends Forms, Required extends keyof Table & string = never>(
  what: string,
  table: Table,
  ...required: Required[]
): Form<Formed<Table, Required>> {
  const forms = new Map(Object.entries(table));
  return (value, servers) => {
    const object = requireObject(value, what);
    for (const key of required)
      if ((object[key] ?? null) === null)
        decodeAt(key, table[key] as Form<unknown>, object[key], servers);
    let copy: Record<string, unknown> | undefined;
    for (const key in object) {
      const form = forms.get(key);
      const logged = object[key];
      if (form === undefined || logged === undefined) continue;
      const isMissing = logged === null && !TAKE_NULL.includes(key);
      const decoded = isMissing ? undefined : decodeAt(key, form, logged, servers);
      if (decoded === logged) continue;
      copy ??= { ...object };
      copy[key] = decoded;
    }
    return (copy ?? object) as Formed<Table, Required>;
  };
}
