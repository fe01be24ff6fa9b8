import { SERVER_NAME } from "../../trace/format.ts";
import type { Pieces } from "../codec/index.ts";
import { NO_HISTORY } from "../history/history.ts";
import { SettingError } from "../settings/settings.ts";
import { openDisk } from "./disk-storage.ts";
import type { Files } from "./files.ts";
import { FolderLock } from "./folder-lock.ts";
import { claimFolder, type Identity, isHalfRestored, RESTORING } from "./identity.ts";
import { IDENTITY_FILE } from "./identity-file.ts";
import { lockedFiles } from "./locked-files.ts";
import { baseOf, type SnapshotInfo } from "./snapshots.ts";
import { newStamp } from "./stamp.ts";
import { Unfinished } from "./unfinished.ts";
import { FLUSH_MARK } from "./wal/flush-mark.ts";

export interface FoundingOptions {
  readonly files: Files;
  /** It has to be new, or empty. */
  readonly folder: string;
  readonly own: Identity;
  /** The initial state of the cluster, the same on all its servers. */
  readonly snapshot: SnapshotInfo;
  /** The text of the snapshot. */
  readonly pieces: Pieces;
  readonly segmentBytes: number;
}

/** Makes the folder of a server whose cluster begins with a backup. Throws a SettingError. */
export async function foundFolder(options: FoundingOptions): Promise<void> {
  const { folder, own, snapshot, pieces, segmentBytes } = options;
  assertUsable(own, snapshot);
  await options.files.makeFolder(folder);
  // Refuses a folder that is in use for something else, before a lock is written into it.
  await leftoversIn(options.files, folder);
  const lock = await FolderLock.acquire(folder);
  const files = lockedFiles(options.files, lock);
  // Again, since a server may have used the folder before this process got the lock.
  const names = await leftoversIn(files, folder).catch(async (error: unknown) => {
    await lock.release();
    throw error;
  });
  try {
    // Either way the folder has the file RESTORING from here on, so no server starts from it.
    if (names.length > 0) await removeLeftovers(files, folder, names);
    else await (await files.open(`${folder}/${RESTORING}`, "new")).close();
    await files.syncFolder(folder);
    const stamp = newStamp(own.clusterId, own.id);
    const where = { files, folder, segmentBytes, onTrace: () => {} };
    const { storage, snapshots } = await openDisk(where, stamp);
    try {
      await snapshots.save(snapshot, pieces);
      await storage.persist({
        currentTerm: snapshot.lastIncludedTerm,
        votedFor: null,
        base: baseOf(snapshot),
        logChangedFrom: snapshot.lastIncludedIndex + 1,
        entries: [],
        trace: null,
      });
    } finally {
      await storage.close();
    }
    // This comes last, because a claimed folder must have its log.
    const history = { ...NO_HISTORY, isRestored: true };
    await claimFolder(files, folder, { ...own, history, hasFlushMark: true, stamp });
    await files.remove(`${folder}/${RESTORING}`);
  } catch (error) {
    // With this file the folder would count as finished, and a second restore would refuse it.
    await files.remove(`${folder}/${IDENTITY_FILE}`).catch(() => {});
    throw new Unfinished("restore", folder, error);
  } finally {
    await lock.release();
  }
}

/** The files of an unfinished restore. Throws a SettingError if the folder holds anything else. */
async function leftoversIn(files: Files, folder: string): Promise<readonly string[]> {
  const names = (await files.list(folder)).filter(
    (name) => !/^(lost\+found|lock(\..*)?)$/.test(name),
  );
  if (names.length === 0 || isHalfRestored(names)) return names;
  throw new SettingError(`${folder} is not empty: a backup is restored into a new folder.`);
}

/** Rejects a backup or names that a server could not start from. */
function assertUsable({ servers }: Identity, snapshot: SnapshotInfo): void {
  const wrong = servers.find((name) => !SERVER_NAME.test(name));
  if (wrong !== undefined) throw new SettingError(`"${wrong}" is not a name for a server.`);
  if (snapshot.lastIncludedIndex === 0) {
    throw new SettingError(
      "the backup is empty: its server had applied nothing yet. Use another backup, or run lockstep recover on a server's folder.",
    );
  }
}

async function removeLeftovers(files: Files, folder: string, names: readonly string[]) {
  if (names.includes(FLUSH_MARK)) await files.remove(`${folder}/${FLUSH_MARK}`);
  for (const inner of names.filter((name) => name === "wal" || name === "snapshots")) {
    const path = `${folder}/${inner}`;
    for (const name of await files.list(path)) await files.remove(`${path}/${name}`);
  }
}
