/** Accepts the values that many languages write: a number as a name, or a string as a number. */

import { FormatError } from "../../../src/trace/error.ts";
import { MAX_INTEGER } from "../../../src/trace/format.ts";
import { serverName as exactName } from "../../../src/trace/header.ts";
import { ROLES, type Role } from "../../../src/trace/protocol/index.ts";
import { asArray, describeValue } from "../../../src/trace/shape.ts";
import { canonicalJson, largeInteger } from "../files/json.ts";
import { normalizeName } from "./spelling.ts";

/** The role that a name ends with, as in `StateLeader`. @throws FormatError */
export function roleNamed(value: unknown): Role {
  const role = ROLES.find((each) => normalizeName(String(value)).endsWith(normalizeName(each)));
  return role ?? throwExpected(value, "a role", "Write Follower, Candidate or Leader");
}

/** The role in a canonical state. @throws FormatError */
export function readRole(value: unknown): Role {
  if (ROLES.includes(value as Role)) return value as Role;
  return throwExpected(value, "a role", "Write Follower, Candidate or Leader");
}

/** A command as a string. Equal values give the same string, whatever the order of their fields. */
export function commandText(value: unknown): string | null {
  if (value === null || typeof value === "string") return largeInteger(value) ?? value;
  return canonicalJson(value);
}

export function serverName(value: unknown): string {
  return exactName(typeof value === "number" ? String(value) : (largeInteger(value) ?? value));
}

/** The name of one of these servers. It may be written as a number. @throws FormatError */
export function member(value: unknown, servers: ReadonlySet<string>): string {
  const name = typeof value === "number" ? String(value) : (largeInteger(value) ?? value);
  if (typeof name === "string" && servers.has(name)) return name;
  const remedy = `Name one of the header's servers: ${[...servers].join(", ")}`;
  return throwExpected(value ?? undefined, "a server of the cluster", remedy);
}

/** An integer may be written as a string. */
export function numberOf(value: unknown): unknown {
  return typeof value === "string" && /^[0-9]{1,10}$/.test(value) ? Number(value) : value;
}

/** The integer in a field. Throws a FormatError. */
export function integer(value: unknown, field: string, min = 0): number {
  const number = numberOf(value) as number;
  if (Number.isInteger(number) && number >= min && number <= MAX_INTEGER) return number;
  const remedy = `Write an integer from ${min} to ${MAX_INTEGER}`;
  return inField(field, () => throwExpected(value, `an integer from ${min}`, remedy));
}

function throwExpected(value: unknown, what: string, remedy: string): never {
  const problem =
    value === undefined ? "the field is missing" : `${describeValue(value)} is not ${what}`;
  throw new FormatError("", problem, remedy);
}

/** Runs `read`. If it throws a FormatError, `field` is added to the error's path. */
export function inField<Result>(field: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof FormatError ? error.inside(field) : error;
  }
}

/** Reads a field, unless it is absent or null. */
export function readOptional<Value>(
  value: unknown,
  field: string,
  read: (value: unknown) => Value,
) {
  if (value === undefined || value === null) return undefined;
  // This runs for every field of a trace, where a closure for `inField` would cost time.
  try {
    return read(value);
  } catch (error) {
    throw error instanceof FormatError ? error.inside(field) : error;
  }
}

/**
 * Reads each item of a list. Go may write an empty list as null.
 *
 * @param what names the list in error messages
 */
export function listOf<Item>(value: unknown, what: string, read: (item: unknown) => Item): Item[] {
  const list = asArray(value ?? [], what);
  const items: Item[] = [];
  try {
    for (const item of list) items.push(read(item));
  } catch (error) {
    throw error instanceof FormatError ? error.inside(`[${items.length}]`) : error;
  }
  return items;
}
