/** The simulator repeats parts of the spec. After an edit of the spec, those can be out of date. */
import { summarizeCheck } from "../../../trace-check/index.ts";
import { findCopy } from "../../fuzz/targets/core/oracles/copies.ts";
import { IS_SPEC_PROVED } from "../../tla/engine/unproved.ts";
import { type RunVerdict, runVerdict } from "../command.ts";
import type { ReplayedFailure } from "./failure.ts";

/** The file whose check has failed, if the spec keeps the same property in the whole run. */
function findDisagreeingCopy({ property, check }: ReplayedFailure): string | null {
  if (property === null || summarizeCheck(check).kind !== "valid") return null;
  return findCopy(property);
}

/**
 * The same, but only with an edited spec. Without an edit, the copy has seen what the trace does
 * not show, such as a wrong disk, and the run has failed.
 */
export function findStaleCopy(failure: ReplayedFailure): string | null {
  return IS_SPEC_PROVED ? null : findDisagreeingCopy(failure);
}

/** A run that only a stale copy has stopped neither fails nor passes. */
export function verdictOnRun(
  failure: ReplayedFailure | null,
  undecided: readonly unknown[],
): RunVerdict {
  if (failure !== null && findStaleCopy(failure) !== null) return "undecided";
  return runVerdict(failure === null, undecided);
}

/** The lines that name a copy which may explain the failure. */
export function adviseOnCopies(failure: ReplayedFailure): string[] {
  const file = findDisagreeingCopy(failure);
  if (file !== null) {
    return [
      `By the spec, ${failure.property} holds in this run. The simulator has its own copy in ${file}.`,
      `That copy says: ${failure.explanation}.`,
      "Repeat any edit of the spec there, and run this command again.",
    ];
  }
  if (IS_SPEC_PROVED || failure.check?.divergences[0]?.action !== "Restart") return [];
  return ["If your edit changes what a restart keeps, repeat it in src/fuzz/targets/core/disk.ts."];
}
