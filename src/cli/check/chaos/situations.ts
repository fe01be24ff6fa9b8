/** The hard situations of a chaos test, as text. */
import { type CheckResult, SITUATIONS } from "../../../../trace-check/index.ts";
import { withCommas } from "../../../support/counted.ts";

/** How often each hard situation has occurred. */
export function describeSituations({ basis: { situations } }: CheckResult): string {
  if (situations === undefined) return "";
  const lines = Object.entries(SITUATIONS).map(([name, text]) =>
    describeCount(situations[name] ?? 0, text),
  );
  return `hard situations:\n${lines.join("")}`;
}

/** One line of that list. */
export function describeCount(count: number, text: string): string {
  return `${(count === 0 ? "never" : withCommas(count)).padStart(9)}  ${text}\n`;
}
