/** Checks one model of the manifest with TLC. */

import type { Environment } from "../../support/environment.ts";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import type { Configuration } from "../compiler/configuration.ts";
import type { SpecTree } from "../compiler/tree.ts";
import { readTree } from "../parser/in-node.ts";
import { specFolders } from "../setup/spec-folders.ts";
import { locateJava, locateTlc } from "../setup/tlc.ts";
import { readTlcBuild } from "../setup/tlc-build.ts";
import type { TlcPool } from "../setup/tlc-pool.ts";
import { hasCountedActions, withUntakenActions } from "./compiled/with-untaken.ts";
import { completeForEdits } from "./for-edits.ts";
import { folderOf, type Model } from "./manifest.ts";
import { isNamedNext, nameActions } from "./name-actions.ts";
import { describeWrong, recheck, withLastState } from "./recheck.ts";
import { limitWorkers, runTlc, type TlcRun } from "./run-tlc.ts";
import type { TlcReport } from "./tlc-report.ts";
import { type ModelVerdict, readConfiguration, verdictOnModel } from "./verdict.ts";

/** The paths of Java and of TLC's jar. */
export interface ModelChecker {
  readonly java: string;
  readonly jar: string;
  /** Warm JVMs, for a caller that checks many small models. */
  readonly pool?: TlcPool;
}

/**
 * Finds Java, and finds or fetches TLC.
 * @throws EnvironmentError if either is missing
 */
export async function locateModelChecker(
  env: Environment,
  onProgress?: (line: string) => void,
): Promise<ModelChecker> {
  const { java } = await locateJava(env);
  return { java, jar: await locateTlc({ env, onProgress }) };
}

interface CheckModelOptions extends Pick<TlcRun, "workers" | "onProgress" | "checkpoints"> {
  /** Where the model's module is; by default spec/models. */
  readonly folder?: string;
}

/** Runs TLC on the model, and compares its report with the manifest. */
export async function checkModel(
  model: Model,
  checker: ModelChecker,
  options: CheckModelOptions,
): Promise<ModelVerdict> {
  const begin = performance.now();
  const workers = limitWorkers(options.workers, model, checker.jar);
  const { folder = folderOf(model), checkpoints } = options;
  // A resumed run sees only the remaining states, so an action could seem never to be taken.
  const coverage = countsActions(model) && checkpoints === undefined;
  const found = await runTlc({ ...checker, ...options, model, folder, coverage });
  const seconds = (performance.now() - begin) / 1000;
  const report = await withActionNames(found, model, folder);
  const isResumed = checkpoints !== undefined && checkpoints.resume !== null;
  const expected = readTlcBuild(checker.jar).isPinned ? model : dropCountsOfOrder(model);
  return verdictOnModel(expected, { report, seconds, workers, folder, isResumed });
}

/** TLC's report on a model of the manifest, with the actions that TLC calls `Next`. */
export async function withActionNames(
  report: TlcReport,
  model: Model,
  folder: string,
): Promise<TlcReport> {
  const lacksNames = hasCountedActions(report) || report.counterexample.some(isNamedNext);
  const callsSpec = model.isForEdits || (model.simulate !== undefined && report.result === "fail");
  if (!lacksNames && !callsSpec) return report;
  // TLC reads more of TLA+ than our parser.
  const tree = await readTree(model.module, [folder, ...specFolders()]).catch(() => null);
  const configuration = readConfiguration(model, folder);
  if (callsSpec)
    return await endingAtSignal(() =>
      completeForEdits(rechecked(report, tree, configuration), model, tree, configuration),
    );
  if (report.result === "pass")
    return await endingAtSignal(() => withUntakenActions(report, tree, configuration));
  if (tree === null) return report;
  const counterexample = nameActions(report.counterexample, tree, configuration);
  return { ...report, counterexample };
}

/** The manifest has no result for an edited spec, so it cannot show that TLC's violation is wrong. */
function rechecked(
  report: TlcReport,
  tree: SpecTree | null,
  configuration: Configuration,
): TlcReport {
  if (report.result !== "fail" || tree === null) return report;
  const finding = recheck(report, tree, configuration);
  if (finding.kind === "incomplete") return withLastState(report, finding.last);
  if (finding.kind !== "wrong") return report;
  const problem = `${describeWrong(report, finding.why)} Run the model with --engine compiled.`;
  return { ...report, result: "error", violated: null, counterexample: [], problem };
}

/**
 * Another TLC visits states in another order. The order decides which of several symmetric states
 * generates successors, and how far a failing search gets.
 */
function dropCountsOfOrder({ generatedStates, ...model }: Model): Model {
  const { distinctStates, ...uncounted } = model;
  return model.expected === "pass" ? model : uncounted;
}

/**
 * Actions are counted only in an exhaustive search that should pass, and only if no smaller model
 * counts them for this one.
 */
function countsActions(model: Model): boolean {
  if (model.actionsCountedBy !== undefined) return false;
  // TLC would count all surprises as one action, and take twice as long.
  if (model.isForEdits) return false;
  return model.expected === "pass" && model.simulate === undefined && model.size !== "deep";
}
