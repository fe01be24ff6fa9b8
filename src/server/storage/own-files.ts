/**
 * A server starts only from its own files. A file is its own if it has the stamp in `server.json`,
 * or if `server.json` lists it as adopted: it was in the folder when the folder got that stamp.
 */
import { isHistory } from "../history/history.ts";
import { isObject } from "../settings/settings.ts";
import type { Files } from "./files.ts";
import { ForeignFile } from "./foreign-file.ts";
import { assertMarkMatches, revisionOf } from "./identity.ts";
import { type IdentityFields, writeIdentity } from "./identity-file.ts";
import { readFolder } from "./needed-files.ts";
import { areRelated, type Stamp, stampAfterRecovery } from "./stamp.ts";
import { type StampedFile, stampedFilesOf } from "./stamped-files.ts";
import { FLUSH_MARK } from "./wal/flush-mark.ts";

/** The fields of a `server.json` that needs no migration. */
export type StampedFields = IdentityFields & { readonly stamp: Stamp };

/** A claimed folder whose server would start only from its own files. */
export interface CheckedFolder {
  readonly files: Files;
  readonly folder: string;
  readonly fields: StampedFields;
  readonly found: readonly StampedFile[];
  /** The files that neither have the folder's stamp nor are adopted. The log needs none of them. */
  readonly unknown: readonly StampedFile[];
}

/**
 * Reads the stamps of a claimed folder, and changes nothing.
 *
 * @throws ForeignFile if a file has the stamp of another folder, or if the server would start from
 * one that may not be its own; LogDamage if `server.json` is older than its stamp
 */
export async function checkOwnFiles(
  files: Files,
  folder: string,
  fields: StampedFields,
): Promise<CheckedFolder> {
  const { stamp } = fields;
  const found = await stampedFilesOf(files, folder);
  const checked = { files, folder, fields, found, unknown: listUnknown(fields, found) };
  const foreign = checked.unknown.filter((file) => file.stamp && file.stamp.id !== stamp.id);
  const markStamp = foreign.find(({ name }) => name === FLUSH_MARK)?.stamp ?? null;
  // If `server.json` is an older copy, this throws first, so that the error blames the right file.
  if (markStamp !== null && areRelated(stamp, markStamp)) await assertMarkMatches(files, folder);
  requireNoForeign(folder, stamp, found, foreign);
  requireNoForeign(folder, stamp, found, await listUsedUnknown(checked));
  return checked;
}

/** The files that neither have the folder's stamp nor are adopted. */
export function listUnknown(fields: StampedFields, found: readonly StampedFile[]): StampedFile[] {
  const adopted = isObject(fields.adopted) ? fields.adopted : {};
  return found.filter(
    (file) => !hasStamp(file, fields.stamp) && adopted[file.name] !== file.fingerprint,
  );
}

/**
 * Whether a file has the folder's stamp: the same id, and the same history if the folder's stamp
 * has one. `server.json` gets a history before any file does. So only an older copy of it can lack
 * theirs.
 */
function hasStamp(file: StampedFile, own: Stamp): boolean {
  if (file.stamp?.id !== own.id) return false;
  return own.history === null || own.history === file.stamp.history;
}

/** Unknown files that the log does not need do no harm. */
async function listUsedUnknown({ files, folder, unknown }: CheckedFolder): Promise<StampedFile[]> {
  if (unknown.length === 0) return [];
  const log = await readFolder(files, folder);
  if (log !== null) return unknown.filter(({ name }) => log.needed.includes(name));
  // Without a foreign file it is plain damage, which the caller finds when it reads the log.
  const intact: StampedFile[] = [];
  for (const file of unknown) if (await file.isIntact()) intact.push(file);
  return intact;
}

/** Throws a ForeignFile, unless `foreign` is empty. */
export function requireNoForeign(
  folder: string,
  stamp: Stamp | null,
  found: readonly StampedFile[],
  foreign: readonly StampedFile[],
): void {
  const [first, ...more] = foreign;
  const areAll = foreign.length === found.length;
  if (first !== undefined) throw new ForeignFile(folder, stamp, first, more, areAll);
}

/**
 * At a start: adds the folder's history to its stamp, and adopts the files that lack that.
 * `server.json` is durable before any file gets the new stamp.
 */
export async function updateStamp(checked: CheckedFolder): Promise<void> {
  const { files, folder, fields, unknown } = checked;
  const { history, stamp } = fields;
  const settled = isHistory(history) && history.isSettled ? history.id : stamp.history;
  if (unknown.length === 0 && settled === stamp.history) return;
  // A damaged folder adopts nothing, so that the right file can still be put back.
  if ((await readFolder(files, folder)) === null) return;
  await writeStamp(checked, { ...stamp, history: settled });
}

/** For `recover`: from now on the files of this folder differ from those of any copy of it. */
export function renewStamp(checked: CheckedFolder): Promise<void> {
  return writeStamp(checked, stampAfterRecovery(checked.fields.stamp));
}

function writeStamp({ files, folder, fields, found }: CheckedFolder, stamp: Stamp): Promise<void> {
  const revision = revisionOf(fields) + 1;
  const { adopted } = stampFields(stamp, found);
  // A repeated copy of the folder may bring back a file that was adopted, and is removed by now.
  const earlier = fields.stamp.id === stamp.id && isObject(fields.adopted) ? fields.adopted : {};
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
