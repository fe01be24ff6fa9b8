/** What each name is bound to, at the point of the spec for which code is being generated. */
import type { Code } from "./code.ts";
import type {
  Argument,
  Declaration,
  Definition,
  Expression,
  Id,
  Instantiated,
  Operator,
} from "./tree.ts";

/** The substitutions for the declarations of an instantiated module. */
export interface InstanceScope {
  /** The same for two scopes with the same substitutions. */
  readonly key: string;
  /** Whether the substitutions depend on no parameter, so that functions can be shared. */
  readonly isGlobal: boolean;
  readonly substitutions: ReadonlyMap<
    Id,
    { readonly argument: Argument; readonly context: Context }
  >;
}

/** What a parameter or a definition of a LET stands for. See "Bindings" in ../README.md. */
export type Binding =
  /** JavaScript that gives the value. Unless it is atomic, it evaluates the value at its first use. */
  | { readonly kind: "value"; readonly value: Code }
  /** An argument that is passed by name. It is evaluated at each use, so it can be primed there. */
  | {
      readonly kind: "expression";
      readonly expression: Expression;
      readonly context: Context;
      /** Whether the body names it several times. TLC may then have its value from an earlier use. */
      readonly isReused?: boolean;
    }
  /** A tuple whose elements are atomic JavaScript expressions. */
  | { readonly kind: "tuple"; readonly parts: readonly Code[] }
  /**
   * A JavaScript function of values. For a LET's operator, `scope` is the context of its
   * definition.
   */
  | {
      readonly kind: "function";
      readonly code: string;
      readonly scope?: Context;
      /** The state that is being generated, if the function may read it: see `functionOfTarget`. */
      readonly target?: TargetState;
    }
  /** An operator by name. */
  | { readonly kind: "operator"; readonly operator: Operator; readonly context: Context }
  /** A definition of a LET, expanded where it is used. */
  | { readonly kind: "local"; readonly context: Context };

/** How variables are read, and what names are bound to. */
export interface Context {
  readonly bindings: ReadonlyMap<Id, Binding>;
  /** Null outside an INSTANCE, and in a definition that uses none of its substitutions. */
  readonly instance: InstanceScope | null;
  /** Whether this is under a prime: variables are read in the next state. */
  readonly isPrimed: boolean;
  /** What @ stands for. Null outside the new value of an EXCEPT. */
  readonly at: Code | null;
  /**
   * Whether `now` is being generated, so that a variable may have no value yet. That is so in an
   * initial predicate, and in a function that is called under a prime.
   */
  readonly isInitial: boolean;
  /** All instances that were entered on the way here, also those that `instance` leaves out. */
  readonly around: readonly InstanceScope[];
  /** The instances whose primed variables an ENABLED has bound: see enabled.ts. */
  readonly freed: readonly InstanceScope[];
}

export const TOP: Context = {
  bindings: new Map(),
  instance: null,
  isPrimed: false,
  at: null,
  isInitial: false,
  around: [],
  freed: [],
};

type TargetState = "now" | "after";

/** The JavaScript name of the state that a formula generates. */
export function targetState(context: Context): TargetState {
  return context.isInitial ? "now" : "after";
}

/**
 * The binding of an operator that may read the state that is being generated, but cannot be inlined.
 * `name` is a function from that state to the operator. So a call reads the same state as the code
 * around it, which may be a copy: see `assignedSoFar` in ../engine/logic.ts.
 */
export function functionOfTarget(name: string, context: Context): Binding {
  const target = targetState(context);
  return { kind: "function", code: `${name}(${target})`, target };
}

/** The context with more bindings. They hide older ones of the same ids. */
export function bind(context: Context, bindings: Iterable<readonly [Id, Binding]>): Context {
  return { ...context, bindings: new Map([...context.bindings, ...bindings]) };
}

/**
 * What a definition of a LET, or a LAMBDA, is bound to. Both see the names around them. Undefined
 * for a definition of a module.
 */
export function localOf({ name }: Definition, id: Id, context: Context): Binding | undefined {
  return name === "LAMBDA" ? { kind: "local", context } : context.bindings.get(id);
}

/** The context of a by-name argument when it is used in `user`. A prime there applies to it. */
export function usedIn(context: Context, user: Context): Context {
  return {
    ...context,
    isPrimed: context.isPrimed || user.isPrimed,
    isInitial: context.isInitial || user.isInitial,
    freed: user.freed,
  };
}

/** The context inside an instantiated definition. */
export function instantiate({ substitutions }: Instantiated, context: Context): Context {
  // The substitutions have their meaning in `context`. A shared function has neither the local
  // names nor the prime of that context, nor those of an INSTANCE around it.
  const isGlobal =
    context.bindings.size === 0 && context.instance?.isGlobal !== false && !context.isPrimed;
  // Without the locations, two instances with equal substitutions share their functions.
  const text = JSON.stringify(substitutions, (key, value) => (key === "place" ? undefined : value));
  const instance: InstanceScope = {
    key: `${context.instance?.key ?? ""}/${text}`,
    isGlobal,
    substitutions: new Map(
      substitutions.map(({ declaration, argument }) => [declaration, { argument, context }]),
    ),
  };
  return { ...context, instance, around: [...context.around, instance] };
}

/** The field of the next state for a primed variable that an ENABLED has bound. Null for anything else. */
export function findFreedField({ id, kind, name }: Declaration, context: Context): string | null {
  const { instance, freed, isPrimed } = context;
  if (!isPrimed || kind !== "variable" || !instance?.substitutions.has(id)) return null;
  return freed.includes(instance) ? `$${freed.indexOf(instance)}_${name}` : null;
}

/** A formula with the context in which its names have their meaning. */
export interface Formula {
  readonly expression: Argument;
  readonly context: Context;
}

/**
 * Resolves one level of indirection: a parameter to its by-name argument, a declaration to its
 * substitution, an instantiated definition to its body. Null for any other expression.
 */
export function substitutionOf(argument: Argument, context: Context): Formula | null {
  if (argument.kind === "instantiated")
    return { expression: argument.body, context: instantiate(argument, context) };
  // With operands, the name stands for an operator, and they would be lost here.
  if (argument.kind !== "apply" || argument.operands.length > 0) return null;
  const { operator } = argument;
  // In both cases below, the names keep the meaning that they have where the expression is written.
  // Only a prime, or being in an initial predicate, comes from this use.
  if (operator.kind === "declaration") {
    const substitution = context.instance?.substitutions.get(operator.id);
    if (substitution === undefined) return null;
    return { expression: substitution.argument, context: usedIn(substitution.context, context) };
  }
  const binding = operator.kind === "parameter" ? context.bindings.get(operator.id) : undefined;
  if (binding?.kind !== "expression") return null;
  return { expression: binding.expression, context: usedIn(binding.context, context) };
}
