import { randomFill } from "node:crypto";
import * as fs from "node:fs";
import { mkdir, open, readdir, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { promisify } from "node:util";
import { codeOf } from "../../support/system-error.ts";
import type { Files, OpenFile } from "./files.ts";
import { FLUSH_MARK } from "./wal/flush-mark.ts";

/** The file system of the machine. */
export const nodeFiles: Files = {
  open: async (path, mode, access) => new NodeFile(path, await openDescriptor(path, mode, access)),
  list: (folder) => readdir(folder),
  makeFolder: (path) => makeFolder(resolve(path)),
  rename,
  remove: (path) => rm(path),
  syncFolder,
};

/**
 * Like `nodeFiles`, for a process that runs only one server. It may flush on the main thread: see
 * `BlockingFile`.
 *
 * @internal
 */
export const blockingFiles: Files = {
  ...nodeFiles,
  open: async (path, mode, access) => {
    // No client waits for a flush of the mark.
    const File = basename(path) === FLUSH_MARK ? NodeFile : BlockingFile;
    return new File(path, await openDescriptor(path, mode, access));
  },
};

function openDescriptor(path: string, mode: "existing" | "new", access?: "read"): Promise<number> {
  if (mode === "new") return system.open(path, "wx+", 0o600);
  return system.open(path, access === "read" ? "r" : "r+", 0o600);
}

async function syncFolder(path: string): Promise<void> {
  // Node cannot flush a folder on Windows. So a loss of power can undo a rename there.
  if (process.platform === "win32") return;
  const folder = await open(path, "r");
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

/** Node's own recursive mkdir never returns where a folder cannot be created, as in /proc. */
async function makeFolder(path: string): Promise<void> {
  if (await isFolder(path)) return;
  const parent = dirname(path);
  if (parent !== path) await makeFolder(parent);
  try {
    await mkdir(path);
  } catch (error) {
    // Another process may have been first.
    if (!(await isFolder(path))) throw error;
  }
  // Otherwise a power loss could erase the folder, with all its durable files.
  await syncFolder(parent);
}

async function isFolder(path: string): Promise<boolean> {
  return await stat(path).then(
    (stats) => stats.isDirectory(),
    () => false,
  );
}

/**
 * Node's callback functions as promises. Those of `node:fs/promises` cost several times as much,
 * and every batch of the log makes two calls. This is left out of the published types, which must
 * not depend on Node's.
 *
 * @internal
 */
export const system = {
  open: promisify(fs.open),
  fstat: promisify(fs.fstat),
  read: promisify(fs.read),
  write: promisify(fs.write),
  fdatasync: promisify(fs.fdatasync),
  fdatasyncSync: fs.fdatasyncSync,
  ftruncate: promisify(fs.ftruncate),
  close: promisify(fs.close),
  /** Waits for a thread of Node's pool, as a flush does, and needs no disk. */
  visitPool: (done: () => void): void => randomFill(Buffer.alloc(1), done),
};

/** Identifies a file, as long as it is open. */
export interface FileId {
  readonly dev: number;
  readonly ino: number;
}

/** The id of an open file. */
export function readFileId(descriptor: number): FileId {
  const { dev, ino } = fs.fstatSync(descriptor);
  return { dev, ino };
}

/** Whether `path` names the file with this id. It uses no thread: the system has the answer cached. */
export function isFileAt(id: FileId, path: string): boolean {
  try {
    const { dev, ino } = fs.statSync(path);
    // On Windows, the device of a path and that of a descriptor may differ.
    return ino === id.ino && (dev === id.dev || process.platform === "win32");
  } catch (error) {
    const code = codeOf(error);
    if (code === "ENOENT" || code === "ENOTDIR" || code === "ESTALE") return false;
    throw error;
  }
}

/** The most bytes that are written without a thread. */
const SHORT_BYTES = 256 * 1024;

/**
 * A removed file is noticed at once, and a replaced file after this time at the latest. After a
 * `stat`, Linux (6.13 and later) gives the next write a new timestamp. With a `stat` for each
 * flush, a flush took twice as long.
 */
const COMPARE_MILLISECONDS = 100;

/** A file by its descriptor. */
class NodeFile implements OpenFile {
  readonly path: string;
  readonly #descriptor: number;
  #id: FileId | null = null;
  /** When `isAt` last found that the path names this file. */
  #comparedAt = -Infinity;

  constructor(path: string, descriptor: number) {
    this.path = path;
    this.#descriptor = descriptor;
  }

  async size(): Promise<number> {
    return (await system.fstat(this.#descriptor)).size;
  }

  async read(position: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(length);
    let done = 0;
    while (done < length) {
      const rest = [done, length - done, position + done] as const;
      const { bytesRead } = await system.read(this.#descriptor, bytes, ...rest);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return bytes.subarray(0, done);
  }

  /**
   * A short write is synchronous. It goes to the system's cache in a few microseconds, so a thread
   * would cost more than it saves, for every batch of the log. A long write uses a thread.
   */
  async write(bytes: Uint8Array, position: number): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      const rest = [done, bytes.length - done, position + done] as const;
      done +=
        bytes.length - done <= SHORT_BYTES
          ? fs.writeSync(this.#descriptor, bytes, ...rest)
          : (await system.write(this.#descriptor, bytes, ...rest)).bytesWritten;
    }
  }

  sync(): Promise<void> {
    return system.fdatasync(this.#descriptor);
  }

  truncate(size: number): Promise<void> {
    return system.ftruncate(this.#descriptor, size);
  }

  /**
   * Whether the path still names this file. The comparison is costly, so shortly after one it only
   * checks that the path exists.
   */
  isAt(path: string): boolean {
    const now = performance.now();
    if (now - this.#comparedAt < COMPARE_MILLISECONDS && fs.existsSync(path)) return true;
    this.#id ??= readFileId(this.#descriptor);
    const isSame = isFileAt(this.#id, path);
    if (isSame) this.#comparedAt = now;
    return isSame;
  }

  close(): Promise<void> {
    return system.close(this.#descriptor);
  }
}

/** More than this is a batch of many clients, whose next commands can be read during its flush. */
const FEW_BYTES = 1024;

/**
 * The disk counts as fast, and the load as light, after this many small flushes that took
 * less than QUICK_MILLISECONDS. Under load, a flush that blocks costs commits.
 */
const QUICK_FLUSHES = 4;
const QUICK_MILLISECONDS = 1;

/**
 * Even a fast disk has a slow flush now and then. So a slow flush only lowers the count of quick
 * flushes by this much. A flush that takes STALLED_MILLISECONDS sets the count to 0.
 */
const COST_OF_A_SLOW_FLUSH = 4;
const MAX_QUICK_FLUSHES = 16;
const STALLED_MILLISECONDS = 10;

/**
 * Flushes small writes on the main thread, while the disk is fast. The round trip to another thread
 * costs about as much as such a flush, and a command waits for two flushes in a row.
 */
class BlockingFile extends NodeFile {
  readonly #descriptor: number;
  #unflushedBytes = 0;
  #quickFlushes = 0;

  constructor(path: string, descriptor: number) {
    super(path, descriptor);
    this.#descriptor = descriptor;
  }

  override write(bytes: Uint8Array, position: number): Promise<void> {
    this.#unflushedBytes += bytes.length;
    return super.write(bytes, position);
  }

  /** After several quick flushes, a small one blocks this thread: that saves the trip to another one. */
  override async sync(): Promise<void> {
    const isSmall = this.#unflushedBytes <= FEW_BYTES;
    const isQuick = isSmall && this.#quickFlushes >= QUICK_FLUSHES;
    // Reset before the `await`, so that bytes written during this flush count towards the next one.
    this.#unflushedBytes = 0;
    const begin = performance.now();
    if (isQuick) system.fdatasyncSync(this.#descriptor);
    else await super.sync();
    const took = performance.now() - begin;
    const count = this.#quickFlushes + (took < QUICK_MILLISECONDS ? 1 : -COST_OF_A_SLOW_FLUSH);
    const staysFast = isSmall && took < STALLED_MILLISECONDS;
    this.#quickFlushes = staysFast ? Math.max(0, Math.min(MAX_QUICK_FLUSHES, count)) : 0;
  }
}
