/** Splits a specification or a property into Init, [][Next]_v and [](state predicate). */
import type { Analysis } from "./analysis.ts";
import { formOf } from "./operators.ts";
import { instanceOf } from "./rigidity.ts";
import { type Context, type Formula, instantiate } from "./scope.ts";
import { type Argument, operandAt, unsupported } from "./tree.ts";

/** The parts of a temporal formula. */
export interface Behavior {
  /** The predicates of the first state. */
  readonly initial: readonly Formula[];
  /** A of [][A]_v, and v. */
  readonly steps: readonly { readonly action: Formula; readonly subscript: Formula }[];
  /** P of []P. */
  readonly always: readonly Formula[];
}

/**
 * Splits a temporal formula. Fairness is ignored in a specification, and unsupported in a property.
 */
export function behaviorOf(
  { expression, context }: Formula,
  analysis: Analysis,
  { isSpecification }: { isSpecification: boolean },
): Behavior {
  const initial: Formula[] = [];
  const steps: { action: Formula; subscript: Formula }[] = [];
  const always: Formula[] = [];

  const visit = (each: Argument, scope: Context): void => {
    if (each.kind === "instantiated") {
      visit(each.body, instantiate(each, scope));
      return;
    }
    if (each.kind !== "apply") {
      initial.push({ expression: each, context: scope });
      return;
    }
    const { operator, operands, place } = each;
    switch (formOf(each)) {
      case "and":
        for (const operand of operands) visit(operand, scope);
        return;
      case "always":
        visitAlways(operandAt(each, 0), scope);
        return;
      case "fairness":
        if (!isSpecification) unsupported("a fairness property", place);
        return;
      case "liveness":
        unsupported("a liveness property", place);
        break;
      default:
        break;
    }
    // Only a temporal definition is opened. Any other one is an initial predicate as a whole.
    if (operator.kind === "definition" && operands.length === 0 && isTemporal(each, analysis)) {
      const definition = analysis.definition(operator.id);
      const instance = instanceOf(analysis, definition, scope);
      // The body sees none of the names around its use, only the substitutions of its INSTANCE.
      visit(definition.body, { ...scope, bindings: new Map(), instance });
      return;
    }
    // Fairness that the switch does not see, such as `\A s \in Server : WF_vars(Step(s))`.
    if (isSpecification && isFairness(each, analysis)) return;
    // As an initial predicate, it would be checked only in the first state.
    if (isTemporal(each, analysis)) unsupported("a temporal formula of this form", place);
    initial.push({ expression: each, context: scope });
  };

  // The operand of `[]` is `[A]_v`, or a predicate of one state.
  const visitAlways = (each: Argument, scope: Context): void => {
    if (each.kind === "apply" && formOf(each) === "square") {
      const action = { expression: operandAt(each, 0), context: scope };
      steps.push({ action, subscript: { expression: operandAt(each, 1), context: scope } });
      return;
    }
    if (isTemporal(each, analysis)) {
      const isLiveness = each.kind === "apply" && formOf(each) === "liveness";
      unsupported(isLiveness ? "a liveness property" : "a temporal formula under []", each.place);
    }
    always.push({ expression: each, context: scope });
  };

  visit(expression, context);
  return { initial, steps, always };
}

/** Whether a formula has only WF and SF, which no safety property depends on. */
function isFairness(expression: Argument, analysis: Analysis): boolean {
  // True makes the caller drop the formula. So in doubt it is false, and the formula is
  // unsupported.
  if (expression.kind === "let" || expression.kind === "instantiated")
    return isFairness(expression.body, analysis);
  if (expression.kind !== "apply") return false;
  const { operator, operands } = expression;
  if (operator.kind === "definition") {
    const { body, isRecursive } = analysis.definition(operator.id);
    // Following a recursive definition would not end.
    return !isRecursive && isFairness(body, analysis);
  }
  const form = formOf(expression);
  if (form !== "and" && form !== "forAll") return form === "fairness";
  return operands.every((each) => isFairness(each, analysis));
}

/** Whether an expression uses a temporal operator anywhere. */
function isTemporal(expression: Argument, analysis: Analysis): boolean {
  return analysis.usesBuiltin(expression, (operator) => operator.isTemporal);
}
