/** A random behavior of a spec, the same from the same seed. */

import { EvaluationError, RefusedError } from "./errors.ts";
import { currentStep } from "./failed-conjuncts.ts";
import type { CompiledSpec, State, TakenStep } from "./spec.ts";

export interface WalkOptions {
  readonly seed: number;
  /** The most steps to take. */
  readonly steps: number;
}

export interface Walk {
  readonly trace: readonly TakenStep[];
  /**
   * The invariant or property that the last step violates. "Deadlock" if no step is possible and
   * the spec checks for that. Null if nothing is wrong.
   */
  readonly violated: string | null;
}

/**
 * Takes random steps until one violates a property, leaves the constraints, or none is possible.
 * Throws an EvaluationError where TLC would.
 */
export function walk(spec: CompiledSpec, options: WalkOptions): Walk {
  const random = xorshift(options.seed);
  const { init, next } = spec;
  if (init === null || next === null) {
    throw new EvaluationError("The configuration names no specification to walk through.");
  }
  if (spec.liveness !== undefined)
    throw new RefusedError("Liveness on random behaviors is not covered by the compiled engine.");
  // The compiled code goes on changing the state that it emits, so each one is copied.
  const first = chooseOne(random, (emit) =>
    init(spec.blank(), (state) => emit(null, { ...state })),
  );
  if (first === null) return { trace: [], violated: null };
  const trace: TakenStep[] = [first];
  let violated = violatedBy(spec, null, first.state);
  const isInModel = spec.constraints.every((constraint) => constraint.holds(first.state));
  if (!isInModel) return { trace, violated };
  // The trace also has the initial state, so `<=` allows exactly `steps` steps.
  while (violated === null && trace.length <= options.steps) {
    const before = trace[trace.length - 1]?.state ?? first.state;
    const step = chooseOne(random, (emit) =>
      next(before, spec.blank(), (state) => emit(currentStep.action, { ...state })),
    );
    if (step === null) return { trace, violated: spec.checkDeadlock ? "Deadlock" : null };
    if (!meetsConstraints(spec, before, step.state)) break;
    trace.push(step);
    violated = violatedBy(spec, before, step.state);
  }
  return { trace, violated };
}

/** One of the steps that `make` emits, each with the same chance. Null if it emits none. */
function chooseOne(
  random: (bound: number) => number,
  make: (emit: (action: string | null, state: State) => void) => void,
): TakenStep | null {
  let chosen: TakenStep | null = null;
  let count = 0;
  make((action, state) => {
    count++;
    // The n-th step replaces the choice with the chance 1/n, which leaves each equally likely.
    if (random(count) === 0) chosen = { action, state };
  });
  return chosen;
}

function meetsConstraints(spec: CompiledSpec, before: State, state: State): boolean {
  return (
    spec.constraints.every((constraint) => constraint.holds(state)) &&
    spec.actionConstraints.every((constraint) => constraint.holds(before, state))
  );
}

/** The first invariant or property that is false. `before` is null in an initial state. */
function violatedBy(spec: CompiledSpec, before: State | null, state: State): string | null {
  const invariant = spec.invariants.find((each) => !each.holds(state));
  if (invariant !== undefined) return invariant.name;
  if (before === null) {
    return spec.initialProperties.find((each) => !each.holds(state))?.name ?? null;
  }
  return spec.stepProperties.find((each) => !each.holds(before, state))?.name ?? null;
}

/** Marsaglia's generator xorshift32. The result gives a number below `bound`. */
function xorshift(seed: number): (bound: number) => number {
  // `| 1` avoids the state 0, which xorshift never leaves.
  let state = (Math.imul(seed, 0x9e3779b1) ^ 0x5bd1e995) | 1;
  return (bound) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % bound;
  };
}
