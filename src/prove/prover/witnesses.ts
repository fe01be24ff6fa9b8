/**
 * z3 does not find the witnesses of a claim such as "this is a step of that Next", so a branch
 * supplies them.
 */
import type { Branch } from "./branches.ts";
import { withNeeds } from "./definedness.ts";
import { bind, binders, operand, operands, type ScopedExpr, withLocation } from "./syntax.ts";
import { and, FALSE, or, type Term, TRUE } from "./terms.ts";
import type { Translator } from "./translator.ts";
import { as } from "./values.ts";

/**
 * A formula that implies that the claim holds and has a value. Below its top-level disjunctions,
 * each `\E x` is instantiated with the branch's value for x, or is FALSE if there is none. An
 * action other than the branch's is replaced by FALSE too.
 */
export function withWitnesses(translator: Translator, claim: ScopedExpr, branch: Branch): Term {
  const { syntax } = translator;
  const states = { now: translator.state, next: branch.next };
  const inner = translator.unfold(claim);
  if (inner !== undefined) return withWitnesses(translator, inner, branch);
  // The formula together with its needs.
  const holds = (translate: () => Term) => {
    const { translated: formula, defined } = withLocation(claim.node.place, () =>
      withNeeds(translate),
    );
    return and(defined, formula);
  };
  const operator = syntax.operator(claim);
  if (operator === "\\lor") {
    return operands(claim).reduce(
      (formula, each) =>
        formula === TRUE ? formula : or(formula, withWitnesses(translator, each, branch)),
      FALSE,
    );
  }
  // A conjunction that is the body of a definition counts as an action. FALSE is always sound here,
  // because it only makes the goal harder. The action of an INSTANCE has a name such as `Raft!X`.
  const isOtherAction =
    operator === "\\land" &&
    claim.of !== undefined &&
    claim.of.name !== branch.action.split("!").at(-1);
  if (isOtherAction) return FALSE;
  if (operator !== "$BoundedExists") return holds(() => translator.truth(claim, states));
  let body = operand(claim, 0);
  const inSets: Term[] = [];
  for (const { id, domain } of binders(claim)) {
    const witness = branch.chosen.get(syntax.boundName(id));
    if (witness === undefined) return FALSE;
    inSets.push(holds(() => as("set", translator.value(domain, states)).has(witness)));
    body = bind(body, id, witness);
  }
  return and(...inSets, withWitnesses(translator, body, branch));
}
