import { dirname } from "node:path";
import { SERVER_NAME } from "../../trace/format.ts";
import type { Pieces } from "../codec/index.ts";
import { NO_HISTORY } from "../history/history.ts";
import { SettingError } from "../settings/settings.ts";
import { openDisk } from "./disk-storage.ts";
import type { Files } from "./files.ts";
import { FolderLock } from "./folder-lock.ts";
import { claimFolder, type Identity, RESTORING } from "./identity.ts";
import { IDENTITY_FILE } from "./identity-file.ts";
import { leftoversIn } from "./leftovers.ts";
import { lockedFiles } from "./locked-files.ts";
import { baseOf, type SnapshotInfo } from "./snapshots.ts";
import { newStamp } from "./stamp.ts";
import { Unfinished } from "./unfinished.ts";

export interface FoundingOptions {
  readonly files: Files;
  /** It has to be new, or empty. */
  readonly folder: string;
  readonly own: Identity;
  /** The initial state of the cluster, the same on all its servers. */
  readonly snapshot: SnapshotInfo;
  /** The text of the snapshot. */
  readonly pieces: Pieces;
  /** For a backup whose `restoredFrom` is known only after the pieces are read. */
  digest?(): string;
  readonly segmentBytes: number;
}

/** Makes the folder of a server whose cluster begins with a backup. Throws a SettingError. */
export async function foundFolder(options: FoundingOptions): Promise<void> {
  const { folder, own, snapshot, pieces, segmentBytes } = options;
  assertUsable(own, snapshot);
  await options.files.makeFolder(folder);
  // Rejects a folder that is in use for something else, before a lock is written into it.
  await leftoversIn(options.files, folder);
  const lock = await FolderLock.acquire(folder);
  const files = lockedFiles(options.files, lock);
  // Again, since a server may have used the folder before this process got the lock.
  const names = await leftoversIn(files, folder).catch(async (error: unknown) => {
    await lock.release();
    throw error;
  });
  try {
    // The folder has the file RESTORING from here on, so no server starts from it.
    if (!(await files.list(folder)).includes(RESTORING)) {
      await (await files.open(`${folder}/${RESTORING}`, "new")).close();
    }
    for (const name of names) {
      await files.remove(`${folder}/${name}`);
      // Otherwise a power loss could bring a file back without the stamp that vouches for it.
      await files.syncFolder(dirname(`${folder}/${name}`));
    }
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
    const late = options.digest && { restoredFrom: options.digest() };
    await claimFolder(files, folder, { ...own, ...late, history, hasFlushMark: true, stamp });
    await files.remove(`${folder}/${RESTORING}`);
  } catch (error) {
    // With this file the folder would count as finished, and a second restore would reject it.
    await files.remove(`${folder}/${IDENTITY_FILE}`).catch(() => {});
    throw new Unfinished("restore", folder, error);
  } finally {
    await lock.release();
  }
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
