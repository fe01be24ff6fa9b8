/** Gives obligations to z3. */
import { scriptOf } from "../prover/script.ts";
import type { Solver } from "../prover/solver.ts";
import { clauses, digest } from "../prover/terms.ts";
import {
  and,
  conjunctsOf,
  FALSE,
  forall,
  implies,
  not,
  type Term,
  TRUE,
  visitSubterms,
} from "./logic.ts";
import type { Obligation } from "./machine.ts";
import { factsOfSets } from "./sizes.ts";
import type { Spec } from "./spec.ts";

/** The SMT-LIB of some goals. It is unsatisfiable only if they follow from what is given. */
export function scriptFor(
  spec: Spec,
  given: readonly Term[],
  goals: readonly Term[],
  withPairs = true,
): string {
  // As one conjunction, the hypotheses get their triggers from z3, after it has simplified indexes.
  return scriptOf([and(...given, ...factsOfSets(spec, given, goals, withPairs))], goals);
}

interface Contents {
  /** The sets and the functions that a formula is about. */
  readonly subjects: ReadonlySet<string>;
  /**
   * It has no quantifier and counts nothing. A quantifier over one set of servers is allowed,
   * because each `member` brings one along: no set has Nil.
   */
  readonly isLight: boolean;
}

const contents = new WeakMap<Term, Contents>();

/**
 * What a formula is about. It only selects hypotheses, and fewer hypotheses never prove anything
 * false.
 */
function contentsOf(f: Term): Contents {
  const known = contents.get(f);
  if (known !== undefined) return known;
  const subjects = new Set<string>();
  let isLight = true;
  visitSubterms([f], ({ op, sort, args, facts, vars }) => {
    if (op === "size" || (vars && !(vars.length === 1 && vars[0]?.sort === "Servers")))
      isLight = false;
    // These occur in formulas about anything, so they do not tell what one is about.
    const isShared = ["member", "size", "isRecord"].includes(op) || op.startsWith("Cmd.");
    if (facts && !isShared && (args.length > 0 || sort === "Servers")) subjects.add(op);
  });
  contents.set(f, { subjects, isLight });
  return { subjects, isLight };
}

/** Whether a formula links the logs of a server before and after a step. */
function isLink(subjects: ReadonlySet<string>): boolean {
  return [...subjects].filter((name) => name.endsWith(".log.entries.entries.term")).length > 1;
}

/**
 * The hypotheses that are light, or about something that the goals are about. A goal that links two
 * logs also gets the links between them.
 */
function nearest(given: readonly Term[], goals: readonly Term[]): Term[] {
  const wanted = new Set(goals.flatMap((goal) => [...contentsOf(goal).subjects]));
  const needsLinks = isLink(wanted);
  return given.filter((f) => {
    const { subjects, isLight } = contentsOf(f);
    return isLight || (needsLinks && isLink(subjects)) || !subjects.isDisjointFrom(wanted);
  });
}

/** A way to put a question to z3. */
interface Way {
  /** Few hypotheses are mostly enough, and z3 is much faster with them. */
  readonly isNear: boolean;
  /** z3 also gets the facts about pairs of sets: see `factsOfSets`. */
  readonly withPairs: boolean;
  /** Without its search for models, z3 gives up early where a hypothesis is missing. */
  readonly seeksModels: boolean;
  /** Which of z3's solvers for arithmetic. 6 is slower at first, and better with many indexes. */
  readonly arithmetic: 2 | 6;
}

const AT_ONCE: Way = { isNear: false, withPairs: true, seeksModels: true, arithmetic: 2 };
const TOGETHER: Way = { isNear: true, withPairs: true, seeksModels: false, arithmetic: 2 };
const QUICK: Way = { isNear: true, withPairs: true, seeksModels: false, arithmetic: 6 };

/** One attempt goes through these. */
const WAYS: readonly Way[] = [
  QUICK,
  { isNear: false, withPairs: true, seeksModels: true, arithmetic: 6 },
  { isNear: true, withPairs: false, seeksModels: true, arithmetic: 2 },
];

const NAMES_TOGETHER = 5;

/** In characters. z3 runs out of steps on longer goals, so that question is not even asked. */
const LONGEST_AT_ONCE = 90_000;

export interface SolveOptions {
  readonly seed: number;
  /** How often z3 may try each goal, in each of three ways. */
  readonly attempts: number;
  /** Ends at the first obligation that is lost. */
  readonly stopsEarly?: boolean | undefined;
  /** The digests of obligations that are proved. They are skipped, and the new ones are added. */
  readonly proved?: Set<string> | undefined;
  /** Is called after each question to z3. */
  readonly onAnswer?:
    | ((about: readonly Obligation[], isProved: boolean, steps: number, script: string) => void)
    | undefined;
}

/**
 * The obligations that have the same hypotheses. They share one array: `assume` makes a new
 * `run.given`, and never changes the old one.
 */
export function groupsOf(obligations: readonly Obligation[]): Obligation[][] {
  const groups = Map.groupBy(obligations, (each) => each.given);
  return [...groups.values()];
}

/**
 * Whether further obligations are left out. Unsupported code drops its paths, so later obligations
 * would be lost with it, and would say nothing about the code.
 */
export function isDecided(lost: readonly Obligation[], stopsEarly = false): boolean {
  return lost.some(({ isRefusal }) => isRefusal || stopsEarly);
}

/** The obligations of a group that z3 does not prove. */
export async function lostOf(
  spec: Spec,
  group: readonly Obligation[],
  solver: Solver,
  options: SolveOptions,
): Promise<Obligation[]> {
  const { seed, attempts, onAnswer, stopsEarly, proved } = options;
  const given = group[0]?.given ?? [];
  const ask = async (
    about: readonly Obligation[],
    goals: readonly Term[],
    way: Way,
    number = 0,
  ) => {
    const script = scriptFor(
      spec,
      way.isNear ? nearest(given, goals) : given,
      goals,
      way.withPairs,
    );
    const settings = `(set-option :smt.mbqi ${way.seeksModels})(set-option :smt.arith.solver ${way.arithmetic})`;
    const { isRefuted, steps } = await solver.refute(`${settings}\n${script}`, { seed, number });
    onAnswer?.(about, isRefuted, steps, script);
    return isRefuted;
  };
  const lost: Obligation[] = [];
  const provesClause = async (about: Obligation, clause: Term) => {
    // One loss decides the verdict, and each failed attempt takes seconds.
    for (let number = 0; number < (lost.length > 0 ? 1 : attempts); number++) {
      for (const way of WAYS) if (await ask([about], [clause], way, number)) return true;
    }
    return false;
  };
  // It tries the whole goal, then each clause, then each case of a clause. Only the smallest parts
  // get all ways and attempts.
  const provesAlone = async (each: Obligation) => {
    const parts = clauses(each.goal);
    if (parts.length > 1 && (await ask([each], [each.goal], QUICK))) return true;
    for (const part of parts) {
      const cases = casesOf(part);
      if (cases.length > 1 && (await ask([each], [part], QUICK))) continue;
      for (const one of cases) if (!(await provesClause(each, one))) return false;
    }
    return true;
  };
  const withBestName = async (each: Obligation) => {
    for (const { name, goal } of each.listParts?.() ?? [])
      if (!(await ask([each], [goal], AT_ONCE))) return { ...each, name };
    return each;
  };
  const open = group.filter((each) => !proved?.has(digestOf(each)));
  // A question has a cost of its own, so obligations go together while that succeeds.
  const prove = async (some: readonly Obligation[], way: Way): Promise<void> => {
    const [first, second] = some;
    if (first === undefined || isDecided(lost, stopsEarly)) return;
    const goals = some.map(({ goal }) => goal);
    if (await (second === undefined ? provesAlone(first) : ask(some, goals, way))) {
      for (const each of some) proved?.add(digestOf(each));
    } else if (second === undefined) lost.push(await withBestName(first));
    else for (const part of partsOf(some)) await prove(part, TOGETHER);
  };
  const length = open.reduce((sum, { goal }) => sum + goal.text.length, 0);
  if (length <= LONGEST_AT_ONCE) await prove(open, AT_ONCE);
  else for (const part of partsOf(open)) await prove(part, TOGETHER);
  return lost;
}

/** Smaller lists: of a few names each, or of one name each, or of one obligation each. */
function partsOf(obligations: readonly Obligation[]): Obligation[][] {
  const names = [...new Set(obligations.map(({ name }) => name))];
  if (names.length === 1) return obligations.map((each) => [each]);
  const size = names.length > NAMES_TOGETHER ? NAMES_TOGETHER : 1;
  return Array.from({ length: Math.ceil(names.length / size) }, (_, k) =>
    obligations.filter(({ name }) => Math.floor(names.indexOf(name) / size) === k),
  );
}

const MOST_SPLITS = 3;

/**
 * Formulas that together say what a clause says. If it is about each index of an array that has
 * changed, they tell the old elements from the new ones.
 */
function casesOf(clause: Term): Term[] {
  const {
    vars,
    args: [body],
  } = clause;
  if (vars === undefined || body === undefined) return [clause];
  const conditions = new Map<string, Term>();
  const find = ({ op, args }: Term): void => {
    const [c] = op === "ite" ? args : [];
    if (c && c.free.length > 0 && c.free.every((each) => vars.includes(each))) {
      conditions.set(c.text, c);
    }
    for (const each of args) find(each);
  };
  find(body);
  return [...conditions.values()]
    .slice(0, MOST_SPLITS)
    .reduce((all, c) => all.flatMap((f) => [implies(c, f), implies(not(c), f)]), [body])
    .map((f) => forall(vars, f));
}

const digests = new WeakMap<object, string>();

/** Obligations with the same digest are the same formula. */
function digestOf(obligation: Obligation): string {
  const of = (key: object, script: () => string) => {
    const known = digests.getOrInsertComputed(key, () => digest(script()));
    return known;
  };
  const { given, goal } = obligation;
  return of(given, () => scriptOf(given, [])) + of(obligation, () => scriptOf([], [goal]));
}

/** Whether z3 quickly shows that no values meet a condition. True is certain. */
export async function isContradictory(
  condition: Term,
  solver: Solver,
  seed: number,
): Promise<boolean> {
  if (condition === TRUE) return false;
  const script = `(set-option :smt.mbqi false)\n${scriptOf([condition], [FALSE])}`;
  return (await solver.refute(script, { seed, number: 0 })).isRefuted;
}

/**
 * Whether z3 quickly shows that a goal follows from the light hypotheses (see `Contents`). True is
 * certain. False means only that this weak attempt has failed.
 *
 * `proveTarget` asks it of `neverReturns`, to notice hypotheses that contradict each other. There
 * the expected answer is false, and `lostOf` would spend all its attempts to get it.
 */
export async function followsAtOnce(
  { given, goal }: Obligation,
  solver: Solver,
  seed: number,
): Promise<boolean> {
  const light = given.filter((f) => contentsOf(f).isLight);
  // These are the conjuncts of the negated goal, and z3 gets them as hypotheses. If they and
  // `light` imply FALSE, the goal follows. Leaving some out can only hide a contradiction.
  const goals = conjunctsOf(not(goal)).filter((f) => contentsOf(f).isLight);
  return (
    await solver.refute(
      `(set-option :smt.mbqi false)\n${scriptOf([...light, ...goals], [FALSE])}`,
      { seed, number: 0 },
    )
  ).isRefuted;
}
