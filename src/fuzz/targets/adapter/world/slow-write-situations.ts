/** Notices when several things happen to a server during one of its writes. */
import type { Summary } from "../protocol/answer.ts";
import type { AdapterHost } from "./host.ts";
import type { MoveRecord } from "./move-record.ts";

/**
 * Several things that happen to a server during one write. For example, s2 gets entries of term 3
 * and begins to write them. Before that write ends, it gets a message of term 4. That is
 * `termDuringEntries`. `SITUATIONS` has each in words.
 */
export type SlowWriteSituation =
  | "termDuringEntries"
  | "twoLeadersDuringWrite"
  | "termDuringSnapshot"
  | "termAndSnapshotDuringWrite"
  | "twoSnapshotsDuringWrite";

/** What a server has received since its oldest pending write began. The call that began it counts. */
interface Write {
  /** The server's term before that call. */
  readonly term: number;
  /** The terms of the requests with entries. */
  readonly entryTerms: Set<number>;
  /** The last indexes of the snapshots. */
  readonly snapshots: Set<number | undefined>;
}

const NONE: readonly SlowWriteSituation[] = [];

/** Follows the oldest pending write of each server. */
export class SlowWriteObserver {
  readonly #writes = new Map<AdapterHost, Write>();

  /** The situations that this answer has brought about. */
  observe({ move, host, lines }: MoveRecord, before: Summary): readonly SlowWriteSituation[] {
    if (host.pendingWrites === 0 || move?.type === "flush" || move?.type === "restart") {
      this.#writes.delete(host);
      return NONE;
    }
    const isFirst = !this.#writes.has(host);
    const write = this.#writes.getOrInsertComputed(host, () => ({
      term: before.term,
      entryTerms: new Set(),
      snapshots: new Set(),
    }));

    // A message counts when it arrives, even if the server puts it aside until the write has ended.
    const { entryTerms, snapshots } = write;
    const message = lines?.at(-1)?.received;
    if (!message || message.type === "PreVote" || message.term < before.term) return NONE;

    const found: SlowWriteSituation[] = [];
    if (message.term > before.term && entryTerms.size > 0) found.push("termDuringEntries");
    if (message.term > before.term && snapshots.size > 0) found.push("termDuringSnapshot");

    if (message.entries?.length && entryTerms.add(message.term).size > 1)
      found.push("twoLeadersDuringWrite");

    if (message.type !== "InstallSnapshotRequest") return found;
    if (!isFirst && message.term > write.term) found.push("termAndSnapshotDuringWrite");
    if (snapshots.add(message.lastIncludedIndex).size > 1) found.push("twoSnapshotsDuringWrite");
    return found;
  }
}
