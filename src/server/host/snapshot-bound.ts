/**
 * Unless `snapshotBytes` is set, a server takes its first snapshot when the log has grown by this
 * much. The second comes after 16 times as much.
 * @limit storage
 */
const FIRST_BOUND_BYTES = 128 * 1024;
const BOUND_GROWTH = 16;

/**
 * The growth of the log that makes a snapshot due.
 *
 * By default a new server compacts early, because V8 treats a field that has had only one value as
 * constant. A late first compaction would deoptimize all hot paths at once, under full load. An
 * early snapshot also reveals a disk that cannot store snapshots.
 */
export class SnapshotBound {
  bytes: number;
  readonly #limit: number;

  constructor(options: { readonly snapshotBytes: number; readonly snapshotsEarly?: boolean }) {
    this.#limit = options.snapshotBytes;
    this.bytes = options.snapshotsEarly ? Math.min(FIRST_BOUND_BYTES, this.#limit) : this.#limit;
  }

  grow(): void {
    this.bytes = Math.min(BOUND_GROWTH * this.bytes, this.#limit);
  }
}
