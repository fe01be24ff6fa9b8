import { codeOf } from "../../support/system-error.ts";

/**
 * What a server needs from the file system. `nodeFiles` is the real one. Tests use others, which
 * simulate a power loss or a failing disk: see `src/server/cluster/disk`.
 */
export interface Files {
  /**
   * Opens a file for reading and writing.
   *
   * @param mode `existing` fails if the file is missing (`ENOENT`), `new` if it exists (`EEXIST`)
   * @param access with `read` the file is only read, and should open without the right to write it
   */
  open(path: string, mode: "existing" | "new", access?: "read"): Promise<OpenFile>;
  /** The names in a folder, in any order. */
  list(folder: string): Promise<readonly string[]>;
  /** Makes a folder and its parents, unless it exists, and makes them durable. */
  makeFolder(path: string): Promise<void>;
  /** Renames a file, and replaces a file that has the new name. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes it durable which files are in the folder, after some were made, renamed or removed. */
  syncFolder(path: string): Promise<void>;
}

/** An open file. A failed operation rejects with an error that has the system's `code`. */
export interface OpenFile {
  readonly path: string;
  size(): Promise<number>;
  /** Reads `length` bytes at `position`, or fewer at the end of the file. */
  read(position: number, length: number): Promise<Uint8Array>;
  /** Writes all bytes. Until `sync`, a crash may lose some or all of them. */
  write(bytes: Uint8Array, position: number): Promise<void>;
  /** Makes durable what was written. */
  sync(): Promise<void>;
  truncate(size: number): Promise<void>;
  /**
   * Whether `path` names this very file: false after the file was removed or replaced. The log asks
   * this for each batch. Without this method, a server notices a loss only at its next periodic check.
   */
  isAt?(path: string): boolean;
  close(): Promise<void>;
}

/** Whether the error means that the disk or the quota is full. */
export function isFull(error: unknown): error is Error {
  const code = codeOf(error);
  return code === "ENOSPC" || code === "EDQUOT";
}

/** Whether the error means that the file, its folder or its file system must not be written. */
export function isReadOnly(error: unknown): boolean {
  const code = codeOf(error);
  return code === "EACCES" || code === "EPERM" || code === "EROFS";
}

/** An error as the operating system would give it. */
export function systemError(code: string, message: string): Error {
  return Object.assign(new Error(`${code}: ${message}`), { code });
}
