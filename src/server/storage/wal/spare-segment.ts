import { setTimeout as pause } from "node:timers/promises";
import type { Files, OpenFile } from "../files.ts";
import { DRAFT_ENDING } from "../whole-files.ts";

export interface Spare {
  readonly file: OpenFile;
  readonly size: number;
}

interface SpareOptions {
  readonly files: Files;
  readonly folder: string;
  readonly segmentBytes: number;
}

/** The unit that is written and flushed. It is small, so that it hardly delays the log's fsyncs. */
const ZEROS = Buffer.alloc(256 * 1024);
/** The pause between these writes leaves the disk to the log. */
const PAUSE_MILLISECONDS = 10;
/** The most files that are kept for reuse. */
const MAX_RETIRED = 4;

/** Whether a file in the folder `wal` is a spare segment. Other drafts there are not a server's. */
export function isSpareName(name: string): boolean {
  return /^next-\d+\.draft$/.test(name);
}

/**
 * Prepares the next segment, by filling it with zeros while the current one is in use. So the log
 * need not wait for it.
 *
 * Files of obsolete segments are reused, as in PostgreSQL (see "WAL Configuration" in its manual).
 * Creating, growing or removing a file writes the file system's journal, and the log's fsyncs would
 * wait for that.
 */
export class SpareSegment {
  readonly #options: SpareOptions;
  #counter = 0;
  /** The file that is being filled, or is ready; null if none is, or if filling it has failed. */
  #next: Promise<Spare> | null = null;
  /** Paths of files that can be used again. */
  #retired: string[] = [];
  /** Whether someone waits for the next segment. It is then filled without pauses. */
  #isAwaited = false;

  constructor(options: SpareOptions) {
    this.#options = options;
  }

  /** The disk space that spare segments use or will soon use. */
  get diskBytes(): number {
    const files = this.#retired.length + (this.#next === null ? 0 : 1);
    return files * this.#options.segmentBytes;
  }

  /**
   * Begins to write the next segment. After a failure it is written again when it is needed: the
   * disk may have room by then.
   */
  prepare(): void {
    if (this.#next !== null) return;
    const next = this.#make(this.#options.segmentBytes);
    this.#next = next;
    next.catch(() => {
      if (this.#next === next) this.#next = null;
    });
  }

  /** The next segment's file, with at least `bytes` bytes. It still has the name of a draft. */
  async take(bytes: number): Promise<Spare> {
    this.#isAwaited = true;
    const isLonger = bytes > this.#options.segmentBytes;
    const spare = await (isLonger ? this.#make(bytes) : this.#takeNext());
    this.#isAwaited = false;
    return spare;
  }

  async #takeNext(): Promise<Spare> {
    const prepared = (await this.#next?.catch(() => null)) ?? null;
    this.#next = null;
    return prepared ?? (await this.#make(this.#options.segmentBytes));
  }

  /** Keeps the files of obsolete segments for reuse, or removes them, the oldest first. */
  async retire(
    segments: readonly { readonly path: string; readonly size: number }[],
  ): Promise<void> {
    const { files, folder, segmentBytes } = this.#options;
    const kept: string[] = [];
    for (const { path, size } of segments) {
      if (size === segmentBytes && this.#retired.length + kept.length < MAX_RETIRED) {
        const draft = this.#draft();
        await files.rename(path, draft);
        kept.push(draft);
      } else {
        await files.remove(path);
      }
    }
    await files.syncFolder(folder);
    // They may be overwritten only now. Before the flush, a power loss could undo the renames.
    this.#retired.push(...kept);
  }

  /** Waits for the current write, and removes all spare files. */
  async discard(): Promise<void> {
    const next = this.#next;
    const retired = this.#retired;
    this.#next = null;
    this.#retired = [];
    this.#isAwaited = true;
    const spare = await next?.catch(() => null);
    await spare?.file.close();
    const paths = spare === undefined || spare === null ? [] : [spare.file.path];
    for (const path of [...paths, ...retired]) await this.#options.files.remove(path);
  }

  #draft(): string {
    this.#counter++;
    return `${this.#options.folder}/next-${this.#counter}${DRAFT_ENDING}`;
  }

  async #make(size: number): Promise<Spare> {
    const { files, segmentBytes } = this.#options;
    const retired = size === segmentBytes ? this.#retired.shift() : undefined;
    const file = await (retired === undefined
      ? files.open(this.#draft(), "new")
      : files.open(retired, "existing"));
    try {
      await this.#fill(file, size);
    } catch (error) {
      await file.close().catch(() => {});
      await files.remove(file.path).catch(() => {});
      throw error;
    }
    return { file, size };
  }

  async #fill(file: OpenFile, size: number): Promise<void> {
    for (let at = 0; at < size; at += ZEROS.length) {
      if (at > 0 && !this.#isAwaited) await pause(PAUSE_MILLISECONDS);
      await file.write(ZEROS.subarray(0, Math.min(ZEROS.length, size - at)), at);
      await file.sync();
    }
  }
}
