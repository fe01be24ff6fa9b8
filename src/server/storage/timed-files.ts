import { DiskClock } from "./disk-clock.ts";
import type { Files, OpenFile } from "./files.ts";

/** Files that know since when they have been waiting for the disk. */
export interface TimedFiles extends Files {
  readonly clock: DiskClock;
  /** When the oldest write or flush began that has not ended; null if there is none. */
  waitingSince(): number | null;
  /** The same for an operation of any kind, such as a read or a removal. */
  busySince(): number | null;
}

/**
 * The same files, with the time of their oldest unfinished write or flush. No request waits for a
 * snapshot or a spare log file, so nothing else would show that their writes have stalled.
 */
export function timedFiles(files: Files): TimedFiles {
  const clock = new DiskClock();
  const writes = new Waits(clock);
  const others = new Waits(clock);
  const timedFile = (file: OpenFile): OpenFile => ({
    path: file.path,
    size: () => others.time(() => file.size()),
    read: (position, length) => others.time(() => file.read(position, length)),
    write: (bytes, position) => writes.time(() => file.write(bytes, position)),
    sync: () => writes.time(() => file.sync()),
    truncate: (size) => others.time(() => file.truncate(size)),
    close: () => others.time(() => file.close()),
    ...(file.isAt === undefined ? {} : { isAt: file.isAt.bind(file) }),
  });
  return {
    open: (path, mode, access) => others.time(() => files.open(path, mode, access)).then(timedFile),
    list: (folder) => others.time(() => files.list(folder)),
    makeFolder: (path) => others.time(() => files.makeFolder(path)),
    rename: (from, to) => others.time(() => files.rename(from, to)),
    remove: (path) => others.time(() => files.remove(path)),
    syncFolder: (path) => writes.time(() => files.syncFolder(path)),
    clock,
    waitingSince: () => writes.since,
    busySince: () => earliest([writes.since, others.since]),
  };
}

/** The earliest of these times; null if there is none. */
export function earliest(times: readonly (number | null | undefined)[]): number | null {
  const given = times.filter((time) => typeof time === "number");
  return given.length === 0 ? null : Math.min(...given);
}

/** Calls that have not ended. */
class Waits {
  /** The oldest first. */
  readonly #waiting = new Set<{ readonly since: number }>();
  readonly #clock: DiskClock;

  constructor(clock: DiskClock) {
    this.#clock = clock;
  }

  get since(): number | null {
    return this.#waiting.values().next().value?.since ?? null;
  }

  async time<Result>(call: () => Promise<Result>): Promise<Result> {
    const wait = { since: performance.now() };
    this.#waiting.add(wait);
    try {
      return await this.#clock.run(call, wait.since);
    } finally {
      this.#waiting.delete(wait);
    }
  }
}
