/**
 * The invariant check without the conformance check, so that a test needs no election and no
 * messages.
 */

import { readHandlerHeader } from "../../../trace-check/read/handlers/call.ts";
import { Indexing } from "../../../trace-check/read/handlers/indexing.ts";
import { CallReader } from "../../../trace-check/read/handlers/read-call.ts";
import { Undecided } from "../../../trace-check/read/handlers/undecided.ts";
import { CanonicalLines } from "../../../trace-check/read/mapping/canonical.ts";
import { InvariantChecker } from "../../../trace-check/violations/invariants/checker.ts";
import { HEADER } from "../handlers/lines.ts";

interface Options {
  readonly header?: object;
  readonly isInTimeOrder?: boolean;
}

/** `take` gives the property that a line violates, or null. */
export function invariantChecker({ header: fields = {}, isInTimeOrder = true }: Options = {}) {
  const header = readHandlerHeader({ ...HEADER, ...fields });
  const counting = new Indexing();
  const reader = new CallReader("calls", counting);
  const undecided = new Undecided();
  const checker = new InvariantChecker(header, counting, undecided);
  let line = 1;
  const lines = new CanonicalLines({ file: "calls", header: { value: HEADER, line } });
  const take = (call: object) =>
    checker.take(reader.read(lines.read({ value: call, line: ++line }).value, line), isInTimeOrder)
      ?.property ?? null;
  return { checker, take, undecided };
}

/** The first property that the lines violate; null for none. */
export function outcomeOf(calls: readonly object[], options: Options = {}): string | null {
  const { checker, take } = invariantChecker(options);
  for (const call of calls) {
    const property = take(call);
    if (property !== null) return property;
  }
  return checker.end()?.property ?? null;
}
