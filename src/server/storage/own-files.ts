/**
 * A server starts only from its own files. A file is its own if it has the stamp in `server.json`,
 * or if `server.json` lists it as adopted: it was in the folder when the folder got that stamp.
 */
import { isHistory } from "../history/history.ts";
import { isObject } from "../settings/settings.ts";
import type { Files } from "./files.ts";
import { ForeignFile } from "./foreign-file.ts";
import { assertMarkMatches, revisionOf } from "./identity.ts";
import {
  type IdentityFields,
  isOfEarlierRelease,
  readIdentity,
  writeIdentity,
} from "./identity-file.ts";
import { SnapshotStore, snapshotName } from "./snapshot-store.ts";
import { areRelated, isStamp, newStamp, type Stamp, stampAfterRecovery } from "./stamp.ts";
import { type StampedFile, stampedFilesOf } from "./stamped-files.ts";
import { LogDamage, ROLLED_BACK } from "./storage.ts";
import { FLUSH_MARK, readFlushMark } from "./wal/flush-mark.ts";
import { recoverLog } from "./wal/recover.ts";
import { segmentName } from "./wal/segment.ts";

/** The first segment begins with a checkpoint and a stamp. */
const RECORDS_OF_A_NEW_LOG = 2;

/** A claimed folder in which no file has the stamp of another folder. */
export interface CheckedFolder {
  readonly files: Files;
  readonly folder: string;
  readonly fields: IdentityFields;
  readonly stamp: Stamp | null;
  readonly found: readonly StampedFile[];
  /** The files that neither have the folder's stamp nor are adopted. */
  readonly unknown: readonly StampedFile[];
  /** An earlier release has run here since this one, so files without a stamp are expected. */
  readonly wasRolledBack: boolean;
}

/**
 * Reads the stamps of a claimed folder, and changes nothing.
 *
 * @throws ForeignFile if a file has the stamp of another folder; LogDamage if `server.json` is older
 * than its stamp
 */
export async function checkStamps(files: Files, folder: string): Promise<CheckedFolder> {
  const fields = (await readIdentity(files, folder)) ?? {};
  const stamp = isStamp(fields.stamp) ? fields.stamp : null;
  const adopted = isObject(fields.adopted) ? fields.adopted : {};
  const asStamped = await stampedFilesOf(files, folder);
  const found =
    stamp === null ? await withoutAbandonedStamps(asStamped, { files, folder, fields }) : asStamped;
  const unknown = found.filter(
    (file) => !hasStamp(file, stamp) && adopted[file.name] !== file.fingerprint,
  );
  const wasRolledBack =
    (await isOfEarlierRelease(files, folder)) || (await files.list(folder)).includes(ROLLED_BACK);
  const checked = { files, folder, fields, stamp, found, unknown, wasRolledBack };
  // Only another folder's stamp is rejected here. `checkUnknownFiles` checks the other unknown
  // files.
  const foreign = unknown.filter((file) => file.stamp !== null && file.stamp.id !== stamp?.id);
  const markStamp = foreign.find(({ name }) => name === FLUSH_MARK)?.stamp ?? null;
  // If `server.json` is an older copy, this throws first, so that the error blames the right file.
  if (markStamp !== null && mayBeLater(markStamp, checked)) await assertMarkMatches(files, folder);
  requireNoForeign(checked, foreign);
  return checked;
}

/**
 * An interrupted first start leaves an empty first segment and `flushed`, with a stamp that never got
 * into `server.json`. An earlier release may then claim the folder, and continue that segment. Such
 * stamps mean nothing, so the files count as those of that release.
 */
async function withoutAbandonedStamps(
  found: readonly StampedFile[],
  { files, folder, fields }: Pick<CheckedFolder, "files" | "folder" | "fields">,
): Promise<readonly StampedFile[]> {
  const stamped = found.filter(({ stamp }) => stamp !== null);
  const { cluster, server } = newStampOf(fields);
  const isOfFirstStart = ({ name, stamp }: StampedFile): boolean =>
    (name === FLUSH_MARK || name === `wal/${segmentName(1)}`) &&
    stamp?.history === null &&
    stamp.cluster === cluster &&
    stamp.server === server;
  if (stamped.length === 0 || !stamped.every(isOfFirstStart)) return found;
  // A stamped mark that has moved shows that a server has run under that stamp.
  const mark = await readFlushMark(files, folder);
  if (mark?.isStamped === true && mark.number > RECORDS_OF_A_NEW_LOG) return found;
  return found.map((file) => ({ ...file, stamp: null }));
}

/** Whether this may be a later stamp of the folder. Then the wrong file may be `server.json`. */
function mayBeLater(later: Stamp, { stamp, fields }: CheckedFolder): boolean {
  if (stamp !== null) return areRelated(stamp, later);
  return later.cluster === fields.clusterId && later.server === fields.id;
}

/**
 * Whether a file has the folder's stamp: the same id, and the same history if the folder's stamp
 * has one. `server.json` gets a history before any file does. So only an older copy of it can lack
 * theirs.
 */
function hasStamp(file: StampedFile, own: Stamp | null): boolean {
  if (own === null || file.stamp?.id !== own.id) return false;
  return own.history === null || own.history === file.stamp.history;
}

/**
 * Checks the unknown files, and changes nothing. Those that the log does not need do no harm.
 *
 * @throws ForeignFile if the server would start from one that may not be its own
 */
export async function checkUnknownFiles(checked: CheckedFolder): Promise<void> {
  const { files, folder, stamp, unknown, wasRolledBack } = checked;
  // A file without a stamp is expected if the folder has no stamp either, or after a roll-back.
  const suspects = unknown.filter((file) => file.stamp !== null || (stamp && !wasRolledBack));
  if (suspects.length === 0) return;
  const log = await readFolder(files, folder);
  if (log === null) {
    const intact: StampedFile[] = [];
    for (const file of suspects) if (await file.isIntact()) intact.push(file);
    // Without a foreign file it is plain damage, which the caller finds when it reads the log.
    return requireNoForeign(checked, intact);
  }
  const { needed, afterMark, hasMarkedRecord } = log;
  // Releases that know no flush mark leave it as it is, and continue the log behind it.
  const isContinued = hasMarkedRecord && !suspects.some(({ name }) => name === FLUSH_MARK);
  const isExplained = ({ name, stamp }: StampedFile): boolean =>
    stamp === null &&
    (name === FLUSH_MARK ? hasMarkedRecord : isContinued && afterMark.includes(name));
  requireNoForeign(
    checked,
    suspects.filter((file) => needed.includes(file.name) && !isExplained(file)),
  );
}

/** Throws a ForeignFile, unless `foreign` is empty. */
function requireNoForeign(
  { folder, stamp, found }: CheckedFolder,
  foreign: readonly StampedFile[],
): void {
  const [first, ...more] = foreign;
  const areAll = foreign.length === found.length;
  if (first !== undefined) throw new ForeignFile(folder, stamp, first, more, areAll);
}

interface ReadFolder {
  /** The names of the files that a start uses. */
  readonly needed: readonly string[];
  /** Those of them that may have been written after the flush mark. */
  readonly afterMark: readonly string[];
  /** Whether the log has the very record that the flush mark names. */
  readonly hasMarkedRecord: boolean;
}

/** Reads and verifies all that a start needs; null if any of it is damaged or missing. */
async function readFolder(files: Files, folder: string): Promise<ReadFolder | null> {
  try {
    return await readIntactFolder(files, folder);
  } catch (error) {
    if (error instanceof LogDamage) return null;
    throw error;
  }
}

async function readIntactFolder(files: Files, folder: string): Promise<ReadFolder> {
  const mark = await readFlushMark(files, folder);
  const { state, segments, baseNumber } = await recoverLog(files, `${folder}/wal`, () => {}, mark);
  const { base } = state;
  if (base.index > 0) await new SnapshotStore(files, `${folder}/snapshots`).open(base);
  const snapshot = `snapshots/${snapshotName(base)}`;
  const numbers = segments.map(({ segment }) => segment);
  const nameOf = (segment: number): string => `wal/${segmentName(segment)}`;
  // The segments before the first entry that the snapshot lacks may be removed at any time.
  // If no segment has such an entry, this is -1, and `slice` below keeps the last segment, which
  // always stays.
  const firstNeeded = segments.findIndex(({ highestIndex }) => highestIndex > base.index);
  const laterSegments = numbers.filter((one) => mark !== null && one > mark.segment);
  // A power loss also leaves the mark behind. So later records alone do not explain a snapshot.
  const isSnapshotLater = mark !== null && baseNumber > mark.number;
  return {
    needed: [...numbers.slice(firstNeeded).map(nameOf), snapshot, FLUSH_MARK],
    afterMark: [...laterSegments.map(nameOf), ...(isSnapshotLater ? [snapshot] : [])],
    // `recoverLog` has thrown if the mark's segment is there and lacks that record.
    hasMarkedRecord: mark !== null && numbers.includes(mark.segment),
  };
}

/**
 * At a start, after both checks: gives the folder a stamp, or adds its history to the stamp, and
 * adopts the files that lack it. `server.json` is durable before any file gets the new stamp.
 */
export async function updateStamp(checked: CheckedFolder): Promise<void> {
  const { files, folder, fields, stamp, unknown } = checked;
  const { history } = fields;
  const settled = isHistory(history) && history.isSettled ? history.id : null;
  if (stamp === null || unknown.length > 0 || (settled !== null && settled !== stamp.history)) {
    // A damaged folder adopts nothing, so that the right file can still be put back.
    if ((await readFolder(files, folder)) === null) return;
    const before = stamp ?? newStampOf(fields);
    await writeStamp(checked, { ...before, history: settled ?? before.history });
  }
  // The operator's mark excuses files without a stamp. It is removed last, when they are adopted,
  // so that it excuses no later ones.
  if (!(await files.list(folder)).includes(ROLLED_BACK)) return;
  await files.remove(`${folder}/${ROLLED_BACK}`);
  await files.syncFolder(folder);
}

/** For `recover`: from now on the files of this folder differ from those of any copy of it. */
export function renewStamp(checked: CheckedFolder): Promise<void> {
  const { stamp, fields } = checked;
  return writeStamp(checked, stamp === null ? newStampOf(fields) : stampAfterRecovery(stamp));
}

function newStampOf({ clusterId, id }: IdentityFields): Stamp {
  return newStamp(String(clusterId), String(id));
}

function writeStamp({ files, folder, fields, found }: CheckedFolder, stamp: Stamp): Promise<void> {
  const revision = revisionOf(fields) + 1;
  const { adopted } = stampFields(stamp, found);
  // A repeated copy of the folder may bring back a file that was adopted, and is removed by now.
  const keepsId = isStamp(fields.stamp) && fields.stamp.id === stamp.id;
  const earlier = keepsId && isObject(fields.adopted) ? fields.adopted : {};
  return writeIdentity(files, folder, {
    ...fields,
    stamp,
    adopted: { ...earlier, ...adopted },
    revision,
  });
}

/** The fields of `server.json` that make these files the folder's own. */
export function stampFields(stamp: Stamp, found: readonly StampedFile[]) {
  const others = found.filter((file) => !hasStamp(file, stamp));
  const adopted = Object.fromEntries(others.map(({ name, fingerprint }) => [name, fingerprint]));
  return { stamp, adopted };
}
