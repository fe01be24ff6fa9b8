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
import { type Outline, omitClaims, outlineOf, usedAxioms } from "./outline.ts";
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
  /** Consequences and claims about steps that are neither proved nor used. */
  readonly without?: readonly string[];
}

/** The claims that the proof of one lemma needs besides its written hints. */
export interface FoundHint {
  readonly lemma: string;
  readonly hints: readonly string[];
  /** Those of the obligations that need them. */
  readonly actions: readonly string[];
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
  readonly foundHints: readonly FoundHint[];
  readonly steps: number;
  /** With `cvc5`: how many obligations and axioms it has proved too, and which it has not. */
  readonly recheck?: {
    readonly obligations: number;
    readonly axioms: readonly string[];
    readonly notConfirmed: readonly Pick<ObligationOutcome, "lemma" | "action" | "arms">[];
  };
}

/** Proves a proof module. @throws RefusedError for what cannot be translated, or has no behavior */
export async function prove(tree: ProofTree, given: ProveOptions): Promise<ProofResult> {
  const options = { findsHints: true, ...given };
  const { forgotten, only, cvc5, without = [] } = options;
  const syntax = new Syntax(tree, forgotten);
  const outline = omitClaims(outlineOf(syntax), without);
  const obligationsFor = (each: Syntax) => obligationsOf(new Translator(each), outline, only);
  const attempted = await (forgotten === undefined
    ? discharge(obligationsFor(syntax), options)
    : discharge(changedFirst(obligationsFor(syntax), obligationsFor(new Syntax(tree))), {
        ...options,
        stopsEarly: true,
      }));
  const stopsEarly = forgotten !== undefined || options.stopsEarly === true;
  const outcomes = withdrawDoubtful(attempted, outline, stopsEarly);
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
    foundHints: listFoundHints(outcomes),
    steps: outcomes.reduce((sum, each) => sum + each.steps, 0),
    ...(cvc5 !== undefined && { recheck: await recheck(syntax, selected, outcomes, cvc5) }),
  };
}

/**
 * A hint that was found counts only if it is proved itself. Otherwise its obligation is lost again.
 * A proof that stops early names just one lost obligation, so it leaves that obligation out.
 */
function withdrawDoubtful(
  outcomes: readonly ObligationOutcome[],
  { types, hints }: Outline,
  stopsEarly: boolean,
): ObligationOutcome[] {
  const doubtful = new Set(outcomes.flatMap((each) => (each.provedBy === null ? each.lemma : [])));
  const restsOn = [...hints].concat(outcomes.map((each) => [each.lemma, each.foundHints ?? []]));
  // The loop also reaches the claims that it adds.
  for (const claim of doubtful) {
    for (const [name, used] of restsOn)
      if (types.includes(claim) || used.includes(claim)) doubtful.add(name);
  }
  return outcomes.flatMap((outcome) => {
    const { foundHints = [], ...rest } = outcome;
    if (!foundHints.some((name) => doubtful.has(name))) return outcome;
    return stopsEarly ? [] : { ...rest, provedBy: null };
  });
}

function listFoundHints(outcomes: readonly ObligationOutcome[]): FoundHint[] {
  const helped = outcomes.filter(({ foundHints }) => foundHints !== undefined);
  return [...Map.groupBy(helped, ({ lemma }) => lemma)].map(([lemma, all]) => ({
    lemma,
    hints: [...new Set(all.flatMap(({ foundHints = [] }) => foundHints))],
    actions: [...new Set(all.map(({ action }) => action))],
  }));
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
