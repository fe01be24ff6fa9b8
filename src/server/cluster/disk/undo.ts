import {
  closeSync,
  existsSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";

/**
 * An operation on a disk that a power loss may undo. Files are identified by inode, because a name
 * may change, and another file may get that name.
 */
export type Undo =
  /** A file is opened. Its size is durable. */
  | { readonly what: "open"; readonly file: string; readonly size: number }
  /** A new file gets this name. */
  | { readonly what: "create"; readonly path: string }
  /** Bytes are overwritten. `before` has the old ones, in base64. */
  | {
      readonly what: "write";
      readonly file: string;
      readonly position: number;
      readonly before: string;
    }
  /** The writes up to line `upTo` are durable, and so is this size. */
  | { readonly what: "sync"; readonly file: string; readonly upTo: number; readonly size: number }
  /** An fsync failed. No later fsync makes the writes up to line `upTo` durable. */
  | { readonly what: "failedSync"; readonly file: string; readonly upTo: number }
  /** `kept` is a link to the file that had the new name before. */
  | {
      readonly what: "rename";
      readonly path: string;
      readonly to: string;
      readonly kept: string | null;
    }
  /** `kept` is a link to the removed file. */
  | { readonly what: "remove"; readonly path: string; readonly kept: string }
  /** The changes of the folder up to line `upTo` are durable. */
  | { readonly what: "syncFolder"; readonly folder: string; readonly upTo: number };

/** A write within a file that may be lost. */
export interface UnflushedWrite {
  readonly line: number;
  readonly position: number;
  readonly before: string;
  /**
   * Its fsync has failed, but the system treats it as written (the "fsyncgate" of 2018). It becomes
   * durable only if the same bytes are written and flushed again.
   */
  readonly isForgotten: boolean;
}

/** A file, and its changes that may be lost. */
export interface TrackedFile {
  readonly file: string;
  /** Bytes after this may be lost. */
  durableSize: number;
  writes: readonly UnflushedWrite[];
}

/** A creation, rename or removal since the last fsync of the folder. */
export interface UnflushedChange {
  readonly line: number;
  readonly undo: Extract<Undo, { readonly what: "create" | "rename" | "remove" }>;
}

/** Everything that a power loss may erase, built from a sequence of `Undo`s. */
export class Unflushed {
  readonly files = new Map<string, TrackedFile>();
  changes: readonly UnflushedChange[] = [];
  /** How many `Undo`s there were. */
  lines = 0;

  apply(undo: Undo): void {
    const line = ++this.lines;
    switch (undo.what) {
      case "open":
        this.files.set(undo.file, { file: undo.file, durableSize: undo.size, writes: [] });
        break;
      case "write": {
        const tracked = this.#file(undo.file);
        const { position, before } = undo;
        tracked.writes = [...tracked.writes, { line, position, before, isForgotten: false }];
        break;
      }
      case "sync": {
        const tracked = this.#file(undo.file);
        tracked.writes = afterSync(tracked.writes, undo.upTo);
        tracked.durableSize = undo.size;
        break;
      }
      case "failedSync": {
        const tracked = this.#file(undo.file);
        tracked.writes = tracked.writes.map((write) =>
          write.line > undo.upTo ? write : { ...write, isForgotten: true },
        );
        break;
      }
      case "create":
      case "rename":
      case "remove":
        this.changes = [...this.changes, { line, undo }];
        break;
      case "syncFolder": {
        const { folder, upTo } = undo;
        this.changes = this.changes.filter(
          (change) => change.line > upTo || dirname(change.undo.path) !== folder,
        );
        break;
      }
    }
  }

  #file(file: string): TrackedFile {
    const tracked = this.files.get(file);
    if (tracked === undefined) throw new RangeError(`there is no file ${file}`);
    return tracked;
  }
}

/** The writes that may still be lost after an fsync: later ones, and those of a failed fsync. */
function afterSync(writes: readonly UnflushedWrite[], upTo: number): readonly UnflushedWrite[] {
  const durable = writes.filter(({ line, isForgotten }) => line <= upTo && !isForgotten);
  return writes.flatMap((write) => {
    if (write.line > upTo) return [write];
    if (!write.isForgotten) return [];
    const later = durable.filter(({ line }) => line > write.line);
    return later.reduce<readonly UnflushedWrite[]>(
      (parts, over) => parts.flatMap((part) => without(part, over)),
      [write],
    );
  });
}

/** The parts of `write` that `over` does not cover: before it, after it, both or none. */
function without(write: UnflushedWrite, over: UnflushedWrite): readonly UnflushedWrite[] {
  const bytes = Buffer.from(write.before, "base64");
  const begin = over.position - write.position;
  const end = begin + Buffer.from(over.before, "base64").length;
  const part = (from: number, to: number): UnflushedWrite => ({
    ...write,
    position: write.position + from,
    before: bytes.toString("base64", from, to),
  });
  if (end <= 0 || begin >= bytes.length) return [write];
  return [
    ...(begin > 0 ? [part(0, begin)] : []),
    ...(end < bytes.length ? [part(end, bytes.length)] : []),
  ];
}

/**
 * The file of `Undo`s. A change is appended before it is made, and an fsync after it has ended. So
 * a kill never hides a change, and never makes one look durable. The file is never flushed: the
 * power loss is only simulated, so the system's cache survives the killed process.
 */
export class UndoLog {
  /** What may be lost now, including the changes of an earlier process that was killed. */
  unsafe: Unflushed;
  readonly #path: string;
  #descriptor: number;

  constructor(path: string) {
    const { unsafe, bytes } = readUndoLog(path);
    this.unsafe = unsafe;
    this.#path = path;
    this.#descriptor = openSync(path, "a");
    ftruncateSync(this.#descriptor, bytes);
  }

  add(undo: Undo): void {
    writeSync(this.#descriptor, `${JSON.stringify(undo)}\n`);
    this.unsafe.apply(undo);
  }

  /**
   * Rewrites the log with only the unflushed writes of the files that `isKept` selects. No folder
   * change may be unflushed, and no fsync in progress, because both refer to line numbers.
   */
  shorten(isKept: (file: TrackedFile) => boolean): void {
    const kept = [...this.unsafe.files.values()].filter(isKept);
    const draft = `${this.#path}.draft`;
    closeSync(this.#descriptor);
    this.#descriptor = openSync(draft, "w");
    this.unsafe = new Unflushed();
    for (const { file, durableSize, writes } of kept) {
      this.add({ what: "open", file, size: durableSize });
      for (const { position, before, isForgotten } of writes) {
        this.add({ what: "write", file, position, before });
        if (isForgotten) this.add({ what: "failedSync", file, upTo: this.unsafe.lines });
      }
    }
    renameSync(draft, this.#path);
  }
}

/**
 * Reads an undo log. `bytes` is the end of its last complete line: a kill may have torn the next.
 */
export function readUndoLog(path: string): { readonly unsafe: Unflushed; readonly bytes: number } {
  const unsafe = new Unflushed();
  if (!existsSync(path)) return { unsafe, bytes: 0 };
  const content = readFileSync(path);
  const bytes = content.lastIndexOf("\n") + 1;
  for (const line of content.toString("utf8", 0, bytes).split("\n")) {
    if (line !== "") unsafe.apply(JSON.parse(line) as Undo);
  }
  return { unsafe, bytes };
}
