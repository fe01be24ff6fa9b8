/**
 * Hoists values that depend only on constants, so that they are evaluated once for the whole
 * module.
 */
import { type Code, code } from "./code.ts";
import { builtinIn, builtinOperator, standardOperator } from "./operators.ts";
import type { Context } from "./scope.ts";
import type { Application, Argument } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** Whether a built-in operator's application is to be evaluated once for the whole module. */
export function shouldHoist(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): boolean {
  // Without operands it is a literal, which costs nothing.
  const isWorthIt = expression.operands.length > 0 && builtinIn(expression).isHoisted;
  return isWorthIt && isClosed(writer, expression, context);
}

/**
 * Whether an expression certainly has the same value everywhere. False is always safe: the expression
 * is then evaluated where it stands.
 */
function isClosed(writer: ExpressionWriter, expression: Argument, context: Context): boolean {
  if (expression.kind === "number" || expression.kind === "string") return true;
  if (expression.kind !== "apply") return false;
  const { operator, operands, bounds } = expression;
  if (!bounds.every(({ domain }) => domain !== null && isClosed(writer, domain, context)))
    return false;
  const { analysis } = writer;
  switch (operator.kind) {
    case "parameter":
      return false;
    case "declaration": {
      const isConstant = analysis.spec.declarations.get(operator.id)?.kind === "constant";
      // An INSTANCE may substitute another expression for the constant.
      return isConstant && context.instance === null && operands.length === 0;
    }
    case "builtin": {
      const { arity, isHoisted } = builtinOperator(operator.name);
      // Only a literal such as TRUE, or an operator that is hoisted itself. A prime is neither.
      if (arity !== 0 && !isHoisted) return false;
      return operands.every((operand) => isClosed(writer, operand, context));
    }
    case "definition": {
      // A definition of a LET may use the names around it.
      if (context.bindings.has(operator.id)) return false;
      const definition = analysis.definition(operator.id);
      // A standard set such as Nat, or the name of a literal. No other body is looked into.
      if (standardOperator(definition)?.isValue) return true;
      const { body } = definition;
      return body.kind === "number" || body.kind === "string";
    }
  }
}

/** The value of an expression as a constant of the module. It is evaluated at its first use. */
export function hoisted(
  { output }: ExpressionWriter,
  expression: Application,
  write: () => Code,
): Code {
  const key = JSON.stringify(expression, (field, value) => (field === "place" ? undefined : value));
  const name = output.shared(`closed:${key}`, "same", (chosen) =>
    output.memoizedFunction(chosen, write),
  );
  return code(`${name}()`, output.results.get(name));
}
