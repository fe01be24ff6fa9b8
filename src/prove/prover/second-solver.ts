/** cvc5, which shares no code with z3. It gets the same scripts, for `lockstep prove --recheck`. */

import { EnvironmentError } from "../../support/environment-error.ts";
import { runChild } from "../../support/processes/children.ts";
import { waitForSolver } from "../../support/processes/patience.ts";
import type { Obligation } from "./obligations.ts";
import { fileOf, scriptOf } from "./script.ts";

interface Search {
  readonly steps: number;
  readonly flags?: readonly string[];
}

/** Ways to search, each with a limit in cvc5's steps. So the load of the machine cannot change a verdict. */
const SEARCHES: readonly Search[] = [
  { steps: 300_000 },
  { steps: 300_000, flags: ["--enum-inst"] },
  { steps: 5_000_000 },
];

const SEARCH_FOR_SETS: Search = { steps: 100_000_000 };

/** So many steps take seconds. They earn a question as much time again as a small one has. */
const STEPS_PER_PATIENCE = 1_000_000;

/** Whether cvc5 proves an obligation: all goals at once, or else each goal alone. */
export async function confirms(cvc5: string, { given, goals }: Obligation): Promise<boolean> {
  if (goals.length > 1 && (await refutes(cvc5, scriptOf(given, goals), SEARCHES.slice(0, 1)))) {
    return true;
  }
  for (const goal of goals) {
    if (!(await refutes(cvc5, scriptOf(given, [goal]), SEARCHES))) return false;
  }
  return true;
}

/** Whether cvc5 proves an axiom, from its script in the theory of finite sets. */
export function confirmsAxiom(cvc5: string, script: string): Promise<boolean> {
  return refutes(cvc5, script, [SEARCH_FOR_SETS]);
}

/** @throws EnvironmentError if the program gives no verdict */
async function refutes(cvc5: string, script: string, searches: readonly Search[]) {
  for (const { steps, flags = [] } of searches) {
    const args = ["--lang=smt2", `--rlimit=${steps}`, ...flags];
    const patience = { program: "cvc5", factor: 1 + steps / STEPS_PER_PATIENCE };
    // A program that cannot start, or ends early, is reported by its output.
    const { stdout, stderr, message } = await runChild(cvc5, args, {
      input: fileOf(script),
      watch: (child, output) => waitForSolver(child, output, patience),
    }).catch((error) => (error instanceof EnvironmentError ? Promise.reject(error) : error));
    const output: string = stdout?.trim() || stderr?.trim() || (message ?? "no output");
    if (output === "unsat") return true;
    if (/^(sat|unknown( \(\w+\))?)$/.test(output)) continue;
    throw new EnvironmentError(
      `cvc5 gave no verdict (${output.slice(0, 500)}). Install cvc5, or name the program in LOCKSTEP_CVC5.`,
    );
  }
  return false;
}
