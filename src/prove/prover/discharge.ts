/** Proves obligations with z3, several at a time. */
import type { Obligation } from "./obligations.ts";
import { scriptOf } from "./script.ts";
import { confirms } from "./second-solver.ts";
import { Solver, type Z3Command } from "./solver.ts";
import { digest } from "./terms.ts";

export interface DischargeOptions {
  readonly z3: Z3Command;
  readonly workers: number;
  readonly seed?: number | undefined;
  /** How often z3 may try each goal. */
  readonly attempts?: number | undefined;
  /** Ends at the first obligation that is not proved. */
  readonly stopsEarly?: boolean;
  /** The digests of scripts that are taken as proved. */
  readonly cache?: ReadonlySet<string> | undefined;
  /** The program cvc5. It then gets every obligation that z3 has proved. */
  readonly cvc5?: string | undefined;
  /** The calls come in any order. `index` is the place of the obligation, from 0. */
  readonly onOutcome?:
    | ((outcome: ObligationOutcome, script: string, index: number) => void)
    | undefined;
}

export interface ObligationOutcome extends Pick<Obligation, "lemma" | "action" | "arms"> {
  /** Null: not proved. "text": each goal is among the hypotheses, word for word. */
  readonly provedBy: "text" | "z3" | "cache" | null;
  readonly steps: number;
  /** The goal at which z3 gave up, in SMT-LIB. */
  readonly goal?: string;
  /** Of a lost obligation: where its lemma is, or the expression that may have no value. */
  readonly source?: string;
  /** Whether cvc5 has proved it too. Absent if cvc5 was not asked. */
  readonly isConfirmed?: boolean;
}

export const DEFAULT_ATTEMPTS = 15;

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
      const { lemma, action, arms, given, goals } = obligation;
      const script = goals.length > 0 ? scriptOf(given, goals) : "";
      const verdict = await attempt(obligation, script, solver, options);
      let outcome: ObligationOutcome = { lemma, action, arms, ...verdict };
      if (options.cvc5 !== undefined && script !== "" && verdict.provedBy !== null) {
        outcome = { ...outcome, isConfirmed: await confirms(options.cvc5, obligation) };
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

/** Tries all goals at once, which is mostly enough, and then each goal alone. */
async function attempt(
  { given, goals, listNeeds }: Obligation,
  script: string,
  solver: Solver,
  { seed = 0, attempts = DEFAULT_ATTEMPTS, cache }: DischargeOptions,
): Promise<Pick<ObligationOutcome, "provedBy" | "steps" | "goal" | "source">> {
  let steps = 0;
  if (goals.length === 0) return { provedBy: "text", steps };
  if (cache?.has(digest(script))) return { provedBy: "cache", steps };
  const refutes = async (text: string, times: number) => {
    for (let number = 0; number < times; number++) {
      const answer = await solver.refute(text, { seed, number });
      steps += answer.steps;
      if (answer.isRefuted) return true;
    }
    return false;
  };
  if (goals.length > 1 && (await refutes(script, 1))) return { provedBy: "z3", steps };
  for (const goal of goals) {
    if (await refutes(scriptOf(given, [goal]), attempts)) continue;
    const lost = { provedBy: null, steps, goal: goal.text };
    for (const { where, condition } of listNeeds?.() ?? []) {
      if (await refutes(scriptOf(given, [condition]), 1)) continue;
      return { ...lost, source: `An expression may have no value in ${where}.` };
    }
    return lost;
  }
  return { provedBy: "z3", steps };
}
