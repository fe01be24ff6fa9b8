/**
 * The errors of evaluating a spec. They use TLC's wording where TLC has one.
 *
 * The engine must give TLC's result or none. That includes TLC's errors: `1 = "a"` is not FALSE.
 * So some calls in this folder ignore their result, and are there only to throw. Without them, a
 * model would pass on which TLC fails. Choose among three errors:
 *
 * - `EvaluationError`: TLC fails too. A search reports it as the model's result.
 * - `uncertain`: TLC may fail or not. A search reports the model as unsupported.
 * - `RefusedError`: TLC may have a value, but the engine does not know which.
 *
 * Other code recognises errors by their text, such as src/teach/exercises/check-definition.ts.
 * Search for a message before you change it.
 */

/** A location in the source of a spec. Lines and columns start at 1. */
export interface SourceLocation {
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

/** An expression has no value. */
export class EvaluationError extends Error {
  override name = "EvaluationError";
  /** Whether TLC certainly fails here too. If not, a search reports the model as unsupported. */
  isCertain = true;
}

/** An error that TLC may not meet, since it evaluates less, or in another order. */
export function uncertain(message: string): EvaluationError {
  return Object.assign(new EvaluationError(message), { isCertain: false });
}

/** Rethrows an error, and marks an evaluation error as one that TLC may not meet. */
export function rethrowAsUncertain(error: unknown): never {
  if (error instanceof EvaluationError) error.isCertain = false;
  throw error;
}

/** The input is invalid or unsupported. TLC may evaluate it, but we do not risk a wrong answer. */
export class RefusedError extends Error {
  override name = "RefusedError";
}

/** "module M, line L, column C". */
export function showLocation(location: SourceLocation): string {
  return `module ${location.module}, line ${location.line}, column ${location.column}`;
}

/** The configuration names something that the spec does not define. */
export class UndefinedNameError extends RefusedError {}

/** The model has both liveness and SYMMETRY, which no engine checks soundly. */
export class SymmetryError extends RefusedError {}
