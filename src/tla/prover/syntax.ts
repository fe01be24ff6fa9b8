/** SANY's tree as the prover reads it: what a name stands for, and which operator is applied. */
import { standardOperator } from "../compiler/operators.ts";
import type { Theorem } from "../compiler/read.ts";
import {
  type Argument,
  type Declaration,
  type Definition,
  definitionsByName,
  type Id,
  type SpecTree,
} from "../compiler/tree.ts";
import { RefusedError, type SourceLocation, showLocation } from "../engine/errors.ts";
import { Uncovered, uncovered } from "./terms.ts";
import type { Value } from "./values.ts";

export type Name = Id | "@" | "@'";

/** An expression, with what its names stand for. An argument is a phrase too, as in TLA+. */
export interface Phrase {
  readonly e: Argument;
  readonly names: ReadonlyMap<Name, Phrase | Value>;
  /** The definition whose body it is. */
  readonly of?: Definition;
}

/** Throws for a fault in a proof or a spec. */
export function refuse(problem: string, place: SourceLocation): never {
  throw new RefusedError(`${problem} (${showLocation(place)}).`);
}

/** Runs a translation. What it does not cover is refused with this place. */
export function placed<T>(place: SourceLocation, run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof Uncovered) refuse(`The prover does not cover ${error.message}`, place);
    throw error;
  }
}

/** Whether it stands in a module of the proof, and not of the spec. */
export function isOfProof({ place }: { readonly place: SourceLocation }): boolean {
  return /(Proof|Lemmas)$/.test(place.module);
}

/** The operands of an application. */
export function operands({ e, names }: Phrase): Phrase[] {
  return e.kind === "apply" ? e.operands.map((each) => ({ e: each, names })) : [];
}

/** One of them, from 0. */
export function operand(phrase: Phrase, position: number): Phrase {
  return operands(phrase)[position] ?? uncovered("an operator without its operand");
}

/** The variables that a quantifier binds, each with its set. */
export function binders({ e, names }: Phrase): { id: Id; domain: Phrase }[] {
  return (e.kind === "apply" ? e.bounds : []).flatMap(({ parameters, domain, isTuple }) => {
    if (isTuple || domain === null) return uncovered("a bound tuple, or a variable without a set");
    return parameters.map((id) => ({ id, domain: { e: domain, names } }));
  });
}

/** The phrase where a bound variable has a value. */
export function bind({ e, names }: Phrase, id: Name, value: Value): Phrase {
  return { e, names: new Map(names).set(id, value) };
}

/** The body of a definition, applied to arguments. A LET sees the names around it, except `@`. */
export function bodyOf(of: Definition, args: readonly Phrase[] = [], around?: Phrase): Phrase {
  if (of.isRecursive) refuse(`The prover does not cover the recursion of ${of.name}`, of.place);
  if (of.parameters.length !== args.length) {
    refuse(`${of.name} must have ${args.length} parameters`, of.place);
  }
  const names = new Map(around?.names);
  names.delete("@");
  names.delete("@'");
  for (const [k, id] of of.parameters.entries()) names.set(id, args[k] as Phrase);
  return { e: of.body, names, of };
}

/** A proof module as SANY read it. */
export interface ProofTree extends SpecTree {
  readonly theorems: readonly Theorem[];
}

/** A proof module with all that it extends. */
export class Syntax {
  readonly tree: ProofTree;
  readonly byName: ReadonlyMap<string, Definition>;
  readonly #replacements = new Map<Id, Definition>();

  /** With `forgotten`, the rule X is replaced by ForgottenX. */
  constructor(tree: ProofTree, forgotten?: string) {
    this.tree = tree;
    this.byName = definitionsByName(tree);
    for (const [name, instead] of this.byName) {
      if (!isOfProof(instead) || !name.endsWith("Instead")) continue;
      const replaced = this.byName.get(name.slice(0, -"Instead".length));
      if (replaced === undefined || !isOfProof(replaced)) {
        refuse(`${name} must replace a definition of a proof module`, instead.place);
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
    throw new RefusedError(`${this.tree.rootModule}.tla must define ${name}: see docs/proof.md.`);
  }

  /** The definition that the phrase names. */
  named({ e }: Phrase): Definition | undefined {
    if (e.kind !== "apply" || e.operator.kind !== "definition") return undefined;
    return this.tree.definitions.get(e.operator.id);
  }

  /** The constant or variable that the phrase stands for. */
  declared(phrase: Phrase): Declaration | undefined {
    const { e } = this.resolved(phrase);
    if (e.kind !== "apply" || e.operator.kind !== "declaration") return undefined;
    return this.tree.declarations.get(e.operator.id);
  }

  /** The name of the built-in or standard operator that the phrase applies. */
  operator(phrase: Phrase): string | undefined {
    const { e } = phrase;
    if (e.kind === "apply" && e.operator.kind === "builtin") {
      return JUNCTIONS[e.operator.name] ?? e.operator.name;
    }
    const definition = this.named(phrase);
    if (definition === undefined) return undefined;
    // An INSTANCE gives a definition a new place, but its body stays where it is.
    const isStandard = standardOperator({ ...definition, place: definition.body.place }) !== null;
    return isStandard ? definition.name.replace(/^.*!/, "") : undefined;
  }

  /** What a LET, an INSTANCE, a parameter or a defined name stands for. */
  unfold(phrase: Phrase): Phrase | undefined {
    const { e, names } = phrase;
    if (e.kind === "let") return { e: e.body, names };
    if (e.kind === "instantiated") {
      const inner = new Map(names);
      for (const each of e.substitutions) inner.set(each.declaration, { e: each.argument, names });
      return { ...phrase, e: e.body, names: inner };
    }
    if (e.kind !== "apply" || e.operator.kind === "builtin") return undefined;
    const definition = this.named(phrase);
    if (definition === undefined) {
      const meant = names.get(e.operator.id);
      if (meant === undefined || !("e" in meant)) return undefined;
      if (meant.e.kind === "operator") {
        refuse("The prover does not cover an operator as an argument", meant.e.place);
      }
      return meant;
    }
    if (this.operator(phrase) !== undefined) return undefined;
    return bodyOf(this.#replacements.get(definition.id) ?? definition, operands(phrase), phrase);
  }

  /** The phrase, unfolded until an operator, a declared name or a literal stands at its top. */
  resolved(phrase: Phrase): Phrase {
    const inner = this.unfold(phrase);
    return inner === undefined ? phrase : this.resolved(inner);
  }

  /** The name of a bound variable. */
  boundName(id: Id): string {
    return this.tree.parameters.get(id)?.name ?? "";
  }

  /** Whether the phrase stands in a module that an INSTANCE has brought. */
  isInstantiated({ names }: Phrase): boolean {
    return [...names.keys()].some((id) => typeof id === "number" && this.tree.declarations.has(id));
  }

  /** Whether both stand for the same piece of text, with the same meaning of all its names. */
  isSame(one: Phrase, other: Phrase): boolean {
    const [a, b] = [this.resolved(one), this.resolved(other)];
    if (a.e !== b.e || a.names.size !== b.names.size) return false;
    return [...a.names].every(([name, x]) => {
      const y = b.names.get(name);
      return x === y || (y !== undefined && "e" in x && "e" in y && this.isSame(x, y));
    });
  }

  /** The operands of the phrase, if it stands for an application of this operator. */
  match(operator: string, phrase: Phrase | undefined): Phrase[] {
    const top = phrase && this.resolved(phrase);
    return top !== undefined && this.operator(top) === operator ? operands(top) : [];
  }

  /** The variables of a subscript such as `<<x, y>>`, or of the whole spec. */
  variablesOf(subscript?: Phrase): string[] {
    const declared =
      subscript === undefined
        ? this.tree.rootDeclarations.map((id) => this.tree.declarations.get(id))
        : this.flattened("$Tuple", subscript).map((each) => this.declared(each));
    return declared.flatMap((each) =>
      each?.kind === "variable" && !isOfProof(each) ? [each.name] : [],
    );
  }

  /** The operands of nested applications of one operator, such as the conjuncts of a formula. */
  flattened(operator: string, phrase: Phrase): Phrase[] {
    const top = this.resolved(phrase);
    if (this.operator(top) !== operator) return [phrase];
    return operands(top).flatMap((each) => this.flattened(operator, each));
  }
}

const JUNCTIONS: Readonly<Record<string, string>> = { $ConjList: "\\land", $DisjList: "\\lor" };
