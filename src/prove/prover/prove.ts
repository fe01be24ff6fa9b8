/**
 * The prover's main file. A proof is a TLA+ module with theorems (theorems.ts), an inductive
 * invariant (outline.ts), and for liveness also stages (progress.ts). Its expressions
 * (translator.ts) and the spec's actions (branches.ts) become first-order obligations
 * (obligations.ts). z3 proves them (discharge.ts), and cvc5 can confirm them (second-solver.ts).
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { definitionsByName, type SpecTree } from "../../tla/compiler/tree.ts";
import { type DischargeOptions, discharge, type ObligationOutcome } from "./discharge.ts";
import { scriptOfAxiom } from "./finite-sets.ts";
import { AXIOM } from "./kinds.ts";
import { type Obligation, obligationsOf, vacuityOf } from "./obligations.ts";
import { type Outline, outlineOf, usedAxioms } from "./outline.ts";
import { scriptOf } from "./script.ts";
import { confirmsAxiom } from "./second-solver.ts";
import { invalid, isInProof, type ProofTree, Syntax } from "./syntax.ts";
import { digest } from "./terms.ts";
import { Translator } from "./translator.ts";

const SPEC = join(packageFolder(), "spec");

/** The names of the proofs in spec/proofs. */
export function proofNames(): string[] {
  const files = readdirSync(join(SPEC, "proofs"));
  return files.flatMap((file) => /^(\w+)Proof\.tla$/.exec(file)?.[1] ?? []).sort();
}

/** The file of a proof in spec/proofs. */
export function proofFile(name: string): string {
  return join(SPEC, "proofs", `${name}Proof.tla`);
}

/** The rules that a proof can forget. */
export function rulesOf(tree: SpecTree): string[] {
  const names = [...definitionsByName(tree).keys()];
  return names.filter((name) => names.includes(`Forgotten${name}`));
}

export interface ProveOptions extends DischargeOptions {
  /** A rule to forget. Then the proof ends at the first obligation that is not proved. */
  readonly forgotten?: string | undefined;
  /** Selects obligations by "LEMMA:ACTION". */
  readonly only?: RegExp | undefined;
}

export interface ProofResult {
  /** The claims that the spec defines. They hold if every obligation is proved. */
  readonly theorems: readonly string[];
  /** The axioms that a hint names. */
  readonly axioms: readonly string[];
  readonly obligations: number;
  readonly provedByZ3: number;
  readonly cached: number;
  readonly notProved: readonly ObligationOutcome[];
  readonly steps: number;
  /** With `cvc5`: how many obligations and axioms it has proved too, and which it has not. */
  readonly recheck?: {
    readonly obligations: number;
    readonly axioms: readonly string[];
    readonly notConfirmed: readonly Pick<ObligationOutcome, "lemma" | "action" | "arms">[];
  };
}

/** Proves a proof module. @throws RefusedError for what cannot be translated, or has no behavior */
export async function prove(tree: ProofTree, options: ProveOptions): Promise<ProofResult> {
  const { forgotten, only, cvc5 } = options;
  const syntax = new Syntax(tree, forgotten);
  const outline = outlineOf(syntax);
  const obligationsFor = (each: Syntax) => obligationsOf(new Translator(each), outline, only);
  const outcomes = await (forgotten === undefined
    ? discharge(obligationsFor(syntax), options)
    : discharge(changedFirst(obligationsFor(syntax), obligationsFor(new Syntax(tree))), {
        ...options,
        stopsEarly: true,
      }));
  const { types, lemmas, consequences, steps } = outline;
  const claims = [...types, ...lemmas, ...consequences, ...steps];
  const axioms = usedAxioms(outline);
  const selected = axioms.filter((name) => only?.test(`${name}:${AXIOM}`) ?? true);
  const provedBy = (how: ObligationOutcome["provedBy"]) =>
    outcomes.filter((each) => each.provedBy === how);
  // Only a whole proof claims its theorems, so only that must not hold for lack of an initial state.
  if (only === undefined && provedBy(null).length === 0)
    await requireInitialState(syntax, outline, options);
  return {
    theorems: claims.filter((name) => !isInProof(syntax.definition(name))),
    axioms,
    obligations: outcomes.length,
    provedByZ3: provedBy("z3").length,
    cached: provedBy("cache").length,
    notProved: provedBy(null).map((each) => ({ ...locateLemma(syntax, each.lemma), ...each })),
    steps: outcomes.reduce((sum, each) => sum + each.steps, 0),
    ...(cvc5 !== undefined && { recheck: await recheck(syntax, selected, outcomes, cvc5) }),
  };
}

/** Where a user reads a lemma, and gives it a new hint. */
function locateLemma({ byName }: Syntax, lemma: string): { source?: string } {
  const sentences = [lemma, `${lemma}By`, `${lemma}AlsoBy`].flatMap((name) => {
    const place = byName.get(name)?.place;
    const subject = name === lemma ? `${name} is` : `Its hints, ${name}, are`;
    return place === undefined ? [] : `${subject} in ${place.module}.tla, line ${place.line}.`;
  });
  return sentences.length === 0 ? {} : { source: sentences.join(" ") };
}

/**
 * Gives the axioms to cvc5, and sums up what it has confirmed. It got the obligations together with
 * z3.
 */
async function recheck(
  syntax: Syntax,
  axioms: readonly string[],
  outcomes: readonly ObligationOutcome[],
  cvc5: string,
): Promise<NonNullable<ProofResult["recheck"]>> {
  const proved: string[] = [];
  for (const name of axioms) {
    if (await confirmsAxiom(cvc5, scriptOfAxiom(syntax, name))) proved.push(name);
  }
  const open = axioms.filter((name) => !proved.includes(name));
  return {
    obligations: outcomes.filter(({ isConfirmed }) => isConfirmed).length,
    axioms: proved,
    notConfirmed: [
      ...open.map((lemma) => ({ lemma, action: AXIOM, arms: [] })),
      ...outcomes.filter(({ isConfirmed }) => isConfirmed === false),
    ],
  };
}

/** Throws if z3 shows that there is no initial state. */
async function requireInitialState(syntax: Syntax, outline: Outline, { z3 }: ProveOptions) {
  const vacuity = [vacuityOf(new Translator(syntax), outline)];
  const [outcome] = await discharge(vacuity.values(), { z3, workers: 1, attempts: 1 });
  // The goal is FALSE, so "not proved" is the good outcome.
  if (outcome?.provedBy === null) return;
  invalid(
    "There is no initial state, so every claim would hold. See the ASSUMEs, the switches, the axioms and ProofInit",
    syntax.definition("ProofInit").place,
  );
}

/** The obligations, with those first that `before` lacks. A forgotten rule can only break those. */
function* changedFirst(obligations: Iterable<Obligation>, before: Iterable<Obligation>) {
  // An obligation without goals cannot fail, so all of those share the key `false`.
  const keyOf = ({ given, goals }: Obligation) =>
    goals.length > 0 && digest(scriptOf(given, goals));
  const known = new Set(Array.from(before, keyOf));
  const unchanged: Obligation[] = [];
  for (const obligation of obligations) {
    if (known.has(keyOf(obligation))) unchanged.push(obligation);
    else yield obligation;
  }
  yield* unchanged;
}
