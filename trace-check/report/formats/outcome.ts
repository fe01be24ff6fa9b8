/** A check in one value, for a caller that made the traces itself and must know whether they hold. */
import type { Explanation } from "../explain/explain.ts";
import type { CheckResult } from "./result.ts";

/** A count of divergences is 0 also for a trace that was never checked. This has no such value. */
export type Outcome =
  | { readonly kind: "valid" }
  | { readonly kind: "diverges"; readonly divergence: Explanation }
  | { readonly kind: "unchecked"; readonly why: string };

/**
 * It is `valid` only if each trace was checked to its end, and there is one.
 *
 * @param result null if no check has run
 */
export function summarizeCheck(result: CheckResult | null): Outcome {
  if (result === null) return { kind: "unchecked", why: "no trace was saved" };
  const { divergences, malformed, otherFailures = [], traces, valid } = result;
  const [divergence] = divergences;
  if (divergence !== undefined) return { kind: "diverges", divergence };

  const [fault] = [...malformed, ...otherFailures];
  if (fault !== undefined) return { kind: "unchecked", why: fault.message };
  if (traces === 0) return { kind: "unchecked", why: "there is no trace" };
  return valid === traces
    ? { kind: "valid" }
    : { kind: "unchecked", why: "a trace has no verdict" };
}
