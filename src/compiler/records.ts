/** Functions and records: their application, their fields, EXCEPT. */
import { type Code, code } from "./code.ts";
import { type Context, reached } from "./scope.ts";
import { type Application, type Argument, operandAt, refuse } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** f[x], and r.name: the place of a field whose name the spec has is known beforehand. */
export function functionApplied(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const f = operandAt(expression, 0);
  const x = operandAt(expression, 1);
  const known = knownPart(f, x, context);
  if (known !== null) return known;
  const applied = writer.value(f, context).js;
  if (x.kind !== "string") return code(`R.apply(${applied}, ${writer.value(x, context).js})`);
  const name = writer.output.constant(
    `field_${x.value}`,
    `R.fieldName(${JSON.stringify(x.value)})`,
  );
  return code(`R.field(${applied}, ${name})`);
}

/** The part of a tuple that is known, where one is applied to a number; null for any other. */
function knownPart(f: Argument, x: Argument, context: Context): Code | null {
  if (f.kind !== "apply" || f.operator.kind !== "parameter" || x.kind !== "number") return null;
  const binding = context.bindings.get(f.operator.id);
  if (binding?.kind === "expression")
    return knownPart(binding.expression, x, reached(binding.context, context));
  return binding?.kind === "tuple" ? (binding.parts[x.value - 1] ?? null) : null;
}

/** The names of [name |-> e, ...] or [name : S, ...], and the JavaScript of what belongs to each. */
function fieldsOf(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): { readonly names: readonly string[]; readonly values: string } {
  const fields = expression.operands.map((pair) => {
    if (pair.kind !== "apply") return refuse("a record of this form", expression.place);
    const [name, value] = pair.operands;
    if (name?.kind !== "string" || value === undefined)
      return refuse("a record of this form", pair.place);
    return { name: name.value, value };
  });
  const values = fields.map(({ value }) => writer.value(value, context).js);
  return { names: fields.map(({ name }) => name), values: `[${values.join(", ")}]` };
}

/** [name |-> e, ...]. */
export function record(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const { names, values } = fieldsOf(writer, expression, context);
  const key = JSON.stringify(names);
  const shape = writer.output.constant(`shape_${names.join("_")}`, `R.recordShape(${key})`);
  return code(`R.record(${shape}, ${values})`);
}

/** [name : S, ...]. */
export function setOfRecords(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const { names, values } = fieldsOf(writer, expression, context);
  return code(`R.recordsOf(${JSON.stringify(names)}, ${values})`);
}

/** [f EXCEPT ![k] = e, ...]. */
export function except(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const [base, ...changes] = expression.operands;
  if (base === undefined) return refuse("an EXCEPT of nothing", expression.place);
  let js = writer.value(base, context).js;
  for (const change of changes) {
    if (change.kind !== "apply") return refuse("an EXCEPT of this form", expression.place);
    const [path, value] = change.operands;
    if (path?.kind !== "apply" || value === undefined)
      return refuse("an EXCEPT of this form", change.place);
    js = changed(writer, js, path.operands, context, (at) => {
      return writer.value(value, { ...context, at }).js;
    });
  }
  return code(js);
}

/**
 * [f EXCEPT ![k1]...[kn] = value]: as in TLC, a path that leads out of a domain changes
 * nothing, and then the value is not evaluated.
 */
function changed(
  writer: ExpressionWriter,
  f: string,
  path: readonly Argument[],
  context: Context,
  value: (at: string) => string,
): string {
  const [key, ...deeper] = path;
  if (key === undefined) return value(f);
  const base = writer.output.temporary("base", "runtime.FunctionValue");
  const place = writer.output.temporary("place", "number");
  const at = `R.valueAt(${base}, ${place})`;
  const found = `${place} = R.placeOf(${base}, ${writer.value(key, context).js})`;
  const replaced = `R.replaced(${base}, ${place}, ${changed(writer, at, deeper, context, value)})`;
  return `(${base} = R.changeable(${f}), ${found}, ${place} < 0 ? ${base} : ${replaced})`;
}
