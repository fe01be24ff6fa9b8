/**
 * Harm belongs to a broken rule only if no other rule is broken before the harm shows. For example,
 * a run breaks `VoteIsFree`, then `LogIsUpToDate`, and then loses a committed entry. Either bug may
 * be the cause, so the report names both.
 */
import { HandlerChecker, listWaivedRules } from "../../../../../trace-check/index.ts";
import { TraceFormatError } from "../../../../trace/error.ts";
import { isHarm } from "../../../engine/table.ts";
import type { RunTrace } from "../world/checks/checked-trace.ts";
import { listRules } from "../world/checks/skips.ts";

/**
 * The other rules that a run breaks up to its harm, also those that the user allows. The check is
 * repeated with each rule waived that it has found.
 *
 * @returns null if it has found none, but cannot get as far as the harm
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function listOtherRules({ lines, cause, harm }: RunTrace): readonly string[] | null {
  if (cause === null || harm === null) return [];
  const [header, ...calls] = lines.slice(0, harm.line);
  const broken = new Set([cause.rule]);
  // One wrong move may break several rules, as a restart that loses both a term and a log does.
  const others = new Set<string>();

  for (;;) {
    const checker = new HandlerChecker(header, { allow: listRules([...broken]), simulated: true });
    const isRead = checkAll(checker, calls);
    for (const { rule: name, first } of checker.allowed) {
      if (first === null || first.line === cause.line) continue;
      for (const rule of listWaivedRules(name)) if (rule !== cause.rule) others.add(rule);
    }

    const { failure } = checker;
    if (failure !== null && !isHarm(failure.rule) && !broken.has(failure.rule)) {
      broken.add(failure.rule);
      if (failure.line !== cause.line) others.add(failure.rule);
      continue;
    }

    const hasReachedHarm = isRead && (failure === null || failure.line === harm.line);
    return hasReachedHarm || others.size > 0 ? [...others] : null;
  }
}

/** False if the checker has a question, or cannot read a line. */
function checkAll(checker: HandlerChecker, calls: readonly object[]): boolean {
  try {
    for (const call of calls) checker.read(call);
    checker.finish();
    return true;
  } catch (error) {
    if (error instanceof TraceFormatError) return false;
    throw error;
  }
}

/** Whether a shorter run to the harm needs no rule that the longer one did not need. */
export function needsNoMoreRules(shorter: RunTrace, before: readonly string[] | null): boolean {
  const rules = listOtherRules(shorter);
  return rules === null ? before === null : rules.every((rule) => before?.includes(rule));
}
