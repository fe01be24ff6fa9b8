/** Proves obligations with z3, several at a time. */
import { findHints } from "./find-hints.ts";
import type { Obligation } from "./obligations.ts";
import { scriptOf } from "./script.ts";
import { confirms } from "./second-solver.ts";
import { limitAttempt, Solver, type Z3Command } from "./solver.ts";
import { digest, type Term } from "./terms.ts";

export interface DischargeOptions {
  readonly z3: Z3Command;
  readonly workers: number;
  readonly seed?: number | undefined;
  /** How often z3 may try each goal. */
  readonly attempts?: number | undefined;
  /** Ends at the first obligation that is not proved. */
  readonly stopsEarly?: boolean;
  /** Whether a goal that its written hints do not prove gets further ones. */
  readonly findsHints?: boolean;
  /** The digests of scripts that are taken as proved. */
  readonly cache?: ReadonlySet<string> | undefined;
  /** The program cvc5. It then gets every obligation that z3 has proved. */
  readonly cvc5?: string | undefined;
  /**
   * The calls come in any order. `index` is the place of the obligation, from 0. The script has the
   * hints that were found, because the proof rests on those too.
   */
  readonly onOutcome?:
    | ((outcome: ObligationOutcome, script: string, index: number) => void)
    | undefined;
}

export interface ObligationOutcome extends Pick<Obligation, "lemma" | "action" | "arms"> {
  /** Null: not proved. "text": each goal is among the hypotheses, word for word. */
  readonly provedBy: "text" | "z3" | "cache" | null;
  readonly steps: number;
  /** The claims that it needs besides its written hints. */
  readonly foundHints?: readonly string[];
  /** The goal at which z3 gave up, in SMT-LIB. */
  readonly goal?: string;
  /** Of a lost obligation: where its lemma is, or the expression that may have no value. */
  readonly source?: string;
  /** Whether cvc5 has proved it too. Absent if cvc5 was not asked. */
  readonly isConfirmed?: boolean;
}

export const DEFAULT_ATTEMPTS = 15;

/** The search for hints comes after so many attempts, and may take as many steps as they had. */
const ATTEMPTS_BEFORE_HINTS = 9;

/** With the right hints, z3 mostly needs less than half of these steps. */
const LIMIT_WITH_HINTS = 150_000;

/** The outcomes, in the order of the obligations. The number of workers does not change them. */
export async function discharge(
  obligations: IterableIterator<Obligation>,
  options: DischargeOptions,
): Promise<ObligationOutcome[]> {
  const outcomes: ObligationOutcome[] = [];
  const solvers = Array.from({ length: options.workers }, () => new Solver(options.z3));
  let taken = 0;
  let end = Number.POSITIVE_INFINITY;
  const work = async (solver: Solver) => {
    for (const obligation of obligations) {
      const index = taken++;
      if (index >= end) return;
      const { lemma, action, arms, goals } = obligation;
      const written = goals.length > 0 ? scriptOf(obligation.given, goals) : "";
      const verdict = await attempt(obligation, written, solver, options);
      const given = addHints(obligation, verdict.foundHints ?? []);
      const script = verdict.foundHints === undefined ? written : scriptOf(given, goals);
      let outcome: ObligationOutcome = { lemma, action, arms, ...verdict };
      if (options.cvc5 !== undefined && script !== "" && verdict.provedBy !== null) {
        const isConfirmed = await confirms(options.cvc5, { ...obligation, given });
        outcome = { ...outcome, isConfirmed };
      }
      outcomes[index] = outcome;
      options.onOutcome?.(outcome, script, index);
      if (outcome.provedBy === null && options.stopsEarly) end = Math.min(end, index + 1);
    }
  };
  try {
    await Promise.all(solvers.map(work));
  } finally {
    await Promise.all(solvers.map((solver) => solver.close()));
  }
  return outcomes.slice(0, end);
}

/** The hypotheses of an obligation with further claims. */
function addHints({ given, usable }: Obligation, names: readonly string[]): readonly Term[] {
  return [...names.flatMap((name) => usable?.claims.get(name) ?? []), ...given];
}

/** Tries all goals at once, which is mostly enough, and then each goal alone. */
async function attempt(
  obligation: Obligation,
  script: string,
  solver: Solver,
  { seed = 0, attempts = DEFAULT_ATTEMPTS, cache, findsHints }: DischargeOptions,
): Promise<Pick<ObligationOutcome, "provedBy" | "steps" | "goal" | "source" | "foundHints">> {
  const { goals, listNeeds, usable } = obligation;
  let steps = 0;
  if (goals.length === 0) return { provedBy: "text", steps };
  if (cache?.has(digest(script))) return { provedBy: "cache", steps };
  const ask = async (text: string, number: number, limit = limitAttempt(number)) => {
    const answer = await solver.refute(text, { seed, number, limit });
    steps += answer.steps;
    return answer.isRefuted;
  };
  const refutes = async (text: string, numbers: readonly number[]) => {
    for (const number of numbers) if (await ask(text, number)) return true;
    return false;
  };
  if (goals.length > 1 && (await ask(script, 0))) return { provedBy: "z3", steps };

  const late = Array.from({ length: attempts }, (_, number) => number);
  const early = late.splice(0, ATTEMPTS_BEFORE_HINTS);
  const foundHints: string[] = [];
  const scriptFor = (goal: Term, more: readonly string[] = []) =>
    scriptOf(addHints(obligation, [...foundHints, ...more]), [goal]);
  const provesWithHints = async (goal: Term) => {
    if (!findsHints || usable === undefined) return false;
    const found = await findHints(
      { given: addHints(obligation, foundHints), goal },
      usable,
      (more, way) => ask(scriptFor(goal, more), way, LIMIT_WITH_HINTS),
      early.reduce((sum, number) => sum + limitAttempt(number), 0) / LIMIT_WITH_HINTS,
    );
    foundHints.push(...(found ?? []));
    return found !== null;
  };
  for (const goal of goals) {
    const text = scriptFor(goal);
    if (await refutes(text, early)) continue;
    if ((await provesWithHints(goal)) || (await refutes(text, late))) continue;
    const lost = { provedBy: null, steps, goal: goal.text };
    for (const { where, condition } of listNeeds?.() ?? []) {
      if (await ask(scriptFor(condition), 0)) continue;
      return { ...lost, source: `An expression may have no value in ${where}.` };
    }
    return lost;
  }
  return { provedBy: "z3", steps, ...(foundHints.length > 0 && { foundHints }) };
}
