/** Values that depend on constants only: evaluated once, for the whole module. */
import type { Code } from "./code.ts";
import { builtinIn, builtinOperator } from "./operators.ts";
import type { Context } from "./scope.ts";
import type { Application, Argument } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** Whether a built-in operator's application is to be evaluated once for the whole module. */
export function shouldHoist(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): boolean {
  const isLarge = expression.operands.length > 0 && builtinIn(expression).isHoisted;
  return isLarge && isClosed(writer, expression, context);
}

/** Whether an expression has the same value wherever it stands. */
function isClosed(writer: ExpressionWriter, expression: Argument, context: Context): boolean {
  if (expression.kind === "number" || expression.kind === "string") return true;
  if (expression.kind !== "apply" || expression.bounds.length > 0) return false;
  const { operator, operands } = expression;
  const { analysis } = writer;
  switch (operator.kind) {
    case "parameter":
      return false;
    case "declaration": {
      const isConstant = analysis.spec.declarations.get(operator.id)?.kind === "constant";
      return isConstant && context.instance === null && operands.length === 0;
    }
    case "builtin": {
      const { arity, isHoisted } = builtinOperator(operator.name);
      if (arity !== 0 && !isHoisted) return false;
      return operands.every((operand) => isClosed(writer, operand, context));
    }
    case "definition": {
      if (context.bindings.has(operator.id)) return false;
      const { body } = analysis.definition(operator.id);
      return body.kind === "number" || body.kind === "string";
    }
  }
}

/** The value of an expression as one of the whole module, evaluated when it is first needed. */
export function hoisted(
  writer: ExpressionWriter,
  expression: Application,
  write: () => Code,
): string {
  const key = JSON.stringify(expression, (field, value) => (field === "place" ? undefined : value));
  const name = writer.output.shared(`closed:${key}`, "same", (chosen) => {
    return `const ${chosen} = R.lazy(${writer.output.arrow([], () => write().js)});`;
  });
  return `${name}()`;
}
