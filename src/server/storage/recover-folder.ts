import { join } from "node:path";
import {
  type Configuration,
  commandOf,
  configurationIn,
  type Index,
  listLeft,
  membersOf,
  type ServerId,
  type Term,
} from "../../core/index.ts";
import { type History, RECOVERY_TERMS } from "../history/history.ts";
import { SettingError } from "../settings/settings.ts";
import { openDisk } from "./disk-storage.ts";
import { type Files, isReadOnly } from "./files.ts";
import { FolderLock } from "./folder-lock.ts";
import { openHistory } from "./history-file.ts";
import { assertMarkMatches, RECOVERING, readOwner } from "./identity.ts";
import { lockedFiles } from "./locked-files.ts";
import { planMigration } from "./migrate.ts";
import { type CheckedFolder, checkOwnFiles, renewStamp } from "./own-files.ts";
import { SnapshotStore } from "./snapshot-store.ts";
import { type Batch, LogDamage } from "./storage.ts";
import { Unfinished } from "./unfinished.ts";
import { FLUSH_MARK, readFlushMark } from "./wal/flush-mark.ts";
import { recoverLog } from "./wal/recover.ts";
import type { DurableState } from "./wal/replay.ts";
import { writeDurably } from "./whole-files.ts";

/** The segment for the one new entry is small, so that `recover` works on a disk that is nearly full. */
const SEGMENT_BYTES = 4096;

/**
 * More than a recovery writes. This space is tried first, so a full disk shows before any change.
 */
const ROOM_BYTES = 64 * 1024;

/** What a server's folder holds, and the cluster that a recovery makes of it. */
export interface Recovery {
  readonly id: ServerId;
  /** The voters before the recovery, according to the folder. */
  readonly before: readonly ServerId[];
  readonly members: readonly ServerId[];
  /** The last entry in the folder. Later entries of other servers are lost. */
  readonly lastIndex: Index;
  /** Its term. Of two logs the one with the larger last term is better; the index decides a tie. */
  readonly lastTerm: Term;
  /** Why the folder may lack entries that it once had; null if it is whole. */
  readonly damage: string | null;
}

interface Found extends Recovery {
  readonly configuration: Configuration;
  readonly currentTerm: Term;
}

/**
 * Returns what `recoverFolder` would do, and changes nothing. The folder may be read-only.
 *
 * @throws SettingError if this is not a server's folder, its server would not be a member, or it
 * does not know one of the members; FolderInUse if its server runs; LogDamage, also for a file of
 * another server
 */
export async function planRecovery(
  files: Files,
  folder: string,
  members: readonly ServerId[],
): Promise<Recovery> {
  try {
    return await whileLocked(files, folder, (locked) => inspect(locked, folder, members));
  } catch (error) {
    if (!isReadOnly(error)) throw error;
  }
  await FolderLock.assertFree(folder);
  // Without the lock, a server may start meanwhile. Then its files only seem to be damaged.
  return await inspect(files, folder, members).finally(() => FolderLock.assertFree(folder));
}

/**
 * Starts a cluster of these members from the data in a folder, after a majority of the old members
 * is lost for good. This begins a new history. Of the recovered members, one with the best log
 * leads.
 *
 * @throws SettingError as `planRecovery` does, FolderInUse, LogDamage, or an error of the system:
 * then nothing has changed. Unfinished if it must be run again.
 */
export async function recoverFolder(
  files: Files,
  folder: string,
  members: readonly ServerId[],
  segmentBytes = SEGMENT_BYTES,
): Promise<Recovery> {
  return await whileLocked(files, folder, async (locked) => {
    const found = await inspect(locked, folder, members);
    await assertRoom(locked, folder);
    try {
      await writeDurably(locked, folder, RECOVERING, Buffer.alloc(0));
      await rewrite(locked, folder, found, segmentBytes);
      await locked.remove(`${folder}/${RECOVERING}`);
      await locked.syncFolder(folder);
    } catch (error) {
      throw new Unfinished("recover", folder, error);
    }
    return found;
  });
}

/** A recovery accepts a log that has lost its end. So it migrates the folder with its own new stamp. */
async function checkFiles(files: Files, folder: string): Promise<CheckedFolder> {
  return await checkOwnFiles(files, folder, (await planMigration(files, folder)).fields);
}

async function assertRoom(files: Files, folder: string): Promise<void> {
  const name = `${RECOVERING}.room`;
  await writeDurably(files, folder, name, Buffer.alloc(ROOM_BYTES, "room"));
  await files.remove(`${folder}/${name}`);
}

/** Changes the folder: a new stamp, a new history, and then the entry with the new members. */
async function rewrite(files: Files, folder: string, found: Found, segmentBytes: number) {
  await renewStamp(await checkFiles(files, folder));
  // The operator has accepted the loss that the mark shows. The log gets a new mark when it is opened.
  if (found.damage !== null && (await files.list(folder)).includes(FLUSH_MARK)) {
    await files.remove(`${folder}/${FLUSH_MARK}`);
  }
  const { storage } = await openDisk({ files, folder, segmentBytes, onTrace: () => {} });
  try {
    // The history is saved first, because a second `recover` needs it to recognize the new entry.
    const { history, save } = await openHistory(files, folder, storage);
    await save(historyAfter(history, found));
    await storage.persist(batchOf(found));
  } finally {
    await storage.close();
  }
}

/**
 * The batch that appends the entry with the new members. It replaces the entry of an earlier
 * `recover`, if `inspect` has left that out.
 */
function batchOf(found: Found): Batch {
  const { id, configuration, members, lastIndex, lastTerm, currentTerm } = found;
  const known = Object.entries(configuration.addresses ?? {});
  const command = commandOf({
    // Equal logs get an equal entry, in whatever order the members were named.
    voters: [...members].sort(),
    newVoters: [],
    learners: [],
    addresses: Object.fromEntries(known.filter(([server]) => members.includes(server))),
    left: listLeft(configuration, members),
  });
  const term = lastTerm + RECOVERY_TERMS;
  return {
    currentTerm: Math.max(term, currentTerm + 1),
    votedFor: id,
    base: null,
    logChangedFrom: lastIndex + 1,
    entries: [{ term, command }],
    trace: null,
  };
}

async function whileLocked<Value>(
  files: Files,
  folder: string,
  act: (locked: Files) => Promise<Value>,
): Promise<Value> {
  // No lock is written into a folder that is not a server's.
  await readOwner(files, folder);
  const lock = await FolderLock.acquire(folder);
  try {
    return await act(lockedFiles(files, lock));
  } finally {
    await lock.release();
  }
}

/**
 * Reads the log, also one that has lost its end: it may be the best that is left.
 *
 * @throws LogDamage if what is left is not a valid log
 */
async function readLog(
  files: Files,
  folder: string,
): Promise<{ readonly state: DurableState; readonly damage: string | null }> {
  const wal = join(folder, "wal");
  try {
    await assertMarkMatches(files, folder);
    const { state } = await recoverLog(files, wal, () => {}, await readFlushMark(files, folder));
    return { state, damage: null };
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
    // Without the mark, a lost end passes for a torn one. Any other damage throws again.
    const { state, segments } = await recoverLog(files, wal, () => {});
    if (segments.length === 0) throw error;
    return { state, damage: `${error.file}: ${error.reason}` };
  }
}

/** Reads and checks the folder, and changes nothing. `planRecovery` lists what it throws. */
async function inspect(files: Files, folder: string, members: readonly ServerId[]): Promise<Found> {
  const { id, servers } = await readOwner(files, folder);
  if (!members.includes(id)) {
    throw new SettingError(
      `${folder} is the folder of server ${id}, which is not among the members ${members.join(", ")}: add it, because the others get its data.`,
    );
  }
  await checkFiles(files, folder);
  const { state, damage } = await readLog(files, folder);
  const { base, currentTerm } = state;
  const { history } = await openHistory(files, folder);
  // A second `recover` replaces the entry of the first, unless a leader has come since.
  // A recovered history has no id until a leader proposes one. The entry of `recover` is recognized
  // by the jump in its term.
  const isRepeated =
    history.recovery !== null &&
    history.id === null &&
    state.entries.at(-1)?.term === (state.entries.at(-2) ?? base).term + RECOVERY_TERMS;
  const entries = isRepeated ? state.entries.slice(0, -1) : state.entries;
  const snapshot =
    base.index === 0 ? null : await new SnapshotStore(files, join(folder, "snapshots")).open(base);
  const inLog = entries.findLast(({ command }) => configurationIn(command) !== null);
  // The latest configuration is in the log, or else in the snapshot, or else it is the first one.
  const configuration = configurationIn(inLog?.command ?? null) ??
    snapshot?.configuration ?? { voters: servers, newVoters: [], learners: [] };
  const { voters, newVoters } = configuration;
  const lastIndex = base.index + entries.length;
  const known = membersOf(configuration);
  const unknownMember = members.find((member) => member !== id && !known.includes(member));
  if (unknownMember !== undefined) {
    throw new SettingError(
      `${unknownMember} is not a member: ${folder} has entries up to ${lastIndex}, and knows ${known.join(", ")}. Correct the name. If ${unknownMember} joined later, recover from a folder with a better log.`,
    );
  }
  return {
    id,
    before: membersOf({ voters, newVoters, learners: [] }),
    members,
    lastIndex,
    lastTerm: (entries.at(-1) ?? base).term,
    damage,
    configuration,
    currentTerm,
  };
}

/** A history without an id, which continues the old one. The first leader proposes its id. */
function historyAfter(before: History, { members, lastIndex, lastTerm }: Found): History {
  const { id, recovery } = before;
  const ancestors = [...(recovery?.ancestors ?? []), ...(id === null ? [] : [id])];
  return {
    ...before,
    id: null,
    term: 0,
    isSettled: false,
    voters: [],
    recovery: { ancestors, members, lastIndex, lastTerm },
  };
}
