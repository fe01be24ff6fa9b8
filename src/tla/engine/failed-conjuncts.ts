/** What a compiled spec records during a step: the action, and which guards were false. */
import { equal } from "./compare.ts";
import { enumerated } from "./set-operators.ts";
import { isIn } from "./sets.ts";
import type { Value } from "./values.ts";

/**
 * Compiled code writes the name of the action that it tries here. It is "" before the first. The
 * label is that of ../compiler/inner-actions.ts.
 */
export const currentStep = { action: "", label: "" };

/** It stands between the names of a label. No name has it. */
export const LABEL_SEPARATOR = " ";

/** A conjunct that was false: its index in the spec's `conjuncts`, and the values it compared. */
export interface FailedConjunct {
  readonly conjunct: number;
  readonly values: readonly Value[];
}

/** Whether a step continues past a false guard: for all guards, or for each by its number. */
type Waives = boolean | ((conjunct: number) => boolean);

/** Records the false conjuncts, while `during` runs. */
class FailedConjuncts {
  /** Compiled code calls `guard` only while this is true: see src/tla/compiler/conjuncts.ts. */
  isOn = false;
  /** A step continues past a waived guard, to see what it would have done. */
  #waivesGuards: Waives = false;
  #failed: FailedConjunct[] = [];

  /**
   * Records the false conjuncts while `evaluate` runs. Recording ends even if it throws, because no
   * guard may stay waived for later steps.
   */
  during<Result>(
    evaluate: () => Result,
    { waivesGuards }: { readonly waivesGuards: Waives },
  ): { readonly result: Result; readonly failed: readonly FailedConjunct[] } {
    const failed: FailedConjunct[] = [];
    this.#failed = failed;
    this.isOn = true;
    this.#waivesGuards = waivesGuards;
    try {
      return { result: evaluate(), failed };
    } finally {
      this.isOn = false;
      this.#waivesGuards = false;
      this.#failed = [];
    }
  }

  /** Records a false guard. Returns whether the step continues past it. */
  guard(conjunct: number, ...values: readonly Value[]): boolean {
    this.#failed.push({ conjunct, values });
    const waives = this.#waivesGuards;
    return typeof waives === "boolean" ? waives : waives(conjunct);
  }
}

export const failedConjuncts = new FailedConjuncts();

/** Whether a variable may take this value: it has none yet, or an equal one. */
export function agree(before: Value | undefined, value: Value): boolean {
  return before === undefined || before === value || equal(before, value);
}

/** The values that a variable may take: the whole set, or the value that it already has. */
export function candidates(before: Value | undefined, set: Value): readonly Value[] {
  if (before === undefined) return enumerated(set);
  return isIn(before, set) ? [before] : [];
}
