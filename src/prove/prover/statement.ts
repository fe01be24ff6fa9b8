/** What a proof states and assumes, in the words of its modules. */
import type { Argument } from "../../tla/compiler/tree.ts";
import { areAxiomsAccepted } from "../../tla/edits/axioms.ts";
import { findHypotheses, type Hypothesis } from "./hypotheses.ts";
import { isOurs, type Source, sourcesOf } from "./modules.ts";
import { outlineOf, usedAxioms } from "./outline.ts";
import { quote } from "./quote.ts";
import { bodyOf, type ProofTree, Syntax } from "./syntax.ts";
import { isAboutLiveness, readTheorem } from "./theorems.ts";

/** A formula, quoted from its module. */
export interface Quotation {
  readonly name: string | null;
  readonly module: string;
  readonly line: number;
  readonly text: string;
}

export interface Statement {
  /** Every module that was parsed, except those in TLC's jar. */
  readonly modules: readonly Source[];
  /** The THEOREMs of the proof module. They hold if every obligation is proved. */
  readonly theorems: readonly (Quotation & { readonly isLiveness: boolean })[];
  /** Every ASSUME of every module that the proof extends. Each obligation may use all of them. */
  readonly assumptions: readonly Quotation[];
  /** What the theorems assume inside the definitions that they name. */
  readonly hypotheses: readonly Hypothesis[];
  /** The modules that define the behaviors which the theorems are about. */
  readonly protocol: readonly string[];
  /** The axioms that a hint names. Ours are those of an unchanged Counting.tla. */
  readonly axioms: readonly (Quotation & { readonly isOurs: boolean })[];
}

/** Quotes the modules. @throws RefusedError for a wrong outline */
export function statementOf(tree: ProofTree): Statement {
  const syntax = new Syntax(tree);
  const quotation = (name: string | null, node: Argument): Quotation => {
    const { module, line } = node.place;
    return { name, module, line, text: quote(tree, node) };
  };
  const axioms = usedAxioms(outlineOf(syntax)).map((name) =>
    quotation(name, syntax.resolved(bodyOf(syntax.definition(name))).node),
  );
  // SANY lists an ASSUME once for each path by which its module is extended.
  const assumptions = new Map(tree.assumptions.map((each) => [JSON.stringify(each.place), each]));
  return {
    modules: sourcesOf(tree.modules),
    theorems: tree.theorems.map((theorem) => ({
      ...quotation(theorem.name, theorem.body),
      isLiveness: isAboutLiveness(readTheorem(syntax, theorem)),
    })),
    assumptions: [...assumptions.values()].map((each) => quotation(null, each)),
    ...findHypotheses(
      syntax,
      tree.theorems.map((each) => readTheorem(syntax, each)),
    ),
    axioms: axioms.map((axiom) => ({
      ...axiom,
      isOurs: isOurs(axiom.module, tree.modules.get(axiom.module)) && areAxiomsAccepted(),
    })),
  };
}
