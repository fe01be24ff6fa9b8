/**
 * Looks up definitions with the configuration's overrides applied, and finds what they refer to.
 */
import { type BuiltinOperator, builtinOperator, standardOperator } from "./operators.ts";
import {
  type Argument,
  applied,
  type Definition,
  type Expression,
  type Id,
  parts,
  type SpecTree,
  subexpressions,
} from "./tree.ts";

interface References {
  readonly definitions: readonly Id[];
  readonly declarations: readonly Id[];
}

export class Definitions {
  readonly spec: SpecTree;
  /** The names of the spec's variables. */
  readonly variables: readonly string[];
  readonly #overrides: ReadonlyMap<Id, Id>;
  readonly #roots: ReadonlySet<Id>;
  readonly #constants: ReadonlySet<Id>;
  readonly #alternatives: ReadonlyMap<Id, Id>;
  readonly #declarations = new Map<Id, ReadonlySet<Id>>();
  readonly #primed = new Map<Argument, boolean>();
  readonly #parameters = new Map<Argument, readonly Id[]>();
  #substitutes: ReadonlyMap<Id, readonly Expression[]> | null = null;

  /**
   * @param constants the definitions that the configuration replaces by a value
   * @param alternatives the definitions that the caller of the spec may replace by others
   */
  constructor(
    spec: SpecTree,
    overrides: ReadonlyMap<Id, Id>,
    constants: ReadonlySet<Id>,
    alternatives: ReadonlyMap<Id, Id> = new Map(),
  ) {
    this.spec = spec;
    this.variables = spec.rootDeclarations
      .flatMap((id) => spec.declarations.get(id) ?? [])
      .flatMap(({ kind, name }) => (kind === "variable" ? [name] : []));
    this.#roots = new Set(spec.rootDefinitions);
    this.#alternatives = alternatives;
    this.#overrides = overrides;
    this.#constants = constants;
  }

  /** The definition with this id, or its override. An override has an `id` of its own. */
  definition(id: Id): Definition {
    const definition = this.spec.definitions.get(this.#overrides.get(id) ?? id);
    if (definition === undefined) throw new Error(`There is no definition ${id}.`);
    return definition;
  }

  /** The definition that may replace this one when the spec runs. */
  alternativeOf(definition: Definition): Definition | undefined {
    const id = this.#alternatives.get(definition.id);
    return id === undefined ? undefined : this.definition(id);
  }

  /** What any INSTANCE of the spec substitutes for a declaration. An operator gets no operands. */
  substitutesOf(id: Id): readonly Expression[] {
    this.#substitutes ??= substitutesIn(this.spec);
    return this.#substitutes.get(id) ?? [];
  }

  /** Whether a configuration replaces the definition by a value. */
  isConstant(id: Id): boolean {
    return this.#constants.has(id);
  }

  isStandard(definition: Definition): boolean {
    return standardOperator(definition) !== null;
  }

  /**
   * Whether an expression uses a matching built-in operator, directly or through definitions. It does
   * not look at the operand of ENABLED, whose primes are not about the step.
   */
  usesBuiltin(
    expression: Argument,
    matches: (operator: BuiltinOperator) => boolean,
    seen = new Set<Id>(),
  ): boolean {
    const isIn = (each: Argument) => this.usesBuiltin(each, matches, seen);
    const operator = "operator" in expression ? expression.operator : null;
    if (this.findTlcKey(expression) === "level") return matches(builtinOperator("$Level"));
    if (operator?.kind === "builtin") {
      const builtin = builtinOperator(operator.name);
      if (matches(builtin)) return true;
      if (builtin.form === "enabled") return false;
    }
    // It stays in `seen` after its visit. A definition with a match would have ended the search.
    if (operator?.kind === "definition" && !seen.has(operator.id)) {
      seen.add(operator.id);
      const definition = this.definition(operator.id);
      // The runtime or the configuration gives the meaning of these, so the body says nothing.
      const hasBody = !this.isStandard(definition) && !this.isConstant(operator.id);
      if (hasBody && isIn(definition.body)) return true;
    }
    if (
      expression.kind === "instantiated" &&
      expression.substitutions.some(({ argument }) => isIn(argument))
    )
      return true;
    return parts(expression).some(isIn);
  }

  /** The key of `TLCGet("key")`. Null for any other expression. */
  findTlcKey(expression: Argument): string | null {
    if (expression.kind !== "apply" || expression.operator.kind !== "definition") return null;
    const key = expression.operands[0];
    if (key?.kind !== "string") return null;
    return standardOperator(this.definition(expression.operator.id))?.runtime === "TLCGet"
      ? key.value
      : null;
  }

  /** Whether an expression has a prime, or an operator such as UNCHANGED, outside ENABLED. */
  hasPrime(expression: Argument): boolean {
    const isPrimed = this.#primed.getOrInsertComputed(expression, () =>
      this.usesBuiltin(expression, ({ spansStates, form }) => spansStates && form !== "enabled"),
    );
    return isPrimed;
  }

  /** The parameters that an expression uses, directly or through a LET or a LAMBDA. */
  parametersIn(expression: Argument): readonly Id[] {
    const found = this.#parameters.getOrInsertComputed(expression, () =>
      this.#findParameters(expression, new Set()),
    );
    return found;
  }

  #findParameters(expression: Argument, seen: Set<Id>): readonly Id[] {
    return subexpressions(expression).flatMap((each) => {
      if (each.kind !== "apply" && each.kind !== "operator") return [];
      const { operator } = each;
      if (operator.kind === "parameter") return [operator.id];
      // A definition of the root module cannot see the parameters around its call.
      if (operator.kind !== "definition" || this.#roots.has(operator.id) || seen.has(operator.id))
        return [];
      seen.add(operator.id);
      return this.#findParameters(this.definition(operator.id).body, seen);
    });
  }

  /** All definitions and declarations that an expression refers to, also as operator arguments. */
  referencesIn(expression: Expression): References {
    const definitions: Id[] = [];
    const declarations: Id[] = [];
    const visit = (each: Argument): void => {
      if (each.kind === "apply" || each.kind === "operator") {
        if (each.operator.kind === "definition") definitions.push(each.operator.id);
        if (each.operator.kind === "declaration") declarations.push(each.operator.id);
      }
      // The definitions of an INSTANCE are compiled only where they are used: see lets.ts.
      if (each.kind === "let")
        definitions.push(
          ...each.definitions.filter((id) => this.definition(id).body.kind !== "instantiated"),
        );
      if (each.kind === "instantiated") {
        for (const { argument } of each.substitutions) visit(argument);
        // The body's definitions mean something else outside the instance, so they are not listed.
        // Only the declarations that it does not replace are.
        const inner = this.referencesIn(each.body);
        const replaced = new Set(each.substitutions.map(({ declaration }) => declaration));
        for (const id of this.declarationsOf(inner)) if (!replaced.has(id)) declarations.push(id);
        return;
      }
      for (const part of parts(each)) visit(part);
    };
    visit(expression);
    return { definitions, declarations };
  }

  /** The declarations that these references depend on. */
  declarationsOf(references: References): Set<Id> {
    const all = new Set(references.declarations);
    for (const id of references.definitions)
      for (const each of this.declarationsIn(id)) all.add(each);
    return all;
  }

  /** The declarations that a definition depends on, directly or indirectly. */
  declarationsIn(id: Id): ReadonlySet<Id> {
    const known = this.#declarations.get(id);
    if (known !== undefined) return known;
    const reached = new Set([id]);
    const found = new Set<Id>();
    // The loop also visits the definitions that it adds.
    for (const each of reached) {
      const definition = this.definition(each);
      if (this.isStandard(definition) || this.isConstant(each)) continue;
      const named = this.referencesIn(definition.body);
      for (const declaration of named.declarations) found.add(declaration);
      for (const inner of named.definitions) reached.add(inner);
    }
    this.#declarations.set(id, found);
    return found;
  }
}

function substitutesIn({ definitions }: SpecTree): ReadonlyMap<Id, readonly Expression[]> {
  // All definitions of one instance repeat its substitutions, so their text removes the repeats.
  const found = new Map<Id, Map<string, Expression>>();
  for (const { body } of definitions.values()) {
    for (let each = body; each.kind === "instantiated"; each = each.body) {
      for (const { declaration, argument } of each.substitutions) {
        const substitute =
          argument.kind === "operator" ? applied(argument.operator, argument.place) : argument;
        const known = found.get(declaration) ?? new Map<string, Expression>();
        found.set(declaration, known.set(JSON.stringify(substitute), substitute));
      }
    }
  }
  return new Map([...found].map(([id, byText]) => [id, [...byText.values()]]));
}
