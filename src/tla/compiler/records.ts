/** Functions and records: their application, their fields, EXCEPT. */
import { callValue } from "./calls.ts";
import { atom, type Code, code, withPreparations } from "./code.ts";
import { unevaluated } from "./lazy-functions.ts";
import { readOf } from "./paths.ts";
import { isAtomic } from "./rigidity.ts";
import { type Context, usedIn } from "./scope.ts";
import { positionOf, shapeOf } from "./shapes.ts";
import { type Application, type Argument, operandAt, unsupported } from "./tree.ts";
import { areNumbers } from "./typed-operators.ts";
import { fieldOf, join, kindOf, partOf, recordType, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/** f[x] and r.name. If the record's type is known, so is the index of the field. */
export function functionApplied(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const target = operandAt(expression, 0);
  const argument = operandAt(expression, 1);
  const known = knownPart(target, argument, context);
  if (known !== null) return known;
  // This avoids `writer.value`, which would evaluate a lazy function at all its arguments.
  const applied =
    target.kind === "apply" && target.operator.kind === "definition"
      ? callValue(writer, target.operator.id, target, context)
      : unevaluated(writer, target, context);
  const { path } = applied;
  if (path !== undefined)
    return readOf({ ...path, keys: [...path.keys, writer.value(argument, context)] });
  if (argument.kind === "string") return field(writer, applied, argument.value);
  const key = writer.value(argument, context);
  const type = rangeOf(applied.type);
  const position = positionIn(writer, applied, key);
  // The read is atomic only if the key came with its position, so that nothing is looked up.
  if (position !== null) {
    const isAtomic = applied.isAtomic && key.isAtomic && position === key.position;
    return code(`${applied.js}.values[${position}]`, type, isAtomic);
  }
  const isItem = kindOf(applied.type) === "sequence" && areNumbers(key);
  return code(`R.${isItem ? "item" : "apply"}(${applied.js}, ${key.js})`, type);
}

/** `record.name`. If the type gives the field's index, the code reads it directly. */
function field(writer: ExpressionWriter, { js, type: whole, isAtomic }: Code, name: string): Code {
  const { type, index } = fieldOf(whole, name);
  if (index !== null) return code(`${js}.values[${index}]`, type, isAtomic);
  const known = writer.output.constant(`field_${name}`, `R.fieldName(${JSON.stringify(name)})`);
  return code(`R.field(${js}, ${known})`, type);
}

/** The type of the values of a function or a sequence. */
function rangeOf(target: Type): Type {
  const kind = kindOf(target);
  return partOf(kind === "byServer" || kind === "function" ? kind : "sequence", target);
}

/**
 * The index of a key in the values of a function, if the key is certainly in the domain. Otherwise
 * null.
 */
function positionIn(writer: ExpressionWriter, target: Code, key: Code): string | null {
  const isSure = kindOf(target.type) === "byServer" && kindOf(key.type) === "server";
  return isSure ? positionOf(writer, key) : null;
}

/**
 * The element for `tuple[3]`, if the name is bound to a tuple whose elements are known. Otherwise
 * null.
 */
function knownPart(tuple: Argument, position: Argument, context: Context): Code | null {
  if (tuple.kind !== "apply" || tuple.operator.kind !== "parameter" || position.kind !== "number")
    return null;
  const binding = context.bindings.get(tuple.operator.id);
  if (binding?.kind === "expression")
    return knownPart(binding.expression, position, usedIn(binding.context, context));
  // Only selection.ts binds such a tuple. A position outside it is left to the runtime, which
  // throws.
  return binding?.kind === "tuple" ? (binding.parts[position.value - 1] ?? null) : null;
}

/** The fields of [name |-> e, ...] or [name : S, ...], sorted by name. */
function fieldsOf(writer: ExpressionWriter, expression: Application, context: Context) {
  const fields = expression.operands.map((pair) => {
    if (pair.kind !== "apply") return unsupported("a record of this form", expression.place);
    const [name, value] = pair.operands;
    if (name?.kind !== "string" || value === undefined)
      return unsupported("a record of this form", pair.place);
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
  if (base === undefined) return unsupported("an EXCEPT of nothing", expression.place);
  let target = writer.value(base, context);
  for (const change of changes) {
    if (change.kind !== "apply") return unsupported("an EXCEPT of this form", expression.place);
    const [path, value] = change.operands;
    if (path?.kind !== "apply" || value === undefined)
      return unsupported("an EXCEPT of this form", change.place);
    target = exceptPath(writer, target, path.operands, context, (at) =>
      writer.value(value, { ...context, at }),
    );
  }
  return target;
}

/**
 * [f EXCEPT ![k1]...[kn] = value]. As in TLC, a key outside the domain changes nothing, and the
 * value is then not evaluated.
 *
 * @param value writes the new value, given the old one, which is `@`
 */
function exceptPath(
  writer: ExpressionWriter,
  target: Code,
  path: readonly Argument[],
  context: Context,
  value: (at: Code) => Code,
): Code {
  const [first, ...deeper] = path;
  if (first === undefined) return value(target);
  const key = writer.value(first, context);
  // The field that the key names. Null unless the target is known to be a record.
  const name = first.kind === "string" && kindOf(target.type) === "record" ? first.value : null;
  // A copy of `base` with a new value at `index`. The rest of the path applies to the old value.
  const replaced = (base: string, index: string): Code => {
    const old = name === null ? rangeOf(target.type) : fieldOf(target.type, name).type;
    const part = exceptPath(writer, atom(`${base}.values[${index}]`, old), deeper, context, value);
    return code(
      `R.replaced(${base}, ${index}, ${part.js})`,
      withPart(target.type, name, part.type),
    );
  };
  // A server whose position is known is certainly in the domain, so no search is needed. Any other
  // key fails this test, because `positionIn` never gives undefined. The target must be atomic,
  // because its text is repeated.
  if (target.isAtomic && key.isAtomic && positionIn(writer, target, key) === key.position)
    return replaced(target.js, key.position);
  const base = writer.output.temporary("base");
  const index = writer.output.temporary("place");
  const found = `${base} = R.changeable(${target.js}), ${index} = R.indexOf(${base}, ${key.js})`;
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
function withPart(target: Type, name: string | null, part: Type): Type {
  if (typeof target === "string") return "unknown";
  if (target.kind !== "record") return { kind: target.kind, of: join(target.of, part) };
  if (name === null) return "unknown";
  return {
    ...target,
    fields: target.fields.map(([each, old]) => [each, each === name ? join(old, part) : old]),
  };
}
