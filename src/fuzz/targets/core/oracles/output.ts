import type { Output } from "../../../../core/index.ts";
import type { Violation } from "../../../moves/violation.ts";
import type { StepRecord } from "../step-record.ts";

type Stored = Pick<StepRecord, "currentTerm" | "votedFor" | "snapshotIndex">;

/**
 * Checks that the core's output names everything that some steps changed, because a real host
 * persists only that. No other oracle would see a gap, since the simulator's disk keeps every step.
 *
 * @param before what was durable before the steps
 */
export function checkOutput(
  server: string,
  before: Stored,
  steps: readonly StepRecord[],
  output: Output,
): Violation | null {
  const missing = missingFrom(output, before, steps);
  if (missing === null) return null;
  return {
    property: "OutputIsWhole",
    explanation: `${server} ${missing}`,
  };
}

/** The first change that the output does not name; null if it names all. */
function missingFrom(output: Output, before: Stored, steps: readonly StepRecord[]): string | null {
  const last = steps.at(-1);
  if (last === undefined) return null;
  const { voteChanged, logChangedFrom, snapshot, snapshotInstalled } = output;
  const isVoteNew = last.currentTerm !== before.currentTerm || last.votedFor !== before.votedFor;
  if (isVoteNew && !voteChanged)
    return "changed its term or its vote, but output.voteChanged is false";
  const isSnapshotNew = last.snapshotIndex !== before.snapshotIndex;
  if (isSnapshotNew && snapshot?.lastIncludedIndex !== last.snapshotIndex)
    return `has a new snapshot at index ${last.snapshotIndex}, but output.snapshot is not that one`;
  // A restart reads the log from the disk, so it has nothing to persist.
  const changes = steps.filter((step) => step.logChangedFrom > 0 && step.action !== "Restart");
  const isInstalled = changes.some(({ action }) => action === "HandleInstallSnapshotRequest");
  if (isInstalled !== snapshotInstalled)
    return `installed ${isInstalled ? "a" : "no"} snapshot of the leader, but output.snapshotInstalled is ${snapshotInstalled}`;
  if (changes.length === 0) return null;
  const changedFrom = Math.min(...changes.map((step) => step.logChangedFrom));
  // The snapshot replaces the entries up to its index, so the output need not name those.
  const firstToPersist = Math.max(changedFrom, last.snapshotIndex + 1);
  // 0 means that the output names no change of the log.
  if (logChangedFrom > 0 && logChangedFrom <= firstToPersist) return null;
  return `changed its log from index ${changedFrom} on, but output.logChangedFrom is ${logChangedFrom}`;
}
