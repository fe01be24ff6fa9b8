/** Finds the counterexample of a model on Raft.tla, for the explorer's page. */

import { keepWhole } from "../../support/keep-whole.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import { overridesToDrop } from "../../tla/model-check/custom/without-overrides.ts";
import type { TlcReport } from "../../tla/model-check/tlc-report.ts";
import { verdictOnModel } from "../../tla/model-check/verdict.ts";
import { RULES, type RuleName } from "../../trace/protocol/index.ts";
import { badInput, type CommandIo } from "../command.ts";
import { quotedAll } from "../quoted.ts";
import { modelFromFiles } from "./custom.ts";
import { traceOfCounterexample } from "./save-counterexample.ts";
import { searchCustomModel, withNamedSteps } from "./search-custom.ts";
import { modelProgressReporter } from "./text.ts";

/** What TLC found in a model that fails. */
export interface Violation {
  readonly custom: CustomModel;
  readonly report: TlcReport;
  /** The property; null if TLC does not name it. */
  readonly violated: string | null;
}

export interface FoundCounterexample {
  readonly name: string;
  /** The counterexample as a trace. */
  readonly text: string;
  /**
   * The one rule that the model replaces. Null if it replaces nothing. Absent if it replaces
   * anything other than one rule.
   */
  readonly forgotten?: RuleName | null;
}

/**
 * Searches a model for a violation with TLC.
 *
 * @throws CommandError if it finds none
 */
export async function findViolation(files: readonly string[], io: CommandIo): Promise<Violation> {
  const custom = modelFromFiles(files);
  const onProgress = modelProgressReporter(custom.model, 1, io);
  const searched = await searchCustomModel(custom, { engine: "tlc", workers: 1, onProgress }, io);
  const { report } = searched;
  if (report.result === "error") {
    throw badInput(
      report.problem ??
        `${keepWhole(`npx lockstep model ${quotedAll(files)}`)} says what is wrong.`,
    );
  }
  if (report.result === "pass") {
    throw badInput(
      `every property of ${custom.model.name} holds: there is no counterexample to show.`,
    );
  }
  const { violated } = verdictOnModel(custom.model, { ...searched, folder: custom.folder });
  return { custom, report, violated };
}

/** @throws CommandError if TLC finds no counterexample, or its steps are not those of Raft.tla */
export async function findCounterexample(
  files: readonly string[],
  io: CommandIo,
): Promise<FoundCounterexample> {
  const { custom, report, violated } = await findViolation(files, io);
  const command = keepWhole(`npx lockstep model ${quotedAll(files)}`);
  const trace = traceOfCounterexample(custom, violated, await withNamedSteps(custom, report, io));
  if (trace === null) {
    throw badInput(
      `the page shows steps of Raft.tla, but the counterexample of ${custom.model.name} has other steps: ${command} prints it, and --out FILE.svg draws it.`,
    );
  }
  const [replaced, ...others] = overridesToDrop(custom).map(({ name }) => name);
  const found = { name: `${custom.model.name}: ${violated ?? "a property"}`, text: trace };
  // `forgotten` is null if nothing is replaced, and absent if the replacement is not exactly one
  // rule.
  if (replaced === undefined) return { ...found, forgotten: null };
  const rule = RULES.find((each) => each === replaced);
  return rule === undefined || others.length > 0 ? found : { ...found, forgotten: rule };
}
