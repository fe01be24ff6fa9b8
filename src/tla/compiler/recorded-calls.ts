/** Wraps the call of an action, so that a counterexample can name it: see engine/calls.ts. */
import { indent } from "./output.ts";
import { argumentCode } from "./references.ts";
import { instanceOf, mayAssign } from "./rigidity.ts";
import type { Context } from "./scope.ts";
import type { Application, Id } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/**
 * A guard is left as it is. So is a call with an operand that is not a value.
 *
 * @param statements the compiled call, and all that follows it in its step
 */
export function recordCall(
  writer: ExpressionWriter,
  id: Id,
  { operands }: Application,
  context: Context,
  statements: string,
): string {
  const { analysis, output } = writer;
  const instance = instanceOf(analysis, analysis.definition(id), context);
  const hasOnlyValues = operands.every(
    (each) => each.kind !== "operator" && !mayAssign(analysis, each, context),
  );
  if (!analysis.reads.of(id, instance).next || !hasOnlyValues) return statements;

  const values = operands.map((each) =>
    output.arrow([], () => argumentCode(writer, each, context).js),
  );
  return `R.inCall(${id}, [${values.join(", ")}], () => {\n${indent(statements)}\n});`;
}
