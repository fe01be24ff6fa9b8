/** The errors of evaluating a spec: TLC's, in TLC's words where it has them. */

/** A place in the source of a spec; lines and columns from 1. */
export interface SourceLocation {
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

/** An expression has no value: TLC stops at the same place. */
export class EvaluationError extends Error {
  override name = "EvaluationError";
  /** Whether TLC is sure to stop here too. A search refuses the model where it is not. */
  isCertain = true;
}

/** An error that TLC may not meet, since it evaluates less, or in another order. */
export function uncertain(message: string): EvaluationError {
  return Object.assign(new EvaluationError(message), { isCertain: false });
}

/** Throws again what was caught; an error of evaluation is then one that TLC may not meet. */
export function rethrowAsUncertain(error: unknown): never {
  if (error instanceof EvaluationError) error.isCertain = false;
  throw error;
}

/** Something that TLC may evaluate and this engine refuses, rather than answer wrongly. */
export class RefusedError extends Error {
  override name = "RefusedError";
}

/** "module M, line L, column C", as everything here names a place. */
export function showLocation(place: SourceLocation): string {
  return `module ${place.module}, line ${place.line}, column ${place.column}`;
}

/** The configuration names what the spec does not define. */
export class UndefinedNameError extends RefusedError {}
