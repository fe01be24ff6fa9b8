/** How a first start makes a folder its own: it creates the log, and then `server.json`. */
import type { Files } from "./files.ts";
import { claimFolder, type Identity, missingIdentityError } from "./identity.ts";
import { stampFields } from "./own-files.ts";
import { newStamp, type Stamp } from "./stamp.ts";
import { stampedFilesOf } from "./stamped-files.ts";
import type { OpenedStorage } from "./storage.ts";
import { recoverLog } from "./wal/recover.ts";

export interface Claim {
  /** For the files of the log; null for a user's storage. */
  readonly stamp: Stamp | null;
  /** Called after the log has been created. Throws a SettingError if that log was used before. */
  finish(opened: OpenedStorage): Promise<void>;
}

/**
 * Begins to claim a folder that has no `server.json`, and changes nothing yet.
 *
 * @param isOwnStorage false for a user's storage. It cannot be given a stamp, so the second start
 * adopts its files.
 * @throws SettingError if the folder has a log that was used, or a snapshot
 */
export async function beginClaim(
  files: Files,
  folder: string,
  own: Identity,
  isOwnStorage: boolean,
): Promise<Claim> {
  const stamp = isOwnStorage ? newStamp(own.clusterId, own.id) : null;
  // Opening the log would stamp `flushed`, and the folder's true `server.json` would not match.
  if (isOwnStorage && (await hasUsedLog(files, folder))) throw missingIdentityError(folder);
  // Opening a new log would remove the snapshot. No first start leaves one.
  const found = await stampedFilesOf(files, folder);
  if (found.some(({ name }) => name.startsWith("snapshots/"))) {
    throw missingIdentityError(folder, "a snapshot");
  }
  async function finish(opened: OpenedStorage): Promise<void> {
    if (!isUnused(opened)) throw missingIdentityError(folder);
    // An interrupted first start may have left an empty log with another stamp.
    const stamped = stamp && stampFields(stamp, await stampedFilesOf(files, folder));
    await claimFolder(files, folder, { ...own, ...stamped });
  }
  return { stamp, finish };
}

/** A server that has voted or has entries is in a term above 0. */
async function hasUsedLog(files: Files, folder: string): Promise<boolean> {
  const found = await stampedFilesOf(files, folder);
  if (!found.some(({ name }) => name.startsWith("wal/"))) return false;
  const { state } = await recoverLog(files, `${folder}/wal`, () => {});
  return state.currentTerm > 0;
}

/** Whether the log is empty, so that the server cannot have acknowledged anything. */
function isUnused({ isNew, state }: OpenedStorage): boolean {
  const { currentTerm, snapshot, entries } = state;
  return isNew || (currentTerm === 0 && snapshot === null && entries.length === 0);
}
