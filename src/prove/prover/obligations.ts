/** The obligations of a proof. If all of them hold, each claim holds in every behavior of the spec. */
import { type Branch, branchesOf } from "./branches.ts";
import { reuseUnchanged } from "./claim-cache.ts";
import { FIELDS_CLAIM, haveFields, listNewFields } from "./declared.ts";
import { type LocatedNeed, locateNeeds, withNeeds } from "./definedness.ts";
import type { Usable } from "./find-hints.ts";
import { DEFINED, FOLLOWS } from "./kinds.ts";
import { INDUCTION, type Outline, usedAxioms, WITNESSES } from "./outline.ts";
import { progressClaims } from "./progress.ts";
import type { State } from "./states.ts";
import { bodyOf, invalid } from "./syntax.ts";
import {
  and,
  argument,
  canonical,
  clauses,
  conjuncts,
  FALSE,
  forall,
  implies,
  le,
  not,
  or,
  type Term,
} from "./terms.ts";
import type { Translator } from "./translator.ts";
import { NAT } from "./values.ts";
import { withWitnesses } from "./witnesses.ts";

export interface Obligation {
  readonly lemma: string;
  readonly action: string;
  /** The arms of the action's IFs that it is about. */
  readonly arms: readonly string[];
  readonly given: readonly Term[];
  /** Without those that are given word for word. */
  readonly goals: readonly Term[];
  /** If it claims that the expressions of an action have values: that claim, line by line. */
  readonly listNeeds?: () => LocatedNeed[];
  /** The claims that it may use as hints. */
  readonly usable?: Usable;
  /** If it is about a step: the ways through the action. */
  readonly branches?: readonly Branch[];
}

/** Makes the obligations one by one. `only` selects them by "LEMMA:ACTION". */
export function* obligationsOf(
  translator: Translator,
  outline: Outline,
  only = /(?:)/,
): Generator<Obligation> {
  const { axioms, types, lemmas, consequences, steps, hints } = outline;
  const now = translator.state;
  const invariant = [...types, ...lemmas];
  const newFields = listNewFields(translator, types);
  // A claim about a state. It is the same formula where it is assumed, and where it is proved.
  const claimIn = (name: string, state: State) => {
    const written = translator.formula(name, { now: state });
    const isExtended = name === FIELDS_CLAIM && newFields.length > 0;
    return isExtended ? and(written, haveFields(newFields, state)) : written;
  };
  const claimAfterStep = reuseUnchanged(now, claimIn);
  // The clauses of each claim about a state, once its turn has come.
  const known = new Map<string, readonly Term[]>();
  // The clauses of the ASSUMEs.
  const assumed: Term[] = [];
  // The hypotheses of an obligation: the ASSUMEs, the types, and the named claims. A name that is not
  // in `known` gives nothing. So no consequence depends on itself, and a hint such as "Induction" or
  // a stage is skipped here.
  const using = (names: readonly string[] = []) => [
    ...assumed,
    ...[...new Set([...types, ...names])].flatMap((name) => known.get(name) ?? []),
  ];
  // What a written hint could name at this point. It is a copy, because `known` grows, and a later
  // consequence would close a circle. A report names only the axioms of written hints.
  const unreported = axioms.filter((name) => !usedAxioms(outline).includes(name));
  const listUsable = (): Usable => ({
    claims: new Map([...known].filter(([name]) => !unreported.includes(name))),
    lemmas,
    hints,
    groups: outline.groups,
  });
  function* oblige(
    lemma: string,
    action: string,
    given: readonly Term[],
    goal: Term,
    more: Partial<Pick<Obligation, "arms" | "usable" | "branches" | "listNeeds">> = {},
  ): Generator<Obligation> {
    if (only.test(`${lemma}:${action}`))
      yield { lemma, action, arms: [], given, goals: remainingGoals(given, goal), ...more };
  }

  // Each ASSUME has a value, given those before it.
  for (const assumption of translator.constants.assumptions) {
    const { translated: formula, defined } = withNeeds(() => translator.truth(assumption, {}));
    yield* oblige("ASSUME", DEFINED, using(), defined);
    assumed.push(...clauses(formula));
  }
  // Each claim about a state has a value, and each consequence follows from its hints.
  for (const name of [...axioms, ...invariant, ...consequences]) {
    const { translated: formula, defined } = withNeeds(() =>
      axioms.includes(name) ? translator.formula(name, {}) : claimIn(name, now),
    );
    yield* oblige(name, DEFINED, using(), defined);
    const given = using(hints.get(name));
    if (hints.get(name)?.includes(INDUCTION)) {
      const { smaller, claim } = induction(translator, name);
      yield* oblige(name, FOLLOWS, [...given, ...smaller], claim, { usable: listUsable() });
    } else if (consequences.includes(name))
      yield* oblige(name, FOLLOWS, given, formula, { usable: listUsable() });
    known.set(name, clauses(formula));
  }
  // The base of the induction: each initial state has the invariant. It must not use `using`, whose
  // types assume that some state has them. Contradictory types would then prove themselves.
  for (const { guard, next, needs } of branchesOf(translator, "ProofInit")) {
    yield* oblige(DEFINED, "Init", assumed, and(...needs));
    for (const name of invariant) {
      yield* oblige(name, "Init", [...assumed, guard], claimIn(name, next));
    }
  }
  // The step of the induction: each action keeps the invariant, and meets the claims about steps.
  // The state before the step has the whole invariant, and so each consequence.
  const usable = listUsable();
  for (const [action, branches] of grouped(
    branchesOf(translator, "ProofNext"),
    (each) => each.action,
  )) {
    const needs = branches.flatMap((branch) => branch.needs);
    const listNeeds = () => locateNeeds(needs);
    yield* oblige(DEFINED, action, using(), and(...needs), { usable, listNeeds });
    for (const name of [...invariant, ...steps]) {
      if (!only.test(`${name}:${action}`)) continue;
      // A claim of the invariant has a value in each state that has the types, so also in the next
      // one. That a claim about a step has a value is part of its goal.
      const cases = branches.map((branch) => {
        const { next } = branch;
        if (!steps.includes(name)) return { ...branch, goal: claimAfterStep(name, next) };
        if (hints.get(name)?.includes(WITNESSES)) {
          const claim = bodyOf(translator.syntax.definition(name));
          return { ...branch, goal: withWitnesses(translator, claim, branch) };
        }
        const { translated: formula, defined } = withNeeds(() =>
          translator.formula(name, { now, next }),
        );
        return { ...branch, goal: and(defined, formula) };
      });
      // A claim of the invariant may assume itself in the state before the step.
      const given = using([name, ...(hints.get(name) ?? [])]);
      // Branches that differ only in what the lemma does not read share an obligation.
      for (const alike of grouped(cases, ({ goal }) => keyOf(goal)).values()) {
        yield* oblige(name, action, [...given, anyGuard(alike)], alike[0].goal, {
          arms: commonArms(alike),
          usable,
          branches: alike,
        });
      }
    }
  }
  for (const claim of progressClaims(translator, outline, using, only)) {
    yield* oblige(claim.lemma, claim.action, claim.given, claim.goal, { arms: claim.arms ?? [] });
  }
}

/** That the spec has no initial state. If this can be proved, so can every claim. */
export function vacuityOf(translator: Translator, { axioms }: Outline): Obligation {
  const given = [
    ...translator.constants.switchesAsDefined,
    ...translator.constants.assumptions.map((each) => translator.truth(each, {})),
    ...axioms.map((name) => translator.formula(name, {})),
    or(...branchesOf(translator, "ProofInit").map(({ guard }) => guard)),
  ];
  return { lemma: "FALSE", action: "Init", arms: [], given, goals: [FALSE] };
}

const keys = new WeakMap<Term, string>();

/** Formulas that differ only in the names of bound variables have the same key. */
function keyOf(formula: Term): string {
  const key = keys.getOrInsertComputed(formula, () => canonical(formula));
  return key;
}

/** The clauses of a goal, without those that are hypotheses word for word. */
function remainingGoals(given: readonly Term[], goal: Term): Term[] {
  const goals = new Map(clauses(goal).map((each) => [keyOf(each), each]));
  for (const each of given) goals.delete(keyOf(each));
  return [...goals.values()];
}

/**
 * Strong induction for `\A k \in Nat : P(k)`. `claim` is P of any k, and `smaller` is P of all
 * smaller numbers. The formula is translated twice, so that the two have different variables.
 */
function induction(translator: Translator, name: string) {
  const instance = () => {
    const formula = translator.formula(name, { now: translator.state });
    const [counter] = formula.vars ?? [];
    const body = formula.args[0];
    // The guard must be exactly `0 <= k`. Without a least number, the induction has no base.
    if (
      counter?.sort === "Int" &&
      body?.op === "=>" &&
      argument(body, 0).text === NAT.has(counter).text
    ) {
      return { counter, body };
    }
    const { place } = translator.syntax.definition(name);
    return invalid(`For an induction, ${name} must begin with \\A k \\in Nat`, place);
  };
  const [one, other] = [instance(), instance()];
  const isSmaller = not(le(one.counter, other.counter));
  const smaller = clauses(forall([other.counter], implies(isSmaller, other.body)));
  return { smaller, claim: one.body };
}

type NonEmpty<T> = [T, ...T[]];

function grouped<T>(all: readonly T[], key: (each: T) => string): Map<string, NonEmpty<T>> {
  const groups = new Map<string, NonEmpty<T>>();
  for (const each of all) {
    const group = groups.get(key(each));
    if (group === undefined) groups.set(key(each), [each]);
    else group.push(each);
  }
  return groups;
}

/**
 * The disjunction of the guards, with what they share in front. Branches share the objects of the
 * conjuncts from before they split. An equal conjunct that is not found only stays in each disjunct.
 */
function anyGuard(branches: NonEmpty<Branch>): Term {
  const guards = branches.map(({ guard }) => conjuncts(guard));
  const shared = conjuncts(branches[0].guard).filter((formula) =>
    guards.every((each) => each.includes(formula)),
  );
  return and(
    ...shared,
    or(...guards.map((each) => and(...each.filter((formula) => !shared.includes(formula))))),
  );
}

/** The first arms, as far as all branches take the same ones. They only name the obligation. */
function commonArms([{ arms }, ...others]: NonEmpty<Branch>): readonly string[] {
  const end = arms.findIndex((arm, index) => others.some((other) => other.arms[index] !== arm));
  return end < 0 ? arms : arms.slice(0, end);
}
