/**
 * The THEOREMs of a proof module. Each is `Hypotheses => Conclusions`, and is accepted only if the
 * obligations prove exactly this formula:
 *
 * - The hypotheses include ProofInit and `[][ProofNext]_v`, where v has every variable of the spec.
 * - Each conclusion is `[]P`, `[][A]_v`, `<>[]P` or `<>[][A]_v`, and a list of the proof has P or A.
 *   Or it is one of the hypotheses, such as the initial predicate of a spec that this one refines.
 *
 * A hypothesis that the proof does not use only makes the theorem weaker.
 */
import type { Theorem } from "../../tla/compiler/read.ts";
import { subexpressions } from "../../tla/compiler/tree.ts";
import { bodyOf, invalid, isInProof, type ScopedExpr, type Syntax } from "./syntax.ts";

/** The list that must have a claim, by the temporal operators in front of the claim. */
const LISTS = {
  always: "Types, Lemmas or Consequences",
  everyStep: "Steps",
  finally: "Stages, without a rank",
  finallyEveryStep: "Stages, with a rank",
};

type Form = keyof typeof LISTS;

export interface ReadTheorem {
  readonly hypotheses: ScopedExpr;
  readonly conclusions: readonly { readonly form: Form; readonly claim: ScopedExpr }[];
}

/** What a theorem about liveness assumes. */
export interface Premise {
  /** From `<>(start /\ [][next]_v)`. */
  readonly start: readonly ScopedExpr[];
  readonly next: ScopedExpr;
  /** All conjuncts of the hypotheses. */
  readonly conjuncts: readonly ScopedExpr[];
}

/** Splits a theorem. @throws RefusedError unless its hypotheses include the spec that is proved */
export function readTheorem(syntax: Syntax, { body }: Theorem): ReadTheorem {
  requireNoProofIn(syntax, { node: body, names: new Map() });
  const [hypotheses, promise] = syntax.match("=>", { node: body, names: new Map() });
  if (hypotheses === undefined || promise === undefined) {
    invalid("A theorem must have the form Spec => ...", body.place);
  }
  const conjuncts = syntax.flattened("\\land", hypotheses);
  // Whether each conjunct of the definition `root` is among `all`.
  const includes = (all: readonly ScopedExpr[], root: string) =>
    syntax
      .flattened("\\land", bodyOf(syntax.definition(root)))
      .every((part) => all.some((each) => syntax.isSame(each, part)));
  const isNext = (each: ScopedExpr) => {
    const action = everyStepOf(syntax, each);
    return action !== undefined && includes(syntax.flattened("\\land", action), "ProofNext");
  };
  if (!includes(conjuncts, "ProofInit") || !conjuncts.some(isNext)) {
    invalid(
      "A theorem must assume ProofInit and [][ProofNext]_v, where v lists every variable",
      body.place,
    );
  }
  const conclusions = syntax
    .flattened("\\land", promise)
    .filter((part) => !conjuncts.some((each) => syntax.isSame(each, part)))
    .map((each) => conclusionOf(syntax, each));
  return { hypotheses, conclusions };
}

/** The ghosts have no value in the spec, and a proof may replace its own definitions. */
function requireNoProofIn({ tree }: Syntax, formula: ScopedExpr): void {
  // The bodies of the names are not followed. `requireNoProofInSpec` in outline.ts checks those.
  for (const node of subexpressions(formula.node)) {
    if (!("operator" in node) || node.operator.kind === "builtin") continue;
    const used = tree.definitions.get(node.operator.id) ?? tree.declarations.get(node.operator.id);
    if (used === undefined || !isInProof(used)) continue;
    invalid(
      `A theorem must use only names of the spec, and ${used.name} belongs to the proof`,
      node.place,
    );
  }
}

/** Whether a subscript lists every variable of the spec. */
export function isWholeState(syntax: Syntax, subscript: ScopedExpr): boolean {
  const listed = syntax.variablesOf(subscript);
  return syntax.variablesOf().every((name) => listed.includes(name));
}

/** The action A of `[][A]_v`, if no variable can change in any other step. */
function everyStepOf(syntax: Syntax, formula: ScopedExpr): ScopedExpr | undefined {
  const [action, subscript] = syntax.match("$SquareAct", syntax.match("[]", formula)[0]);
  return subscript !== undefined && isWholeState(syntax, subscript) ? action : undefined;
}

/** The form of a conclusion, and the P or A inside its temporal operators. */
function conclusionOf(syntax: Syntax, formula: ScopedExpr): ReadTheorem["conclusions"][number] {
  const [later] = syntax.match("<>", formula);
  const [claim] = syntax.match("[]", later ?? formula);
  if (claim === undefined) {
    invalid("A conclusion must be []P, [][A]_v, <>[]P or <>[][A]_v", formula.node.place);
  }
  const [action] = syntax.match("$SquareAct", claim);
  if (action === undefined) return { form: later ? "finally" : "always", claim };
  return { form: later ? "finallyEveryStep" : "everyStep", claim: action };
}

/** Whether a conclusion begins with `<>`. */
export function isAboutLiveness({ conclusions }: ReadTheorem): boolean {
  return conclusions.some(({ form }) => form.startsWith("finally"));
}

/** The stages are proved once, so all theorems about liveness must have the same hypotheses. */
export function commonPremise(syntax: Syntax, all: readonly ReadTheorem[]): Premise | undefined {
  const [first, ...others] = all.filter(isAboutLiveness).map(({ hypotheses }) => hypotheses);
  if (first === undefined) return undefined;
  const different = others.find((each) => !syntax.isSame(each, first));
  if (different !== undefined) {
    invalid("All theorems with <> must name the same hypotheses", different.node.place);
  }
  const conjuncts = syntax.flattened("\\land", first);
  for (const later of conjuncts.flatMap((each) => syntax.match("<>", each))) {
    const start = syntax.flattened("\\land", later);
    // In `<>(start /\ [][next]_v)`, the action is the last conjunct.
    const next = everyStepOf(syntax, start.pop() ?? later);
    if (next !== undefined) return { start, next, conjuncts };
  }
  // Without such a moment, the stages are about all steps of the spec.
  return { start: [], next: bodyOf(syntax.definition("ProofNext")), conjuncts };
}

/** @throws RefusedError if a conclusion is not in the list that proves its form */
export function requireProved(
  syntax: Syntax,
  { conclusions }: ReadTheorem,
  lists: Readonly<Record<Form, readonly string[]>>,
): void {
  for (const { form, claim } of conclusions) {
    const listed = lists[form].map((name) => syntax.definition(name));
    // A claim is proved if the list has it, or what it stands for, or each of its conjuncts.
    const check = (expr: ScopedExpr): void => {
      const named = syntax.named(expr);
      // With a bound name, as in an INSTANCE, the definition may mean something else than was proved.
      const hasNoBindings = named?.parameters.length === 0 && expr.names.size === 0;
      if (hasNoBindings && listed.includes(named)) return;
      const inner = syntax.unfold(expr);
      const isConjunction = syntax.operator(expr) === "\\land";
      const parts = isConjunction ? syntax.match("\\land", expr) : inner && [inner];
      if (parts === undefined) {
        const what = expr.of?.name ?? "a part of this conclusion";
        invalid(`The theorem needs ${what} by its name in ${LISTS[form]}`, claim.node.place);
      }
      parts.forEach(check);
    };
    check(claim);
  }
}
