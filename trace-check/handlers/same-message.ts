/** Compares logged messages. The sender and the receiver of one message may log other fields. */
import type { LoggedMessage } from "./call.ts";

export type Part = string | number | boolean | undefined;

/**
 * The fields that distinguish the messages of a route. The id is last, because it may have commas.
 */
export function partsOf(m: LoggedMessage): readonly Part[] {
  switch (m.type) {
    case "AppendEntriesRequest":
      return [m.prevLogIndex, m.prevLogTerm, m.entries?.length, m.leaderCommit, m.id];
    case "AppendEntriesResponse":
      return [m.success, m.matchIndex, m.commit, m.commitTerm, m.id];
    case "InstallSnapshotRequest":
      return [m.lastIncludedIndex, m.lastIncludedTerm, m.done, m.id];
    default:
      return [m.voteGranted, m.lastLogIndex, m.lastLogTerm, m.commit, m.commitTerm, m.id];
  }
}

/** Whether two messages of one type have the same values in the parts that both have. */
export function haveSameParts(a: readonly Part[], b: readonly Part[]): boolean {
  for (let position = a.length - 1; position >= 0; position--) {
    const part = a[position];
    if (part !== undefined && (b[position] ?? part) !== part) return false;
  }
  return true;
}

/** Whether two logged messages agree in the fields that both have. Entries are only counted. */
export function isSameMessage(a: LoggedMessage, b: LoggedMessage): boolean {
  if (a.type !== b.type || a.from !== b.from || a.to !== b.to || a.term !== b.term) return false;
  return haveSameParts(partsOf(a), partsOf(b));
}
