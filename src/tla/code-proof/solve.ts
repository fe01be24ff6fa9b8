/** Gives obligations to z3. */
import { scriptOf } from "../prover/script.ts";
import type { Solver } from "../prover/solver.ts";
import { clauses } from "../prover/terms.ts";
import { and, conjunctsOf, FALSE, not, type Term, visitSubterms } from "./logic.ts";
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
  /** It has no quantifier and counts nothing. */
  readonly isLight: boolean;
}

const contents = new WeakMap<Term, Contents>();

function contentsOf(f: Term): Contents {
  const known = contents.get(f);
  if (known !== undefined) return known;
  const subjects = new Set<string>();
  let isLight = true;
  visitSubterms([f], ({ op, sort, args, facts, vars }) => {
    if (op === "size" || (vars && !(vars.length === 1 && vars[0]?.sort === "Servers")))
      isLight = false;
    const isShared = ["member", "size", "isRecord"].includes(op) || op.startsWith("Cmd.");
    if (facts && !isShared && (args.length > 0 || sort === "Servers")) subjects.add(op);
  });
  contents.set(f, { subjects, isLight });
  return { subjects, isLight };
}

/** The hypotheses that are light, or about something that the goals are about. */
function nearest(given: readonly Term[], goals: readonly Term[]): Term[] {
  const wanted = new Set(goals.flatMap((goal) => [...contentsOf(goal).subjects]));
  return given.filter((f) => {
    const { subjects, isLight } = contentsOf(f);
    return isLight || [...subjects].some((each) => wanted.has(each));
  });
}

const NAMES_TOGETHER = 5;

export interface SolveOptions {
  readonly seed: number;
  /** How often z3 may try each goal. */
  readonly attempts: number;
  /** Is called after each question to z3. */
  readonly onAnswer?:
    | ((about: readonly Obligation[], isProved: boolean, steps: number, script: string) => void)
    | undefined;
}

/** The obligations that have the same hypotheses. */
export function groupsOf(obligations: readonly Obligation[]): Obligation[][] {
  const groups = new Map<readonly Term[], Obligation[]>();
  for (const each of obligations) groups.set(each.given, [...(groups.get(each.given) ?? []), each]);
  return [...groups.values()];
}

/** The obligations of a group that z3 does not prove. */
export async function lostOf(
  spec: Spec,
  group: readonly Obligation[],
  solver: Solver,
  options: SolveOptions & { readonly stopsEarly?: boolean | undefined },
): Promise<Obligation[]> {
  const { seed, attempts, onAnswer, stopsEarly } = options;
  const given = group[0]?.given ?? [];
  const proves = async (
    about: readonly Obligation[],
    goals: readonly Term[],
    tries: readonly number[],
  ) => {
    const near = nearest(given, goals);
    for (const each of tries) {
      // Few hypotheses are mostly enough, and z3 is much faster with them.
      const script = scriptFor(spec, each % 3 === 2 ? given : near, goals, each % 3 > 0);
      // Without its search for models, z3 gives up early where a hypothesis is missing.
      const search = `(set-option :smt.mbqi ${each !== 1 && each !== 4})`;
      const { isRefuted, steps } = await solver.refute(`${search}\n${script}`, {
        seed,
        number: Math.floor(each / 3),
      });
      onAnswer?.(about, isRefuted, steps, script);
      if (isRefuted) return true;
    }
    return false;
  };
  const all = group.map(({ goal }) => goal);
  if (group.length > 1 && (await proves(group, all, [2]))) return [];
  const lost: Obligation[] = [];
  const tries = Array.from({ length: 3 * attempts }, (_, k) => k);
  // A question has a cost of its own, so obligations go together while that succeeds.
  const open: Obligation[] = [];
  const names = [...new Set(group.map((each) => each.name))];
  const together = async (some: readonly string[]) => {
    const alike = group.filter((each) => some.includes(each.name));
    const goals = alike.map(({ goal }) => goal);
    if (alike.length > 1 && (await proves(alike, goals, [0]))) return;
    if (some.length === 1) open.push(...alike);
    else for (const name of some) await together([name]);
  };
  for (let k = 0; k < names.length; k += NAMES_TOGETHER) {
    await together(names.slice(k, k + NAMES_TOGETHER));
  }
  for (const each of open) {
    const parts = clauses(each.goal);
    if (parts.length > 1 && (await proves([each], [each.goal], [0, 1]))) continue;
    for (const part of parts) {
      if (await proves([each], [part], tries)) continue;
      lost.push(each);
      break;
    }
    if (stopsEarly && lost.length > 0) break;
  }
  return lost;
}

/** Whether a goal follows from the hypotheses without quantifiers. That is decided quickly. */
export async function followsAtOnce(
  { given, goal }: Obligation,
  solver: Solver,
  seed: number,
): Promise<boolean> {
  const light = given.filter((f) => contentsOf(f).isLight);
  const goals = conjunctsOf(not(goal)).filter((f) => contentsOf(f).isLight);
  return (
    await solver.refute(
      `(set-option :smt.mbqi false)\n${scriptOf([...light, ...goals], [FALSE])}`,
      { seed, number: 0 },
    )
  ).isRefuted;
}
