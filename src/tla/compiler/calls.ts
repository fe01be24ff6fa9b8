/** Compiles a call of a definition. Its function is written at the first call. */
import { atom, type Code, code, withPreparations } from "./code.ts";
import { expandLocal, expandOnce, mustExpand } from "./expansion.ts";
import { returnStatements } from "./lets.ts";
import { standardOperator } from "./operators.ts";
import { callArguments, isLazy, nameParameters } from "./parameters.ts";
import { argumentCode, boundValue } from "./references.ts";
import { instanceOf } from "./rigidity.ts";
import { type Context, localOf, TOP } from "./scope.ts";
import { selectedSequence } from "./selection.ts";
import { fromOutside } from "./shapes.ts";
import {
  type Application,
  type Definition,
  type Expression,
  type Id,
  sourceOf,
  unsupported,
} from "./tree.ts";
import { withTypes } from "./typed-operators.ts";
import { join, showType, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/**
 * The value of a call. The first case that fits decides: a definition of a LET, one that the
 * configuration replaces by a value, a standard operator, one that the caller of the spec supplies,
 * one with an alternative, and a literal. Any other one is a shared function, or is inlined if an
 * operand must be passed by name.
 *
 * @param id the definition that `expression` applies
 */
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
    return expandLocal(writer, { definition, scope: local.context }, expression, context, write);
  if (local !== undefined) return boundValue(writer, local, expression, context);
  const replaced = constantNames.get(id);
  if (replaced !== undefined) return atom(replaced);
  if (analysis.isStandard(definition)) return standardCall(writer, definition, expression, context);
  if (foreign.has(definition.name)) return foreignCall(writer, definition, expression, context);
  const other = analysis.alternativeOf(definition);
  if (other !== undefined) return switchingCall(writer, [definition, other], expression, context);
  const { kind } = definition.body;
  if (kind === "number" || kind === "string") return writer.value(definition.body, TOP);
  if (!mustExpand(analysis, definition, expression, context))
    return sharedCall(writer, definition, expression, context);
  return inlinedCall(writer, definition, expression, context);
}

function inlinedCall(
  writer: ExpressionWriter,
  definition: Definition,
  expression: Application,
  context: Context,
): Code {
  const write = (body: Expression, inner: Context) => writer.value(body, inner);
  const expanded = expandOnce(writer, definition, expression, context, "value", write);
  return withPreparations(expanded.preparations, expanded.body);
}

function operandsOf(writer: ExpressionWriter, { operands }: Application, context: Context): Code[] {
  return operands.map((operand) => argumentCode(writer, operand, context));
}

function argumentList(operands: readonly Code[]): string {
  return operands.map(({ js }) => js).join(", ");
}

/**
 * A call of a definition that the caller of the spec supplies. The generated code has those functions
 * in `H`, and its runtime `R` looks this one up once.
 */
function foreignCall(
  writer: ExpressionWriter,
  { name }: Definition,
  expression: Application,
  context: Context,
): Code {
  const operands = argumentList(operandsOf(writer, expression, context));
  const lookUp = `R.foreign(H, ${JSON.stringify(name)})`;
  const supplied = writer.output.constant(`${name}_supplied`, lookUp);
  return fromOutside(writer, `${supplied}(${operands})`, writer.declared.get(name));
}

/**
 * A call of a standard module's operator. It is unsupported unless the runtime `R` implements it.
 */
function standardCall(
  writer: ExpressionWriter,
  definition: Definition,
  expression: Application,
  context: Context,
): Code {
  const { runtime, type, isValue } = standardOperator(definition) ?? { runtime: null };
  if (runtime === null) {
    const name = definition.name.slice(definition.name.lastIndexOf("!") + 1);
    const { module } = sourceOf(definition.body).place;
    const isReal = module === "Reals" || module === "ProtoReals";
    return unsupported(`${module}'s ${name}`, expression.place, isReal ? "beyondTlc" : undefined);
  }
  if (isValue) return withTypes(runtime, [], atom(`R.${runtime}`));
  const selected = runtime === "SelectSeq" ? selectedSequence(writer, expression, context) : null;
  if (selected !== null) return selected;
  const operands = operandsOf(writer, expression, context);
  return withTypes(runtime, operands, code(`R.${runtime}(${argumentList(operands)})`, type));
}

/**
 * A call of a definition that has an alternative. Usually its function switches between the two.
 * An inlined call must do that itself. So must a constant, whose function only keeps its value.
 */
function switchingCall(
  writer: ExpressionWriter,
  [definition, other]: readonly [Definition, Definition],
  expression: Application,
  context: Context,
): Code {
  const { analysis } = writer;
  const { state, next } = analysis.reads.in(definition.body, context.instance);
  const isConstant = definition.parameters.length === 0 && !state && !next;
  if (!isConstant && !mustExpand(analysis, definition, expression, context))
    return sharedCall(writer, definition, expression, context);
  const replaced = inlinedCall(writer, other, expression, context);
  const own = inlinedCall(writer, definition, expression, context);
  const js = `(${isReplacedCode(writer, definition)} ? ${replaced.js} : ${own.js})`;
  return code(js, join(replaced.type, own.type));
}

/** A call of the definition's function. Under a prime it gets the next state as its current one. */
function sharedCall(
  writer: ExpressionWriter,
  definition: Definition,
  expression: Application,
  context: Context,
): Code {
  const operands = expression.operands.map((operand, i) => {
    if (!isLazy(writer.analysis, definition, definition.parameters[i] as Id))
      return argumentCode(writer, operand, context);
    return code(`R.lazy(${writer.output.arrow([], () => writer.value(operand, context).js)})`);
  });
  const { js, types } = callArguments(writer, definition, operands);
  const { name, states } = sharedFunction(writer, definition, context, types);
  if (context.isPrimed && states.includes("after"))
    unsupported("a prime under a prime", expression.place);
  const read = states.map((state) => (context.isPrimed ? "after" : state));
  return code(`${name}(${[...read, ...js].join(", ")})`, writer.output.results.get(name));
}

/**
 * The name of a definition's function for these operand types, and the states that it takes. The
 * function is written at the first request.
 */
export function sharedFunction(
  writer: ExpressionWriter,
  definition: Definition,
  context: Context,
  types: readonly Type[],
): { readonly name: string; readonly states: readonly string[] } {
  const instance = instanceOf(writer.analysis, definition, context);
  const reads = writer.analysis.reads.of(definition.id, instance);
  // `now` comes first even if only `after` is read.
  const states = reads.state || reads.next ? ["now"] : [];
  if (reads.next) states.push("after");
  // In a state that is being generated, a variable may have no value yet. Under a prime, `now` is
  // such a state, just as in an initial predicate. Only a function that reads a variable needs a
  // second version, which checks that.
  const mayLackValues = context.isPrimed ? !writer.startsFromCopy : context.isInitial;
  const isInitial = mayLackValues && reads.state;
  const key = [definition.id, instance?.key, isInitial, ...types.map(showType)].join(":");
  const scope = { ...TOP, instance, isInitial };
  const name = writer.output.shared(key, definition.name, (chosen) => {
    const { module, line } = definition.place;
    const written = writeFunction(writer, definition, chosen, states, scope, types);
    return `/** ${definition.name}, module ${module}, line ${line}. */\n${written}`;
  });
  return { name, states };
}

/**
 * The text of a definition's function. One that reads no state and has no parameters is evaluated
 * only once.
 */
function writeFunction(
  writer: ExpressionWriter,
  definition: Definition,
  name: string,
  states: readonly string[],
  scope: Context,
  types: readonly Type[],
): string {
  const { analysis, output } = writer;
  const lazy = new Set(definition.parameters.filter((id) => isLazy(analysis, definition, id)));
  const { names, inner } = nameParameters(writer, definition, scope, types, lazy);
  if (names.length === 0 && states.length === 0)
    return output.memoizedFunction(name, () => writer.value(definition.body, inner));
  writer.sites?.allow(definition.body);
  const body = output.block(() => {
    const other = alternative(writer, definition, scope, names, types);
    const { js, type } = returnStatements(writer, definition.body, inner);
    output.results.set(name, join(type, other.type));
    return other.js + js;
  });
  return output.declaration(name, [...states, ...names], body);
}

/**
 * A statement that returns the value of the definition's alternative, if the caller of the spec
 * chose that. Without an alternative it is empty, and has the type "nothing", which `join` ignores.
 */
function alternative(
  writer: ExpressionWriter,
  definition: Definition,
  scope: Context,
  names: readonly string[],
  types: readonly Type[],
): Code {
  const { analysis, output } = writer;
  const other = analysis.alternativeOf(definition);
  if (other === undefined) return code("", "nothing");
  const { name, states } = sharedFunction(writer, other, scope, types);
  const isReplaced = isReplacedCode(writer, definition);
  const call = `${name}(${[...states, ...names].join(", ")})`;
  return code(`  if (${isReplaced}) return ${call};\n`, output.results.get(name));
}

/** JavaScript for whether the caller of the spec chose the definition's alternative. */
function isReplacedCode({ output }: ExpressionWriter, { name }: Definition): string {
  // `C` has that choice with the constants. It is read once, so the test costs nothing in a step.
  return output.constant(`isReplaced_${name}`, `R.isReplaced(C, ${JSON.stringify(name)})`);
}
