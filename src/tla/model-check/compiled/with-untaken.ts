/** Adds the actions that were never taken to the report of either engine. */
import type { Configuration } from "../../compiler/configuration.ts";
import type { SpecTree } from "../../compiler/tree.ts";
import type { Progress } from "../../engine/search.ts";
import type { TlcReport } from "../tlc-report.ts";
import { addUntakenActions, type Scope, searchUntakenActions } from "../untaken-actions.ts";
import { MemoryWatch } from "./memory.ts";

/** TLC may have missed infinitely many states, so the second search may only be so much larger. */
const TIMES_AS_MANY = 10;

/** Whether the report is a pass whose actions were counted. */
export function hasCountedActions({ result, actions }: TlcReport): boolean {
  return result === "pass" && actions.size > 0;
}

/** @param tree null if the spec could not be read */
export function withUntakenActions(
  report: TlcReport,
  tree: SpecTree | null,
  configuration: Configuration,
  megabytes?: number,
  scope: Scope = {},
): TlcReport {
  return hasCountedActions(report)
    ? searchForUntaken(report, tree, configuration, megabytes, scope)
    : report;
}

/**
 * The same for any pass of an exhaustive search, also if it has counted no actions.
 * Only a report without labels needs a second search.
 */
export function searchForUntaken(
  report: TlcReport,
  tree: SpecTree | null,
  configuration: Configuration,
  megabytes?: number,
  scope: Scope = {},
): TlcReport {
  if (tree === null) return { ...report, mayHideActions: true };
  if (report.labels !== undefined)
    return { ...report, actions: addUntakenActions(report.actions, report.labels, tree, scope) };

  const memory = new MemoryWatch(megabytes, { hasLiveness: false });
  const onProgress = (progress: Progress) => {
    memory.check(progress);
    if (progress.distinctStates > TIMES_AS_MANY * (report.distinctStates ?? 0))
      throw new RangeError("The second search is too large.");
  };
  try {
    return {
      ...report,
      actions: searchUntakenActions(report, tree, configuration, { onProgress, ...scope }),
    };
  } catch {
    // The result of the first search stands, and may have taken hours.
    return { ...report, mayHideActions: true };
  }
}
