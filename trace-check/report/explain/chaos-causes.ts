/** The kinds of causes that only a chaos test has. */
import { OBLIGATIONS, STALLS } from "../../read/wire/observed.ts";
import { WIRING_RULES } from "../../violations/wire/obligation-rules.ts";
import type { Explanation } from "./explain.ts";

/** Whether the plan has written this failure as a line of the trace. */
export function isFoundByPlan({ property }: Explanation): boolean {
  return OBLIGATIONS.some((name) => name === property);
}

/** Whether the test is at fault, and not the Raft. No message explains such a failure. */
export function isAboutTest({ property, subject }: Explanation): boolean {
  if (STALLS.some((name) => name === property)) return false;
  return subject === "the test" || Object.hasOwn(WIRING_RULES, property ?? "");
}

/** Whether this is the trace of the shorter run that a red test has found. */
export function isShortRun(file: string): boolean {
  return /(?:^|[\\/])seed-\d+-short\.ndjson$/.test(file);
}
