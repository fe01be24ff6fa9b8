/** The expressions that a model uses. Unlike the compiler, this takes any TLA+. */
import type { Configuration } from "../../compiler/configuration.ts";
import { builtinOperator, formOf, standardOperator } from "../../compiler/operators.ts";
import { type Argument, definitionsByName, parts, type SpecTree } from "../../compiler/tree.ts";

/** Follows the definitions of a spec, and the overrides of its configuration. */
export class ModelFormulas {
  readonly #spec: SpecTree;
  readonly #configuration: Configuration;
  readonly #byName: ReturnType<typeof definitionsByName>;

  constructor(spec: SpecTree, configuration: Configuration) {
    this.#spec = spec;
    this.#configuration = configuration;
    this.#byName = definitionsByName(spec);
  }

  /** The assumptions, and all formulas that the configuration names. */
  listRoots(properties = this.#configuration.properties): readonly Argument[] {
    const { specification, init, next, view, symmetry, postcondition } = this.#configuration;
    const { invariants, constraints, actionConstraints } = this.#configuration;
    const single = [specification, init, next, view, symmetry, postcondition];
    const names = [single, invariants, properties, constraints, actionConstraints].flat();
    return [
      ...this.#spec.assumptions,
      ...names.flatMap((name) => (name === null ? [] : this.lookUp(name))),
    ];
  }

  /** The body of a definition of the root module, and what the configuration replaces it with. */
  lookUp(name: string): readonly Argument[] {
    const own = this.#byName.get(name);
    return [...(own ? [own.body] : []), ...this.#findOverrides(name)];
  }

  /** These expressions and all that they use. It does not look into one for which `skips` is true. */
  reach(roots: readonly Argument[], skips = (_: Argument) => false): readonly Argument[] {
    const found = new Set(roots);
    // The loop also visits the expressions that it adds.
    for (const each of found) {
      if (skips(each)) continue;
      for (const part of [...parts(each), ...this.#findBodies(each)]) found.add(part);
      if (each.kind === "instantiated")
        for (const { argument } of each.substitutions) found.add(argument);
    }
    return [...found];
  }

  /** SANY's name of an expression's operator, without the instance. Empty if it has none. */
  nameOperator(each: Argument): string {
    if (!("operator" in each)) return "";
    const { operator } = each;
    if (operator.kind === "builtin") return operator.name;
    const named =
      this.#spec.definitions.get(operator.id) ?? this.#spec.declarations.get(operator.id);
    return named?.name.replace(/^(\w+!)+/, "") ?? "";
  }

  /** Whether it uses a temporal operator, or something that the tree does not show. */
  mayBeTemporal(formula: Argument): boolean {
    return this.reach([formula]).some((each) =>
      "operator" in each && each.operator.kind === "builtin"
        ? builtinOperator(each.operator.name).isTemporal
        : each.kind === "unsupported",
    );
  }

  /** The properties that are not conjunctions of `P`, `[]P` and `[][A]_v`. TLC checks them as liveness. */
  listLiveness(): readonly string[] {
    const isSafety = (each: Argument, path: readonly Argument[]): boolean => {
      if (!this.mayBeTemporal(each)) return true;
      const areSafety = (all: readonly Argument[]) =>
        !path.includes(each) && all.every((part) => isSafety(part, [...path, each]));
      if (each.kind !== "apply") return each.kind === "instantiated" && areSafety([each.body]);
      if (formOf(each) === "and") return areSafety(each.operands);
      if (formOf(each) === "always") return !each.operands.some((part) => this.mayBeTemporal(part));
      return each.operands.length === 0 && areSafety(this.#findBodies(each));
    };
    return this.#configuration.properties.filter((name) => {
      const bodies = this.lookUp(name);
      return bodies.length === 0 || !bodies.every((body) => isSafety(body, []));
    });
  }

  /** What an expression's operator may stand for. No engine reads the body of a standard one. */
  #findBodies(each: Argument): readonly Argument[] {
    if (!("operator" in each) || each.operator.kind === "builtin") return [];
    const definition = this.#spec.definitions.get(each.operator.id);
    const own = definition && standardOperator(definition) === null ? [definition.body] : [];
    return [...own, ...this.#findOverrides(this.nameOperator(each))];
  }

  #findOverrides(replaced: string): readonly Argument[] {
    return this.#configuration.overrides
      .filter(({ name }) => name === replaced)
      .flatMap(({ target }) => this.#byName.get(target)?.body ?? []);
  }
}
