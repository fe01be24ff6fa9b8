/** Functions and records: their application, their fields, EXCEPT. */
import { callValue } from "./calls.ts";
import { type Code, code, withPreparations } from "./code.ts";
import { unevaluated } from "./lazy-functions.ts";
import { isAtomic } from "./rigidity.ts";
import { type Context, usedIn } from "./scope.ts";
import { positionOf, shapeOf } from "./shapes.ts";
import { type Application, type Argument, operandAt, refuse } from "./tree.ts";
import { areNumbers } from "./typed-operators.ts";
import { fieldOf, join, kindOf, partOf, recordType, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/** f[x] and r.name. If the record's type is known, so is the index of the field. */
export function functionApplied(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const f = operandAt(expression, 0);
  const x = operandAt(expression, 1);
  const known = knownPart(f, x, context);
  if (known !== null) return known;
  const applied =
    f.kind === "apply" && f.operator.kind === "definition"
      ? callValue(writer, f.operator.id, f, context)
      : unevaluated(writer, f, context);
  if (x.kind === "string") return field(writer, applied, x.value);
  const key = writer.value(x, context);
  const type = rangeOf(applied.type);
  const position = positionIn(writer, applied, key);
  if (position !== null) {
    const isAtomic = applied.isAtomic && key.isAtomic && position === key.position;
    return code(`${applied.js}.values[${position}]`, type, isAtomic);
  }
  const isItem = kindOf(applied.type) === "sequence" && areNumbers(key);
  return code(`R.${isItem ? "item" : "apply"}(${applied.js}, ${key.js})`, type);
}

function field(writer: ExpressionWriter, { js, type: whole, isAtomic }: Code, name: string): Code {
  const { type, index } = fieldOf(whole, name);
  if (index !== null) return code(`${js}.values[${index}]`, type, isAtomic);
  const known = writer.output.constant(`field_${name}`, `R.fieldName(${JSON.stringify(name)})`);
  return code(`R.field(${js}, ${known})`, type);
}

/** The type of f[x] for any x. */
function rangeOf(f: Type): Type {
  const kind = kindOf(f);
  return partOf(kind === "byServer" || kind === "function" ? kind : "sequence", f);
}

/** The index of a key in the values of f, if the key is certainly in the domain. Otherwise null. */
function positionIn(writer: ExpressionWriter, f: Code, key: Code): string | null {
  const isSure = kindOf(f.type) === "byServer" && kindOf(key.type) === "server";
  return isSure ? positionOf(writer, key) : null;
}

/** The element for t[n], if t is bound to a tuple whose elements are known. Otherwise null. */
function knownPart(f: Argument, x: Argument, context: Context): Code | null {
  if (f.kind !== "apply" || f.operator.kind !== "parameter" || x.kind !== "number") return null;
  const binding = context.bindings.get(f.operator.id);
  if (binding?.kind === "expression")
    return knownPart(binding.expression, x, usedIn(binding.context, context));
  return binding?.kind === "tuple" ? (binding.parts[x.value - 1] ?? null) : null;
}

/** The fields of [name |-> e, ...] or [name : S, ...], sorted by name. */
function fieldsOf(writer: ExpressionWriter, expression: Application, context: Context) {
  const fields = expression.operands.map((pair) => {
    if (pair.kind !== "apply") return refuse("a record of this form", expression.place);
    const [name, value] = pair.operands;
    if (name?.kind !== "string" || value === undefined)
      return refuse("a record of this form", pair.place);
    return { name: name.value, ...writer.value(value, context) };
  });
  fields.sort((one, other) => (one.name < other.name ? -1 : 1));
  return { fields, values: `[${fields.map(({ js }) => js).join(", ")}]` };
}

/** [name |-> e, ...]. */
export function record(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const { fields, values } = fieldsOf(writer, expression, context);
  const type = recordType(fields.map(({ name, type }) => [name, type]));
  return code(`R.record(${shapeOf(writer, type.fields)}, ${values})`, type);
}

/** [name : S, ...]. */
export function setOfRecords(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const { fields, values } = fieldsOf(writer, expression, context);
  const of = recordType(fields.map(({ name, type }) => [name, partOf("set", type)]));
  const names = JSON.stringify(fields.map(({ name }) => name));
  return code(`R.recordsOf(${names}, ${values})`, { kind: "set", of });
}

/** [f EXCEPT ![k] = e, ...]. */
export function except(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const [base, ...changes] = expression.operands;
  if (base === undefined) return refuse("an EXCEPT of nothing", expression.place);
  let f = writer.value(base, context);
  for (const change of changes) {
    if (change.kind !== "apply") return refuse("an EXCEPT of this form", expression.place);
    const [path, value] = change.operands;
    if (path?.kind !== "apply" || value === undefined)
      return refuse("an EXCEPT of this form", change.place);
    f = exceptPath(writer, f, path.operands, context, (at) =>
      writer.value(value, { ...context, at }),
    );
  }
  return f;
}

/**
 * [f EXCEPT ![k1]...[kn] = value]. As in TLC, a key outside the domain changes nothing, and the
 * value is then not evaluated.
 */
function exceptPath(
  writer: ExpressionWriter,
  f: Code,
  path: readonly Argument[],
  context: Context,
  value: (at: Code) => Code,
): Code {
  const [first, ...deeper] = path;
  if (first === undefined) return value(f);
  const key = writer.value(first, context);
  const name = first.kind === "string" && kindOf(f.type) === "record" ? first.value : null;
  const replaced = (base: string, index: string): Code => {
    const old = name === null ? rangeOf(f.type) : fieldOf(f.type, name).type;
    const part = exceptPath(
      writer,
      code(`${base}.values[${index}]`, old, true),
      deeper,
      context,
      value,
    );
    return code(`R.replaced(${base}, ${index}, ${part.js})`, withPart(f.type, name, part.type));
  };
  if (f.isAtomic && key.isAtomic && positionIn(writer, f, key) === key.position)
    return replaced(f.js, key.position);
  const base = writer.output.temporary("base");
  const index = writer.output.temporary("place");
  const found = `${base} = R.changeable(${f.js}), ${index} = R.indexOf(${base}, ${key.js})`;
  const { js, type } = replaced(base, index);
  // TLC evaluates every key of the path, and fails at one that has no value.
  const unusedKeys = deeper
    .filter((each) => !isAtomic(writer.analysis, each, context))
    .map((each) => `void ${writer.value(each, context).js}`);
  return code(
    `(${found}, ${index} < 0 ? ${withPreparations(unusedKeys, code(base)).js} : ${js})`,
    type,
  );
}

/** The type of a function in which one value may have been replaced; `name` is that of a field. */
function withPart(f: Type, name: string | null, part: Type): Type {
  if (typeof f === "string") return "unknown";
  if (f.kind !== "record") return { kind: f.kind, of: join(f.of, part) };
  if (name === null) return "unknown";
  return {
    ...f,
    fields: f.fields.map(([each, old]) => [each, each === name ? join(old, part) : old]),
  };
}
