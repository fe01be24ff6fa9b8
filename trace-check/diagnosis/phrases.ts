/** What the sentences about a call share with those about a step. */
import { contrast } from "../../src/support/contrast.ts";
import { fieldsOf } from "../read/files/fields.ts";

const MAX_LOGGED_LENGTH = 200;

/** Two values that differ, cut so that a sentence about a call stays readable. */
export function contrastLogged(one: unknown, other: unknown): [string, string] {
  return contrast(String(one ?? "nothing"), String(other ?? "nothing"), MAX_LOGGED_LENGTH);
}

/** Whether two records have the same values in these fields. */
export function hasSameFields(fields: readonly string[], one: unknown, other: unknown): boolean {
  return fields.every((name) => fieldsOf(one)[name] === fieldsOf(other)[name]);
}

/** As "entry 3", or "entries 3 to 5". */
export function entriesText(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}

/**
 * The facts and the remedy, if the entries of a request are off by one from its prevLogIndex. Null
 * if they fit there, or at neither neighbour.
 *
 * @param fits whether the entries are those of the sender's log after an index
 */
export function entriesAfter(logged: number | undefined, fits: (index: number) => boolean) {
  const index = logged ?? 0;
  const intended = [index, index + 1, index - 1].find((other) => other >= 0 && fits(other));
  if (intended === undefined || intended === index) return null;

  const has = logged === undefined ? "no prevLogIndex" : `the prevLogIndex ${logged}`;
  const facts = `The message has ${has}, and the entries are those after index ${intended}.`;
  return [facts, `It should send these entries with a prevLogIndex of ${intended}.`] as const;
}
