/** The states in which an expression has a value. */
import type { Shape } from "./shapes.ts";
import type { ScopedExpr, Syntax } from "./syntax.ts";
import type { Term } from "./terms.ts";
import type { Value } from "./values.ts";

/** The values of variables, by name. */
export type State = ReadonlyMap<string, Value>;

/** A variable that an expression reads must be in these states. Otherwise it is unsupported. */
export interface States {
  /** Absent for an expression about constants, and in an initial predicate. */
  readonly now?: State | undefined;
  /** Absent for a claim about one state. Inside an action, it has what is assigned so far. */
  readonly next?: State | undefined;
  /** The expression is under a prime. `now` is then the next state. */
  readonly isPrimed?: boolean;
}

/**
 * The part of the translator that actions use. It is an interface because the translator also uses
 * actions, for ENABLED.
 */
export interface Expressions {
  readonly syntax: Syntax;
  readonly shapes: ReadonlyMap<string, Shape>;
  readonly state: State;
  readonly ghosts: ReadonlySet<string>;
  truth(expr: ScopedExpr, states: States): Term;
  value(expr: ScopedExpr, states: States): Value;
  unfold(expr: ScopedExpr): ScopedExpr | undefined;
}
