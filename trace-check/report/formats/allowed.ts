/** What every report says about allowed rules. */

import { counted } from "../../../src/support/counted.ts";
import { DESIGN_NAMES } from "../../search/calls/cases.ts";
import type { AllowedRule } from "../../search/safe-raft/allowed.ts";
import { ACCEPTABLE_CAUSES } from "../../verdict/contract.ts";

/** Whether every step that was taken is a step of the spec. */
export function isCoveredByProof(allowed: readonly AllowedRule[]): boolean {
  return allowed.every(({ count }) => count === 0);
}

/** The counts of two sets of traces together. */
export function joinAllowed(
  one: readonly AllowedRule[],
  other: readonly AllowedRule[],
): readonly AllowedRule[] {
  const all = new Map(one.map((each) => [each.rule, each]));
  for (const { rule, count, first } of other) {
    // An accepted assumption has its own line in a report.
    if (ACCEPTABLE_CAUSES.includes(rule)) continue;
    const known = all.get(rule);
    all.set(rule, { rule, count: count + (known?.count ?? 0), first: known?.first ?? first });
  }
  return [...all.values()];
}

/** One sentence for a verdict that rests on an allowed rule; null for any other verdict. */
export function proofWarning(allowed: readonly AllowedRule[]): string | null {
  const rules = allowed.filter(({ count }) => count > 0).map(({ rule }) => rule);
  if (rules.length === 0) return null;
  return `the proof does not cover this verdict, because it allows ${rules.join(", ")}`;
}

/** How often each rule was false, and where first. */
export function allowedText({ rule, count, first }: AllowedRule): string {
  const what = DESIGN_NAMES.some((name) => name === rule) ? "used" : "false";
  if (first === null) return `${rule} was never ${what}`;
  return `${rule} was ${what} in ${counted(count, "line")}, first at ${first.file}:${first.line} (${first.server})`;
}

/** The counts, and then the warning. */
export function allowedLines(allowed: readonly AllowedRule[]): readonly string[] {
  const warning = proofWarning(allowed);
  const lines = allowed.map((each) => `allowed: ${allowedText(each)}`);
  return warning === null ? lines : [...lines, `not proved: ${warning}`];
}
