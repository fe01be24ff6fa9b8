/** Compiles a reference to a variable, a constant, a parameter, or an operator that was passed. */
import { atom, type Code, code } from "./code.ts";
import { builtinOperator } from "./operators.ts";
import { readOf } from "./paths.ts";
import { isAtomic } from "./rigidity.ts";
import { type Binding, bind, type Context, findFreedField, usedIn } from "./scope.ts";
import {
  type Application,
  type Argument,
  applied,
  type Expression,
  type Id,
  type Operator,
  operandAt,
  unsupported,
} from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The value of a constant or a variable, or of its substitution in an INSTANCE. */
export function declarationValue(
  writer: ExpressionWriter,
  id: Id,
  expression: Application,
  context: Context,
): Code {
  const declaration = writer.analysis.spec.declarations.get(id);
  if (declaration === undefined) return unsupported(`declaration ${id}`, expression.place);
  const freed = findFreedField(declaration, context);
  if (freed !== null) return code(`R.primed(after.${freed}, "${declaration.name}'")`);
  const substitution = context.instance?.substitutions.get(id);
  if (substitution !== undefined) {
    const inner = usedIn(substitution.context, context);
    return applyArgument(writer, substitution.argument, expression, { outer: context, inner });
  }
  if (declaration.kind === "variable") return variable(writer, declaration.name, context);
  const name = writer.constantNames.get(id);
  if (name === undefined)
    return unsupported(
      `the constant ${declaration.name} without a value`,
      expression.place,
      "invalidModel",
    );
  if (declaration.arity > 0)
    return unsupported(`the constant operator ${declaration.name}`, expression.place);
  return atom(name, writer.declared.get(declaration.name));
}

/**
 * Reads a variable. In a state that is being generated it may have no value yet, and `R.primed`
 * then throws. A next state that starts as a copy has all its values.
 */
function variable(writer: ExpressionWriter, name: string, context: Context): Code {
  const { analysis, declared, startsFromCopy, sites } = writer;
  if (sites !== null) {
    const state = context.isPrimed ? "after" : "now";
    const isAtomic = !context.isPrimed && !context.isInitial;
    return readOf({ state, variable: analysis.variables.indexOf(name), keys: [] }, isAtomic);
  }
  const type = declared.get(name);
  if (context.isPrimed && startsFromCopy) return atom(`after.${name}`, type);
  if (context.isPrimed) return code(`R.primed(after.${name}, "${name}'")`, type);
  if (context.isInitial) return code(`R.primed(now.${name}, "${name}")`, type);
  return atom(`now.${name}`, type);
}

/** The value of a parameter or a LET definition. An operator is applied to the operands. */
export function boundValue(
  writer: ExpressionWriter,
  binding: Binding | undefined,
  expression: Application,
  context: Context,
): Code {
  switch (binding?.kind) {
    case undefined:
      return unsupported("a parameter that stands for nothing", expression.place);
    case "value":
      return binding.value;
    case "tuple":
      return code(`R.tuple([${binding.parts.map(({ js }) => js).join(", ")}])`);
    case "expression":
      return writer.value(binding.expression, usedIn(binding.context, context));
    case "function": {
      // TLC may never evaluate an operand. An error in such a one is reported as uncertain.
      const operands = expression.operands.map((each, i) =>
        isSafeToEvaluate(writer, expression, i, context)
          ? argumentCode(writer, each, context).js
          : `R.speculate(${writer.output.arrow([], () => argumentCode(writer, each, context).js)})`,
      );
      return code(`${binding.code}(${operands.join(", ")})`);
    }
    case "operator": {
      const { operator } = binding;
      const argument = { kind: "operator", place: expression.place, operator } as const;
      const inner = usedIn(binding.context, context);
      return applyArgument(writer, argument, expression, { outer: context, inner });
    }
    case "local":
      return unsupported("a local definition as a parameter", expression.place);
  }
}

/**
 * Whether an operand can be evaluated before the call: it cannot fail, or TLC always evaluates it
 * too.
 */
function isSafeToEvaluate(
  { analysis }: ExpressionWriter,
  call: Application,
  position: number,
  context: Context,
): boolean {
  if (isAtomic(analysis, operandAt(call, position), context)) return true;
  if (call.operator.kind !== "definition") return false;
  const { id, parameters } = analysis.definition(call.operator.id);
  return analysis.evaluation.strictParameters(id).has(parameters[position] as Id);
}

/** The two contexts of a call of something that was passed. */
interface CallContexts {
  /** Where the call is. Its operands have their meaning here. */
  readonly outer: Context;
  /** Where the passed argument was written. */
  readonly inner: Context;
}

/** The value of a passed argument. An operator is applied to the operands of `expression`. */
function applyArgument(
  writer: ExpressionWriter,
  argument: Argument,
  expression: Application,
  { outer, inner }: CallContexts,
): Code {
  if (argument.kind !== "operator") return writer.value(argument, inner);
  const { operands, context } = carryOperands(writer, expression.operands, { outer, inner });
  return writer.value(applied(argument.operator, expression.place, operands), context);
}

/**
 * Makes operands of `outer` usable in `inner`, by binding a fresh parameter to each. An application
 * is compiled in one context, but here its operator and its operands were written in different
 * ones.
 */
export function carryOperands(
  writer: ExpressionWriter,
  operands: readonly Argument[],
  { outer, inner }: CallContexts,
): { readonly operands: readonly Argument[]; readonly context: Context } {
  const bindings: (readonly [Id, Binding])[] = [];
  const carried = operands.map((operand): Argument => {
    const id = writer.freshParameterId();
    const parameter = { kind: "parameter", id } as const;
    if (operand.kind === "operator") {
      bindings.push([id, { kind: "operator", operator: operand.operator, context: outer }]);
      return { ...operand, operator: parameter };
    }
    bindings.push([id, { kind: "expression", expression: operand, context: outer }]);
    return applied(parameter, operand.place);
  });
  return { operands: carried, context: bind(inner, bindings) };
}

/** An operand as JavaScript: its value, or a function where an operator is passed. */
export function argumentCode(writer: ExpressionWriter, argument: Argument, context: Context): Code {
  if (argument.kind !== "operator") return writer.value(argument, context);
  const { operator, place } = argument;
  // A JavaScript function gets values, and a value cannot be primed.
  if (writer.analysis.primes.isPrimingOperator(argument))
    return unsupported("this use of an operator that primes its parameter", place);
  // `Op` becomes `(x, y) => Op(x, y)`. That call is compiled like any other.
  const length = arityOf(writer, operator, argument);
  const names = Array.from({ length }, () => writer.output.fresh("x"));
  const parameters = names.map((name) => ({ name, id: writer.freshParameterId() }));
  const inner = bind(
    context,
    parameters.map(({ name, id }) => [id, { kind: "value", value: atom(name) }]),
  );
  const operands = parameters.map(
    ({ id }): Expression => applied({ kind: "parameter", id }, place),
  );
  const body = () => writer.value(applied(operator, place, operands), inner).js;
  return code(writer.output.arrow(names, body));
}

function arityOf({ analysis }: ExpressionWriter, operator: Operator, { place }: Argument): number {
  switch (operator.kind) {
    case "definition":
      return analysis.definition(operator.id).parameters.length;
    case "parameter":
      return (
        analysis.spec.parameters.get(operator.id)?.arity ??
        unsupported("an operator of unknown arity", place)
      );
    case "declaration":
      return analysis.spec.declarations.get(operator.id)?.arity ?? 0;
    case "builtin":
      return builtinOperator(operator.name).arity ?? 2;
  }
}
