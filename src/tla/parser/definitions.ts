/** Resolves the definitions of one module, or of one LET. */
import type { Definition, Expression, Id } from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { builtin, type Expressions } from "./expressions.ts";
import { mistake, unread } from "./mistake.ts";
import { type Meaning, type ModuleScope, plainArities, Scope } from "./names.ts";
import { isSymbol, nameOf } from "./references.ts";
import { partAt, partsOfType, type Syntax } from "./syntax.ts";

/** A declared name: `x`, `F(_, _)` or `_ + _`. */
export interface Declared {
  readonly name: string;
  readonly place: SourceLocation;
  readonly arity: number;
}

export function declared(node: Syntax): Declared {
  const named = node.parts.find(({ type }) => type !== "placeholder") ?? node;
  return { name: nameOf(named), place: node.place, arity: partsOfType(node, "placeholder").length };
}

/** What is left of `==`: the name and the parameters. */
export function headOf(node: Syntax): { name: string; parameters: readonly Declared[] } {
  // The last two parts are `==` and the body. In `a + b == …` the name is not the first part.
  const head = node.parts.slice(0, -2);
  const named = head.find(isSymbol) ?? partAt(node, 0);
  return { name: nameOf(named), parameters: head.filter((each) => each !== named).map(declared) };
}

/** Where a definition begins, and whether that is at the word LOCAL. */
export interface Start {
  readonly place: SourceLocation;
  readonly isLocal: boolean;
}

export class Definitions {
  /** All that were added, in order. */
  readonly ids: Id[] = [];
  readonly expressions: Expressions;
  readonly scope: Scope;
  readonly home: ModuleScope;
  /** What RECURSIVE has declared, and is not defined yet. */
  readonly #awaited = new Map<string, Declared & { readonly id: Id }>();
  /**
   * The current recursive group. All its members share this array in `recursiveGroups`, so each
   * also gets those that are declared later.
   */
  #group: Id[] = [];

  constructor(expressions: Expressions, scope: Scope, home: ModuleScope) {
    this.expressions = expressions;
    this.scope = scope;
    this.home = home;
  }

  /** Throws for what SANY does not allow between RECURSIVE and the definitions. */
  requireNoneAwaited(what: string, place: SourceLocation): void {
    if (this.#awaited.size > 0) unread(`${what} between RECURSIVE and its definitions`, place);
  }

  /** @throws MistakeError if RECURSIVE declared a name that was not defined */
  finish(): void {
    for (const { name, place } of this.#awaited.values())
      mistake(place, `RECURSIVE declares ${name}, but no definition of it follows.`);
  }

  /**
   * Declares the names of a RECURSIVE. Names that wait for their definitions at the same time form
   * one group.
   */
  declareRecursive(node: Syntax): void {
    const { tables } = this.expressions;
    if (this.#awaited.size === 0) this.#group = [];
    for (const each of node.parts.map(declared)) {
      const id = tables.newId();
      this.scope.add(this.#meaning(id, each, plainArities(each.arity), { isLocal: false }));
      this.#awaited.set(each.name, { ...each, id });
      this.#group.push(id);
      tables.recursiveGroups.set(id, this.#group);
    }
  }

  /** Binds the parameters of a definition in a new scope. */
  withParameters(list: readonly Declared[]): { inner: Scope; parameters: readonly Id[] } {
    const inner = new Scope(this.scope);
    const parameters = list.map(({ name, place, arity }) =>
      this.expressions.tables.bind(inner, name, place, arity),
    );
    return { inner, parameters };
  }

  /**
   * `Name(x, y) == e`. The name is added after the body is resolved, so only RECURSIVE lets a
   * definition use itself.
   */
  operator(node: Syntax, { place, isLocal }: Start): void {
    const { name, parameters: list } = headOf(node);
    const namesake = list.find((each) => each.name === name);
    if (namesake !== undefined)
      mistake(namesake.place, `${name} has a parameter of the same name.`, "Choose another name.");
    const arities = list.map(({ arity }) => arity);
    // Undefined unless a RECURSIVE has declared the name. It is then in the scope already, with its
    // id.
    const awaited = this.#awaited.get(name);
    if (awaited !== undefined && isLocal) unread("LOCAL after RECURSIVE", place);
    if (awaited !== undefined && arities.length !== awaited.arity) {
      const advice = "Give RECURSIVE one _ for each parameter.";
      mistake(place, `${name} has other parameters than RECURSIVE declares.`, advice);
    }
    // RECURSIVE cannot say which parameters are operators. SANY checks only the last one.
    if (awaited !== undefined && (arities.at(-1) ?? 0) > 0) {
      const message = `${name} is recursive, so its last parameter may not be an operator.`;
      mistake(place, message, "Put the recursion into a LET inside it.");
    }
    // This replaces the meaning from RECURSIVE, which took all parameters for values.
    if (awaited)
      this.scope.own.set(name, this.#meaning(awaited.id, awaited, arities, { isLocal: false }));
    const { inner, parameters } = this.withParameters(list);
    const body = this.expressions.of(partAt(node, -1), inner);
    const id = awaited?.id ?? this.expressions.tables.newId();
    const isRecursive = this.#awaited.delete(name);
    if (!isRecursive) this.scope.add(this.#meaning(id, { name, place }, arities, { isLocal }));
    this.record({ id, name, place, parameters, body, isRecursive });
  }

  /** `f[x \in S] == e`. In `e`, `f` is a bound variable. */
  function(node: Syntax, { place, isLocal }: Start): void {
    const { tables } = this.expressions;
    const name = nameOf(partAt(node, 0));
    if (this.#awaited.has(name)) unread("a function that RECURSIVE declares", place);
    const inner = new Scope(this.scope);
    const bounds = this.expressions.bounds(
      partsOfType(node, "quantifier_bound"),
      this.scope,
      inner,
    );
    const self = tables.bind(inner, name, place);
    const value = this.expressions.of(partAt(node, -1), inner);
    // As in SANY's tree, a function that uses its own name has it as a first bound without a set.
    const itself = { parameters: [self], isTuple: false, domain: null };
    const body: Expression = tables.usedParameters.has(self)
      ? builtin("$RecursiveFcnSpec", place, [value], [itself, ...bounds])
      : builtin("$NonRecursiveFcnSpec", place, [value], bounds);
    const id = tables.newId();
    this.scope.add(this.#meaning(id, { name, place }, [], { isLocal }));
    this.record({ id, name, place, parameters: [], body, isRecursive: false });
  }

  record(definition: Definition): void {
    this.expressions.tables.definitions.set(definition.id, definition);
    this.ids.push(definition.id);
  }

  #meaning(
    id: Id,
    { name, place }: Pick<Declared, "name" | "place">,
    arities: readonly number[],
    { isLocal }: { isLocal: boolean },
  ): Meaning {
    const operator = { kind: "definition", id } as const;
    return { kind: "operator", name, place, arities, operator, isLocal, home: this.home };
  }
}
