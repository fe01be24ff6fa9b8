/** cvc5, which shares no code with z3. It gets the same scripts, for `lockstep prove --recheck`. */
import { EnvironmentError } from "../../support/environment-error.ts";
import { runChild } from "../../support/processes/children.ts";
import type { Obligation } from "./obligations.ts";
import { fileOf, scriptOf } from "./script.ts";

/** Ways to search, each with a limit in cvc5's steps. So the load of the machine cannot change a verdict. */
const SEARCHES = [["--rlimit=300000"], ["--rlimit=300000", "--enum-inst"], ["--rlimit=5000000"]];

const LIMIT_FOR_SETS = "--rlimit=100000000";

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
  return refutes(cvc5, script, [[LIMIT_FOR_SETS]]);
}

/** @throws EnvironmentError if the program gives no verdict */
async function refutes(cvc5: string, script: string, searches: readonly string[][]) {
  for (const search of searches) {
    // A program that cannot start, or ends early, is reported by its output.
    const { stdout, stderr, message } = await runChild(cvc5, ["--lang=smt2", ...search], {
      input: fileOf(script),
    }).catch((error) => error);
    const output: string = stdout?.trim() || stderr?.trim() || (message ?? "no output");
    if (output === "unsat") return true;
    if (/^(sat|unknown( \(\w+\))?)$/.test(output)) continue;
    throw new EnvironmentError(
      `cvc5 gave no verdict (${output.slice(0, 500)}). Install cvc5, or name the program in LOCKSTEP_CVC5.`,
    );
  }
  return false;
}
