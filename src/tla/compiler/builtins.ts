/**
 * Compiles the built-in operators of TLA+, by their template in operators.ts or by a function here.
 */

import { showLocation } from "../engine/errors.ts";
import { atom, type Code, code, truthOf } from "./code.ts";
import { writeEnabled } from "./enabled.ts";
import { hoisted, shouldHoist } from "./hoisting.ts";
import { builtinOperator, type Form, formOf } from "./operators.ts";
import {
  choose,
  comprehension,
  filtered,
  functionOf,
  intervalEnds,
  lazyFunction,
  quantified,
  setAndTest,
} from "./quantifiers.ts";
import { except, functionApplied, record, setOfRecords } from "./records.ts";
import { type Context, TOP } from "./scope.ts";
import { allBut } from "./shapes.ts";
import { type Application, type Argument, isBeyondTlc, operandAt, unsupported } from "./tree.ts";
import { areNumbers, equality, membership, withTypes } from "./typed-operators.ts";
import { join } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

type Write = (writer: ExpressionWriter, expression: Application, context: Context) => Code;

/** The operators without a template, by their form. */
const WRITERS: Partial<Record<Form, Write>> = {
  and: (...application) => joined(" && ", ...application),
  or: (...application) => joined(" || ", ...application),
  if: conditional,
  case: cases,
  member: (...application) => code(member(...application), "boolean"),
  notMember: (...application) => code(`!${member(...application)}`, "boolean"),
  exists: (...application) => quantified("exists", ...application),
  forAll: (...application) => quantified("forAll", ...application),
  choose,
  filter: filtered,
  map: comprehension,
  function: functionOf,
  definedFunction: lazyFunction,
  recursiveFunction: lazyFunction,
  apply: functionApplied,
  record,
  records: setOfRecords,
  except,
  prime: (writer, expression, context) => {
    if (context.isPrimed) return unsupported("a prime under a prime", expression.place);
    return writer.value(operandAt(expression, 0), { ...context, isPrimed: true });
  },
  unchanged: (writer, expression, context) =>
    code(unchanged(writer, operandAt(expression, 0), context), "boolean"),
  enabled: (writer, expression, context) => writeEnabled(writer, operandAt(expression, 0), context),
  square: (...application) => step(" || ", ...application),
  angle: (...application) => step(" && !", ...application),
};

/** The value of a built-in operator's application. */
export function builtinValue(
  writer: ExpressionWriter,
  expression: Application,
  name: string,
  context: Context,
): Code {
  if (!shouldHoist(writer, expression, context))
    return writeBuiltin(writer, expression, name, context);
  return hoisted(writer, expression, () => writeBuiltin(writer, expression, name, TOP));
}

/**
 * An operator with a template gets simpler code where the types of its operands are known. Any
 * other one goes to its function in WRITERS, or is unsupported.
 */
function writeBuiltin(
  writer: ExpressionWriter,
  expression: Application,
  name: string,
  context: Context,
): Code {
  const { form, js, empty, type } = builtinOperator(name);
  if (js !== null) {
    const operands = expression.operands.map((operand) => writer.value(operand, context));
    if (operands.length === 0) return withTypes(name, operands, atom(empty ?? js, type));
    const general = withTypes(name, operands, code(fillTemplate(js, operands), type));
    // `allBut` has faster code for `Server \ {s}`.
    return (name === "\\" ? allBut(writer, expression, context) : null) ?? general;
  }
  const write = form === null ? undefined : WRITERS[form];
  if (write === undefined)
    return unsupported(
      name.startsWith("$") ? name.slice(1) : name,
      expression.place,
      isBeyondTlc(name) ? "beyondTlc" : undefined,
    );
  return write(writer, expression, context);
}

/** Fills the operands into a template: see `js` in operators.ts. */
function fillTemplate(template: string, operands: readonly Code[]): string {
  return template.replace(/([$?])(\*|\d)/g, (_, kind: string, which: string) => {
    if (which === "*") return operands.map(({ js }) => js).join(", ");
    const operand = operands[Number(which) - 1] as Code;
    return kind === "?" ? truthOf(operand) : operand.js;
  });
}

/**
 * A conjunction or a disjunction. JavaScript stops at the first operand that decides, as TLC does.
 */
function joined(
  operator: string,
  writer: ExpressionWriter,
  { operands }: Application,
  context: Context,
): Code {
  const truths = operands.map((operand) => writer.truth(operand, context));
  return code(`(${truths.join(operator)})`, "boolean");
}

/** x \in set. For low..high, the set is not built. */
function member(writer: ExpressionWriter, expression: Application, context: Context): string {
  const set = operandAt(expression, 1);
  const ends = intervalEnds(writer, set);
  const element = writer.value(operandAt(expression, 0), context);
  const filter = findLargeFilter(writer, set, context);
  if (filter !== null)
    return `R.isInFiltered(${element.js}, ${setAndTest("a set of this form", writer, filter, context).js})`;
  if (ends === null) return membership(element, writer.value(set, context));
  // An interval has both ends. The defaults are only for the type checker.
  const [low = element, high = element] = ends.map((end) => writer.value(end, context));
  // TLC evaluates both ends, even if the first decides the result.
  if (element.isAtomic && high.isAtomic && areNumbers(element, low, high))
    return `(${element.js} >= ${low.js} && ${element.js} <= ${high.js})`;
  return `R.isInInterval(${element.js}, ${low.js}, ${high.js})`;
}

/** The set, if it is `{x \in SUBSET S : P}` or such a set of functions, and changes with the state. */
function findLargeFilter(
  { analysis, writeAction }: ExpressionWriter,
  set: Argument,
  context: Context,
): Application | null {
  if (writeAction === null || set.kind !== "apply") return null;
  const { operator, operands } = set;
  const isName =
    operator.kind === "definition" && operands.length === 0 && !context.bindings.has(operator.id);
  const definition = isName ? analysis.definition(operator.id) : null;
  const body = definition?.body ?? set;
  if (definition?.isRecursive || body.kind !== "apply" || formOf(body) !== "filter") return null;
  const domain = body.bounds[0]?.domain;
  if (domain?.kind !== "apply" || domain.operator.kind !== "builtin") return null;
  const isLarge = ["SUBSET", "$SetOfFcns"].includes(domain.operator.name);
  return isLarge && analysis.reads.in(set, context.instance).state ? body : null;
}

function conditional(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const condition = writer.truth(operandAt(expression, 0), context);
  const then = writer.value(operandAt(expression, 1), context);
  const otherwise = writer.value(operandAt(expression, 2), context);
  return code(`(${condition} ? ${then.js} : ${otherwise.js})`, join(then.type, otherwise.type));
}

/** The arms of a CASE as pairs of a condition (null for OTHER) and a result. */
export function armsOf(
  expression: Application,
): readonly { readonly condition: Argument | null; readonly result: Argument }[] {
  return expression.operands.map((arm) => {
    const [condition, result] = arm.kind === "apply" ? arm.operands : [];
    if (condition === undefined || result === undefined)
      return unsupported("a CASE of this form", arm.place);
    const isOther = condition.kind === "string" && condition.value === "$Other";
    return { condition: isOther ? null : condition, result };
  });
}

/** CASE as a value: the first arm whose condition holds. */
function cases(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const arms = armsOf(expression).map(({ condition, result }) => {
    return { condition, result: writer.value(result, context) };
  });
  const js = arms.reduceRight(
    (otherwise, { condition, result }) => {
      if (condition === null) return result.js;
      return `(${writer.truth(condition, context)} ? ${result.js} : ${otherwise})`;
    },
    `R.noCase(${JSON.stringify(showLocation(expression.place))})`,
  );
  return code(js, join(...arms.map(({ result }) => result.type)));
}

/**
 * [A]_v is `A || unchanged`, and <<A>>_v is `A && !unchanged`. `operator` is the text between the
 * two.
 */
function step(
  operator: string,
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code {
  const truth = writer.truth(operandAt(expression, 0), context);
  const same = unchanged(writer, operandAt(expression, 1), context);
  return code(`(${truth}${operator}${same})`, "boolean");
}

/** Whether an expression has the same value before and after the step. */
export function unchanged(writer: ExpressionWriter, operand: Argument, context: Context): string {
  if (context.isPrimed) return unsupported("a prime under a prime", operand.place);
  const before = writer.value(operand, context);
  return equality(writer.value(operand, { ...context, isPrimed: true }), before);
}
