/** The application of a definition: a call of its function, which is written the first time. */
import { after, type Code, code, typeName } from "./code.ts";
import { expandLocal, expandOnce, mustExpand } from "./expansion.ts";
import { returned } from "./lets.ts";
import { standardOperator } from "./operators.ts";
import { isLazy, nameParameters } from "./parameters.ts";
import { argumentCode, boundValue } from "./references.ts";
import { instanceOf } from "./rigidity.ts";
import { type Context, localOf, TOP } from "./scope.ts";
import { selectedSequence } from "./selection.ts";
import {
  type Application,
  type Definition,
  type Expression,
  type Id,
  refuse,
  sourceOf,
} from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The value of a definition applied. */
export function callValue(
  writer: ExpressionWriter,
  id: Id,
  expression: Application,
  context: Context,
): Code {
  const { analysis, constantNames, foreign } = writer;
  const definition = analysis.definition(id);
  const local = localOf(definition, id, context);
  const write = (body: Expression, inner: Context) => writer.value(body, inner);
  if (local?.kind === "local")
    return expandLocal(writer, definition, local.context, expression, context, write);
  if (local !== undefined) return boundValue(writer, local, expression, context);
  const replaced = constantNames.get(id);
  if (replaced !== undefined) return code(replaced, "unknown", true);
  if (analysis.isStandard(definition)) return standardCall(writer, definition, expression, context);
  if (foreign.has(definition.name)) {
    const operands = operandsOf(writer, expression, context);
    const supplied = `R.foreign(H, ${JSON.stringify(definition.name)})`;
    return code(`${writer.output.constant(`${definition.name}_supplied`, supplied)}(${operands})`);
  }
  const { kind } = definition.body;
  if (kind === "number" || kind === "string") return writer.value(definition.body, TOP);
  if (!mustExpand(analysis, definition, expression, context))
    return sharedCall(writer, definition, expression, context);
  const expanded = expandOnce(writer, definition, expression, context, "value", write);
  return after(expanded.preparations, expanded.body);
}

function operandsOf(writer: ExpressionWriter, { operands }: Application, context: Context): string {
  return operands.map((operand) => argumentCode(writer, operand, context)).join(", ");
}

function standardCall(
  writer: ExpressionWriter,
  definition: Definition,
  expression: Application,
  context: Context,
): Code {
  const { runtime, type, isValue } = standardOperator(definition) ?? { runtime: null };
  if (runtime === null) {
    const name = definition.name.slice(definition.name.lastIndexOf("!") + 1);
    return refuse(`${sourceOf(definition.body).place.module}'s ${name}`, expression.place);
  }
  if (isValue) return code(`R.${runtime}`, "unknown", true);
  const selected = runtime === "SelectSeq" ? selectedSequence(writer, expression, context) : null;
  return selected ?? code(`R.${runtime}(${operandsOf(writer, expression, context)})`, type);
}

function sharedCall(
  writer: ExpressionWriter,
  definition: Definition,
  expression: Application,
  context: Context,
): Code {
  const operands = expression.operands.map((operand, i) => {
    const value = argumentCode(writer, operand, context);
    if (!isLazy(writer.analysis, definition, definition.parameters[i] as Id)) return value;
    return `R.lazy(${writer.output.arrow([], () => writer.value(operand, context).js)})`;
  });
  const { name, states } = sharedFunction(writer, definition, context);
  if (definition.parameters.length === 0 && states.length === 0) return code(`${name}()`);
  if (context.isPrimed && states.includes("after"))
    refuse("a prime under a prime", expression.place);
  const passed = states.map((state) => (context.isPrimed ? "after" : state));
  const type = writer.analysis.typeOf(definition.body);
  return code(`${name}(${[...passed, ...operands].join(", ")})`, type);
}

/** The function of a definition, written the first time it is asked for, and the states that it takes. */
export function sharedFunction(
  writer: ExpressionWriter,
  definition: Definition,
  context: Context,
): { readonly name: string; readonly states: readonly string[] } {
  const instance = instanceOf(writer.analysis, definition, context);
  const reads = writer.analysis.reads.of(definition.id, instance);
  const states = reads.next ? ["now", "after"] : reads.state ? ["now"] : [];
  const isInitial = context.isInitial && !context.isPrimed && reads.state;
  const key = `${definition.id}:${instance?.key ?? ""}:${isInitial ? "initial" : ""}`;
  const name = writer.output.shared(key, definition.name, (chosen) =>
    writeFunction(writer, definition, chosen, states, { ...TOP, instance, isInitial }),
  );
  return { name, states };
}

function writeFunction(
  writer: ExpressionWriter,
  definition: Definition,
  name: string,
  states: readonly string[],
  scope: Context,
): string {
  const { analysis, output } = writer;
  const { parameters: ids, place } = definition;
  const comment = `/** ${definition.name}, module ${place.module}, line ${place.line}. */`;
  const lazy = new Set(ids.filter((id) => isLazy(analysis, definition, id)));
  const { parameters, inner } = nameParameters(writer, definition, scope, lazy);
  if (parameters.length === 0 && states.length === 0) {
    const value = output.arrow([], () => writer.value(definition.body, inner).js);
    return `${comment}\nconst ${name} = R.lazy(${value});`;
  }
  const names = parameters.map((parameter) => parameter.name);
  const body =
    alternative(writer, definition, scope, names) +
    output.block(() => returned(writer, definition.body, inner));
  const signature = output.signature(
    [...states.map((state) => ({ name: state, type: "State" })), ...parameters],
    body,
  );
  const result = output.isTyped ? `: ${typeName(analysis.typeOf(definition.body))}` : "";
  return `${comment}\nfunction ${name}(${signature})${result} {\n${body}\n}`;
}

/** Where whoever runs the spec chose a definition's alternative, that is what is returned. */
function alternative(
  writer: ExpressionWriter,
  definition: Definition,
  scope: Context,
  names: readonly string[],
): string {
  const { analysis, output } = writer;
  const other = analysis.alternativeOf(definition);
  if (other === undefined) return "";
  const { name, states } = sharedFunction(writer, other, scope);
  const type = analysis.typeOf(definition.body);
  const cast = output.isTyped && type !== "unknown" ? ` as ${type}` : "";
  // A constant of the module, so that asking it costs a step nothing.
  const asked = `R.isReplaced(C, ${JSON.stringify(definition.name)})`;
  const isReplaced = output.constant(`isReplaced_${definition.name}`, asked);
  return `  if (${isReplaced}) return ${name}(${[...states, ...names].join(", ")})${cast};\n`;
}
