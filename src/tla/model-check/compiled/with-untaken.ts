/** Adds the actions that were never taken to the report of either engine. */
import type { Configuration } from "../../compiler/configuration.ts";
import type { SpecTree } from "../../compiler/tree.ts";
import type { Progress } from "../../engine/search.ts";
import type { TlcReport } from "../tlc-report.ts";
import { addUntakenActions } from "../untaken-actions.ts";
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
): TlcReport {
  return hasCountedActions(report)
    ? searchForUntaken(report, tree, configuration, megabytes)
    : report;
}

/**
 * The same for any pass of an exhaustive search, also if it has counted no actions.
 *
 * @param lists see `GenerateOptions`
 */
export function searchForUntaken(
  report: TlcReport,
  tree: SpecTree | null,
  configuration: Configuration,
  megabytes?: number,
  lists: readonly string[] = [],
): TlcReport {
  if (tree === null) return { ...report, mayHideActions: true };

  const memory = new MemoryWatch(megabytes, { hasLiveness: false });
  const onProgress = (progress: Progress) => {
    memory.check(progress);
    if (progress.distinctStates > TIMES_AS_MANY * (report.distinctStates ?? 0))
      throw new RangeError("The second search is too large.");
  };
  try {
    return {
      ...report,
      actions: addUntakenActions(report, tree, configuration, { onProgress, lists }),
    };
  } catch {
    // The result of the first search stands, and may have taken hours.
    return { ...report, mayHideActions: true };
  }
}
