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
 * Code that gives advice reads an error's `facts`, and never its message.
 */

/** A location in the source of a spec. Lines and columns start at 1. */
export interface SourceLocation {
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

/** The kind of a value, as an error names it. */
export type ValueKind =
  "boolean" | "integer" | "string" | "model value" | "set" | "tuple" | "record" | "function";

/** What is wrong, for the errors that have advice. */
export type Reason =
  | { readonly code: "notBoolean"; readonly found?: ValueKind }
  | {
      readonly code: "notInteger" | "notSequence";
      readonly operator: string;
      readonly found: ValueKind;
    }
  | { readonly code: "noCardinality"; readonly found: ValueKind }
  | { readonly code: "incomparable"; readonly left?: ValueKind }
  /** A value that is no integer was sought in `Int` or `Nat`. */
  | { readonly code: "notInIntegers"; readonly set: string }
  | { readonly code: "outOfBounds"; readonly isZero: boolean }
  | {
      readonly code: "outOfDomain";
      /** The first element of the domain, as it is printed. */
      readonly firstKey?: string;
      /** Whether the argument is a tuple of a model value and more, as in `f[s, i]`. */
      readonly isPair: boolean;
    }
  /** A step gives no next value to these. The action is empty if TLC does not name it. */
  | {
      readonly code: "incompleteStep";
      readonly action: string;
      readonly variables: readonly string[];
    }
  /** A variable is read before it has a value. Its name may have a prime. */
  | { readonly code: "unassignedVariable"; readonly name: string }
  | { readonly code: "unassignedConstant"; readonly name: string }
  /** The configuration names it, and the spec does not define it. */
  | { readonly code: "undefinedName"; readonly name: string }
  /** The prover has met a field that the record lacks. */
  | { readonly code: "missingField"; readonly name: string }
  /** SANY has rejected a module. */
  | { readonly code: "notParsed" }
  /** A mistake that stops TLC too. */
  | { readonly code: "invalidModel" }
  /** Correct TLA+ that no engine evaluates. */
  | { readonly code: "beyondTlc" };

/** What is known of an error besides its message. It is plain data, so it can cross threads. */
export interface ErrorFacts {
  readonly reason?: Reason | undefined;
  /** The first place that the message names. A module of null means the configuration. */
  readonly place?:
    | (Omit<SourceLocation, "module"> & { readonly module: string | null })
    | undefined;
  /** The action or property that was being evaluated. */
  readonly definition?: string | undefined;
  /** Only if a search has met it: the message without what the search has added. */
  readonly original?: { readonly message: string; readonly isUncertain: boolean };
}

/** An error of the compiler or the engine. */
export class SpecError extends Error {
  readonly facts: ErrorFacts;

  constructor(message: string, facts: ErrorFacts = {}) {
    super(message);
    this.facts = facts;
  }
}

/** An expression has no value. */
export class EvaluationError extends SpecError {
  override name = "EvaluationError";
  /** Whether TLC certainly fails here too. If not, a search reports the model as unsupported. */
  isCertain = true;
}

/** An error that TLC may not meet, since it evaluates less, or in another order. */
export function uncertain(message: string, facts?: ErrorFacts): EvaluationError {
  return Object.assign(new EvaluationError(message, facts), { isCertain: false });
}

/** Rethrows an error, and marks an evaluation error as one that TLC may not meet. */
export function rethrowAsUncertain(error: unknown): never {
  if (error instanceof EvaluationError) error.isCertain = false;
  throw error;
}

/** The input is invalid or unsupported. TLC may evaluate it, but we do not risk a wrong answer. */
export class RefusedError extends SpecError {
  override name = "RefusedError";
}

/** "module M, line L, column C". */
export function showLocation(location: SourceLocation): string {
  return `module ${location.module}, line ${location.line}, column ${location.column}`;
}

/** The inverse of `showLocation`, because compiled code carries its places as such texts. */
export function parseLocation(text: string | undefined): SourceLocation | undefined {
  const [, module, line, column] =
    /^module (\w+), line (\d+), column (\d+)$/.exec(text ?? "") ?? [];
  return module === undefined ? undefined : { module, line: Number(line), column: Number(column) };
}

/** A mistake in a model that stops TLC too. */
export function invalidModel(message: string, place?: SourceLocation): RefusedError {
  return new RefusedError(message, { reason: { code: "invalidModel" }, place });
}

/** The configuration names something that the spec does not define. */
export class UndefinedNameError extends RefusedError {}

/** The model has both liveness and SYMMETRY, which no engine checks soundly. */
export class SymmetryError extends RefusedError {}
