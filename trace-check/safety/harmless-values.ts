/**
 * SafeRaft has no rule for a logged value that can do no harm if it is wrong. So nothing compares
 * such a value with the others, and a pass says that it had some.
 */
import type { Call } from "../handlers/call.ts";

/** Each line, as a report lists it under `not compared`. */
export const HARMLESS_LINES = {
  refusal: "whether a refusal of a vote or of entries was sent as it arrives, and its term",
  unlogged:
    "whether a vote, its request or an acknowledgement was sent, where its sender could send it and only its receiver logs it",
  ends: "lastLogIndex and lastLogTerm, where lastLogIndex is below snapshotIndex",
  counts:
    "votesGranted of a server that is no candidate, a leader's own matchIndex, and matchIndex and nextIndex of other servers",
} as const;

export class HarmlessValues {
  readonly #seen = new Set<keyof typeof HARMLESS_LINES>();

  get notCompared(): readonly string[] {
    const kinds = Object.keys(HARMLESS_LINES) as (keyof typeof HARMLESS_LINES)[];
    return kinds.filter((kind) => this.#seen.has(kind)).map((kind) => HARMLESS_LINES[kind]);
  }

  add(kind: keyof typeof HARMLESS_LINES): void {
    this.#seen.add(kind);
  }

  /**
   * Notes votes and indexes that a line shows for a server whose role does not use them.
   *
   * @param leads whether the server leads after the line
   */
  takeCounts({ server, state }: Call, leads: boolean): void {
    const { role, votesGranted, matchIndex, nextIndex } = state;
    const hasVotes = role !== "Candidate" && votesGranted !== undefined && votesGranted.length > 0;
    // Of a leader, only its own matchIndex is not compared. A value of 0 claims nothing.
    const hasIndexes = leads ? matchIndex?.get(server) : matchIndex?.size || nextIndex?.size;
    if (hasVotes || hasIndexes) this.add("counts");
  }
}
