/** The file of `lockstep client backup`: a header line of JSON, then the store's state. */

import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { StringDecoder } from "node:string_decoder";
import type { ClusterBackup } from "../../server/client/index.ts";
import type { Pieces } from "../../server/codec/index.ts";
import { isObject, isPositiveInteger } from "../../server/settings/settings.ts";
import { nodeFiles } from "../../server/storage/node-files.ts";
import type { SnapshotInfo } from "../../server/storage/snapshots.ts";
import { cannotBeRead } from "../../support/system-error.ts";
import { badInput } from "../command.ts";

const FORMAT = "lockstep-backup";
const VERSION = 1;

/** The maximum length of the header line. */
const MAX_HEAD_BYTES = 64 * 1024;

export interface BackupFile {
  readonly snapshot: SnapshotInfo;
  readonly pieces: Pieces;
  /**
   * Identifies the state and its position in the log. Servers that began with equal states at
   * different indexes would acknowledge entries that they do not store.
   */
  readonly digest: string;
  /** The server whose copy it is; null for a backup from a leader. */
  readonly copyOf: string | null;
}

/** Writes the file atomically: if it exists, it is complete. */
export async function writeBackup(path: string, backup: ClusterBackup): Promise<void> {
  const draft = `${path}.draft`;
  const file = await open(draft, "w", 0o600);
  try {
    const hash = createHash("sha256");
    // The digest is not known yet. A header with the digest of nothing keeps its place.
    let position = await writeAll(file, headOf(backup, createHash("sha256")), 0);
    for await (const text of backup.texts) {
      const bytes = Buffer.from(text);
      hash.update(bytes);
      position = await writeAll(file, bytes, position);
    }
    // Every digest has the same length, so this header overwrites the first one exactly.
    await writeAll(file, headOf(backup, hash), 0);
    await file.sync();
  } catch (error) {
    await file.close();
    await rm(draft, { force: true });
    throw error;
  }
  await file.close();
  await rename(draft, path);
  await nodeFiles.syncFolder(dirname(path));
}

function headOf({ clusterId, index, term, copyOf }: ClusterBackup, hash: Hash): Buffer {
  const sha256 = hash.digest("hex");
  const head = { format: FORMAT, version: VERSION, clusterId, index, term, copyOf, sha256 };
  return Buffer.from(`${JSON.stringify(head)}\n`);
}

/** @returns the position after the bytes */
async function writeAll(file: FileHandle, bytes: Buffer, position: number): Promise<number> {
  for (let at = 0; at < bytes.length; ) {
    at += (await file.write(bytes, at, bytes.length - at, position + at)).bytesWritten;
  }
  return position + bytes.length;
}

/** Throws a CommandError if the file is not a backup, or is damaged. */
export async function readBackup(path: string): Promise<BackupFile> {
  try {
    return await verifyBackup(path);
  } catch (error) {
    if (error instanceof Error && "code" in error) {
      throw badInput(cannotBeRead(`the backup ${path}`, error));
    }
    throw error;
  }
}

async function verifyBackup(path: string): Promise<BackupFile> {
  const line = await firstLine(path);
  const { format, version, index, term, copyOf, sha256 } = parseHead(line);
  if (format !== FORMAT) throw badInput(`${path} is not a backup of lockstep.`);
  if (version !== VERSION) {
    throw badInput(`${path} is a backup of version ${version}: this reads version ${VERSION}.`);
  }
  const start = line.length + 1;
  const hash = createHash("sha256");
  for await (const bytes of createReadStream(path, { start })) hash.update(bytes);
  const digest = hash.digest("hex");
  if (digest !== sha256) throw badInput(`${path} is damaged: its checksum is wrong.`);
  // The checksum covers only the state, so the header is checked here. Index 0 needs no term.
  if (!(isPositiveInteger(index) && isPositiveInteger(term)) && index !== 0) {
    throw badInput(`${path} is damaged: its first line has no valid index and term.`);
  }
  const snapshot = { lastIncludedIndex: Number(index), lastIncludedTerm: Number(term) };
  return {
    snapshot,
    digest: `${digest} at ${index}, term ${term}`,
    copyOf: typeof copyOf === "string" ? copyOf : null,
    pieces: verifiedState(path, start, digest),
  };
}

/** Reads the state a second time. It throws before its end if the file has changed since. */
async function* verifiedState(path: string, start: number, digest: string): AsyncGenerator<string> {
  const hash = createHash("sha256");
  const decoder = new StringDecoder("utf8");
  for await (const bytes of createReadStream(path, { start })) {
    hash.update(bytes);
    yield decoder.write(bytes);
  }
  if (hash.digest("hex") !== digest) throw badInput(`${path} is damaged: its checksum is wrong.`);
  yield decoder.end();
}

/** The first line without its newline. Empty if the first `MAX_HEAD_BYTES` have no newline. */
async function firstLine(path: string): Promise<Buffer> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(
      Buffer.alloc(MAX_HEAD_BYTES),
      0,
      MAX_HEAD_BYTES,
      0,
    );
    return buffer.subarray(0, Math.max(0, buffer.subarray(0, bytesRead).indexOf("\n")));
  } finally {
    await file.close();
  }
}

function parseHead(line: Buffer): Readonly<Record<string, unknown>> {
  try {
    const head: unknown = JSON.parse(line.toString());
    return isObject(head) ? head : {};
  } catch {
    return {};
  }
}
