/** Which files of a folder a start would use. */
import type { Files } from "./files.ts";
import { SnapshotStore, snapshotName } from "./snapshot-store.ts";
import { LogDamage } from "./storage.ts";
import { FLUSH_MARK, readFlushMark } from "./wal/flush-mark.ts";
import { recoverLog } from "./wal/recover.ts";
import { segmentName } from "./wal/segment.ts";

interface ReadFolder {
  /** The names of the files that a start uses. */
  readonly needed: readonly string[];
  /** Those of them that may have been written after the flush mark. */
  readonly afterMark: readonly string[];
  /** Whether the log has the very record that the flush mark names. */
  readonly hasMarkedRecord: boolean;
}

/** Reads and verifies all that a start needs; null if any of it is damaged or missing. */
export async function readFolder(files: Files, folder: string): Promise<ReadFolder | null> {
  try {
    return await readIntactFolder(files, folder);
  } catch (error) {
    if (error instanceof LogDamage) return null;
    throw error;
  }
}

/** The same, but damage is a LogDamage. */
export async function readIntactFolder(files: Files, folder: string): Promise<ReadFolder> {
  const mark = await readFlushMark(files, folder);
  const { state, segments, baseNumber } = await recoverLog(files, `${folder}/wal`, () => {}, mark);
  const { base } = state;
  if (base.index > 0) await new SnapshotStore(files, `${folder}/snapshots`).open(base);
  const snapshot = `snapshots/${snapshotName(base)}`;
  const numbers = segments.map(({ segment }) => segment);
  const nameOf = (segment: number): string => `wal/${segmentName(segment)}`;
  // The segments before the first entry that the snapshot lacks may be removed at any time.
  // If no segment has such an entry, this is -1, and `slice` below keeps the last segment, which
  // always stays.
  const firstNeeded = segments.findIndex(({ highestIndex }) => highestIndex > base.index);
  const laterSegments = numbers.filter((one) => mark !== null && one > mark.segment);
  // A power loss also leaves the mark behind. So later records alone do not explain a snapshot.
  const isSnapshotLater = mark !== null && baseNumber > mark.number;
  return {
    needed: [...numbers.slice(firstNeeded).map(nameOf), snapshot, FLUSH_MARK],
    afterMark: [...laterSegments.map(nameOf), ...(isSnapshotLater ? [snapshot] : [])],
    // `recoverLog` has thrown if the mark's segment is there and lacks that record.
    hasMarkedRecord: mark !== null && numbers.includes(mark.segment),
  };
}
