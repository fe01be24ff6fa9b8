/**
 * A call and its write are one move of the simulator, so no crash comes between them. This finds the
 * message that such a crash would turn into a broken promise.
 */
import { withNormalizedNames } from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { AdvisedViolation } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord, Packet } from "../../../fuzz/targets/adapter/world/move-record.ts";

/** @param sentBeforeSave the positions in `sent` of the messages that left before the save */
export function checkSaving(
  { host, sent = [] }: MoveRecord,
  sentBeforeSave: readonly unknown[],
): AdvisedViolation | null {
  for (const [position, packet] of sent.entries()) {
    const promise = sentBeforeSave.includes(position) ? promiseOf(packet) : null;
    if (promise === null) continue;
    return {
      property: "SavesBeforeSending",
      explanation: `${host.id} ${promise}, and only then saved its state. After a crash between the two, it would not know what it has promised.`,
      advice: "Call {save} before {send} (chapter 7; Figure 2).",
    };
  }
  return null;
}

/**
 * What a message promises, in words; null if nothing. A leader may send its entries while it
 * persists them, and a rejection promises nothing.
 */
function promiseOf({ type, to, content }: Packet): string | null {
  const { votegranted, success } = withNormalizedNames(content);
  if (type === "RequestVoteRequest") return `asked ${to} for its vote`;
  if (votegranted === true) return `granted its vote to ${to}`;
  return success === true ? `acknowledged a request of ${to}` : null;
}
