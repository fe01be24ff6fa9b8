import type { Violation } from "../../moves/violation.ts";

/**
 * Calls a function that may never return, with a time limit. The caller provides it, because the
 * simulator has no clock.
 *
 * @returns whether the function returned
 */
export type Attempt = (run: () => void) => boolean;

/** An attempt without a time limit. */
export const withoutLimit: Attempt = (run) => {
  run();
  return true;
};

/** The violation for a run that does not end. */
export function endless(explanation: string): Violation {
  return { property: "EndsInTime", explanation };
}

/** A server's code was called, and has not returned. */
export const NEVER_RETURNS = endless("a server's code has not returned");
