/** The checker compares the commands that were applied with the log. This finds those that were not. */
import {
  isObject,
  type Summary,
  withNormalizedNames,
} from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { AdvisedViolation } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";

/**
 * Fails a call that raises lastApplied over more commands than it gives to the state machine.
 *
 * @param before the server's state before the call
 * @param applied what the skeleton saw the call give to the state machine
 * @param commands those of the server's log, by index. An empty entry need not be applied.
 */
export function checkApplied(
  record: MoveRecord,
  before: Summary,
  { applied, commands }: { applied: readonly unknown[]; commands: readonly (string | undefined)[] },
): AdvisedViolation | null {
  const { host } = record;
  const { lastApplied } = host.state;
  const covered = lastCoveredIndex(record, before);
  if (lastApplied === null || lastApplied <= covered) return null;
  const due = commands.slice(covered + 1, lastApplied + 1).filter(Boolean);
  const given = applied.map(commandOf).filter(Boolean);
  // Counting is enough, because the checker finds a wrong command.
  if (given.length >= due.length) return null;
  const missing = due.find((command, at) => command !== given[at]);
  return {
    property: "AppliesEveryEntry",
    explanation: `${host.id} raised {lastApplied} to ${lastApplied}, but its state machine never got the command ${missing}.`,
    advice:
      "Call {apply} once for each committed entry, in the order of the log (Raft on one page; Figure 2).",
  };
}

/** The last entry that the call need not apply: it was applied before, or a snapshot has it. */
function lastCoveredIndex({ host, call, received }: MoveRecord, before: Summary): number {
  const isStart = call?.do === "start";
  // A restart empties the state machine.
  const appliedBefore = isStart ? 0 : (before.lastApplied ?? 0);
  // An adapter may have its own name for InstallSnapshot.
  const receivesSnapshot = /snap/i.test(received?.type ?? "");
  // Only these calls can load a snapshot; "apply" does so for a state machine that works later. In
  // any other call, a new snapshot is the server's own, and excuses no entry.
  const mayLoadSnapshot = isStart || receivesSnapshot || call?.do === "apply";
  return Math.max(appliedBefore, mayLoadSnapshot ? host.state.snapshotIndex : 0);
}

/** An adapter may list whole entries, or only their commands. */
function commandOf(value: unknown): unknown {
  return isObject(value) ? withNormalizedNames(value).command : value;
}
