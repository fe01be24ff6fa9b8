/** Explores a model in each way that the engine has. Nothing that a user sees may differ. */
import { deepStrictEqual } from "node:assert";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import type { Model } from "../../../src/tla/engine/model.ts";
import { type Exploration, type ExploreOptions, explore } from "../../../src/tla/engine/search.ts";
import { show } from "../../../src/tla/engine/show.ts";
import type { Value } from "../../../src/tla/engine/values.ts";

export const PLAIN: ExploreOptions = { tuning: { plainStates: Infinity } };
export const CACHED: ExploreOptions = { tuning: { plainStates: 0 } };
/** A small model would never leave the coarse trees otherwise. */
export const FINE: ExploreOptions = { tuning: { plainStates: 0, coarseMisses: 0 } };
/** The caches fill up again and again, and the values are numbered anew. */
export const CRAMPED: ExploreOptions = {
  tuning: { plainStates: 0, queries: 24, trees: 200, valueBytes: 0, coarseMisses: 2 },
};

/** All of a search's result, or its error, as plain data. */
export function outcomeOf(model: Model, options: ExploreOptions): unknown {
  try {
    const { violation, ...counts } = explore(model, options);
    const trace = violation?.trace.map(({ action, state }) => [
      action,
      ...Object.values(state).map((value) => show(value as Value)),
    ]);
    return { ...counts, ...violation, trace };
  } catch (error) {
    if (error instanceof RefusedError) return error.message;
    throw error;
  }
}

/** For how many states of a search the cached code had no answer, and how many there were. */
export function unanswered(model: Model): { readonly plain: number; readonly explored: number } {
  let plain = 0;
  const next: Model["next"] = (...operands) => {
    plain++;
    model.next?.(...operands);
  };
  const { distinctStates, queue, violation } = explore({ ...model, next }, CACHED);
  // The plain code also makes each step of a counterexample again.
  const again = Math.max(0, (violation?.trace.length ?? 0) - 1);
  return { plain: plain - again, explored: distinctStates - queue };
}

/** The result of the plain code. It throws if the cached code gives another. */
export function exploreEachWay(model: Model): Exploration {
  const plain = outcomeOf(model, PLAIN);
  deepStrictEqual(outcomeOf(model, CACHED), plain);
  deepStrictEqual(outcomeOf(model, FINE), plain);
  deepStrictEqual(outcomeOf(model, CRAMPED), plain);
  return explore(model, PLAIN);
}
