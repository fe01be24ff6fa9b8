/**
 * SafeRaft's `Next` calls ChangeConfiguration for the empty member of `MiddleSets`, and
 * ChangeVoterSets for each other member. So a bound on that set can cut off either call.
 */
import type { Unit } from "../edits/outline.ts";
import type { Check } from "../edits/unchecked.ts";
import type { Uses } from "../edits/uses.ts";

const CHANGES = ["ChangeConfiguration", "ChangeVoterSets"];

/** Whether this is that `Next`. The earlier texts call only one of the two actions. */
export function hasBothChanges({ module, name, words }: Unit): boolean {
  return module === "SafeRaft" && name === "Next" && CHANGES.every((each) => words.includes(each));
}

/** The calls that the model's bound cuts off. Null if the bound is not written out. */
export function listCutOffChanges(check: Check, uses: Uses): readonly string[] | null {
  const sizes = readSizes(check, uses);
  if (sizes === null) return null;
  return [
    ...(sizes.includes(0) ? [] : ["ChangeConfiguration"]),
    ...(sizes.some((size) => size > 0) ? [] : ["ChangeVoterSets"]),
  ];
}

/** A number for each member of `MiddleSets`, which is 0 only for the empty one. */
function readSizes({ root, constants, overrides }: Check, uses: Uses): number[] | null {
  const membersOf = (value: unknown) => (value as { set?: readonly unknown[] }).set ?? [];
  const value = constants?.get("MiddleSets");
  if (value !== undefined) return membersOf(value).map((each) => membersOf(each).length);

  const target = overrides?.find(({ name }) => name === "MiddleSets")?.target;
  if (target === undefined) return [0, 1];

  const text = uses.find(root, [target])[0]?.words.join("") ?? "";
  const member = /\{(?:[\w",]|\{[\w",]*\})*\}/g;
  const inside = /^\{(.*)\}$/.exec(text)?.[1];
  if (inside === undefined || /[^,]/.test(inside.replace(member, ""))) return null;
  return (inside.match(member) ?? []).map((each) => each.length - "{}".length);
}
