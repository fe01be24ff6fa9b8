/**
 * Compiles a temporal formula to JavaScript that builds a `Temporal` (../engine/spec.ts). Quantifiers
 * are multiplied out when that code runs, because only then do the constants have values.
 */
import { unchanged } from "./builtins.ts";
import { writeEnabled } from "./enabled.ts";
import { isTemporal, listOperands, openFormula } from "./formulas.ts";
import { formOf } from "./operators.ts";
import { boundVariables } from "./quantifiers.ts";
import { isRigid, readsNext } from "./rigidity.ts";
import type { Context, Formula } from "./scope.ts";
import { type Application, isBeyondTlc, operandAt, unsupported } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

function join(kind: string, ...parts: readonly string[]): string {
  return `{ kind: "${kind}", parts: [${parts.join(", ")}] }`;
}

/** The conjunction of temporal formulas. */
export function writeConjunction(writer: ExpressionWriter, formulas: readonly Formula[]): string {
  return join("and", ...formulas.map((each) => writeTemporal(writer, each)));
}

function writeTemporal(writer: ExpressionWriter, given: Formula): string {
  const formula = isTemporal(writer, given) ? openFormula(writer, given) : given;
  if (!isTemporal(writer, formula)) return writePredicate(writer, formula);
  const { expression, context } = formula;
  if (expression.kind !== "apply" || expression.operator.kind !== "builtin")
    return unsupported("a temporal formula of this form", expression.place);
  const form = formOf(expression);
  if (form === "fairness") return writeFairness(writer, expression, context);
  if (form === "forAll" || form === "exists") return writeQuantifier(writer, expression, context);
  const { name } = expression.operator;
  const connect = CONNECTIVES[form === "and" || form === "or" ? form : name];
  if (connect === undefined)
    return unsupported(
      `${NAMES[name] ?? name} with a temporal formula`,
      expression.place,
      isBeyondTlc(name) ? "beyondTlc" : undefined,
    );
  return connect(...listOperands(formula).map((each) => writeTemporal(writer, each)));
}

const implies = (a: string, b: string) => join("or", join("not", a), b);

const CONNECTIVES: Readonly<Record<string, (...parts: string[]) => string>> = {
  and: (...parts) => join("and", ...parts),
  or: (...parts) => join("or", ...parts),
  "\\lnot": (a) => join("not", a),
  "=>": implies,
  "\\equiv": (a, b) => join("and", implies(a, b), implies(b, a)),
  $IfThenElse: (a, b, c) => join("and", implies(a, b), join("or", a, c)),
  "[]": (a) => join("always", a),
  "<>": (a) => join("eventually", a),
  "~>": (a, b) => join("always", implies(a, join("eventually", b))),
};

const NAMES: Readonly<Record<string, string>> = {
  $TemporalExists: "\\EE",
  $TemporalForall: "\\AA",
  $Case: "CASE",
};

function writeAtom({ output }: ExpressionWriter, kind: string, write: () => string): string {
  return `{ kind: "${kind}", holds: ${output.arrow(["now", "after"], write)} }`;
}

/** In doubt it counts as a predicate of a step. That is only slower. */
function writePredicate(writer: ExpressionWriter, formula: Formula): string {
  const { expression, context } = formula;
  const form = formOf(expression);
  const [action, subscript] = listOperands(formula) as [Formula, Formula];
  if (form === "angle") return writeStep(writer, action, subscript);
  const kind = readsNext(writer.analysis, expression, context) ? "step" : "state";
  return writeAtom(writer, kind, () => writer.truth(expression, context));
}

/** `<<A>>_v`. */
function writeStep(writer: ExpressionWriter, action: Formula, subscript: Formula): string {
  const write = () =>
    `${writeChanges(writer, subscript)} && ${writer.truth(action.expression, action.context)}`;
  return writeAtom(writer, "change", write);
}

/** Whether a subscript changes. A tuple is compared part by part, and is not built. */
function writeChanges(writer: ExpressionWriter, subscript: Formula): string {
  const opened = openFormula(writer, subscript);
  // A freed variable is not its substitution under a prime.
  if (formOf(opened.expression) !== "tuple" || subscript.context.freed.length > 0)
    return `!${unchanged(writer, subscript.expression, subscript.context)}`;
  const parts = listOperands(opened).map((each) => writeChanges(writer, each));
  return `(${parts.join(" || ") || "false"})`;
}

function writeFairness(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): string {
  const [subscript, action] = listOperands({ expression, context }) as [Formula, Formula];
  const writeTest = (inner: Context) => writeChanges(writer, { ...subscript, context: inner });
  const isWeak = expression.operator.kind === "builtin" && expression.operator.name === "$WF";
  return join(
    isWeak ? "weak" : "strong",
    writeAtom(
      writer,
      "state",
      () => writeEnabled(writer, action.expression, context, writeTest).js,
    ),
    writeStep(writer, action, subscript),
  );
}

function writeQuantifier(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): string {
  for (const { domain } of expression.bounds) {
    if (domain !== null && !isRigid(writer.analysis, domain, context))
      unsupported("a temporal formula under a quantifier whose set is not constant", domain.place);
  }
  const { loops, inner } = boundVariables(writer, expression, context);
  const kind = formOf(expression) === "forAll" ? "and" : "or";
  const write = (depth: number): string => {
    const loop = loops[depth];
    if (loop === undefined)
      return writeTemporal(writer, { expression: operandAt(expression, 0), context: inner });
    const each = writer.output.arrow([loop.name], () => write(depth + 1));
    return join(kind, `...R.elements(${loop.domain.js}).map(${each})`);
  };
  return write(0);
}
