/** Gives the same lines to `checkTraces` and to `HandlerChecker`. */

import { HandlerChecker } from "../../../src/check.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { breaksNoRule, checkTraces } from "../assuming.ts";

export const NO_FAILURE = "no failure";
export const NO_VERDICT = "NO VERDICT";

/** The verdict, with the line of a failure. */
export async function checkWhole(lines: readonly object[]): Promise<string> {
  const report = await checkTraces({ lines });
  const { divergences } = report;
  if (divergences[0]) return `FAILED at ${divergences[0].line}`;
  return breaksNoRule(report) ? NO_FAILURE : NO_VERDICT;
}

/** The same, line by line. It goes on after a question, because a later line may settle it. */
export function checkLive([header, ...calls]: readonly object[], simulated = false): string {
  return orNoVerdict(() => {
    const checker = new HandlerChecker(header, { simulated });
    for (const call of calls) {
      if (simulated) checker.take(call);
      else orNoVerdict(() => checker.take(call));
    }
    checker.end();
    return checker.failure ? `FAILED at ${checker.explain()?.line}` : NO_FAILURE;
  });
}

function orNoVerdict<Result>(check: () => Result): Result | typeof NO_VERDICT {
  try {
    return check();
  } catch (error) {
    if (error instanceof TraceFormatError) return NO_VERDICT;
    throw error;
  }
}
