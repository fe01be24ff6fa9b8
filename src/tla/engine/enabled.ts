/** ENABLED: the code of an action runs on a next state of its own, until it has found one step. */
import { currentStep } from "./failed-conjuncts.ts";
import { rethrowFromGuard } from "./logic.ts";

/** The code of an action, which calls `then` for each step. */
export type ActionCode<Next> = (after: Next, then: () => void, ...operands: unknown[]) => void;

/** It is thrown very often, so it has no stack. */
const FOUND = Symbol("a step was found");

/** Whether an action has a step. TLC assigns variables in more places, so a missing value is uncertain. */
export function isEnabled<Next>(
  action: ActionCode<Next>,
  after: Next,
  ...operands: unknown[]
): boolean {
  // A step that is only tried must not give its name to the one that is taken.
  const { action: taken, label } = currentStep;
  let isFound = false;
  // Most actions have one step, and to let them end costs less than an exception.
  const then = (): void => {
    if (isFound) throw FOUND;
    isFound = true;
  };
  try {
    action(after, then, ...operands);
  } catch (error) {
    // TLC stops at the first step, so it meets no error after that.
    if (!isFound) rethrowFromGuard(error);
  }
  currentStep.action = taken;
  currentStep.label = label;
  return isFound;
}
