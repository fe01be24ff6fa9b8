import { existsSync, linkSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Files, OpenFile } from "../../storage/files.ts";
import { bufferOf } from "../../storage/whole-files.ts";
import { UndoLog } from "./undo.ts";

/** The name of the undo log in the folder of `RecordedFiles`. */
export const UNDO_LOG = "undo.jsonl";

/** The notes are compacted when they have this many lines. */
const MAX_LINES = 500;

/** A hard link to a file, in the folder of the notes. It survives a rename or a removal. */
export function linkOf(folder: string, file: string): string {
  return join(folder, `inode-${file}`);
}

/**
 * A file system that notes what a power loss would erase: writes since the file's last fsync, and
 * files created, renamed or removed since the folder's last fsync. `losePower` undoes these after
 * the process has ended. The notes are in a separate folder on the same file system.
 */
export class RecordedFiles implements Files {
  readonly #files: Files;
  readonly #folder: string;
  readonly #log: UndoLog;
  readonly #open = new Set<{ readonly file: string }>();
  #kept = 0;
  #syncsInProgress = 0;

  constructor(files: Files, folder: string) {
    mkdirSync(folder, { recursive: true });
    this.#files = files;
    this.#folder = folder;
    this.#log = new UndoLog(join(folder, UNDO_LOG));
  }

  async open(path: string, mode: "existing" | "new"): Promise<OpenFile> {
    if (mode === "new" && !existsSync(path)) this.#log.add({ what: "create", path });
    // A file that exists is noted first: another call may rename or remove it while it is opened.
    const known = mode === "existing" ? this.#track(path) : null;
    try {
      const inner = await this.#files.open(path, mode);
      return this.#recorded(inner, known ?? this.#track(path));
    } catch (error) {
      if (known !== null) this.#open.delete(known);
      throw error;
    }
  }

  /** Notes that the file with this name is open. */
  #track(path: string): { readonly file: string } {
    const { ino, size } = statSync(path, { bigint: true });
    const handle = { file: String(ino) };
    const link = linkOf(this.#folder, handle.file);
    if (!existsSync(link)) linkSync(path, link);
    if (!this.#log.unsafe.files.has(handle.file)) {
      this.#log.add({ what: "open", file: handle.file, size: Number(size) });
    }
    this.#open.add(handle);
    return handle;
  }

  list(folder: string): Promise<readonly string[]> {
    return this.#files.list(folder);
  }

  makeFolder(path: string): Promise<void> {
    return this.#files.makeFolder(path);
  }

  async rename(from: string, to: string): Promise<void> {
    const kept = this.#keep(to);
    this.#log.add({ what: "rename", path: from, to, kept });
    await this.#files.rename(from, to);
  }

  async remove(path: string): Promise<void> {
    const kept = this.#keep(path);
    if (kept !== null) this.#log.add({ what: "remove", path, kept });
    await this.#files.remove(path);
  }

  async syncFolder(path: string): Promise<void> {
    const upTo = this.#log.unsafe.lines;
    await this.#syncing(async () => {
      await this.#files.syncFolder(path);
      this.#log.add({ what: "syncFolder", folder: path, upTo });
    });
  }

  /** Wraps a file, so that its old bytes are noted before each change, and each fsync after it. */
  #recorded(inner: OpenFile, handle: { readonly file: string }): OpenFile {
    const { file } = handle;
    const log = this.#log;
    const noteBytes = async (position: number, length: number): Promise<void> => {
      const before = bufferOf(await inner.read(position, length)).toString("base64");
      // An append needs no note: `losePower` may cut all that follows the durable size.
      if (before !== "") log.add({ what: "write", file, position, before });
    };
    return {
      path: inner.path,
      size: () => inner.size(),
      read: (position, length) => inner.read(position, length),
      async write(bytes, position) {
        await noteBytes(position, bytes.length);
        await inner.write(bytes, position);
      },
      sync: async () => {
        await this.#syncing(async () => {
          // Taken before the fsync, because it may not cover what is written while it runs.
          const upTo = log.unsafe.lines;
          const size = await inner.size();
          await inner.sync().catch((error: unknown) => {
            log.add({ what: "failedSync", file, upTo });
            throw error;
          });
          log.add({ what: "sync", file, upTo, size });
        });
      },
      async truncate(size) {
        await noteBytes(size, Math.max(0, (await inner.size()) - size));
        await inner.truncate(size);
      },
      isAt: (path) => inner.isAt?.(path) ?? true,
      close: () => {
        this.#open.delete(handle);
        return inner.close();
      },
    };
  }

  /** The notes are not compacted while a flush is in progress. */
  async #syncing(sync: () => Promise<void>): Promise<void> {
    this.#syncsInProgress++;
    try {
      await sync();
    } finally {
      this.#syncsInProgress--;
      this.#compactNotes();
    }
  }

  /** Makes a hard link from which the file can be restored; null if there is no such file. */
  #keep(path: string): string | null {
    const kept = join(this.#folder, `kept-${process.pid}-${++this.#kept}`);
    try {
      linkSync(path, kept);
      return kept;
    } catch {
      return null;
    }
  }

  /** Drops the notes about durable data, so that they do not grow with the run. */
  #compactNotes(): void {
    const { changes, lines } = this.#log.unsafe;
    // `shorten` numbers the lines anew, and a flush in progress holds an old number. It also keeps
    // no change of a folder, so all of those must be durable.
    if (this.#syncsInProgress > 0 || changes.length > 0 || lines < MAX_LINES) return;
    const open = [...this.#open].map(({ file }) => file);
    // A file is kept if it may still be written, or if a power loss could undo an overwrite or an
    // append. An append has no note, and shows only in the size.
    this.#log.shorten(
      ({ file, durableSize, writes }) =>
        open.includes(file) ||
        writes.length > 0 ||
        statSync(linkOf(this.#folder, file)).size > durableSize,
    );
    // All other links, those of `#keep` too, are no longer needed to undo anything.
    const links = [...this.#log.unsafe.files.keys()].map((file) => linkOf(this.#folder, file));
    for (const name of readdirSync(this.#folder)) {
      const path = join(this.#folder, name);
      if (name !== UNDO_LOG && !links.includes(path)) rmSync(path);
    }
  }
}
