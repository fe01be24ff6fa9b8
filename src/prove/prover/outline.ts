/** What a proof module claims, in which order, and what each claim may use. */
import { subexpressions } from "../../tla/compiler/tree.ts";
import { bodyOf, invalid, isInProof, operands, type ScopedExpr, type Syntax } from "./syntax.ts";
import { commonPremise, type Premise, readTheorem, requireProved } from "./theorems.ts";

/** The hint for `\A k \in Nat : P(k)` that gives P of all smaller numbers. */
export const INDUCTION = "Induction";

/** The hint for a claim about a step that each `\E x` in it has the step's own x as its witness. */
export const WITNESSES = "Witnesses";

export interface Outline {
  /** Facts about finite sets. z3 takes them for granted, and cvc5 proves them. */
  readonly axioms: readonly string[];
  /** With the lemmas, the inductive invariant. Every obligation may use the types. */
  readonly types: readonly string[];
  readonly lemmas: readonly string[];
  /** Each follows from the invariant and the consequences before it. */
  readonly consequences: readonly string[];
  /** True of every step. */
  readonly steps: readonly string[];
  /** For liveness: each holds from the moment on that the hypotheses name. */
  readonly kept: readonly string[];
  /** For liveness: each holds from some later moment on. See progress.ts. */
  readonly stages: readonly string[];
  /** The hypotheses of the theorems about liveness, if there are any. */
  readonly premise: Premise | undefined;
  /** For each claim X, the names in XBy and XAlsoBy. */
  readonly hints: ReadonlyMap<string, readonly string[]>;
  /** The named lists that stand among those hints, such as `Leaders`. */
  readonly groups: readonly (readonly string[])[];
}

/** Reads the lists of a proof module. @throws RefusedError for a hint that cannot be used */
export function outlineOf(syntax: Syntax): Outline {
  const list = (name: string) =>
    syntax.flattened("$Tuple", bodyOf(syntax.definition(name))).map((each) => nameOf(syntax, each));
  const optional = (name: string) => (syntax.byName.has(name) ? list(name) : []);
  // A module that extends a proof adds its own claims in MoreLemmas, and so on.
  const extended = (name: string) => [...list(name), ...optional(`More${name}`)];
  const [axioms, types, lemmas] = [optional("Axioms"), list("Types"), extended("Lemmas")];
  const [consequences, steps] = [extended("Consequences"), extended("Steps")];
  for (const name of axioms) {
    // z3 takes an axiom for granted. So the text behind its name must be ours, also after any
    // replacement.
    const { place } = syntax.resolved(bodyOf(syntax.definition(name))).node;
    if (place.module !== "Counting") invalid("Only the module Counting may have axioms", place);
  }
  const theorems = syntax.tree.theorems.map((each) => readTheorem(syntax, each));
  const premise = commonPremise(syntax, theorems);
  const [kept, stages] = premise === undefined ? [[], []] : [optional("Kept"), list("Stages")];
  // The order matters: `before` lets a consequence use all that stands before it here.
  const facts = [...axioms, ...types, ...lemmas, ...consequences];
  const hints = new Map<string, readonly string[]>();
  const before = (name: string, all: readonly string[]) => all.slice(0, all.indexOf(name));
  const usableFor = (name: string) => {
    if (consequences.includes(name)) return [INDUCTION, ...before(name, facts)];
    if (steps.includes(name)) return [WITNESSES, ...facts];
    if (stages.includes(name)) return [...facts, ...kept, ...before(name, stages)];
    return kept.includes(name) ? [...facts, ...kept] : facts;
  };
  // A consequence or a stage may not use itself or a later one, or the proof would be a circle. The
  // claims of the invariant, and those of Kept, may use each other: one induction proves them all.
  for (const name of [...facts, ...steps, ...kept, ...stages]) {
    if (hints.has(name)) invalid(`${name} is listed twice`, syntax.definition(name).place);
    const usable = usableFor(name);
    const lists = [`${name}By`, `${name}AlsoBy`];
    for (const by of lists) {
      const wrong = optional(by).find((hint) => !usable.includes(hint));
      if (wrong === undefined) continue;
      invalid(
        `${by} names ${wrong}, which is not proved before ${name}`,
        syntax.definition(by).place,
      );
    }
    hints.set(name, lists.flatMap(optional));
  }
  requireNoStrayNames(syntax);
  requireNoProofInSpec(syntax);
  for (const root of ["ProofInit", "ProofNext"])
    requireSpec(syntax, bodyOf(syntax.definition(root)));
  // The claims that may justify a conclusion of each form: see theorems.ts.
  const proved = {
    always: [...types, ...lemmas, ...consequences],
    everyStep: steps,
    finally: stages.filter((name) => !isAboutStep(syntax, name)),
    finallyEveryStep: stages.filter((name) => isAboutStep(syntax, name)),
  };
  for (const theorem of theorems) requireProved(syntax, theorem, proved);
  const groups = listGroups(syntax, facts).map(list);
  return { axioms, types, lemmas, consequences, steps, kept, stages, premise, hints, groups };
}

/** The names of the lists inside the hints of these claims. The most used one comes first. */
function listGroups(syntax: Syntax, claims: readonly string[]): string[] {
  const names = claims
    .flatMap((name) => [`${name}By`, `${name}AlsoBy`])
    .filter((name) => syntax.byName.has(name))
    .flatMap((name) => syntax.match("$Tuple", bodyOf(syntax.definition(name))))
    .filter((item) => syntax.match("$Tuple", item).length > 0)
    .flatMap((item) => syntax.named(item)?.name ?? []);
  return [...Map.groupBy(names, (name) => name)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([name]) => name);
}

/** The outline without these consequences and claims about steps. A hint that names one gives nothing. */
export function omitClaims(outline: Outline, names: readonly string[]): Outline {
  const keep = (claims: readonly string[]) => claims.filter((name) => !names.includes(name));
  return { ...outline, consequences: keep(outline.consequences), steps: keep(outline.steps) };
}

/** The axioms that a hint names. No obligation has the others. */
export function usedAxioms({ axioms, hints }: Outline): string[] {
  return axioms.filter((name) => hints.values().some((list) => list.includes(name)));
}

/** A stage with a rank is about a step. Any other is about a state. */
export function isAboutStep(syntax: Syntax, stage: string): boolean {
  return syntax.byName.has(`${stage}Rank`);
}

/** The name in a list of a proof: a definition without parameters, or a string. */
function nameOf(syntax: Syntax, item: ScopedExpr): string {
  if (item.node.kind === "string") return item.node.value;
  const definition = syntax.named(item);
  if (definition?.parameters.length === 0) return definition.name;
  return invalid("A list of a proof must hold only names without arguments", item.node.place);
}

/** A misspelled XBy or NoteX would be silently ignored. */
function requireNoStrayNames(syntax: Syntax): void {
  for (const definition of syntax.byName.values()) {
    const { name, parameters, place } = definition;
    // The subject is the X of XBy, XAlsoBy, NoteX, AlsoNoteX, or of such a note with Instead.
    const hinted = parameters.length === 0 ? /^(.+?)(?:Also)?By$/.exec(name) : null;
    const subject = (hinted ?? /^(?:Also)?Note([A-Z].*?)(?:Instead)?$/.exec(name))?.[1];
    if (subject === undefined || !isInProof(definition) || syntax.byName.has(subject)) continue;
    invalid(`${name} is about ${subject}, which is not defined`, place);
  }
}

/** A proof may replace its definitions, and its variables keep their values: the spec must use neither. */
function requireNoProofInSpec({ tree }: Syntax): void {
  const definitions = [...tree.definitions.values()].filter((each) => !isInProof(each));
  const assumptions = tree.assumptions.filter((each) => !isInProof(each));
  for (const formula of [...definitions.map(({ body }) => body), ...assumptions]) {
    for (const node of subexpressions(formula)) {
      // An operator that is only passed as an operand is skipped: the prover rejects it where it is
      // used.
      if (node.kind !== "apply" || node.operator.kind === "builtin") continue;
      const used =
        tree.definitions.get(node.operator.id) ?? tree.declarations.get(node.operator.id);
      if (used === undefined || !isInProof(used)) continue;
      // `isInProof` goes by the module's name. So a module of the spec may have been taken for a
      // proof.
      invalid(
        `The spec uses ${used.name} of a proof module: rename ${used.place.module}`,
        node.place,
      );
    }
  }
}

/**
 * A proof must not add a guard of its own to the spec. So each conjunct must be the name of a
 * definition of the spec, without arguments: an argument could be such a guard.
 */
function requireSpec(syntax: Syntax, expr: ScopedExpr): void {
  const definition = syntax.named(expr);
  if (syntax.operator(expr) === "\\land") {
    for (const each of operands(expr)) requireSpec(syntax, each);
  } else if (definition?.parameters.length !== 0 || isInProof(definition)) {
    invalid("ProofInit and ProofNext must only name definitions of the spec", expr.node.place);
  }
}
