/**
 * If a function is applied directly, TLC evaluates it only at that argument. Any other use
 * evaluates the whole function. So `[i \in 0..2 |-> 6 \div i][1]` has a value, but the DOMAIN of
 * that function fails.
 */
import { type Code, code } from "./code.ts";
import { formOf } from "./operators.ts";
import { lazyFunction } from "./quantifiers.ts";
import type { Context } from "./scope.ts";
import { type Argument, type Id, sourceOf } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The value of an expression. For [x \in S |-> e], a function that is not evaluated yet. */
export function unevaluated(
  writer: ExpressionWriter,
  expression: Argument,
  context: Context,
): Code {
  if (expression.kind !== "apply" || formOf(expression) !== "function")
    return writer.value(expression, context);
  return lazyFunction(writer, expression, context);
}

/**
 * The value of a definition that is not applied to an argument. A lazy function is evaluated fully.
 */
export function evaluated(writer: ExpressionWriter, id: Id, value: Code, context: Context): Code {
  const form = formOf(sourceOf(writer.analysis.definition(id).body));
  const isLazy = form === "definedFunction" || (form === "function" && context.bindings.has(id));
  return isLazy ? code(`R.listed(${value.js})`, value.type) : value;
}
