import { setImmediate as nextTurn } from "node:timers/promises";
import { codeOf } from "../../support/system-error.ts";
import { isError } from "../../support/unknown.ts";
import {
  DecodeError,
  evenParts,
  type Pieces,
  type SnapshotEncoding,
  type SnapshotText,
} from "../codec/index.ts";
import type { Files, OpenFile } from "./files.ts";
import { readSnapshotFile, SnapshotWriter, trailerOf, writeStamp } from "./snapshot-file.ts";
import type { ArrivingText, SnapshotInfo, Snapshots } from "./snapshots.ts";
import { baseOf, SnapshotDamage } from "./snapshots.ts";
import type { Stamp } from "./stamp.ts";
import { type LogBase, LogDamage } from "./storage.ts";
import { DRAFT_ENDING, problemOfFile } from "./whole-files.ts";

/** The snapshots of a folder. Each file is named after its last index and term. */
export class SnapshotStore implements Snapshots {
  readonly #files: Files;
  readonly #folder: string;
  readonly #stamp: Stamp | null;
  /** By the names of their files. */
  readonly #texts = new Map<string, SnapshotText>();
  /** The snapshot and the length of each of these files. */
  readonly #verified = new WeakMap<SnapshotText, { base: LogBase; bytes: number }>();
  #drafts = 0;
  #bytes = 0;
  #onDamage: (base: LogBase, damage: SnapshotDamage) => void = () => {};

  /** @param stamp for the files that it writes */
  constructor(files: Files, folder: string, stamp: Stamp | null = null) {
    this.#stamp = stamp;
    this.#files = files;
    this.#folder = folder;
  }

  /** The size of the last snapshot that was saved or read. */
  get bytes(): number {
    return this.#bytes;
  }

  textOf(base: LogBase): SnapshotText | null {
    return this.#texts.get(snapshotName(base)) ?? null;
  }

  onDamage(listener: (base: LogBase, damage: SnapshotDamage) => void): void {
    this.#onDamage = listener;
  }

  /** Reports a missing or truncated file to the listener, before the file is needed. */
  async check(): Promise<void> {
    for (const [name, text] of [...this.#texts]) {
      const verified = this.#verified.get(text);
      if (verified === undefined) continue;
      const path = `${this.#folder}/${name}`;
      const problem = await problemOfFile(this.#files, path, verified.bytes);
      // This store may have removed or replaced the file during the `await`.
      if (problem === null || this.#texts.get(name) !== text) continue;
      this.#onDamage(verified.base, new SnapshotDamage(path, `the snapshot ${problem}`));
    }
  }

  /** Yields to the event loop between pieces, so that a large state does not delay heartbeats. */
  async save(info: SnapshotInfo, pieces: Pieces): Promise<void> {
    const draft = await this.#begin(info);
    try {
      const { writer } = draft;
      let [parts, bytes, characters, isUtf8] = [0, 0, 0, true];
      for await (const part of evenParts(pieces)) {
        writer.next.text(part);
        parts++;
        bytes += Buffer.byteLength(part);
        characters += part.length;
        isUtf8 &&= part.isWellFormed();
        await writer.flush();
        await nextTurn();
      }
      // A stamp is a row of empty parts, so a stamped file is always in parts.
      const isInParts = parts > 1 || this.#stamp !== null;
      const end = isUtf8 ? trailerOf("utf8", bytes) : trailerOf("utf16le", 2 * characters);
      if (isInParts) writer.next.bytes(end);
      await draft.end(isInParts);
    } catch (error) {
      await draft.abandon();
      throw error;
    }
  }

  async receive(
    info: SnapshotInfo,
    encoding: SnapshotEncoding,
    bytes: number,
  ): Promise<ArrivingText> {
    const draft = await this.#begin(info);
    const { writer } = draft;
    // The header of a text: twice its length in bytes, plus 1 for UTF-16.
    writer.next.integer(2 * bytes + (encoding === "utf8" ? 0 : 1));
    return {
      write: (piece) => {
        writer.next.bytes(piece);
        return writer.flush();
      },
      end: async () => {
        const isInParts = this.#stamp !== null;
        if (isInParts) writer.next.bytes(trailerOf(encoding, bytes));
        await draft.end(isInParts);
        // The text is on the disk, so the message has no data.
        return "";
      },
      abandon: () => draft.abandon(),
    };
  }

  /**
   * Verifies the snapshot that the log begins after, and makes its text available.
   *
   * @throws LogDamage if it is missing or damaged
   */
  async open(base: LogBase): Promise<SnapshotInfo> {
    const path = `${this.#folder}/${snapshotName(base)}`;
    try {
      return await this.#verify(base);
    } catch (error) {
      if (codeOf(error) === "ENOENT") {
        throw new LogDamage(path, 0, "the snapshot before the first entry of the log is missing");
      }
      if (error instanceof DecodeError) throw new LogDamage(path, 0, error.message);
      throw error;
    }
  }

  /** Reads and verifies a snapshot's file. Only after this does `textOf` know the snapshot. */
  async #verify(base: LogBase): Promise<SnapshotInfo> {
    const name = snapshotName(base);
    const { info, text, bytes } = await readSnapshotFile(this.#files, `${this.#folder}/${name}`);
    const { index, term } = baseOf(info);
    if (index !== base.index || term !== base.term) {
      throw new DecodeError("the snapshot in the file does not match the file's name");
    }
    const reporting = this.#reportingDamage(base, text);
    this.#texts.set(name, reporting);
    this.#verified.set(reporting, { base, bytes });
    this.#bytes = bytes;
    return info;
  }

  /** Wraps a text. A read that finds damage notifies the listener, and throws a SnapshotDamage. */
  #reportingDamage(base: LogBase, text: SnapshotText): SnapshotText {
    const name = snapshotName(base);
    const report = (error: unknown): unknown => {
      const path = `${this.#folder}/${name}`;
      const thrown = asDamage(path, error);
      // A sector that cannot be read is repaired like one that has changed.
      const isUnreadable = isError(error) && codeOf(error) === "EIO";
      const damage = isUnreadable ? new SnapshotDamage(path, error.message) : thrown;
      // A file that this store has removed or replaced since is not damaged.
      const isCurrent = this.#texts.get(name) === reporting;
      if (isCurrent && damage instanceof SnapshotDamage) this.#onDamage(base, damage);
      return thrown;
    };
    async function* pieces(): AsyncGenerator<Buffer> {
      try {
        yield* text.pieces();
      } catch (error) {
        throw report(error);
      }
    }
    const reporting: SnapshotText = { ...text, pieces };
    return reporting;
  }

  /** At a start: removes all but the one that the log begins after, unfinished ones too. */
  async keepOnly(base: LogBase): Promise<void> {
    const kept = snapshotName(base);
    await this.#remove((name) => name !== kept && (NAME.test(name) || DRAFT_NAME.test(name)));
  }

  /** Removes the snapshots before the one that the log begins after. */
  async removeOlder(base: LogBase): Promise<void> {
    // A file that is not a finished snapshot stays: it may be a draft that is being written.
    await this.#remove((name) => Number(NAME.exec(name)?.[1] ?? base.index) < base.index);
  }

  async #remove(isOld: (name: string) => boolean): Promise<void> {
    const names = await this.#files.list(this.#folder).catch((error: unknown) => {
      if (codeOf(error) !== "ENOENT") throw error;
      return [];
    });
    for (const name of [...this.#texts.keys()].filter(isOld)) this.#texts.delete(name);
    for (const name of names.filter(isOld)) {
      await this.#files.remove(`${this.#folder}/${name}`).catch((error: unknown) => {
        if (codeOf(error) !== "ENOENT") throw error;
      });
    }
  }

  /** Creates a file. If the folder of the snapshots was removed, it is made again. */
  async #create(path: string): Promise<OpenFile> {
    try {
      return await this.#files.open(path, "new");
    } catch (error) {
      if (codeOf(error) !== "ENOENT") throw error;
      await this.#files.makeFolder(this.#folder);
      return await this.#files.open(path, "new");
    }
  }

  /**
   * Begins a draft, which is renamed only when it is durable. So an unfinished file is never
   * mistaken for a snapshot. Each draft has a unique name, because the same snapshot may be written
   * twice at the same time.
   */
  async #begin(info: SnapshotInfo) {
    const name = snapshotName(baseOf(info));
    const path = `${this.#folder}/${name}`;
    const draft = `${path}.${++this.#drafts}${DRAFT_ENDING}`;
    const file = await this.#create(draft);
    const writer = new SnapshotWriter(file, info);
    if (this.#stamp !== null) writeStamp(writer.next, this.#stamp);
    let isOpen = true;
    const close = async (): Promise<void> => {
      if (isOpen) {
        isOpen = false;
        await file.close();
      }
    };
    return {
      writer,
      end: async (isInParts: boolean): Promise<void> => {
        await writer.end(isInParts);
        await file.sync();
        await close();
        try {
          await this.#files.rename(draft, path);
          await this.#files.syncFolder(this.#folder);
          await this.#verify(baseOf(info));
        } catch (error) {
          throw asDamage(path, error);
        }
      },
      /** Removes the draft: on a full disk it occupies space that is needed. */
      abandon: async (): Promise<void> => {
        await close().catch(() => {});
        await this.#files.remove(draft).catch(() => {});
      },
    };
  }
}

/** Converts a read error to a SnapshotDamage. Other errors, such as too many open files, stay. */
function asDamage(path: string, error: unknown): unknown {
  if (codeOf(error) === "ENOENT") return new SnapshotDamage(path, "the snapshot is missing");
  return error instanceof DecodeError ? new SnapshotDamage(path, error.message) : error;
}

const NAME = /^(\d{12})-\d+\.snapshot$/;

/** The number is optional, so that a draft which release 0.1.0 has left is recognized too. */
const DRAFT_NAME = /^\d{12}-\d+\.snapshot(\.\d+)?\.draft$/;

/** Whether a file in the folder `snapshots` is a finished snapshot. */
export function isSnapshotName(name: string): boolean {
  return NAME.test(name);
}

/** The name of a snapshot's file. */
export function snapshotName({ index, term }: LogBase): string {
  return `${String(index).padStart(12, "0")}-${term}.snapshot`;
}
