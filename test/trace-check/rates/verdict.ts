import type { CheckTracesOptions, TraceLines } from "../../../src/check.ts";
import { breaksNoRule, checkTraces } from "../assuming.ts";

export const VERDICTS = ["PASSED", "UNCERTIFIED", "FAILED", "NO VERDICT"] as const;

export interface Outcome {
  readonly verdict: (typeof VERDICTS)[number];
  /** The broken rule, or the reason. */
  readonly why: string;
  /** The names of those that a pass needs. */
  readonly assumptions?: readonly string[];
  /** If the search has stopped on a guess. */
  readonly rulesAtStake?: readonly string[];
}

export async function findVerdict(
  files: readonly TraceLines[],
  options: CheckTracesOptions = {},
): Promise<Outcome> {
  const report = await checkTraces(files, options);
  const { certified, divergences, uncertified, malformed, assumptions } = report;
  if (certified)
    return {
      verdict: "PASSED",
      why: "",
      ...(assumptions && { assumptions: assumptions.map(({ name }) => name) }),
    };
  if (breaksNoRule(report)) return { verdict: "UNCERTIFIED", why: `${uncertified[0]?.reason}` };
  if (divergences[0]) return { verdict: "FAILED", why: `${divergences[0].property}` };
  const { message, rulesAtStake } = malformed[0] ?? {};
  return { verdict: "NO VERDICT", why: `${message}`, ...(rulesAtStake && { rulesAtStake }) };
}
