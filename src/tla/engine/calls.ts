/** The calls of actions that have led to the state being generated. */
import type { Value } from "./values.ts";

export interface Call {
  /** The id of the definition. */
  readonly definition: number;
  /** An operand that the action does not use may have no value, so each is evaluated on demand. */
  readonly operands: readonly (() => Value)[];
}

/**
 * In the order of their start. An action runs the rest of its step as a callback, so an earlier
 * conjunct is still open when the state is complete.
 */
export const openCalls: Call[] = [];

/** Code that is compiled with `recordsCalls` makes each call of an action through this. */
export function inCall(definition: number, operands: Call["operands"], run: () => void): void {
  openCalls.push({ definition, operands });
  try {
    run();
  } finally {
    openCalls.pop();
  }
}
