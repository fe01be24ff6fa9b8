import { join } from "node:path";
import type { Snapshot } from "../../core/index.ts";
import { counted } from "../../support/counted.ts";
import { textOf, wholeText } from "../codec/index.ts";
import { storedStamp } from "./identity-file.ts";
import { SnapshotStore } from "./snapshot-store.ts";
import type { Stamp } from "./stamp.ts";
import type { OpenedStorage, StorageOptions } from "./storage.ts";
import { openLog } from "./wal/write-ahead-log.ts";

/** Opens a server's storage. Rejects with LogDamage, or with an error of the file system. */
export async function openStorage(options: StorageOptions): Promise<OpenedStorage> {
  const { snapshots, ...opened } = await openDisk(options);
  const { snapshot } = opened.state;
  if (snapshot === null) return opened;
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot;
  const text = snapshots.textOf({ index, term });
  const data = await wholeText(text ?? textOf("")).catch(async (error: unknown) => {
    await opened.storage.close();
    throw error;
  });
  return { ...opened, state: { ...opened.state, snapshot: { ...snapshot, data } } };
}

/**
 * Like `openStorage`, but the snapshot's text stays on the disk, and its `data` is empty.
 *
 * @param firstStamp for a folder that has no `server.json` yet
 * @internal
 */
export async function openDisk(
  options: StorageOptions,
  firstStamp: Stamp | null = null,
): Promise<OpenedStorage & { readonly snapshots: SnapshotStore }> {
  const { files, segmentBytes, onTrace } = options;
  const walFolder = join(options.folder, "wal");
  const snapshotFolder = join(options.folder, "snapshots");
  await files.makeFolder(walFolder);
  await files.makeFolder(snapshotFolder);
  await files.syncFolder(options.folder);
  const stamp = firstStamp ?? (await storedStamp(files, options.folder));
  const { log, state, isNew, cut, leftovers } = await openLog({
    files,
    folder: walFolder,
    markFolder: options.folder,
    segmentBytes,
    onTrace,
    stamp,
  });
  const snapshots = new SnapshotStore(files, snapshotFolder, stamp);
  try {
    const { currentTerm, votedFor, base, entries, isTraced } = state;
    const snapshot: Snapshot | null =
      base.index === 0 ? null : { ...(await snapshots.open(base)), data: "" };
    await snapshots.keepOnly(base);
    // The old segments before a gap go only now that the snapshot which replaces them is verified.
    for (const path of leftovers) await files.remove(path);
    return {
      snapshots,
      storage: {
        get diskBytes() {
          return log.diskBytes + snapshots.bytes + log.markBytes;
        },
        persist: (batch, onFlushed) => log.append(batch, onFlushed),
        saveSnapshot: ({ data, ...info }, texts = [data]) => snapshots.save(info, texts),
        async compact(base) {
          await log.removeUpTo(base.index);
          await snapshots.removeOlder(base);
        },
        async check() {
          await log.check();
          await snapshots.check();
        },
        verifyAtStop: () => log.verifyAtStop(),
        noteRevision: (revision) => log.noteRevision(revision),
        close: () => log.close(),
      },
      state: { currentTerm, votedFor, snapshot, entries, isTraced },
      isNew,
      cut:
        cut === null
          ? null
          : `${counted(cut.bytes, "byte")} of ${cut.path} from offset ${cut.offset} on`,
    };
  } catch (error) {
    await log.close();
    throw error;
  }
}
