/** The file of a backup: a header line of JSON, then the state machine's text. */

import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import type { Index, Term } from "../../core/index.ts";
import { cannotBeRead, codeOf } from "../../support/system-error.ts";
import { evenParts, type Pieces } from "../codec/index.ts";
import { isObject, isPositiveInteger, quoteValue, SettingError } from "../settings/settings.ts";
import type { SnapshotInfo } from "../storage/snapshots.ts";
import { bytesOfText, textOfBytes } from "./lossless-text.ts";
import { writeNewFile } from "./new-file.ts";
import { fromTheStart } from "./read-once.ts";

const FORMAT = "lockstep-backup";
const VERSION = 1;

/**
 * For a text with half of a surrogate pair. Earlier releases would change such a text, so they must
 * reject this version.
 */
const VERSION_WITH_SURROGATES = 2;

/** The maximum length of the header line. */
const MAX_HEAD_BYTES = 64 * 1024;

/** A backup of a server or of a client, or one that a program has stored in its own way. */
export interface AnyBackup {
  readonly index: Index;
  readonly term: Term;
  readonly texts: Iterable<string> | AsyncIterable<string>;
  readonly clusterId?: string;
  readonly copyOf?: string;
  readonly hasRealSnapshots?: true;
}

/** A backup as a new folder needs it. */
interface Restorable {
  readonly snapshot: SnapshotInfo;
  readonly pieces: Pieces;
  /**
   * Identifies the state and its position in the log, once the pieces are read. Servers that began
   * with equal states at different indexes would acknowledge entries that they do not store.
   */
  digest(): string;
  /** The server whose copy it is; null for a backup from a leader. */
  readonly copyOf: string | null;
  /** Whether the state machine had shown that its `snapshot` is no stub. */
  readonly hasRealSnapshots: boolean;
}

/** Whether a value has the fields of a backup. */
export function isBackup(given: unknown): given is AnyBackup {
  if (!isObject(given) || !isPosition(given.index, given.term)) return false;
  const { texts } = given;
  if (typeof texts !== "object" || texts === null) return false;
  return Symbol.iterator in texts || Symbol.asyncIterator in texts;
}

/** Index 0 needs no term. */
function isPosition(index: unknown, term: unknown): boolean {
  return index === 0 || (isPositiveInteger(index) && isPositiveInteger(term));
}

/**
 * Writes a backup into a new file, for `restoreBackup` or `lockstep restore`. If the file exists
 * afterwards, it is complete and durable.
 *
 * @throws SettingError if the file exists already, or the backup is empty or was read before
 */
export async function saveBackup(path: string, backup: AnyBackup): Promise<void> {
  if (!isBackup(backup)) {
    throw new SettingError(
      `${quoteValue(backup)} is not a backup: index, term and texts are expected.`,
    );
  }
  if (backup.index === 0) {
    throw new SettingError("the backup is empty: its server had applied nothing yet. Try again.");
  }
  await writeNewFile(path, async (file) => {
    const hash = createHash("sha256");
    let version = VERSION;
    // The digest and the version are not known yet, but all of them have the same length.
    let position = headOf(backup, version, createHash("sha256")).length;
    for await (const text of evenParts(checkedTexts(backup))) {
      if (!text.isWellFormed()) version = VERSION_WITH_SURROGATES;
      const bytes = bytesOfText(text);
      hash.update(bytes);
      await file.write(bytes, position);
      position += bytes.length;
    }
    await file.write(headOf(backup, version, hash), 0);
  });
}

/** A Buffer from a stream, for example, would be joined to the text with other characters. */
async function* checkedTexts({ texts }: AnyBackup): AsyncGenerator<string> {
  for await (const text of fromTheStart(texts)) {
    if (typeof text === "string") yield text;
    else throw new SettingError(`the backup has ${quoteValue(text)} among its texts.`);
  }
}

function headOf(backup: AnyBackup, version: number, hash: Hash) {
  const { clusterId, index, term, copyOf, hasRealSnapshots } = backup;
  const sha256 = hash.digest("hex");
  const head = {
    format: FORMAT,
    version,
    clusterId,
    index,
    term,
    copyOf,
    hasRealSnapshots,
    sha256,
  };
  return Buffer.from(`${JSON.stringify({ ...head, headSha256: hashHead(head) })}\n`);
}

/** The checksum of the header's other fields. A stored backup may lack it. */
function hashHead(fields: object): string {
  return createHash("sha256").update(JSON.stringify(fields)).digest("hex");
}

/**
 * A backup that is not in a file. It has the same digest as its file would.
 *
 * @internal
 */
export function restorableOf(backup: AnyBackup): Restorable {
  const { index, term, copyOf = null } = backup;
  const hash = createHash("sha256");
  async function* pieces(): AsyncGenerator<string> {
    for await (const text of evenParts(checkedTexts(backup))) {
      hash.update(bytesOfText(text));
      yield text;
    }
  }
  const snapshot = { lastIncludedIndex: index, lastIncludedTerm: term };
  return {
    snapshot,
    pieces: pieces(),
    digest: () => digestOf(hash.digest("hex"), snapshot),
    copyOf,
    hasRealSnapshots: backup.hasRealSnapshots === true,
  };
}

function digestOf(sha256: string, snapshot: SnapshotInfo): string {
  return `${sha256} at ${snapshot.lastIncludedIndex}, term ${snapshot.lastIncludedTerm}`;
}

/**
 * Throws a SettingError if the file is not a backup, or is damaged.
 *
 * @internal
 */
export async function readBackup(path: string): Promise<Restorable> {
  try {
    return await verifyBackup(path);
  } catch (error) {
    if (codeOf(error) !== "") {
      throw new SettingError(cannotBeRead(`the backup ${path}`, error));
    }
    throw error;
  }
}

async function verifyBackup(path: string): Promise<Restorable> {
  const line = await firstLine(path);
  const { headSha256, ...head } = parseHead(line);
  const { format, version, index, term, copyOf, sha256 } = head;
  if (format !== FORMAT) throw new SettingError(`${path} is not a backup of lockstep.`);
  if (version !== VERSION && version !== VERSION_WITH_SURROGATES) {
    throw new SettingError(
      `${path} is a backup of version ${version}: this reads versions ${VERSION} and ${VERSION_WITH_SURROGATES}.`,
    );
  }
  const start = line.length + 1;
  const hash = createHash("sha256");
  for await (const bytes of createReadStream(path, { start })) hash.update(bytes);
  const digest = hash.digest("hex");
  if (digest !== sha256) throw new SettingError(`${path} is damaged: its checksum is wrong.`);
  if (!isPosition(index, term)) {
    throw new SettingError(`${path} is damaged: its first line has no valid index and term.`);
  }
  if (headSha256 !== undefined && headSha256 !== hashHead(head)) {
    throw new SettingError(`${path} is damaged: the checksum of its first line is wrong.`);
  }
  const snapshot = { lastIncludedIndex: Number(index), lastIncludedTerm: Number(term) };
  return {
    snapshot,
    digest: () => digestOf(digest, snapshot),
    copyOf: typeof copyOf === "string" ? copyOf : null,
    hasRealSnapshots: head.hasRealSnapshots === true,
    pieces: textOfBytes(verifiedState(path, start, digest)),
  };
}

/** Reads the state a second time. It throws before its end if the file has changed since. */
async function* verifiedState(path: string, start: number, digest: string): AsyncGenerator<Buffer> {
  const hash = createHash("sha256");
  for await (const bytes of createReadStream(path, { start })) {
    hash.update(bytes);
    yield bytes;
  }
  if (hash.digest("hex") !== digest)
    throw new SettingError(`${path} is damaged: its checksum is wrong.`);
}

/** The first line without its newline. Empty if the first `MAX_HEAD_BYTES` have no newline. */
async function firstLine(path: string): Promise<Buffer> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(MAX_HEAD_BYTES), 0, MAX_HEAD_BYTES, 0);
  return buffer.subarray(0, Math.max(0, buffer.subarray(0, bytesRead).indexOf("\n")));
}

function parseHead(line: Buffer): Readonly<Record<string, unknown>> {
  try {
    const head: unknown = JSON.parse(line.toString());
    return isObject(head) ? head : {};
  } catch {
    return {};
  }
}
