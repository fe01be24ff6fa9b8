/** What a user must know before allowing a rule. */

import type { CallChecker, Failure } from "../../../search/calls/checker.ts";
import { isRule } from "../../../search/safe-raft/allowed.ts";
import type { Explanation } from "../explain.ts";
import { EXPLAINED_RULES } from "../rules/index.ts";

/**
 * Explains how the check can continue after this failure. `allow` is null if there is no advice.
 *
 * @param rule the name in the report
 */
export function allowAdvice(
  { cluster }: CallChecker,
  { fault }: Failure,
  rule: string,
): Pick<Explanation, "allow" | "allowDesign"> {
  const { allowed } = cluster;
  const isGuard = fault.kind === "notEnabled" && isRule(fault.guard.name);
  // A rule may be allowed by its name in the report, or by that of the guard. The call has failed
  // all the same, so the advice explains why.
  if (allowed.has(rule) || (isGuard && allowed.has(fault.guard.name))) {
    const why = isGuard
      ? "the spec has no result for this step"
      : "the logged values contradict each other";
    return { allow: `${rule} is allowed, but the check cannot go on here: ${why}.` };
  }
  const safeDesign = isGuard ? EXPLAINED_RULES.get(rule)?.safeDesign : undefined;
  if (safeDesign === undefined) return { allow: null };
  const [design, condition] = safeDesign;
  const allow = `A Raft that ${design} can be safe and still fail here. --allow ${rule} counts this rule and goes on, but the proof then does not cover the verdict. Use it only if you know that ${condition}.`;
  return { allow, allowDesign: design };
}
