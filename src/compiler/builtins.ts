/** The operators built into TLA+, to JavaScript: by the template of operators.ts, or as written here. */
import { showPlace } from "../engine/errors.ts";
import { type Code, code } from "./code.ts";
import { hoisted, shouldHoist } from "./hoisting.ts";
import { builtinOperator, type Form } from "./operators.ts";
import {
  choose,
  comprehension,
  filtered,
  functionOf,
  intervalEnds,
  quantified,
  recursiveFunction,
} from "./quantifiers.ts";
import { except, functionApplied, record, setOfRecords } from "./records.ts";
import { type Context, TOP } from "./scope.ts";
import { type Application, type Argument, operandAt, refuse } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

type Write = (writer: ExpressionWriter, expression: Application, context: Context) => Code;

/** What no template says, by the operator's form. */
const WRITTEN: Partial<Record<Form, Write>> = {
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
  recursiveFunction,
  apply: functionApplied,
  record,
  records: setOfRecords,
  except,
  prime: (writer, expression, context) => {
    if (context.isPrimed) return refuse("a prime under a prime", expression.place);
    return writer.value(operandAt(expression, 0), { ...context, isPrimed: true });
  },
  unchanged: (writer, expression, context) =>
    code(unchanged(writer, operandAt(expression, 0), context), "boolean"),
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
  if (!shouldHoist(writer, expression, context)) return written(writer, expression, name, context);
  return code(hoisted(writer, expression, () => written(writer, expression, name, TOP)));
}

function written(
  writer: ExpressionWriter,
  expression: Application,
  name: string,
  context: Context,
): Code {
  const { form, js, empty, type } = builtinOperator(name);
  if (js !== null) {
    if (expression.operands.length === 0) return code(empty ?? js, type, true);
    return code(filled(js, writer, expression, context), type);
  }
  const write = form === null ? undefined : WRITTEN[form];
  if (write === undefined)
    return refuse(name.startsWith("$") ? name.slice(1) : name, expression.place);
  return write(writer, expression, context);
}

/** A template with its operands: see `js` of operators.ts. */
function filled(
  template: string,
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): string {
  const value = (operand: Argument): string => writer.value(operand, context).js;
  return template.replace(/([$?])(\*|\d)/g, (_, kind: string, which: string) => {
    if (which === "*") return expression.operands.map(value).join(", ");
    const operand = operandAt(expression, Number(which) - 1);
    return kind === "?" ? writer.truth(operand, context) : value(operand);
  });
}

function joined(
  operator: string,
  writer: ExpressionWriter,
  { operands }: Application,
  context: Context,
): Code {
  const truths = operands.map((operand) => writer.truth(operand, context));
  return code(`(${truths.join(operator)})`, "boolean");
}

/** x \in set; of low..high without making the set. */
function member(writer: ExpressionWriter, expression: Application, context: Context): string {
  const set = operandAt(expression, 1);
  const ends = intervalEnds(writer, set);
  const value = writer.value(operandAt(expression, 0), context).js;
  if (ends === null) return `R.isIn(${value}, ${writer.value(set, context).js})`;
  const [low, high] = ends.map((end) => writer.value(end, context).js);
  return `R.isInInterval(${value}, ${low}, ${high})`;
}

function conditional(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const condition = writer.truth(operandAt(expression, 0), context);
  const then = writer.value(operandAt(expression, 1), context);
  const otherwise = writer.value(operandAt(expression, 2), context);
  const type = then.type === otherwise.type ? then.type : "unknown";
  return code(`(${condition} ? ${then.js} : ${otherwise.js})`, type);
}

/** The arms of a CASE as pairs of a condition (null for OTHER) and a result. */
export function armsOf(
  expression: Application,
): readonly { readonly condition: Argument | null; readonly result: Argument }[] {
  return expression.operands.map((arm) => {
    const [condition, result] = arm.kind === "apply" ? arm.operands : [];
    if (condition === undefined || result === undefined)
      return refuse("a CASE of this form", arm.place);
    const isOther = condition.kind === "string" && condition.value === "$Other";
    return { condition: isOther ? null : condition, result };
  });
}

function cases(writer: ExpressionWriter, expression: Application, context: Context): Code {
  const arms = armsOf(expression).map(({ condition, result }) => {
    return { condition, result: writer.value(result, context) };
  });
  const js = arms.reduceRight(
    (otherwise, { condition, result }) => {
      if (condition === null) return result.js;
      return `(${writer.truth(condition, context)} ? ${result.js} : ${otherwise})`;
    },
    `R.noCase(${JSON.stringify(showPlace(expression.place))})`,
  );
  const type = arms[0]?.result.type ?? "unknown";
  return code(js, arms.every(({ result }) => result.type === type) ? type : "unknown");
}

/** [A]_v and <<A>>_v, of one step. */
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
  if (context.isPrimed) return refuse("a prime under a prime", operand.place);
  const before = writer.value(operand, context).js;
  const after = writer.value(operand, { ...context, isPrimed: true }).js;
  return `R.equal(${after}, ${before})`;
}
