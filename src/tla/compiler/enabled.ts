/**
 * Compiles `ENABLED A`. A is compiled as an action, whose next state is local to the expression.
 *
 * ENABLED binds the primed variables of its own module, so an INSTANCE around it does not replace
 * them. With `v <- x + y`, `ENABLED (v' = 1)` asks for a value of v', not of x' and y'. Such variables
 * are *freed*: they become further fields of the local state.
 */
import { type Code, code } from "./code.ts";
import type { Then } from "./conjuncts.ts";
import { indent } from "./output.ts";
import { type Context, type Formula, type InstanceScope, substitutionOf } from "./scope.ts";
import { type Argument, type Id, unsupported } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** @param writeTest gives a further condition on the step, as JavaScript */
export function writeEnabled(
  writer: ExpressionWriter,
  action: Argument,
  context: Context,
  writeTest?: (inner: Context) => string,
): Code {
  const { output, sites, writeAction } = writer;
  if (writeAction === null) return unsupported("ENABLED outside a model's search", action.place);
  if (context.isPrimed || context.isInitial)
    return unsupported("ENABLED under a prime or in an initial predicate", action.place);
  const around = [...new Set([...context.around, context.instance ?? []].flat())];
  const freed = around.every((each) => onlyRenames(writer, each)) ? [] : around;
  for (const { expression, context: outer } of freed.flatMap((each) => listMapped(writer, each))) {
    // The analysis would take a formula about it for a constant.
    if (!writer.analysis.reads.in(expression, outer.instance).state)
      unsupported(
        "ENABLED or fairness in an INSTANCE that replaces a variable by a constant or a parameter",
        expression.place,
      );
  }
  if (sites !== null && freed.length > 0) return code("T.giveUp(now)", "boolean");
  const inner = { ...context, freed };
  const then: Then = () => (writeTest ? `if (${writeTest(inner)}) then();` : "then();");
  const write = () => writeAction(action, inner, then);
  const draft = output.draft(() => sites?.whileCounting(false, write) ?? write());
  const own = ["after", "then", "now"];
  const operands = draft.names.filter((name) => !own.includes(name));
  const name = output.global("enabled");
  output.functions.push(
    output.declaration(name, [...own, ...operands], indent(draft.asBody(draft.text))),
  );
  const call = sites === null ? `R.isEnabled(${name}, blank()` : `T.isEnabled(${name}`;
  return code(`${[call, "now", ...operands].join(", ")})`, "boolean");
}

/** What an instance substitutes for its variables. */
function listMapped({ analysis }: ExpressionWriter, instance: InstanceScope): readonly Formula[] {
  return [...instance.substitutions]
    .filter(([id]) => analysis.spec.declarations.get(id)?.kind === "variable")
    .map(([, { argument, context }]) => ({ expression: argument, context }));
}

/** Whether each variable stands for a different one of the model. To free them changes nothing then. */
function onlyRenames(writer: ExpressionWriter, instance: InstanceScope): boolean {
  const findVariable = ({ expression, context }: Formula): Id[] => {
    const named = substitutionOf(expression, context);
    if (named !== null) return findVariable(named);
    if (expression.kind !== "apply" || expression.operator.kind !== "declaration") return [];
    const { id } = expression.operator;
    return writer.analysis.spec.declarations.get(id)?.kind === "variable" ? [id] : [];
  };
  const mapped = listMapped(writer, instance);
  return new Set(mapped.flatMap(findVariable)).size === mapped.length;
}
