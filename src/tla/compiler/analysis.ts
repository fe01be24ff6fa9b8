/** Everything that is known of a spec before code is generated for it. */
import { Definitions } from "./definitions.ts";
import { Evaluation } from "./evaluation.ts";
import { builtinOperator, formOf, type StaticType, standardOperator } from "./operators.ts";
import { Primes } from "./primes.ts";
import { StateReads } from "./reads.ts";
import type { Application, Argument, Id } from "./tree.ts";

/** Where to look for branches: only in a formula's own text, or also in what an INSTANCE substitutes. */
export type Reach = "text" | "substitutions";

export class Analysis extends Definitions {
  readonly primes = new Primes(this);
  readonly reads = new StateReads(this, this.primes);
  readonly evaluation = new Evaluation(this);

  constructor(...definitions: ConstructorParameters<typeof Definitions>) {
    super(...definitions);
    this.primes.followOperators();
  }

  /**
   * Whether a formula has branches that TLC tries one by one to generate states: see actions.ts.
   *
   * @param seen the definitions and declarations that are being visited, at which a recursion stops
   */
  hasBranches(
    expression: Argument,
    seen: ReadonlySet<Id> = new Set(),
    reach: Reach = "substitutions",
  ): boolean {
    if (expression.kind === "let" || expression.kind === "instantiated")
      return this.hasBranches(expression.body, seen, reach);
    if (expression.kind !== "apply") return false;
    const { operator, operands } = expression;
    switch (operator.kind) {
      // Its argument is not known here, and may have branches.
      case "parameter":
        return true;
      // An INSTANCE may replace it by a formula. Which instance this is, is not known here.
      case "declaration":
        return (
          reach === "substitutions" &&
          !seen.has(operator.id) &&
          this.substitutesOf(operator.id).some((each) =>
            this.hasBranches(each, new Set([...seen, operator.id])),
          )
        );
      case "definition": {
        const definition = this.definition(operator.id);
        if (seen.has(operator.id) || this.isStandard(definition)) return false;
        return this.hasBranches(definition.body, new Set([...seen, operator.id]), reach);
      }
      case "builtin": {
        const { branches } = builtinOperator(operator.name);
        if (branches === null || branches === "always") return branches !== null;
        // The operator does not branch itself, but TLC splits these operands, such as IF's arms.
        return operands
          .slice(...branches)
          .some((operand) => this.hasBranches(operand, seen, reach));
      }
    }
  }

  /**
   * Whether the parameter `id` may be used as a formula that TLC splits, and not only as a value.
   * In doubt it is true, which at worst makes the model unsupported.
   *
   * @param seen the pairs of a definition and a parameter that are being visited
   */
  isUsedAsFormula(id: Id, expression: Argument, seen: ReadonlySet<string> = new Set()): boolean {
    if (expression.kind === "let") return this.isUsedAsFormula(id, expression.body, seen);
    if (expression.kind !== "apply") return this.parametersIn(expression).includes(id);
    const { operator, operands } = expression;
    const isUsedInAny = (all: readonly Argument[]) =>
      all.some((each) => this.isUsedAsFormula(id, each, seen));
    if (operator.kind === "builtin") {
      // The arms of a CASE are pairs, and TLC splits them too.
      const isArm = operator.name === "$Pair";
      return (isArm || builtinOperator(operator.name).branches !== null) && isUsedInAny(operands);
    }
    // This is the parameter itself, or an operator whose body is not followed.
    if (operator.kind !== "definition") return operator.id === id || isUsedInAny(operands);
    const definition = this.definition(operator.id);
    if (this.isStandard(definition)) return false;
    const isInBody = (each: Id): boolean => {
      // A recursion that only passes a parameter on adds no use of it.
      const key = `${operator.id}/${each}`;
      return !seen.has(key) && this.isUsedAsFormula(each, definition.body, new Set([...seen, key]));
    };
    return (
      // A definition of a LET sees the parameter itself.
      (this.parametersIn(expression).includes(id) && isInBody(id)) ||
      definition.parameters.some(
        (each, i) => isUsedInAny(operands.slice(i, i + 1)) && isInBody(each),
      )
    );
  }

  /** The operator of a comparison, such as `=`. Null for any other formula. */
  comparisonOf({ operator, operands }: Application): string | null {
    if (operator.kind === "builtin")
      return builtinOperator(operator.name).isComparison ? operator.name : null;
    if (operator.kind !== "definition" || operands.length !== 2) return null;
    const definition = this.definition(operator.id);
    return standardOperator(definition)?.type === "boolean" ? definition.name : null;
  }

  /** "boolean" or "number" if the expression always has that type, and otherwise "unknown". */
  typeOf(expression: Argument, seen: ReadonlySet<Id> = new Set()): StaticType {
    if (expression.kind === "number") return "number";
    if (expression.kind === "let") return this.typeOf(expression.body, seen);
    if (expression.kind !== "apply") return "unknown";
    const { operator, operands } = expression;
    if (formOf(expression) === "if") {
      const [then, otherwise] = operands.slice(1).map((operand) => this.typeOf(operand, seen));
      return then === otherwise && then !== undefined ? then : "unknown";
    }
    if (operator.kind === "builtin") return builtinOperator(operator.name).type;
    // "unknown" is always safe. `seen` has the definitions being visited, so a recursion ends here.
    if (operator.kind !== "definition" || seen.has(operator.id)) return "unknown";
    // The configuration gives its value, which may have another type than its body.
    if (this.isConstant(operator.id)) return "unknown";
    const definition = this.definition(operator.id);
    return (
      standardOperator(definition)?.type ??
      this.typeOf(definition.body, new Set([...seen, operator.id]))
    );
  }
}
