/** How much a text report says of each cause, so that all of them fit one screen. */
import type { Length } from "./failure-text.ts";
import type { CheckResult } from "./result.ts";
import { groupRows } from "./row-details.ts";

/** With more failures and questions, each gets only a few lines. */
const MAX_EXPLAINED = 2;

/** With more red causes of any kind, each gets only its place and its advice. */
const MAX_COMPACT = 4;

/** Whether the causes get their shortest form. */
export function isBrief(result: CheckResult): boolean {
  const red = groupRows(result).filter(({ accepted }) => !accepted);
  // With expectations, a trace may be red for its second cause, which a short form lacks.
  return red.length > MAX_COMPACT && result.expectations === undefined;
}

/** @param entries how many failures and questions the report explains */
export function chooseLength(result: CheckResult, entries: number): Length {
  if (isBrief(result)) return "brief";
  return entries > MAX_EXPLAINED && result.expectations === undefined ? "compact" : "usual";
}
