/** Splits a specification or a property into Init, [][Next]_v, [](state predicate), and the rest. */

import { expand, expandLocal } from "./expansion.ts";
import { formOf } from "./operators.ts";
import { boundVariables } from "./quantifiers.ts";
import { carryOperands } from "./references.ts";
import { isRigid } from "./rigidity.ts";
import { bind, type Context, type Formula, localOf, substitutionOf, usedIn } from "./scope.ts";
import { type Argument, unsupported } from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** Puts the quantifiers and conditions that stand around a conjunct around its JavaScript. */
export type Enclose = (write: () => string) => string;

export interface Enclosed extends Formula {
  readonly enclose?: Enclose;
}

/** The conjuncts of a temporal formula. */
export interface Behavior {
  /** The predicates of the first state. */
  readonly initial: Enclosed[];
  /** A of [][A]_v, and v. */
  readonly steps: { readonly action: Enclosed; readonly subscript: Formula }[];
  /** P of []P. */
  readonly always: Enclosed[];
  /** All others, such as fairness. temporal.ts compiles them. */
  readonly temporal: Formula[];
}

/** Sorts the conjuncts of a temporal formula by their forms. */
export function splitBehavior(writer: ExpressionWriter, whole: Formula): Behavior {
  const behavior: Behavior = { initial: [], steps: [], always: [], temporal: [] };
  const visit = (given: Formula): void => {
    // Only a temporal definition is opened. Any other one is an initial predicate as a whole.
    const isOpened = isTemporal(writer, given);
    const formula = isOpened ? openFormula(writer, given) : given;
    const form = formOf(formula.expression);
    const operands = listOperands(formula);
    if (form === "and") operands.forEach(visit);
    else if (!isOpened || !isTemporal(writer, formula)) behavior.initial.push(formula);
    else if (form !== "always" || operands.some((each) => isTemporal(writer, each)))
      behavior.temporal.push(formula);
    else visitAlways(operands[0] as Formula);
  };
  const visitAlways = (operand: Formula): void => {
    const opened = openFormula(writer, operand);
    const [action, subscript] = listOperands(opened) as [Formula, Formula];
    if (formOf(opened.expression) === "square") behavior.steps.push({ action, subscript });
    else behavior.always.push(operand);
  };
  visit(whole);
  return behavior;
}

/**
 * Like `splitBehavior`, and also takes the safety out of `\A x \in S : …` and `constant => …`. As
 * liveness, it would be checked only on the fair behaviors that stay within the constraints.
 */
export function splitProperty(writer: ExpressionWriter, whole: Formula): Behavior {
  const { temporal, ...safety } = splitBehavior(writer, whole);
  const rest = temporal.filter((formula) => {
    const body = findEnclosed(writer, formula);
    if (body === null) return true;
    const inner = splitProperty(writer, { expression: body.expression, context: body.context });
    const lift = (each: Enclosed): Enclosed => ({
      ...each,
      enclose: (write) => body.enclose(() => each.enclose?.(write) ?? write()),
    });
    safety.initial.push(...inner.initial.map(lift));
    safety.always.push(...inner.always.map(lift));
    safety.steps.push(...inner.steps.map((step) => ({ ...step, action: lift(step.action) })));
    return inner.temporal.length > 0;
  });
  return { ...safety, temporal: rest };
}

function findEnclosed(
  writer: ExpressionWriter,
  { expression, context }: Formula,
): Required<Enclosed> | null {
  if (expression.kind !== "apply") return null;
  const [first, second] = expression.operands as [Argument, Argument];
  const isConstant = (each: Argument | null) =>
    each !== null && isRigid(writer.analysis, each, context);
  if (formOf(expression) === "implication" && isConstant(first)) {
    const enclose: Enclose = (write) => `(!${writer.truth(first, context)} || ${write()})`;
    return { expression: second, context, enclose };
  }
  if (
    formOf(expression) !== "forAll" ||
    !expression.bounds.every(({ domain }) => isConstant(domain))
  )
    return null;
  const { loops, inner } = boundVariables(writer, expression, context);
  const enclose = (write: () => string, depth = 0): string => {
    const name = loops[depth]?.name;
    if (name === undefined) return write();
    // The set is written again, so that the function around it declares its temporaries.
    const set = boundVariables(writer, expression, context).loops[depth]?.domain.js;
    return `R.elements(${set}).every(${writer.output.arrow([name], () => enclose(write, depth + 1))})`;
  };
  return { expression: first, context: inner, enclose };
}

/**
 * Throws for a conjunct of a specification that has `[]P` or `[][A]_v` inside. A search would ignore
 * that, and could report a behavior that the specification does not allow.
 */
export function requireNoSafety(writer: ExpressionWriter, given: Formula): void {
  const formula = openFormula(writer, given);
  const form = formOf(formula.expression);
  if (form === "liveness" || form === "fairness") return;
  const temporal = listOperands(formula).filter((each) => isTemporal(writer, each));
  const isAboutState = (each: Formula) =>
    !isTemporal(writer, each) && !isRigid(writer.analysis, each.expression, each.context);
  const hasInitial = form === "and" && listOperands(formula).some(isAboutState);
  // A negation has no form. It would turn `<>` into `[]`.
  if (temporal.length === 0 || form === null || hasInitial)
    unsupported("a specification with a temporal formula of this form", formula.expression.place);
  for (const each of temporal) requireNoSafety(writer, each);
}

export function listOperands({ expression, context }: Formula): readonly Formula[] {
  if (expression.kind !== "apply") return [];
  return expression.operands.map((operand) => ({ expression: operand, context }));
}

/** Follows definitions, parameters, instances and LETs, up to the operator that a formula applies. */
export function openFormula(writer: ExpressionWriter, formula: Formula): Formula {
  const { analysis } = writer;
  const { expression, context } = formula;
  const open = (inner: Argument, scope: Context) =>
    openFormula(writer, { expression: inner, context: scope });
  const named = substitutionOf(expression, context);
  if (named !== null) return openFormula(writer, named);
  if (expression.kind === "let") {
    if (expression.definitions.some((id) => analysis.definition(id).isRecursive)) return formula;
    const inner = expression.definitions.reduce(
      (scope, id) => bind(scope, [[id, { kind: "local", context: scope }]]),
      context,
    );
    return open(expression.body, inner);
  }
  if (expression.kind !== "apply" || expression.operator.kind === "builtin") return formula;
  const { id, kind } = expression.operator;
  const binding = context.bindings.get(id);
  if (binding?.kind === "operator") {
    const inner = usedIn(binding.context, context);
    const carried = carryOperands(writer, expression.operands, { outer: context, inner });
    return open(
      { ...expression, operator: binding.operator, operands: carried.operands },
      carried.context,
    );
  }
  if (kind !== "definition" || analysis.isConstant(id)) return formula;
  const definition = analysis.definition(id);
  if (definition.isRecursive || analysis.isStandard(definition)) return formula;
  const local = localOf(definition, id, context);
  if (local === undefined) return expand(writer, definition, expression, context, open);
  if (local.kind !== "local") return formula;
  return expandLocal(writer, { definition, scope: local.context }, expression, context, open);
}

/** Whether a formula uses a temporal operator anywhere, also through its parameters. */
export function isTemporal(writer: ExpressionWriter, { expression, context }: Formula): boolean {
  const { analysis } = writer;
  if (analysis.usesBuiltin(expression, (operator) => operator.isTemporal)) return true;
  return analysis.parametersIn(expression).some((id) => {
    const binding = context.bindings.get(id);
    if (binding?.kind !== "operator")
      return binding?.kind === "expression" && isTemporal(writer, binding);
    const passed = {
      kind: "operator",
      place: expression.place,
      operator: binding.operator,
    } as const;
    return isTemporal(writer, { expression: passed, context: binding.context });
  });
}
