import type { PrintedState } from "./tlc-report.ts";

/**
 * Whether an item of a counterexample is a state. The last item of a liveness counterexample is not:
 * it has no variables, and only says that the behavior stutters or loops.
 */
export function isRealState({ ending }: PrintedState): boolean {
  return ending === null;
}
