/** SANY's tree as the prover reads it: what a name stands for, and which operator is applied. */
import type { Theorem } from "../../tla/compiler/read.ts";
import {
  type Argument,
  type Declaration,
  type Definition,
  definitionsByName,
  type Id,
  type SpecTree,
  sourceOf,
} from "../../tla/compiler/tree.ts";
import {
  type ErrorFacts,
  RefusedError,
  type SourceLocation,
  showLocation,
} from "../../tla/engine/errors.ts";
import { type ModuleText, STANDARD_MODULES } from "../../tla/setup/read-modules.ts";
import { openLocations } from "./open-locations.ts";
import { Uncovered, uncovered } from "./terms.ts";
import type { Value } from "./values.ts";

/** The id of a name in SANY's tree, or the `@` of an EXCEPT: see `atIn` in translator.ts. */
export type Name = Id | "@" | "@'";

/**
 * An expression together with the bindings of its names. An argument is bound by name, as in TLA+.
 */
export interface ScopedExpr {
  readonly node: Argument;
  /**
   * A parameter, or a name that an INSTANCE replaces, stands for an expression, which has a `node`.
   * A bound variable and `@` stand for a value, which has a `kind`.
   */
  readonly names: ReadonlyMap<Name, ScopedExpr | Value>;
  /** The definition whose body it is. */
  readonly of?: Definition;
}

/** Throws for an invalid or unsupported part of a proof or a spec. */
export function invalid(problem: string, place: SourceLocation, facts?: ErrorFacts): never {
  throw new RefusedError(`${problem} (${showLocation(place)}).`, { ...facts, place });
}

/** Runs a translation, and reports an unsupported construct with this location. */
export function withLocation<T>(place: SourceLocation, run: () => T): T {
  openLocations.push(place);
  try {
    return run();
  } catch (error) {
    if (error instanceof Uncovered)
      invalid(`The prover does not cover ${error.message}`, place, error.facts);
    throw error;
  } finally {
    openLocations.pop();
  }
}

/** Whether it is in a module of the proof, and not of the spec. */
export function isInProof({ place }: { readonly place: SourceLocation }): boolean {
  return /(Proof|Lemmas)$/.test(place.module);
}

/** The operands of an application. */
export function operands({ node, names }: ScopedExpr): ScopedExpr[] {
  return node.kind === "apply" ? node.operands.map((each) => ({ node: each, names })) : [];
}

/** One operand, from 0. */
export function operand(expr: ScopedExpr, position: number): ScopedExpr {
  return operands(expr)[position] ?? uncovered("an operator without its operand");
}

/** The variables that a quantifier binds, each with its set. */
export function binders({ node, names }: ScopedExpr): { id: Id; domain: ScopedExpr }[] {
  return (node.kind === "apply" ? node.bounds : []).flatMap(({ parameters, domain, isTuple }) => {
    if (isTuple || domain === null) return uncovered("a bound tuple, or a variable without a set");
    return parameters.map((id) => ({ id, domain: { node: domain, names } }));
  });
}

/** The expression with a value for a bound variable. */
export function bind({ node, names }: ScopedExpr, id: Name, value: Value): ScopedExpr {
  return { node, names: new Map(names).set(id, value) };
}

/** The body of a definition, applied to arguments. A LET sees the names around it, except `@`. */
export function bodyOf(
  of: Definition,
  args: readonly ScopedExpr[] = [],
  around?: ScopedExpr,
): ScopedExpr {
  if (of.isRecursive) invalid(`The prover does not cover the recursion of ${of.name}`, of.place);
  if (of.parameters.length !== args.length) {
    invalid(`${of.name} must have ${args.length} parameters`, of.place);
  }
  const names = new Map(around?.names);
  // `around` is the place of the call. Its `@` may belong to another EXCEPT than the definition's.
  names.delete("@");
  names.delete("@'");
  for (const [index, id] of of.parameters.entries()) names.set(id, args[index] as ScopedExpr);
  return { node: of.body, names, of };
}

/** A proof module as SANY read it. */
export interface ProofTree extends SpecTree {
  readonly theorems: readonly Theorem[];
  /** The texts that SANY got, by name. */
  readonly modules: ReadonlyMap<string, ModuleText>;
}

/** A proof module with all that it extends. */
export class Syntax {
  readonly tree: ProofTree;
  readonly byName: ReadonlyMap<string, Definition>;
  readonly #replacements = new Map<Id, Definition>();

  /** XInstead replaces X of a proof module. With `forgotten`, ForgottenX also replaces that rule X. */
  constructor(tree: ProofTree, forgotten?: string) {
    this.tree = tree;
    this.byName = definitionsByName(tree);
    for (const [name, instead] of this.byName) {
      if (!isInProof(instead) || !name.endsWith("Instead")) continue;
      const replaced = this.byName.get(name.slice(0, -"Instead".length));
      if (replaced === undefined || !isInProof(replaced)) {
        invalid(`${name} must replace a definition of a proof module`, instead.place);
      }
      this.#replacements.set(replaced.id, instead);
    }
    if (forgotten === undefined) return;
    this.#replacements.set(this.definition(forgotten).id, this.definition(`Forgotten${forgotten}`));
  }

  /** The definition of a name, or the one that replaces it. */
  definition(name: string): Definition {
    const found = this.byName.get(name);
    if (found !== undefined) return this.#replacements.get(found.id) ?? found;
    throw new RefusedError(
      `${this.tree.rootModule}.tla must define ${name}: see docs/change-the-spec.md.`,
    );
  }

  /** The definition that the expression names. */
  named({ node }: ScopedExpr): Definition | undefined {
    if (node.kind !== "apply" || node.operator.kind !== "definition") return undefined;
    return this.tree.definitions.get(node.operator.id);
  }

  /** The constant or variable that the expression stands for. */
  declared(expr: ScopedExpr): Declaration | undefined {
    const { node } = this.resolved(expr);
    if (node.kind !== "apply" || node.operator.kind !== "declaration") return undefined;
    return this.tree.declarations.get(node.operator.id);
  }

  /** The name of the built-in or standard operator that the expression applies. */
  operator(expr: ScopedExpr): string | undefined {
    const { node } = expr;
    if (node.kind === "apply" && node.operator.kind === "builtin") {
      return JUNCTIONS[node.operator.name] ?? node.operator.name;
    }
    const definition = this.named(expr);
    if (definition === undefined) return undefined;
    // An INSTANCE gives a definition a new location, but its body keeps the original one.
    const isStandard = STANDARD_MODULES.has(sourceOf(definition.body).place.module);
    return isStandard ? definition.name.replace(/^.*!/, "") : undefined;
  }

  /**
   * Replaces a LET, an INSTANCE, a parameter or a defined name by what it stands for, one level deep.
   *
   * @returns undefined if there is nothing to replace: for a literal, a built-in or standard
   * operator, a variable or constant, and a name that is bound to a value
   */
  unfold(expr: ScopedExpr): ScopedExpr | undefined {
    const { node, names } = expr;
    // The definitions of the LET need no binding: `named` finds them by their ids.
    if (node.kind === "let") return { node: node.body, names };
    if (node.kind === "instantiated") {
      // Each substitute keeps the outer `names`, so that `WITH a <- b, b <- a` swaps the two.
      const inner = new Map(names);
      for (const each of node.substitutions)
        inner.set(each.declaration, { node: each.argument, names });
      return { ...expr, node: node.body, names: inner };
    }
    if (node.kind !== "apply" || node.operator.kind === "builtin") return undefined;
    const definition = this.named(expr);
    // A parameter, a bound variable or a declaration.
    if (definition === undefined) return boundArgument(names.get(node.operator.id));
    const isStandard = this.operator(expr) !== undefined;
    if (isStandard) return undefined;
    const replacement = this.#replacements.get(definition.id);
    return bodyOf(replacement ?? definition, operands(expr), expr);
  }

  /** Unfolds an expression until its top is an operator, a declared name or a literal. */
  resolved(expr: ScopedExpr): ScopedExpr {
    const inner = this.unfold(expr);
    return inner === undefined ? expr : this.resolved(inner);
  }

  /** The name of a bound variable. */
  boundName(id: Id): string {
    return this.tree.parameters.get(id)?.name ?? "";
  }

  /** Whether the expression is inside an instantiated module. */
  isInstantiated({ names }: ScopedExpr): boolean {
    return names.keys().some((id) => typeof id === "number" && this.tree.declarations.has(id));
  }

  /**
   * Whether both resolve to the same node of the tree, with the same bindings. True means that they
   * are the same formula. False proves nothing: two equal texts are different nodes.
   */
  isSame(one: ScopedExpr, other: ScopedExpr): boolean {
    const [a, b] = [this.resolved(one), this.resolved(other)];
    if (a.node !== b.node || a.names.size !== b.names.size) return false;
    return [...a.names].every(([name, inOne]) => {
      // Two values must be the same object. An argument is a new object at each call, so two of
      // them are compared by `isSame`.
      const inOther = b.names.get(name);
      return (
        inOne === inOther ||
        (inOther !== undefined &&
          "node" in inOne &&
          "node" in inOther &&
          this.isSame(inOne, inOther))
      );
    });
  }

  /**
   * The operands of the expression, if it stands for an application of this operator. Otherwise the
   * list is empty, also for `undefined`. So calls can be nested, with one test at the end.
   */
  match(operator: string, expr: ScopedExpr | undefined): ScopedExpr[] {
    const top = expr && this.resolved(expr);
    return top !== undefined && this.operator(top) === operator ? operands(top) : [];
  }

  /**
   * The variables of a subscript such as `<<x, y>>`, or of the whole spec. Ghosts are left out. So is
   * a part such as `x + y`, which can stay the same while its variables change.
   */
  variablesOf(subscript?: ScopedExpr): string[] {
    const declared =
      subscript === undefined
        ? this.tree.rootDeclarations.map((id) => this.tree.declarations.get(id))
        : this.flattened("$Tuple", subscript).map((each) => this.declared(each));
    return declared.flatMap((each) =>
      each?.kind === "variable" && !isInProof(each) ? [each.name] : [],
    );
  }

  /** The operands of nested applications of one operator, such as the conjuncts of a formula. */
  flattened(operator: string, expr: ScopedExpr): ScopedExpr[] {
    const top = this.resolved(expr);
    if (this.operator(top) !== operator) return [expr];
    return operands(top).flatMap((each) => this.flattened(operator, each));
  }
}

/** The argument that a parameter or a substituted declaration is bound to. Undefined for a value. */
function boundArgument(binding: ScopedExpr | Value | undefined): ScopedExpr | undefined {
  if (binding === undefined || !("node" in binding)) return undefined;
  if (binding.node.kind === "operator") {
    invalid("The prover does not cover an operator as an argument", binding.node.place);
  }
  return binding;
}

const JUNCTIONS: Readonly<Record<string, string>> = { $ConjList: "\\land", $DisjList: "\\lor" };
