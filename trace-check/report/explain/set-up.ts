/** Many tests seed logs, or appoint their first leader. The loggers can mark that set-up. */
import type { Explanation } from "./explain.ts";

const CALL = "endSetUp (end_set_up in Python and Rust, EndSetUp in Go)";

/** For a wire trace whose first leader has no majority. */
export const APPOINTED_LEADER = `If the test appoints this first leader, call the logger's ${CALL} after that.`;

/** Whether a trace fails because its first leader has not won an election. */
export function failsAtFirstLeader({ property, hints, state }: Explanation): boolean {
  return (
    hints.includes(APPOINTED_LEADER) || (property === "IsMajority" && state?.currentTerm === 1)
  );
}

/** It comes before `--late-start` in such a folder, because that would weaken all tests. */
export const MARK_SET_UP = `If the test seeds logs or appoints a leader, call the logger's ${CALL} after that`;

/** The note for a folder in which that is the rule. */
export function adviseSetUp(count: number, total: number): string {
  return `${count} of ${total} traces stop at their start or at their first leader. If the tests seed logs or appoint a leader, call the logger's ${CALL} after that`;
}
