/** Where the bundles of `check` begin. Without the other commands, it starts much faster. */
import { checkCommand } from "./check/check.ts";
import { runProgram } from "./program.ts";
import { verifyCommand } from "./verify.ts";

/** Runs the command line of this process, which begins with `check`. */
export function runCheck(): Promise<void> {
  return runProgram([{ name: "check", summary: "", load: async () => checkCommand }]);
}

/** The same for `verify`, which needs nearly the same modules. */
export function runVerify(): Promise<void> {
  return runProgram([{ name: "verify", summary: "", load: async () => verifyCommand }]);
}
