/**
 * TLCGet and TLCSet, as far as they do not depend on the order of a search. A model that uses them
 * runs without caches and helpers, which know only the variables.
 */
import { EvaluationError, RefusedError } from "./errors.ts";
import { show } from "./show.ts";
import type { Value } from "./values.ts";

/**
 * The level of the state whose successors are being generated and checked, as in the pinned TLC. It
 * is 0 for the initial states, and null outside a breadth-first search.
 */
export const explored: { level: number | null } = { level: null };

/** `TLCGet("level")`. */
export function readLevel(): number {
  return explored.level ?? throwUnsupported('TLCGet("level") in liveness or on random behaviors');
}

const registers = new Map<number, Value>();
let areRegistersOpen = false;

/** Evaluates the assumptions of a model. Only they may set a register. */
export function withNewRegisters<Result>(evaluate: () => Result): Result {
  registers.clear();
  areRegistersOpen = true;
  try {
    return evaluate();
  } finally {
    areRegistersOpen = false;
  }
}

/** A register is set only once, so an expression that reads it is a constant. */
export function TLCSet(key: Value, value: Value): boolean {
  if (typeof key !== "number" || key < 0) return throwUnsupported(`TLCSet(${show(key)}, …)`);
  if (!areRegistersOpen || registers.has(key))
    return throwUnsupported("TLCSet outside an ASSUME, or twice for one register,");
  registers.set(key, value);
  return true;
}

export function TLCGet(key: Value): Value {
  if (typeof key !== "number") return throwUnsupported(`TLCGet(${show(key)})`);
  const value = registers.get(key);
  if (value === undefined) throw new EvaluationError(`TLCGet(${key}) was undefined.`);
  return value;
}

function throwUnsupported(what: string): never {
  throw new RefusedError(`${what} is not covered by the compiled engine.`);
}
