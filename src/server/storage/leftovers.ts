/** What an unfinished restore has left in a folder. The next restore removes only that. */
import { lstat, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { codeOf } from "../../support/system-error.ts";
import { SettingError } from "../settings/settings.ts";
import type { Files } from "./files.ts";
import { isHalfRestored } from "./identity.ts";
import { type StampedFile, stampedFilesOf } from "./stamped-files.ts";
import { LogDamage } from "./storage.ts";
import { FLUSH_MARK } from "./wal/flush-mark.ts";
import { recoverLog } from "./wal/recover.ts";

/** A new folder may have these. `wal` and `snapshots` may be links to other disks. */
const OF_A_NEW_FOLDER = /^(wal|snapshots|lost\+found|lock(\..*)?)$/;

/**
 * The files to remove, in this order. `flushed` is last, because its stamp vouches for the others.
 * Drafts are not among them: opening the folder removes those.
 *
 * @throws SettingError if the folder is neither new nor half restored, or has a server's files
 */
export async function leftoversIn(files: Files, folder: string): Promise<readonly string[]> {
  const names = await files.list(folder);
  const notEmpty = () =>
    new SettingError(`${folder} is not empty: a backup is restored into a new folder.`);
  const wasBegun = isHalfRestored(names);
  if (!wasBegun && !names.every((name) => OF_A_NEW_FOLDER.test(name))) throw notEmpty();
  const found = await stampedFilesOf(files, folder).catch((error: unknown) => {
    throw codeOf(error) === "ENOTDIR" ? notEmpty() : error;
  });
  if (!wasBegun && found.length > 0) throw notEmpty();
  const foreign = await foreignAmong(found, files, folder);
  if (foreign === undefined) return found.map(({ name }) => name);
  throw new SettingError(
    `${folder}/${foreign.name} is not a file of the unfinished restore, and may have a server's data. Restore into a new folder.`,
  );
}

async function foreignAmong(found: readonly StampedFile[], files: Files, folder: string) {
  const isSegment = ({ name }: StampedFile): boolean => name.startsWith("wal/");
  const term = found.some(isSegment) ? await termOfRestoredLog(files, folder) : 0;
  if (term === "used") return found.find(isSegment);
  // An earlier release has left no stamp in any of its files.
  const ownId = found.find(({ name }) => name === FLUSH_MARK)?.stamp?.id;
  // A restore writes an empty segment before it writes `flushed`.
  for (const file of found.filter((each) => !(isSegment(each) && term === 0))) {
    if (file.stamp?.id !== ownId) return file;
    // Without a stamp, only its place says that a file is ours.
    if (ownId === undefined && (await leadsElsewhere(folder, dirname(file.name)))) return file;
  }
  return undefined;
}

/** Whether an inner folder is a link or a mounted disk. `Files` cannot tell, and may be simulated. */
async function leadsElsewhere(folder: string, inner: string): Promise<boolean> {
  try {
    const found = await lstat(`${folder}/${inner}`);
    return found.isSymbolicLink() || found.dev !== (await stat(folder)).dev;
  } catch (error) {
    if (codeOf(error) === "ENOENT") return false;
    throw error;
  }
}

/** A restore writes no entry and no vote, so a log with either was used by a server. */
async function termOfRestoredLog(files: Files, folder: string) {
  try {
    const { state } = await recoverLog(files, `${folder}/wal`, () => {});
    return state.entries.length > 0 || state.votedFor !== null ? "used" : state.currentTerm;
  } catch (error) {
    if (error instanceof LogDamage) return "damaged";
    throw error;
  }
}
