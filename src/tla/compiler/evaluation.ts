/**
 * Strictness analysis: which parameters an expression always evaluates, and how often. The operand
 * of a strict parameter is evaluated before the call. So a parameter that is wrongly called strict
 * can make the engine fail on an operand that TLC never evaluates.
 */
import type { Definitions } from "./definitions.ts";
import { builtinOperator, formOf } from "./operators.ts";
import {
  type Application,
  type Argument,
  type Definition,
  type Expression,
  type Id,
  parts,
} from "./tree.ts";

/** The count of a use that may repeat. Callers only ask whether there is more than one. */
const MANY = 2;

export class Evaluation {
  readonly #definitions: Definitions;
  readonly #strict = new Map<Id, ReadonlySet<Id>>();
  /** The definitions whose entry in `#strict` may still have too many parameters. */
  readonly #unsettled: Definition[] = [];

  constructor(definitions: Definitions) {
    this.#definitions = definitions;
  }

  /** The parameters of a definition that every evaluation of it evaluates. */
  strictParameters(id: Id): ReadonlySet<Id> {
    const definition = this.#definitions.definition(id);
    const known = this.#strict.get(definition.id);
    if (known !== undefined) return known;
    // A recursive call finds the stored set, and so does not visit the body again.
    const all = new Set(definition.parameters);
    this.#strict.set(definition.id, all);
    if (this.#definitions.isStandard(definition)) return all;
    this.#unsettled.push(definition);
    // An outer call is settling its own definition, and will settle this one with it.
    if (this.#unsettled.length > 1) return all;
    this.#settle();
    return this.strictParameters(id);
  }

  /**
   * Removes parameters from the unsettled definitions until nothing changes. They are settled
   * together, because in a recursion the result of each depends on the others.
   */
  #settle(): void {
    let hasChanged = true;
    while (hasChanged) {
      hasChanged = false;
      // The loop also visits the definitions that `evaluated` adds.
      for (const { id, body } of this.#unsettled) {
        const evaluated = this.evaluated(body);
        const before = this.#strict.get(id) as ReadonlySet<Id>;
        const strict = new Set([...before].filter((parameter) => evaluated.has(parameter)));
        this.#strict.set(id, strict);
        if (strict.size < before.size) hasChanged = true;
      }
    }
    this.#unsettled.length = 0;
  }

  /** The parameters and LET definitions that an expression always evaluates. */
  evaluated(expression: Argument): ReadonlySet<Id> {
    if (expression.kind === "let") return this.#evaluatedInLet(expression.body);
    return expression.kind === "apply" ? this.#evaluatedInApplication(expression) : new Set();
  }

  /** What the body evaluates, and what the definitions without parameters among that evaluate. */
  #evaluatedInLet(body: Expression): ReadonlySet<Id> {
    const found = new Set(this.evaluated(body));
    for (const id of [...found]) {
      const local = this.#definitions.spec.definitions.get(id);
      if (local === undefined || local.parameters.length > 0) continue;
      for (const each of this.evaluated(local.body)) found.add(each);
    }
    return found;
  }

  /**
   * `evaluated` for an operator with operands. In doubt an id is left out: it is then only
   * evaluated later.
   */
  #evaluatedInApplication(expression: Application): ReadonlySet<Id> {
    const { operator, operands, bounds } = expression;
    if (operator.kind === "declaration") return new Set();
    // An operator that is passed as a parameter may ignore its operands.
    if (operator.kind === "parameter") return new Set([operator.id]);
    if (operator.kind === "definition") {
      const { id, parameters } = this.#definitions.definition(operator.id);
      const strict = this.strictParameters(operator.id);
      const needed = operands.filter((_, i) => strict.has(parameters[i] as Id));
      return new Set([id, ...this.#evaluatedByAny(needed)]);
    }
    // The first set may be empty. Then the body is never evaluated.
    const domain = bounds[0]?.domain ?? null;
    if (domain !== null) return this.evaluated(domain);
    const [first, ...others] = operands;
    if (first === undefined) return new Set();
    switch (builtinOperator(operator.name).evaluates) {
      case "all":
        return this.#evaluatedByAny(operands);
      case "first":
        return this.evaluated(first);
      case "none":
        return new Set();
      case "some": {
        if (formOf(expression) === "if") return this.#evaluatedInIf(first, others);
        // The condition of a CASE's first arm.
        return this.#evaluatedByAny(parts(first).slice(0, 1));
      }
    }
  }

  /** The condition, and what both branches evaluate. */
  #evaluatedInIf(condition: Argument, branches: readonly Argument[]): ReadonlySet<Id> {
    const [then, otherwise] = branches.map((branch) => this.evaluated(branch));
    const inBoth = [...(then ?? [])].filter((id) => otherwise?.has(id));
    return new Set([...this.evaluated(condition), ...inBoth]);
  }

  #evaluatedByAny(operands: readonly Argument[]): ReadonlySet<Id> {
    return new Set(operands.flatMap((operand) => [...this.evaluated(operand)]));
  }

  /** How often a parameter is used. A use that may repeat, as in a quantifier, counts twice. */
  usesOf(id: Id, expression: Argument): number {
    if (expression.kind === "operator")
      return expression.operator.kind === "parameter" && expression.operator.id === id ? MANY : 0;
    if (expression.kind === "let") {
      // A definition without parameters is evaluated at most once.
      const inner = expression.definitions.map((each) => {
        const { parameters, body } = this.#definitions.definition(each);
        return (parameters.length === 0 ? 1 : MANY) * this.usesOf(id, body);
      });
      return this.usesOf(id, expression.body) + inner.reduce((sum, uses) => sum + uses, 0);
    }
    // A substitution may have the parameter, and the module may use that any number of times.
    if (expression.kind === "instantiated") return MANY;
    if (expression.kind !== "apply") return 0;
    const { operator, bounds } = expression;
    const direct = operator.kind === "parameter" && operator.id === id ? 1 : 0;
    const isUserDefined =
      operator.kind === "definition" &&
      !this.#definitions.isStandard(this.#definitions.definition(operator.id));
    // A quantifier repeats its body, and a definition may use its operand several times.
    const factor = bounds.length > 0 || isUserDefined ? MANY : 1;
    const inParts = parts(expression).reduce((sum, each) => sum + this.usesOf(id, each), 0);
    return direct + factor * inParts;
  }
}
