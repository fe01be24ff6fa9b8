/**
 * What compiled specs call, in one object: `import * as R from "./runtime.ts"`. The compiler writes
 * these names as text, so the type checker does not see all their uses.
 *
 * Read the tops of values.ts and errors.ts first: they have the rules for the whole folder.
 * search.ts visits all states of a spec, and walk.ts takes steps at random.
 */
export * from "./bags.ts";
export { inCall } from "./calls.ts";
export { compare, equal } from "./compare.ts";
export { isEnabled } from "./enabled.ts";
export { EvaluationError, RefusedError } from "./errors.ts";
export { agree, candidates, currentStep, failedConjuncts } from "./failed-conjuncts.ts";
export * from "./functions.ts";
export * from "./integers.ts";
export * from "./intervals.ts";
export { EMPTY_SET, ListedSet, setOf } from "./listed-set.ts";
export * from "./logic.ts";
export * from "./rule-sets.ts";
export * from "./sequences.ts";
export * from "./set-operators.ts";
export * from "./sets.ts";
export { show } from "./show.ts";
export { constant, foreign, isReplaced } from "./spec.ts";
export { readLevel, TLCGet, TLCSet } from "./tlc-get.ts";
export * from "./tlc-module.ts";
export { typed } from "./typed.ts";
export { type FunctionValue, forced as listed, UNASSIGNED, type Value } from "./values.ts";
