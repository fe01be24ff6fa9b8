/** Where the bundle of `model` begins. The engine is a sixth faster in one script than in chunks. */
import { modelCommand } from "./model/model.ts";
import { runProgram } from "./program.ts";

/** Runs the command line of this process, which begins with `model`. */
export function runModel(): Promise<void> {
  return runProgram([{ name: "model", summary: "", load: async () => modelCommand }]);
}
