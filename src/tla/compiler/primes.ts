/** Finds what is primed, directly or by a definition that it is passed to. */
import type { Definitions } from "./definitions.ts";
import { builtinIn, builtinOperator } from "./operators.ts";
import { type Argument, type Expression, type Id, parts } from "./tree.ts";

export class Primes {
  readonly #definitions: Definitions;
  readonly #primed = new Map<Id, ReadonlySet<Id>>();
  /** The parameters that some call binds to an operator which primes its operands. */
  readonly #priming = new Set<Id>();

  constructor(definitions: Definitions) {
    this.#definitions = definitions;
  }

  /**
   * Follows operators that prime their operands to the parameters that they are passed to. A
   * parameter may be passed on in turn, so this repeats until nothing is added. It must run before
   * the other methods are used.
   */
  followOperators(): void {
    // Each place in the spec where an operator is an operand, with the parameter that gets it.
    const passed: { readonly operand: Argument; readonly parameter: Id }[] = [];
    const visit = (each: Argument): void => {
      // `parts` leaves out the substitutions.
      if (each.kind === "instantiated")
        for (const { argument } of each.substitutions) visit(argument);
      for (const part of parts(each)) visit(part);
      if (each.kind !== "apply" || each.operator.kind !== "definition") return;
      const { parameters } = this.#definitions.definition(each.operator.id);
      for (const [i, operand] of each.operands.entries())
        if (operand.kind === "operator") passed.push({ operand, parameter: parameters[i] as Id });
    };
    for (const { body } of this.#definitions.spec.definitions.values()) visit(body);
    let before: number;
    do {
      before = this.#priming.size;
      for (const { operand, parameter } of passed)
        if (this.isPrimingOperator(operand)) this.#priming.add(parameter);
      // The cached results depend on `#priming`.
      this.#primed.clear();
    } while (this.#priming.size !== before);
  }

  /** Whether an operand is an operator that may prime what it is applied to: `LAMBDA v : v' = v`. */
  isPrimingOperator(operand: Argument): boolean {
    if (operand.kind !== "operator") return false;
    const { operator } = operand;
    if (operator.kind === "builtin") return builtinOperator(operator.name).spansStates;
    if (operator.kind !== "definition") return this.#priming.has(operator.id);
    const { id, parameters } = this.#definitions.definition(operator.id);
    return parameters.some((each) => this.parametersOf(id).has(each));
  }

  /**
   * The parameters of a definition that are primed, or are inside an operator such as UNCHANGED.
   */
  parametersOf(id: Id): ReadonlySet<Id> {
    const definition = this.#definitions.definition(id);
    const known = this.#primed.get(definition.id);
    if (known !== undefined) return known;
    const found = new Set<Id>();
    // The set is stored before it is filled, so that a recursive call finds it and ends.
    this.#primed.set(definition.id, found);
    return this.#definitions.isStandard(definition) ? found : this.within(definition.body, found);
  }

  /** The parameters and definitions that are primed in an expression. */
  within(expression: Expression, found = new Set<Id>()): ReadonlySet<Id> {
    // A primed definition may prime others in turn, so repeat until nothing is added.
    let before = -1;
    while (found.size !== before) {
      before = found.size;
      this.#collect(expression, { isPrimed: false }, found);
    }
    return found;
  }

  /**
   * Adds to `found` each parameter and definition that stands under a prime in the expression. It also
   * adds each parameter that may be a priming operator, because that too must be passed by name.
   */
  #collect(expression: Argument, { isPrimed }: { isPrimed: boolean }, found: Set<Id>): void {
    if (expression.kind === "apply" || expression.kind === "operator") {
      const { operator } = expression;
      if (operator.kind === "definition" && isPrimed) found.add(operator.id);
      if (operator.kind === "parameter" && (isPrimed || this.#priming.has(operator.id)))
        found.add(operator.id);
    }
    // A LAMBDA and the definitions of a LET see the parameters around them, so their bodies count.
    // Any other definition gets a parameter only as an operand: see `operandsOf` below.
    if (expression.kind === "operator" && expression.operator.kind === "definition") {
      const { name, body } = this.#definitions.definition(expression.operator.id);
      if (name === "LAMBDA") this.#collect(body, { isPrimed }, found);
    }
    if (expression.kind === "let") {
      for (const id of expression.definitions)
        this.#collect(
          this.#definitions.definition(id).body,
          // A primed use may be found only later in this pass. `within` then repeats the pass.
          { isPrimed: isPrimed || found.has(id) },
          found,
        );
    }
    if (expression.kind === "instantiated") {
      // A substituted expression may be used under a prime anywhere in the module.
      for (const { argument } of expression.substitutions)
        this.#collect(argument, { isPrimed: true }, found);
    }
    const arePartsPrimed = isPrimed || builtinIn(expression).spansStates;
    const primed = this.operandsOf(expression);
    for (const part of parts(expression))
      this.#collect(part, { isPrimed: arePartsPrimed || primed.includes(part) }, found);
  }

  /**
   * The operands of a call that its definition primes: `x` in `Add(x)`, with
   * `Add(v) == v' = v + 1`.
   */
  operandsOf(expression: Argument): readonly Argument[] {
    if (expression.kind !== "apply") return [];
    if (expression.operator.kind === "parameter")
      return this.#priming.has(expression.operator.id) ? expression.operands : [];
    if (expression.operator.kind !== "definition") return [];
    const { id, parameters } = this.#definitions.definition(expression.operator.id);
    const primed = this.parametersOf(id);
    return expression.operands.filter((_, i) => primed.has(parameters[i] as Id));
  }
}
