/** Helpers that match expressions by the names of their built-in operators. */
import type { Argument, Definition, Expression, Id, SpecTree } from "../compiler/tree.ts";
import { isExpression } from "../compiler/tree.ts";

/** The operands, if the expression applies one of these built-in operators. Otherwise null. */
export function operandsOf(
  expression: Argument | undefined,
  ...names: readonly string[]
): readonly Argument[] | null {
  if (expression?.kind !== "apply" || expression.operator.kind !== "builtin") return null;
  return names.includes(expression.operator.name) ? expression.operands : null;
}

/** The definition that is applied, standard modules included; null for any other expression. */
export function appliedIn(expression: Argument | undefined, spec: SpecTree): Definition | null {
  if (expression?.kind !== "apply" || expression.operator.kind !== "definition") return null;
  return spec.definitions.get(expression.operator.id) ?? null;
}

/** The variable, if the expression is one. Otherwise null. */
export function variableIn(expression: Argument | undefined, spec: SpecTree): Id | null {
  if (expression?.kind !== "apply" || expression.operator.kind !== "declaration") return null;
  const { id } = expression.operator;
  return spec.declarations.get(id)?.kind === "variable" ? id : null;
}

/** The string, if the expression is one or a name for one: `Leader == "Leader"`. */
export function textOf(expression: Argument | undefined, spec: SpecTree): string | null {
  if (expression?.kind === "string") return expression.value;
  const named = appliedIn(expression, spec);
  return named === null ? null : textOf(named.body, spec);
}

/** The arms of a CASE; OTHER has the condition `"$Other"`. */
export function armsOf(expression: Argument): readonly (readonly [Expression, Expression])[] {
  return (operandsOf(expression, "$Case") ?? []).flatMap((arm) => {
    const [condition, result] = (operandsOf(arm, "$Pair") ?? []).filter(isExpression);
    return condition === undefined || result === undefined ? [] : [[condition, result] as const];
  });
}
