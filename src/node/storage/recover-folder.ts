import { join } from "node:path";
import {
  type Configuration,
  commandOf,
  configurationIn,
  type Index,
  membersOf,
  type ServerId,
  type Term,
} from "../../core/index.ts";
import { DEFAULT_SEGMENT_BYTES } from "../settings/options.ts";
import { SettingError } from "../settings/settings.ts";
import { openDisk } from "./disk-storage.ts";
import type { Files } from "./files.ts";
import { FolderLock } from "./folder-lock.ts";
import { ownerOf } from "./identity.ts";
import { SnapshotStore } from "./snapshot-store.ts";
import { recoverLog } from "./wal/recover.ts";

/** What a server's folder holds, and what becomes of its cluster. */
export interface Recovery {
  readonly id: ServerId;
  /** Who voted, by what the folder knows. */
  readonly before: readonly ServerId[];
  readonly members: readonly ServerId[];
  /** The last entry that the folder has: what others had after it is lost. */
  readonly lastIndex: Index;
}

interface Found extends Recovery {
  readonly configuration: Configuration;
  readonly currentTerm: Term;
}

/**
 * Says what `recoverFolder` would do, and changes nothing.
 *
 * @throws SettingError where the folder is no server's, its server would not be a member, or it
 * does not know one of the members
 */
export async function planRecovery(
  files: Files,
  folder: string,
  members: readonly ServerId[],
): Promise<Recovery> {
  return await look(files, folder, members);
}

/**
 * Makes what a folder holds the start of a cluster of these members, where a majority of the old ones is
 * gone for good. Its server becomes their leader, since no other log is as new, and brings them what it has.
 *
 * @throws SettingError as `planRecovery` does, FolderInUse, LogDamage
 */
export async function recoverFolder(
  files: Files,
  folder: string,
  members: readonly ServerId[],
): Promise<Recovery> {
  const lock = await FolderLock.acquire(folder);
  try {
    const found = await look(files, folder, members);
    const { id, configuration, before, lastIndex } = found;
    const left = before.filter((voter) => !members.includes(voter));
    const known = Object.entries(configuration.addresses ?? {});
    const command = commandOf({
      voters: members,
      newVoters: [],
      learners: [],
      addresses: Object.fromEntries(known.filter(([server]) => members.includes(server))),
      left: [...new Set([...(configuration.left ?? []), ...left])],
    });
    const term = ownTermAfter(found);
    const { storage } = await openDisk({
      ...{ files, folder, segmentBytes: DEFAULT_SEGMENT_BYTES, onTrace: () => {} },
    });
    try {
      await storage.persist({
        ...{ currentTerm: term, votedFor: id, base: null, trace: null },
        ...{ logChangedFrom: lastIndex + 1, entries: [{ term, command }] },
      });
    } finally {
      await storage.close();
    }
    return found;
  } finally {
    await lock.release();
  }
}

async function look(files: Files, folder: string, members: readonly ServerId[]): Promise<Found> {
  const { id, servers } = await ownerOf(files, folder);
  if (!members.includes(id)) {
    throw new SettingError(
      `${folder} is the folder of server ${id}, which is not among the members ${members.join(", ")}: add it, because the others get its data.`,
    );
  }
  const { state } = await recoverLog(files, join(folder, "wal"), () => {});
  const { base, entries, currentTerm } = state;
  const snapshot =
    base.index === 0 ? null : await new SnapshotStore(files, join(folder, "snapshots")).open(base);
  const inLog = entries.findLast(({ command }) => configurationIn(command) !== null);
  const configuration = configurationIn(inLog?.command ?? null) ??
    snapshot?.configuration ?? { voters: servers, newVoters: [], learners: [] };
  const { voters, newVoters } = configuration;
  const lastIndex = base.index + entries.length;
  const known = membersOf(configuration);
  const stranger = members.find((member) => member !== id && !known.includes(member));
  if (stranger !== undefined) {
    throw new SettingError(
      `${stranger} is not a member: ${folder} has entries up to ${lastIndex}, and knows ${known.join(", ")}. Correct the name. If ${stranger} joined later, recover from a folder whose log goes further.`,
    );
  }
  return {
    id,
    before: membersOf({ voters, newVoters, learners: [] }),
    members,
    lastIndex,
    configuration,
    currentTerm,
  };
}

/** A later term, which no other of the members would take if its folder were recovered as well. */
function ownTermAfter({ id, members, currentTerm }: Found): Term {
  const place = [...members].sort().indexOf(id);
  return (Math.floor(currentTerm / members.length) + 1) * members.length + place;
}
