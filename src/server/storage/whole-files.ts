/** Reads and writes whole files. */

import { codeOf } from "../../support/system-error.ts";
import type { Files, OpenFile } from "./files.ts";

/** The same bytes, not a copy. */
export function bufferOf(bytes: Uint8Array): Buffer {
  if (Buffer.isBuffer(bytes)) return bytes;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Reads a whole file. */
export async function readWhole(files: Files, path: string): Promise<Buffer> {
  const file = await files.open(path, "existing", "read");
  try {
    return bufferOf(await file.read(0, await file.size()));
  } finally {
    await file.close();
  }
}

/** Reads the first bytes of a file, or all if it has fewer. */
export async function readBeginning(files: Files, path: string, length: number): Promise<Buffer> {
  const file = await files.open(path, "existing", "read");
  try {
    return bufferOf(await file.read(0, length));
  } finally {
    await file.close();
  }
}

/** What has happened to a file; null if it is there, with at least `size` bytes. */
export async function problemOfFile(
  files: Files,
  path: string,
  size: number,
): Promise<string | null> {
  let file: OpenFile;
  try {
    file = await files.open(path, "existing", "read");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return "was removed";
    throw error;
  }
  try {
    return (await file.size()) < size ? "was cut short" : null;
  } finally {
    await file.close();
  }
}

/**
 * Writes a file atomically: after a crash it is complete or absent. It is written under another
 * name, and renamed when it is durable.
 *
 * @param content the bytes, or a function that writes them
 */
export async function writeDurably(
  files: Files,
  folder: string,
  name: string,
  content: Uint8Array | ((file: OpenFile) => Promise<void>),
): Promise<void> {
  const path = `${folder}/${name}`;
  const draft = `${path}${DRAFT_ENDING}`;
  if ((await files.list(folder)).includes(`${name}${DRAFT_ENDING}`)) await files.remove(draft);
  const file = await files.open(draft, "new");
  try {
    await (typeof content === "function" ? content(file) : file.write(content, 0));
    await file.sync();
  } catch (error) {
    await file.close().catch(() => {});
    // On a full disk the draft occupies space that is needed.
    await files.remove(draft).catch(() => {});
    throw error;
  }
  await file.close();
  await files.rename(draft, path);
  await files.syncFolder(folder);
}

/** The suffix of the name of an unfinished file. */
export const DRAFT_ENDING = ".draft";
