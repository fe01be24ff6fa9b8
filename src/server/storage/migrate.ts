/**
 * Converts a folder that a release before 0.5.0 has written, also after a roll-back. Such a folder
 * lacks a stamp or the checksum of `server.json`, or has files without a stamp.
 *
 * The migration is one atomic write of `server.json`, which then lists those files as its own. So a
 * crash leaves the old folder or the new one. No log and no snapshot is changed: a replay can still
 * undo a wrong setting. The flush mark and the cluster identity then come as in a new folder.
 */
import { isObject } from "../settings/settings.ts";
import type { Files } from "./files.ts";
import { assertMarkMatches, revisionOf } from "./identity.ts";
import {
  type IdentityFields,
  readIdentity,
  readIdentityText,
  writeIdentity,
} from "./identity-file.ts";
import { readFolder, readIntactFolder } from "./needed-files.ts";
import {
  checkOwnFiles,
  listUnknown,
  requireNoForeign,
  type StampedFields,
  stampFields,
} from "./own-files.ts";
import { isStamp, newStamp, type Stamp } from "./stamp.ts";
import { type StampedFile, stampedFilesOf } from "./stamped-files.ts";
import { ROLLED_BACK } from "./storage.ts";
import { FLUSH_MARK, readFlushMark } from "./wal/flush-mark.ts";
import { segmentName } from "./wal/segment.ts";

/** The first segment begins with a checkpoint and a stamp. */
const RECORDS_OF_A_NEW_LOG = 2;

/** The fields of `server.json` after the migration. */
interface Migration {
  readonly fields: StampedFields;
  /** False if the file has these fields already. */
  readonly isNeeded: boolean;
}

/**
 * Migrates a claimed folder whose lock this process has. Most folders need nothing.
 *
 * @returns the fields of its `server.json`
 * @throws ForeignFile or LogDamage. Nothing has changed then, so the right file can be put back.
 */
export async function migrateFolder(files: Files, folder: string): Promise<StampedFields> {
  const { fields, isNeeded } = await planMigration(files, folder);
  if (isNeeded) {
    await checkOwnFiles(files, folder, fields);
    await assertMarkMatches(files, folder);
    await readIntactFolder(files, folder);
    await writeIdentity(files, folder, fields);
  }
  // The operator's mark goes last, and must go: it would excuse later files too.
  if ((await files.list(folder)).includes(ROLLED_BACK)) {
    await files.remove(`${folder}/${ROLLED_BACK}`);
    await files.syncFolder(folder);
  }
  return fields;
}

/** What `migrateFolder` would write. It changes nothing, so the folder may be read-only. */
export async function planMigration(files: Files, folder: string): Promise<Migration> {
  const stored = (await readIdentity(files, folder)) ?? {};
  const found = await stampedFilesOf(files, folder);
  const { stamp } = stored;
  if (!isStamp(stamp)) {
    const first = newStamp(String(stored.clusterId), String(stored.id));
    await assertNoStamps({ files, folder, found }, first);
    return adopt(stored, first, found);
  }

  const fields = { ...stored, stamp };
  const isOfEarlierRelease = await wasWrittenByEarlierRelease(files, folder);
  const unknown = listUnknown(fields, found);
  const isDeclared = isOfEarlierRelease || (await files.list(folder)).includes(ROLLED_BACK);
  const candidates = isDeclared ? unknown : await listBehindMark(files, folder, unknown);
  const own = candidates.filter((file) => file.stamp === null);
  if (own.length === 0 && !isOfEarlierRelease) return { fields, isNeeded: false };
  return adopt(stored, stamp, own);
}

function adopt(stored: IdentityFields, stamp: Stamp, own: readonly StampedFile[]): Migration {
  const earlier = isObject(stored.adopted) ? stored.adopted : {};
  const adopted = { ...earlier, ...stampFields(stamp, own).adopted };
  const revision = revisionOf(stored) + 1;
  return { fields: { ...stored, stamp, adopted, revision }, isNeeded: true };
}

/**
 * Since 0.5.0, `server.json` is indented with tabs. Release 0.4.0 writes it again at each start
 * unless it is indented with spaces. So a roll-back to 0.4.0 shows, although that keeps all fields.
 */
async function wasWrittenByEarlierRelease(files: Files, folder: string): Promise<boolean> {
  return (await readIdentityText(files, folder))?.includes("\n\t") === false;
}

/** Releases before 0.4.0 leave the flush mark as it is, and continue the log behind it. */
async function listBehindMark(files: Files, folder: string, unknown: readonly StampedFile[]) {
  const log = unknown.length === 0 ? null : await readFolder(files, folder);
  if (log?.hasMarkedRecord !== true) return [];
  const mark = unknown.find(({ name }) => name === FLUSH_MARK);
  return mark === undefined ? unknown.filter(({ name }) => log.afterMark.includes(name)) : [mark];
}

interface FoundFiles {
  readonly files: Files;
  readonly folder: string;
  readonly found: readonly StampedFile[];
}

/** Beside a `server.json` without a stamp, a stamped file is foreign, or that file is an old copy. */
async function assertNoStamps({ files, folder, found }: FoundFiles, own: Stamp): Promise<void> {
  const stamped = found.filter(({ stamp }) => stamp !== null);
  if (stamped.length === 0) return;
  const hasOwnNames = ({ stamp }: StampedFile) =>
    stamp?.cluster === own.cluster && stamp.server === own.server;
  if (stamped.every(hasOwnNames) && (await areOfFirstStart(files, folder, stamped))) return;

  // This throws first, so that the error blames the right file.
  const hasOwnMark = stamped.some((file) => file.name === FLUSH_MARK && hasOwnNames(file));
  if (hasOwnMark) await assertMarkMatches(files, folder);
  requireNoForeign(folder, null, found, stamped);
}

/**
 * An interrupted first start leaves an empty first segment and `flushed`, with a stamp that never got
 * into `server.json`. An earlier release may then claim the folder, and continue that segment.
 */
async function areOfFirstStart(files: Files, folder: string, stamped: readonly StampedFile[]) {
  const isFirst = ({ name, stamp }: StampedFile) =>
    (name === FLUSH_MARK || name === `wal/${segmentName(1)}`) && stamp?.history === null;
  if (!stamped.every(isFirst)) return false;
  // A stamped mark that has moved shows that a server has run under that stamp.
  const mark = await readFlushMark(files, folder);
  return mark?.isStamped !== true || mark.number <= RECORDS_OF_A_NEW_LOG;
}
