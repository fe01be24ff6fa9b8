import { type CheckTracesOptions, checkTraces, type TraceLines } from "../../../src/check.ts";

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
  const { certified, passed, divergences, uncertified, malformed, assumptions } = await checkTraces(
    files,
    options,
  );
  if (certified)
    return {
      verdict: "PASSED",
      why: "",
      ...(assumptions && { assumptions: assumptions.map(({ name }) => name) }),
    };
  if (passed) return { verdict: "UNCERTIFIED", why: `${uncertified[0]?.reason}` };
  if (divergences[0]) return { verdict: "FAILED", why: `${divergences[0].property}` };
  const { message, rulesAtStake } = malformed[0] ?? {};
  return { verdict: "NO VERDICT", why: `${message}`, ...(rulesAtStake && { rulesAtStake }) };
}
