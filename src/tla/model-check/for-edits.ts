/** What the report of either engine lacks for a model that people run on an edited spec. */
import type { Configuration } from "../compiler/configuration.ts";
import { definitionsByName, type SpecTree } from "../compiler/tree.ts";
import { searchForUntaken } from "./compiled/with-untaken.ts";
import type { Model } from "./manifest.ts";
import { nameCalls } from "./name-calls.ts";
import type { TlcReport } from "./tlc-report.ts";

/**
 * The lists of actions that the models call as a part of their own steps. A step has the name of the
 * action that was tried last. So if one disjunct of a model's step is here, all must be.
 */
const LISTS = [
  "Next",
  "Receive",
  "CompleteNext",
  "ReceiveAny",
  "SnapshotsNext",
  "SnapshotStep",
  "ReadsNext",
  "ReadStep",
  "MembershipNext",
  "MembershipStep",
  "LeadershipNext",
  "LeadershipStep",
];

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
    return { ...report, counterexample: nameCalls(report.counterexample, tree, configuration) };
  }
  // A new action may need three servers, so a companion need not take it.
  if (model.actionsCountedBy !== undefined || model.simulate !== undefined) return report;
  const lists = tree === null ? [] : listsOf(tree);
  return searchForUntaken(report, tree, configuration, megabytes, { lists });
}

/** The lists with which the labels of a model for edits are compiled: see `GenerateOptions`. */
export function listsOf(tree: SpecTree): readonly string[] {
  // A calm step calls an action of RaftComplete directly, and that must count for the action too.
  return [...LISTS, ...[...definitionsByName(tree).keys()].filter((name) => /^Do[A-Z]/.test(name))];
}
