/** Finds, in the hypotheses of a theorem, the fairness that a stage asks for. */
import {
  bind,
  binders,
  invalid,
  operand,
  operands,
  type ScopedExpr,
  type Syntax,
  withLocation,
} from "./syntax.ts";
import { and, type Term } from "./terms.ts";
import { isWholeState } from "./theorems.ts";
import type { Translator } from "./translator.ts";
import { as } from "./values.ts";

/** One instance of a hypothesis `\A x \in S, ... : WF_v(action)`. */
export interface FairAction {
  readonly action: ScopedExpr;
  /** That the values of the instance are in the sets S. It must be proved. */
  readonly isInstance: Term;
  /** The variables that every subscript of the hypothesis lists. */
  readonly watched: readonly string[];
}

/**
 * Finds the hypothesis that makes `help` fair, where `help` applies an action to some values.
 * `help` only selects it: the action that is returned is the one in the hypothesis.
 *
 * Two forms are read: `WF_v(A)`, and the weaker `WF_v(~ENABLED (A /\ v' = v) /\ A)`. They are the same
 * in the states where a stage needs them, because there every step A changes the state.
 */
export function fairActionFor(
  translator: Translator,
  hypotheses: readonly ScopedExpr[],
  help: ScopedExpr,
): FairAction {
  const { syntax } = translator;
  const values = operands(help).map((each) => translator.value(each, {}));
  // `inSetsSoFar` has one term for each value that an outer quantifier has taken: it is in that set.
  const search = (formula: ScopedExpr, inSetsSoFar: Term[]): FairAction[] => {
    const top = syntax.resolved(formula);
    // Fairness contains ENABLED, for whose primed variables an INSTANCE does not substitute.
    if (syntax.isInstantiated(top)) return [];
    switch (syntax.operator(top)) {
      case "\\land":
        return operands(top).flatMap((each) => search(each, inSetsSoFar));
      case "$BoundedForall": {
        const bound = binders(top);
        // `help` has too few arguments for these variables.
        if (bound.length > values.length - inSetsSoFar.length) return [];
        // The quantifiers take the arguments of `help` in order.
        let body = operand(top, 0);
        const inSets = [...inSetsSoFar];
        for (const [index, value] of values.slice(inSetsSoFar.length).entries()) {
          const binder = bound[index];
          if (binder === undefined) break;
          inSets.push(as("set", translator.value(binder.domain, {})).has(value));
          body = bind(body, binder.id, value);
        }
        return search(body, inSets);
      }
      case "$WF": {
        const { action, subscripts } = actionOfFairness(syntax, top);
        const named = syntax.named(withoutParameter(syntax, action));
        if (named === undefined || named !== syntax.named(help)) return [];
        const watched = syntax
          .variablesOf()
          .filter((name) => subscripts.every((each) => syntax.variablesOf(each).includes(name)));
        return [{ action, isInstance: and(...inSetsSoFar), watched }];
      }
      default:
        return [];
    }
  };
  const [found] = hypotheses.flatMap((each) =>
    withLocation(each.node.place, () => search(each, [])),
  );
  const name = syntax.named(help)?.name ?? "this action";
  return (
    found ?? invalid(`The hypotheses of the theorem do not make ${name} fair`, help.node.place)
  );
}

/** The argument that a parameter stands for. */
function withoutParameter(syntax: Syntax, expr: ScopedExpr): ScopedExpr {
  const meant = syntax.named(expr) === undefined ? syntax.unfold(expr) : undefined;
  return meant === undefined ? expr : withoutParameter(syntax, meant);
}

/**
 * The action A and the subscripts of `WF_v(~ENABLED (A /\ w' = w) /\ A)`, which are v and w. For any
 * other `WF_v(A)`, the whole action and v.
 */
function actionOfFairness(syntax: Syntax, fairness: ScopedExpr) {
  const [subscript, whole] = [operand(fairness, 0), operand(fairness, 1)];
  const asItIs = { action: whole, subscripts: [subscript] };
  // The parts are: ~ENABLED (same /\ after' = before) /\ action. A part that is missing is undefined.
  const [isDue, action, third] = syntax.match("\\land", whole);
  const [repeat] = syntax.match("ENABLED", syntax.match("\\lnot", isDue)[0]);
  if (repeat === undefined || syntax.isInstantiated(repeat)) return asItIs;
  const [same, unchanged, more] = syntax.match("\\land", repeat);
  const [primed, before] = syntax.match("=", unchanged);
  const [after] = syntax.match("'", primed);
  // With a third conjunct, or with another formula under ENABLED, the hypothesis could be about fewer
  // steps than those of A. It would then not make A fair.
  const isOfThisForm =
    action &&
    same &&
    before &&
    after &&
    !third &&
    !more &&
    syntax.isSame(same, action) &&
    syntax.isSame(before, after);
  return isOfThisForm ? { action, subscripts: [subscript, before] } : asItIs;
}

/** The two actions of a hypothesis `[]<><<often>>_v => []<><<lucky>>_v`, which `luck` must name. */
export function luckFor(
  syntax: Syntax,
  hypotheses: readonly ScopedExpr[],
  luck: ScopedExpr,
): { often: ScopedExpr; lucky: ScopedExpr } {
  if (!hypotheses.some((each) => syntax.isSame(each, luck))) {
    invalid("This is not a hypothesis of the theorem", luck.node.place);
  }
  const [left, right] = syntax.match("=>", luck);
  const infinitelyOften = (side: ScopedExpr | undefined) => {
    const [eventually] = syntax.match("[]", side);
    const [step] = syntax.match("<>", eventually);
    return syntax.match("$AngleAct", step);
  };
  const [often, subscript] = infinitelyOften(left);
  const [lucky] = infinitelyOften(right);
  // With a smaller subscript, a step `often` could change the state and not count for the hypothesis.
  if (often && lucky && subscript && isWholeState(syntax, subscript)) return { often, lucky };
  return invalid(
    "This must be []<><<A>>_v => []<><<B>>_v, where v lists every variable",
    luck.node.place,
  );
}
