/** The interface of a compiled spec. */

import { EvaluationError } from "./errors.ts";
import type { Value } from "./values.ts";

/** A state: a value for each variable. One that is being generated may lack some. */
export type State = Record<string, Value | undefined>;

/**
 * Functions of states are declared as methods, so that a spec may use a narrower type than `State`.
 * It is only given states that it generated itself.
 */
export interface StatePredicate {
  readonly name: string;
  holds(state: State): boolean;
}

export interface StepPredicate {
  readonly name: string;
  holds(state: State, next: State): boolean;
}

/** A step of a behavior; the first has no action. */
export interface TakenStep {
  readonly action: string | null;
  readonly state: State;
}

/**
 * A temporal formula. A "change" is a predicate of a step that is false of stuttering. The parts of
 * "weak" and "strong" fairness are `ENABLED <<A>>_v` and `<<A>>_v`.
 */
export type Temporal =
  | { readonly kind: "state" | "step" | "change"; readonly holds: StepPredicate["holds"] }
  | {
      readonly kind: "not" | "and" | "or" | "always" | "eventually" | "weak" | "strong";
      readonly parts: readonly Temporal[];
    };

/** The parts of the specification and of the properties that are about whole behaviors. */
export interface Liveness {
  readonly fairness: Temporal;
  readonly properties: readonly { readonly name: string; readonly formula: Temporal }[];
}

interface Functions {
  copy(state: State): State;
  init(state: State, emit: (state: State) => void): void;
  next(state: State, next: State, emit: (next: State) => void): void;
  view(state: State): Value;
}

/** A conjunct of an action, as it is reported when it is false. */
export interface Conjunct {
  /** "module M, line L, column C". */
  readonly place: string;
  /** The name of the operator that it calls, or of the variable that it assigns. */
  readonly name: string;
  readonly kind: "guard" | "variable";
  /** Its text in the spec, if the compiler was given that. */
  readonly text?: string;
  /** The operator that compares its two reported values: `=`, `\in`, `<`. */
  readonly comparison?: string;
  /** If its reported values are parameters, their names. */
  readonly operands?: readonly string[];
}

/** A definition of the spec as a function of the states that it reads and of its parameters. */
export type Operator = (...operands: never[]) => unknown;

export interface CompiledSpec {
  readonly name: string;
  readonly variables: readonly string[];
  /**
   * Gives the constants new values. V8 optimises a spec much better if it is built only once. This
   * does not change which definitions are replaced.
   */
  readonly configure: (constants: Constants) => void;
  /** A state without values. */
  readonly blank: () => State;
  /** Copies a state. JavaScript runs fastest if all states have the same shape. */
  readonly copy: Functions["copy"];
  /**
   * Runs emit for each initial state. It is the same object each time, so copy it to keep it. Null
   * if the configuration names no behavior.
   */
  readonly init: Functions["init"] | null;
  /** Runs emit for each successor of `state`, in the object `next`. Null as for `init`. */
  readonly next: Functions["next"] | null;
  readonly invariants: readonly StatePredicate[];
  readonly initialProperties: readonly StatePredicate[];
  readonly stepProperties: readonly StepPredicate[];
  /** Absent if all properties are about states and steps. */
  readonly liveness?: () => Liveness;
  readonly constraints: readonly StatePredicate[];
  readonly actionConstraints: readonly StepPredicate[];
  readonly symmetry: (() => Value) | null;
  readonly view: Functions["view"] | null;
  /** The variables of the view, if it is nothing but tuples of them. */
  readonly viewed?: readonly string[];
  readonly checkDeadlock: boolean;
  readonly assumptions: readonly (() => boolean)[];
  readonly operators: Readonly<Record<string, Operator>>;
  readonly conjuncts: readonly Conjunct[];
  /** The definitions that are the actions of the next-state relation. */
  readonly actions: readonly string[];
  /** Present if its steps have labels: see ../compiler/inner-actions.ts. */
  readonly inner?: {
    readonly labels: readonly string[];
    /** The definitions that some steps call without a label. */
    readonly helpers: readonly string[];
  };
  /**
   * The locations of the actions, and of what the configuration names: "module M, line L, column
   * C".
   */
  readonly places: Readonly<Record<string, string>>;
}

/** Definitions that the caller of the spec supplies. */
export type Foreign = Readonly<Record<string, (...operands: Value[]) => Value>>;

/** Values for the constants of a spec, by name. */
export type Constants = ReadonlyMap<string, Value>;

/** The value of a constant; throws where it was given none. */
export function constant(constants: Constants, name: string): Value {
  const value = constants.get(name);
  if (value === undefined) {
    throw new EvaluationError(`The constant parameter ${name} is not assigned a value.`, {
      reason: { code: "unassignedConstant", name },
    });
  }
  return value;
}

/** A definition that the caller of the spec supplies. Throws if it is missing. */
export function foreign(given: Foreign, name: string): (...operands: Value[]) => Value {
  const definition = given[name];
  if (definition === undefined) throw new EvaluationError(`${name} is not supplied.`);
  return definition;
}

/**
 * The key in `constants` whose value lists, with spaces, the definitions that are replaced by their
 * alternatives.
 */
export const ALTERNATIVE = "(alternative)";

/** Whether the definition of this name is replaced by its alternative. */
export function isReplaced(constants: Constants, name: string): boolean {
  const names = constants.get(ALTERNATIVE);
  return typeof names === "string" && names.split(" ").includes(name);
}

/** How a compiled spec differs from the one that was proved. Both lists are empty if it does not. */
export interface SpecEdits {
  /** Each new, changed or removed definition, with its place. */
  readonly edited: readonly string[];
  /** A sentence for each part of the spec that a copy or a check of traces ignores. */
  readonly ignored: readonly string[];
}
