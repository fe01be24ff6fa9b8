/** Saves the counterexample of a model on Raft.tla as a trace, for other commands to read. */

import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { behaviourTrace } from "../../fuzz/replay/behaviour-trace.ts";
import { ReplayInputError } from "../../fuzz/replay/inputs.ts";
import { makeFolder } from "../../support/folders.ts";
import { parseState } from "../../tla/engine/printed-value.ts";
import { hasRaftVariables } from "../../tla/model-check/custom/name-steps.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import type { PrintedState } from "../../tla/model-check/tlc-report.ts";
import type { CommandIo } from "../command.ts";
import { chooseTraceFile } from "../keep-traces.ts";
import { cannotWrite } from "../out-folder.ts";
import { quotedAll } from "../quoted.ts";

/** Where counterexamples go unless `--out` says otherwise. */
const COUNTEREXAMPLE_FOLDER = "counterexamples";

/**
 * The text of the trace. Null if the states are not those of Raft.tla, or do not name the action of
 * each step.
 */
export function traceOfCounterexample(
  custom: CustomModel,
  violated: string | null,
  printed: readonly PrintedState[],
): string | null {
  const states = printed.filter(({ ending }) => ending === null);
  const [initial] = states;
  const files = quotedAll(custom.files);
  if (initial === undefined || !hasRaftVariables(parseState(initial.text))) return null;
  try {
    return behaviourTrace(files, states, {
      implementation: { name: custom.model.module, version: "1" },
      replay: `npx lockstep model ${files}`,
      note: `${violated ?? "A property"} is violated in state ${states.length} of ${files}.`,
    });
  } catch (error) {
    if (error instanceof ReplayInputError) return null;
    throw error;
  }
}

/**
 * Writes the trace and returns its path. If that fails, it warns and returns null, so the result is
 * still reported.
 */
export function saveCounterexample(
  folder: string | null,
  { model }: CustomModel,
  trace: string,
  io: CommandIo,
): string | null {
  const file = chooseTraceFile(join(folder ?? COUNTEREXAMPLE_FOLDER, model.name), trace);
  try {
    makeFolder(dirname(file));
    writeFileSync(file, trace);
    return file;
  } catch (error) {
    io.stderr(`${cannotWrite(file, error, "name another folder with --out").message}\n`);
    return null;
  }
}
