/** Compiles guards. A false guard is reported with its location and its values. */
import { type SourceLocation, showLocation } from "../engine/errors.ts";
import type { Conjunct } from "../engine/spec.ts";
import { indent } from "./output.ts";
import { isAtomic } from "./rigidity.ts";
import type { Context } from "./scope.ts";
import { type Application, type Argument, isExpression } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** Gives the text of the formula that starts at a location. */
export type TextAt = (place: SourceLocation) => string;

/**
 * Writes the statements that run once a formula is true: the rest of the action. Each call compiles
 * that rest again, so code that needs the text twice calls it once and keeps the text.
 */
export type Then = () => string;

/** What is reported about a false guard. */
interface Reported extends Pick<Conjunct, "comparison" | "operands"> {
  /** In JavaScript. */
  readonly values: readonly string[];
}

export class Conjuncts {
  readonly #writer: ExpressionWriter;
  /** All conjuncts that were numbered, in order. */
  readonly list: Conjunct[] = [];
  readonly #textAt: TextAt | undefined;

  constructor(writer: ExpressionWriter, textAt: TextAt | undefined) {
    this.#writer = writer;
    this.#textAt = textAt;
  }

  /**
   * Statements that run `then` if the formula is true. If it is false they report it, and run
   * `then` only if the guard is waived.
   *
   * @param truth JavaScript that tests the formula
   */
  guard(
    expression: Argument,
    context: Context,
    then: Then,
    truth = this.#writer.truth(expression, context),
  ): string {
    // Only a search runs cached code, and it reports no guards.
    if (this.#writer.sites !== null) return `if (${truth}) {\n${indent(then())}\n}`;
    const { values, ...reported } = this.#reported(expression, context);
    const number = this.register(expression, this.#nameOf(expression), "guard", reported);
    const isWaived = `R.failedConjuncts.isOn && R.failedConjuncts.guard(${[number, ...values].join(", ")})`;
    return `if ((${truth}) || (${isWaived})) {\n${indent(then())}\n}`;
  }

  /** The values on both sides of a comparison, or of the parameters that an operator is applied to. */
  #reported(expression: Argument, context: Context): Reported {
    if (expression.kind !== "apply") return { values: [] };
    const comparison = this.#writer.analysis.comparisonOf(expression);
    if (comparison === null) return this.#reportedParameters(expression, context);
    const values = expression.operands
      .filter(isExpression)
      .map((operand) => this.#writer.value(operand, context).js);
    return { values, comparison };
  }

  /** The operands' names and values, if all of them are parameters that are already evaluated. */
  #reportedParameters({ operands }: Application, context: Context): Reported {
    const { analysis } = this.#writer;
    const parameters = operands.flatMap((operand) => {
      if (operand.kind !== "apply" || operand.operator.kind !== "parameter") return [];
      const parameter = analysis.spec.parameters.get(operand.operator.id);
      // A report must not fail where the guard did not. So it has only operands that cannot fail.
      if (parameter === undefined || !isAtomic(analysis, operand, context)) return [];
      return [{ name: parameter.name, value: this.#writer.value(operand, context).js }];
    });
    if (operands.length === 0 || parameters.length < operands.length) return { values: [] };
    return {
      values: parameters.map(({ value }) => value),
      operands: parameters.map(({ name }) => name),
    };
  }

  /** The name of the spec's definition that a guard applies. Empty for any other guard. */
  #nameOf(expression: Argument): string {
    if (expression.kind !== "apply" || expression.operator.kind !== "definition") return "";
    const definition = this.#writer.analysis.definition(expression.operator.id);
    return this.#writer.analysis.isStandard(definition) ? "" : definition.name;
  }

  /** Adds a conjunct to the list, and returns the number by which it is reported. */
  register(
    at: Argument,
    name: string,
    kind: Conjunct["kind"],
    reported: Pick<Conjunct, "comparison" | "operands"> = {},
  ): number {
    const text = this.#textAt === undefined ? {} : { text: this.#textAt(at.place) };
    this.list.push({ place: showLocation(at.place), name, kind, ...text, ...reported });
    return this.list.length - 1;
  }
}
