/** Where the bundles of `check` begin. Without the other commands, it starts much faster. */
import { checkCommand } from "./check/check.ts";
import { runProgram } from "./program.ts";

void runProgram([{ name: "check", summary: "", load: async () => checkCommand }]);
