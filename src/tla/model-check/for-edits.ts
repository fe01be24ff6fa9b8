/** What the report of either engine lacks for a model that people run on an edited spec. */
import type { Configuration } from "../compiler/configuration.ts";
import type { SpecTree } from "../compiler/tree.ts";
import { searchForUntaken } from "./compiled/with-untaken.ts";
import { nameSteps } from "./custom/name-steps.ts";
import type { Model } from "./manifest.ts";
import type { TlcReport } from "./tlc-report.ts";

/**
 * Gives a counterexample the actions of Raft, and a pass the actions that it has never taken.
 *
 * @param tree null if our parser cannot read the spec
 */
export function completeForEdits(
  report: TlcReport,
  model: Model,
  tree: SpecTree | null,
  configuration: Configuration,
  megabytes?: number,
): TlcReport {
  if (report.result !== "pass") {
    if (tree === null) return report;
    return { ...report, counterexample: nameSteps(report.counterexample, tree, configuration) };
  }
  // A new action may need three servers, so a companion need not take it.
  if (model.actionsCountedBy !== undefined) return report;
  return searchForUntaken(report, tree, configuration, megabytes);
}
