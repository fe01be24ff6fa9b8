/** The disk of a computer, as a server sees it. It can be slow, stalled or full. */
import { basename } from "node:path";
import { type Files, type OpenFile, systemError } from "../storage/files.ts";
import { FLUSH_MARK } from "../storage/wal/flush-mark.ts";
import type { Clock, Process } from "./clock.ts";
import { MemoryFiles } from "./memory-files.ts";

/** What a disk needs of its run. */
interface World {
  readonly clock: Clock;
  pause(min: number, max: number): Promise<void>;
  countFault(fault: string): void;
  fail(property: "OneProcessWrites", what: string): void;
}

/** How often a stalled call checks whether it may continue. */
const STALL_STEP_MILLISECONDS = 50;

/** Whether a file belongs to the lock of its folder. */
export function isLockFile(path: string): boolean {
  return /^lock(\.|$)/.test(basename(path));
}

/** Whether a file is a segment of the log. */
export function isLogFile(path: string): boolean {
  return path.endsWith(".wal");
}

/** Whether a file is the mark that says how far the log was flushed. */
export function isFlushMark(path: string): boolean {
  return basename(path) === FLUSH_MARK;
}

/** A disk. It also checks that the processes which write to it do so one after the other. */
export class Disk {
  stored = new MemoryFiles();
  /** The longest time of a flush, in milliseconds. */
  flushMilliseconds = 2;
  /** How much longer the flush of a snapshot takes, as for a large state. */
  snapshotMilliseconds = 0;
  /** The calls that currently hang. */
  stalls: "flushes" | "flushes and writes" | null = null;
  /** Since when a call has been stalled; null if none is. */
  stalledSince: number | null = null;
  /**
   * How many more bytes may be allocated. Writes use it up, but removing or truncating a file gives
   * nothing back. So a server cannot free space itself, and a full disk stays full until `heal`.
   */
  room = Number.POSITIVE_INFINITY;
  /** Whether overwriting needs room too, as on ZFS and Btrfs. */
  copiesOnWrite = false;
  readonly #world: World;
  #writer: Process | null = null;
  readonly #earlierWriters = new WeakSet<Process>();

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * The files for a process that starts now. They stay bound to the present `stored`, which a loss
   * of power or a wipe replaces. So get them again for each process.
   */
  get files(): Files {
    const { stored } = this;
    const descriptors = () => this.#world.clock.current.descriptors;
    return {
      open: async (path, mode) => {
        if (mode === "new") this.#noteWriter(path);
        return this.#faulty(await descriptors().open(path, () => stored.open(path, mode)));
      },
      list: async (folder) => {
        descriptors().borrowFor(folder);
        return await stored.list(folder);
      },
      makeFolder: () => stored.makeFolder(),
      rename: async (from, to) => {
        this.#noteWriter(to);
        assertExists(stored, from);
        await stored.rename(from, to);
      },
      remove: async (path) => {
        this.#noteWriter(path);
        assertExists(stored, path);
        await stored.remove(path);
      },
      syncFolder: async (folder) => {
        descriptors().borrowFor(folder);
        await this.#flush().then(() => stored.syncFolder());
      },
    };
  }

  /** Ends a stall, and makes room. */
  heal(): void {
    this.stalls = null;
    this.stalledSince = null;
    this.room = Number.POSITIVE_INFINITY;
  }

  #faulty(file: OpenFile): OpenFile {
    return {
      ...file,
      write: async (bytes, position) => {
        this.#noteWriter(file.path);
        if (this.stalls === "flushes and writes") await this.#stall();
        await this.#writeWhatFits(file, bytes, position);
      },
      truncate: (size) => {
        this.#noteWriter(file.path);
        return file.truncate(size);
      },
      sync: async () => {
        const isSlow = this.snapshotMilliseconds > 0 && file.path.includes(".snapshot");
        if (isSlow) await this.#world.clock.sleep(this.snapshotMilliseconds);
        await this.#flush().then(file.sync);
      },
    };
  }

  /** On a full disk, it writes the bytes that fit and then throws ENOSPC. */
  async #writeWhatFits(file: OpenFile, bytes: Uint8Array, position: number): Promise<void> {
    if (this.room === Number.POSITIVE_INFINITY) return await file.write(bytes, position);
    const allocated = this.copiesOnWrite ? 0 : Math.max(0, (await file.size()) - position);
    const fits = Math.min(bytes.length, allocated + this.room);
    this.room -= Math.max(0, fits - allocated);
    if (fits > 0) await file.write(bytes.subarray(0, fits), position);
    if (fits === bytes.length) return;
    this.#world.countFault("a write finds the disk full");
    throw systemError("ENOSPC", `no space left on device, write ${file.path}`);
  }

  async #flush(): Promise<void> {
    if (this.stalls !== null) await this.#stall();
    await this.#world.pause(0, this.flushMilliseconds);
  }

  async #stall(): Promise<void> {
    const { clock } = this.#world;
    if (this.stalledSince === null) this.#world.countFault("a write or a flush stalls");
    this.stalledSince ??= clock.now;
    while (this.stalls !== null) await clock.sleep(STALL_STEP_MILLISECONDS);
  }

  /**
   * Fails the run if a process writes again after another one has taken the disk over. Lock files
   * do not count, because a process that does not get the lock writes them too.
   */
  #noteWriter(path: string): void {
    const { current, outside } = this.#world.clock;
    if (current === this.#writer || isLockFile(path)) return;
    if (this.#earlierWriters.has(current)) {
      const what = `${current.name} changes ${path} after another process has written to its folder`;
      this.#world.fail("OneProcessWrites", what);
    }
    // The operator's commands run one after the other, but all in the same simulated process.
    if (this.#writer !== null && this.#writer !== outside) this.#earlierWriters.add(this.#writer);
    this.#writer = current;
  }
}

/** Throws ENOENT, as the system does, if there is no such file. */
export function assertExists(stored: MemoryFiles, path: string): void {
  if (stored.fileAt(path) === undefined) throw systemError("ENOENT", `no such file, ${path}`);
}
