/** Compares logged messages. The sender and the receiver of one message may log other fields. */
import type { LoggedMessage } from "./call.ts";

export type MessagePart = string | number | boolean | undefined;

/**
 * The fields that distinguish the messages of a route. The id is last, because it may have commas.
 */
export function partsOf(message: LoggedMessage): readonly MessagePart[] {
  switch (message.type) {
    case "AppendEntriesRequest":
      return [
        message.prevLogIndex,
        message.prevLogTerm,
        message.entries?.length,
        message.leaderCommit,
        message.id,
      ];
    case "AppendEntriesResponse":
      return [message.success, message.matchIndex, message.commit, message.commitTerm, message.id];
    case "InstallSnapshotRequest":
      return [message.lastIncludedIndex, message.lastIncludedTerm, message.done, message.id];
    default:
      return [
        message.voteGranted,
        message.lastLogIndex,
        message.lastLogTerm,
        message.commit,
        message.commitTerm,
        message.id,
      ];
  }
}

/** Whether two messages of one type have the same values in the parts that both have. */
export function haveSameParts(one: readonly MessagePart[], other: readonly MessagePart[]): boolean {
  for (let position = one.length - 1; position >= 0; position--) {
    const part = one[position];
    if (part !== undefined && (other[position] ?? part) !== part) return false;
  }
  return true;
}

/** Whether two logged messages agree in the fields that both have. Entries are only counted. */
export function isSameMessage(one: LoggedMessage, other: LoggedMessage): boolean {
  if (
    one.type !== other.type ||
    one.from !== other.from ||
    one.to !== other.to ||
    one.term !== other.term
  )
    return false;
  return haveSameParts(partsOf(one), partsOf(other));
}
