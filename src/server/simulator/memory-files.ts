/** A file system in memory. A simulated power loss may erase or tear unflushed data. */

import type { Random } from "../../support/random.ts";
import { type Files, type OpenFile, systemError } from "../storage/files.ts";

const SECTOR_BYTES = 512;

type Change =
  | { readonly type: "write"; readonly bytes: Buffer; readonly position: number }
  | { readonly type: "truncate"; readonly size: number };

let lastInode = 0;

/** What a file holds now, what of it is durable, and the changes between the two. */
export class MemoryFile {
  readonly inode = ++lastInode;
  now: Buffer = Buffer.alloc(0);
  durable: Buffer = Buffer.alloc(0);
  pending: Change[] = [];

  change(change: Change): void {
    this.pending.push(change);
    this.now = changed(this.now, change);
  }

  /** Whether a loss of power may keep only a part of a write. */
  get mayTear(): boolean {
    return this.pending.some(
      (change) =>
        change.type === "write" &&
        (change.position % SECTOR_BYTES) + change.bytes.length > SECTOR_BYTES,
    );
  }

  /** Whether an fsync has failed, so that some of `now` may never reach the disk. */
  #hasFailed = false;

  sync(): void {
    this.durable = this.#hasFailed ? this.pending.reduce(changed, this.durable) : this.now;
    this.pending = [];
  }

  /** As on Linux: the unwritten data can still be read, but is never written. */
  failSync(): void {
    this.#hasFailed = true;
    this.pending = [];
  }
}

function changed(bytes: Buffer, change: Change): Buffer {
  if (change.type === "truncate") return Buffer.from(bytes.subarray(0, change.size));
  const size = Math.max(bytes.length, change.position + change.bytes.length);
  const after = Buffer.alloc(size);
  bytes.copy(after);
  change.bytes.copy(after, change.position);
  return after;
}

type FolderChange =
  | { readonly type: "add"; readonly path: string; readonly file: MemoryFile }
  | { readonly type: "rename"; readonly from: string; readonly to: string }
  | { readonly type: "remove"; readonly path: string };

/** For each kind of call: the code of the error that it throws, for as long as the field is set. */
export interface Faults {
  write?: string;
  sync?: string;
  open?: string;
  /** Whether `sync` reports success without flushing. */
  syncsNothing?: boolean;
}

export class MemoryFiles implements Files {
  readonly faults: Faults = {};
  /** How many files are open. */
  opened = 0;
  /** Called before each operation. A test throws here to simulate a crash. */
  beforeCall: () => void = () => {};
  /**
   * The path of each fault of `lose` and `corrupt`. After a loss of power it is the same array.
   * `Monitor` recognizes a folder by this array, so never copy it.
   */
  damaged: string[] = [];
  #now = new Map<string, MemoryFile>();
  #durable = new Map<string, MemoryFile>();
  #pending: FolderChange[] = [];

  /** The files as they are now, by path. */
  contents(): Map<string, Buffer> {
    return new Map([...this.#now].map(([path, { now }]) => [path, Buffer.from(now)]));
  }

  /** The files after a power loss that erases all unflushed data. */
  durableContents(): Map<string, Buffer> {
    return new Map([...this.#durable].map(([path, { durable }]) => [path, Buffer.from(durable)]));
  }

  /** The files whose names are flushed. */
  get durableFiles(): ReadonlyMap<string, MemoryFile> {
    return this.#durable;
  }

  static of(contents: ReadonlyMap<string, Buffer>): MemoryFiles {
    const files = new MemoryFiles();
    for (const [path, bytes] of contents) {
      const file = new MemoryFile();
      file.now = Buffer.from(bytes);
      file.sync();
      files.#now.set(path, file);
    }
    files.#durable = new Map(files.#now);
    return files;
  }

  /** The files after a power loss that erases a random part of the unflushed data. */
  afterPowerLoss(random: Random): MemoryFiles {
    const paths = new Map(this.#durable);
    // Changes of names reach the disk in their order, so a prefix of them survives.
    const survive = random.below(this.#pending.length + 1);
    for (const change of this.#pending.slice(0, survive)) applyTo(paths, change);
    const contents = new Map<string, Buffer>();
    for (const [path, file] of paths) contents.set(path, survivor(file, random));
    return Object.assign(MemoryFiles.of(contents), { damaged: this.damaged });
  }

  /** The file that has this name now. */
  fileAt(path: string): MemoryFile | undefined {
    return this.#now.get(path);
  }

  /** Makes a new file, or gives a file one more name. */
  create(path: string, file = new MemoryFile()): MemoryFile {
    if (this.#now.has(path)) throw systemError("EEXIST", `open ${path}`);
    this.#change({ type: "add", path, file });
    return file;
  }

  /**
   * A fault: the file is removed durably. Open handles still work. All other names become durable.
   */
  lose(path: string): void {
    this.damaged.push(path);
    this.#change({ type: "remove", path });
    this.#commitFolder();
  }

  /**
   * A fault: the bytes of a file change, both in the cache and on the disk. A missing file is
   * created. `change` is called twice, so it must draw no random number. All names become durable.
   */
  corrupt(path: string, change: (bytes: Buffer) => Buffer): void {
    this.damaged.push(path);
    const file = this.#now.get(path) ?? this.create(path);
    file.now = change(file.now);
    file.durable = change(file.durable);
    this.#commitFolder();
  }

  async open(path: string, mode: "existing" | "new"): Promise<OpenFile> {
    this.beforeCall();
    if (this.faults.open !== undefined) throw systemError(this.faults.open, `open ${path}`);
    const file = mode === "new" ? this.create(path) : this.#now.get(path);
    if (file === undefined) throw systemError("ENOENT", `open ${path}`);
    return this.#handle(path, file);
  }

  async list(folder: string): Promise<readonly string[]> {
    const prefix = `${folder}/`;
    return [...this.#now.keys()]
      .filter((path) => path.startsWith(prefix) && !path.slice(prefix.length).includes("/"))
      .map((path) => path.slice(prefix.length));
  }

  async makeFolder(): Promise<void> {}

  async rename(from: string, to: string): Promise<void> {
    this.beforeCall();
    this.#change({ type: "rename", from, to });
  }

  async remove(path: string): Promise<void> {
    this.beforeCall();
    this.#change({ type: "remove", path });
  }

  async syncFolder(_path?: string): Promise<void> {
    this.beforeCall();
    if (this.faults.syncsNothing !== true) this.#commitFolder();
  }

  #commitFolder(): void {
    this.#durable = new Map(this.#now);
    this.#pending = [];
  }

  #change(change: FolderChange): void {
    this.#pending.push(change);
    applyTo(this.#now, change);
  }

  #handle(path: string, file: MemoryFile): OpenFile {
    this.opened++;
    return {
      path,
      size: async () => file.now.length,
      read: async (position, length) => Buffer.from(file.now.subarray(position, position + length)),
      write: async (bytes, position) => {
        this.beforeCall();
        const { write } = this.faults;
        if (write !== undefined) {
          // Half of the bytes are written.
          const half = Buffer.from(bytes.subarray(0, Math.floor(bytes.length / 2)));
          file.change({ type: "write", bytes: half, position });
          throw systemError(write, `write ${path}`);
        }
        file.change({ type: "write", bytes: Buffer.from(bytes), position });
      },
      sync: async () => {
        this.beforeCall();
        const { sync } = this.faults;
        if (sync !== undefined) {
          file.failSync();
          throw systemError(sync, `fsync ${path}`);
        }
        if (this.faults.syncsNothing !== true) file.sync();
      },
      truncate: async (size) => {
        this.beforeCall();
        file.change({ type: "truncate", size });
      },
      isAt: (name) => this.#now.get(name) === file,
      close: async () => {
        this.opened--;
      },
    };
  }
}

function applyTo(paths: Map<string, MemoryFile>, change: FolderChange): void {
  switch (change.type) {
    case "add":
      paths.set(change.path, change.file);
      return;
    case "rename": {
      const file = paths.get(change.from);
      if (file === undefined) return;
      paths.delete(change.from);
      paths.set(change.to, file);
      return;
    }
    case "remove":
      paths.delete(change.path);
  }
}

/** The contents after a power loss. Each sector of each unflushed change survives at random. */
function survivor(file: MemoryFile, random: Random): Buffer {
  let bytes: Buffer = Buffer.from(file.durable);
  // One rate for the whole file, so that nearly all or nearly nothing survives often enough.
  const rate = random.below(1001);
  for (const change of file.pending) {
    if (change.type === "truncate") {
      if (random.happens(rate)) bytes = changed(bytes, change);
      continue;
    }
    for (let at = 0; at < change.bytes.length;) {
      const position = change.position + at;
      // The part ends at the next boundary of a sector in the file, or with the write.
      const end = Math.min(change.bytes.length, at + SECTOR_BYTES - (position % SECTOR_BYTES));
      if (random.happens(rate)) {
        const part = { type: "write", bytes: change.bytes.subarray(at, end), position } as const;
        bytes = changed(bytes, part);
      }
      at = end;
    }
  }
  return bytes;
}
