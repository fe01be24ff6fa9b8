import type { ServerId } from "../../core/index.ts";
import { codeOf } from "../../support/system-error.ts";
import { sameServers } from "../../trace/same-servers.ts";
import type { Evidence } from "../guard/evidence.ts";
import type { History } from "../history/history.ts";
import { SettingError } from "../settings/settings.ts";
import type { Files } from "./files.ts";
import {
  IDENTITY_FILE,
  type IdentityFields,
  readIdentity,
  writeIdentity,
} from "./identity-file.ts";
import type { Stamp } from "./stamp.ts";
import { LogDamage, REPLACE } from "./storage.ts";
import { hasStoredConfiguration } from "./stored-configuration.ts";
import { FLUSH_MARK, readFlushMark } from "./wal/flush-mark.ts";
import { segmentOfName } from "./wal/segment.ts";

/** The owner of a folder. A server never starts from another server's folder. */
export interface Identity {
  readonly clusterId: string;
  readonly id: ServerId;
  /** The first servers of the cluster; empty if this server joined later. */
  readonly servers: readonly ServerId[];
  /** The digest of the backup that the cluster was restored from; absent if it began empty. */
  readonly restoredFrom?: string;
  /** Absent in a new folder, and in one of an earlier release. */
  readonly history?: History;
  /** What the state machine has shown. */
  readonly machine?: Evidence;
  /** The folder has had a flush mark, so one that is missing was lost. */
  readonly hasFlushMark?: true;
  /** What the folder's files are stamped with. */
  readonly stamp?: Stamp;
  /** The fingerprints of own files that lack this stamp, by their names. */
  readonly adopted?: Readonly<Record<string, number>>;
}

const FORMAT = "lockstep-server";
const VERSION = 1;
/** For a server that joined later. Its `servers` are empty. */
const JOINED_VERSION = 2;

/**
 * Whether the folder belongs to this server. A server creates its log before it claims its folder.
 * So a claimed folder without a log has lost that log, and the server would start as if it had
 * never voted.
 *
 * @param ownFiles other names in the folder that this server creates during its first start
 * @throws SettingError if the folder belongs to another server or cluster, has lost its log, or is
 * unclaimed and not empty
 */
export async function isClaimed(
  files: Files,
  folder: string,
  own: Identity,
  ownFiles: readonly string[] = [],
): Promise<boolean> {
  const path = `${folder}/${IDENTITY_FILE}`;
  const found = await readIdentity(files, folder);
  if (found === null) {
    await assertUnclaimed(files, folder, ownFiles);
    return false;
  }
  const hasJoined = found.version === JOINED_VERSION;
  if (found.format !== FORMAT || (found.version !== VERSION && !hasJoined)) {
    throw new SettingError(
      `${path} does not have the format of this version of lockstep: ${FORMAT} ${VERSION} or ${JOINED_VERSION}.`,
    );
  }
  for (const key of ["clusterId", "id", "servers"] as const) {
    const [actual, expected] = [JSON.stringify(found[key]), JSON.stringify(own[key])];
    // The servers may be given in any order.
    if (actual === expected || (key === "servers" && areServers(found[key], own[key]))) continue;
    // The given servers need not be the first ones if this server has joined, or is about to join.
    // They may also be the current members, if the folder itself stores the members.
    const mayNameOthers =
      hasJoined || own.servers.length === 0 || (await hasStoredConfiguration(files, folder));
    if (key === "servers" && mayNameOthers) continue;
    const verb = key === "servers" ? "are" : "is";
    throw new SettingError(
      `${folder} is the folder of another server: its ${key} ${verb} ${actual}, and this server's ${expected}. ` +
        "Correct that setting, or the path of the folder. Name the first servers of the cluster: " +
        "lockstep client add, remove and replace change them.",
    );
  }
  if (!(await hasLog(files, folder))) {
    throw new SettingError(
      `${folder} has lost its log: there is ${IDENTITY_FILE}, but nothing in wal/. A server that forgets its ` +
        `vote and its entries can make the cluster lose committed data. If wal/ is on a disk of its own, mount that. If the log is gone: ${REPLACE}`,
    );
  }
  if ((await files.list(folder)).includes(RECOVERING)) {
    throw new SettingError(
      `${folder} was left by a lockstep recover that did not finish. Run that command again.`,
    );
  }
  return true;
}

/**
 * The folder's server, and the first servers of its cluster: none if that server joined later.
 *
 * @throws SettingError if it is not a server's folder
 */
export async function readOwner(
  files: Files,
  folder: string,
): Promise<Pick<Identity, "id" | "servers">> {
  const found = await readIdentity(files, folder);
  if (found === null)
    throw new SettingError(`${folder} is not a server's folder: it has no ${IDENTITY_FILE}.`);
  const { id, servers } = found;
  return { id: String(id), servers: Array.isArray(servers) ? servers.map(String) : [] };
}

/** The digest of the backup that the folder's cluster began with; null for none. */
export async function readRestoredBackup(files: Files, folder: string): Promise<string | null> {
  const { restoredFrom } = (await readIdentity(files, folder)) ?? {};
  return typeof restoredFrom === "string" ? restoredFrom : null;
}

/** How often the file was rewritten; 0 if it does not say. */
export function revisionOf({ revision }: IdentityFields): number {
  return typeof revision === "number" ? revision : 0;
}

/**
 * `server.json` and the flush mark vouch for each other: neither can be lost, and `server.json` cannot
 * be put back from an older copy, without the other showing it.
 *
 * @throws LogDamage
 */
export async function assertMarkMatches(files: Files, folder: string): Promise<void> {
  const found = (await readIdentity(files, folder)) ?? {};
  const mark = await readFlushMark(files, folder);
  if (mark === null && found.hasFlushMark === true) {
    throw new LogDamage(`${folder}/${FLUSH_MARK}`, 0, "the file is missing");
  }
  if (mark !== null && mark.revision > revisionOf(found)) {
    const what = `it is an older copy, with revision ${revisionOf(found)} instead of ${mark.revision}`;
    throw new LogDamage(`${folder}/${IDENTITY_FILE}`, 0, what);
  }
}

/** Records the owner of the folder. Called after its log has been created. */
export async function claimFolder(files: Files, folder: string, own: Identity): Promise<void> {
  const version = own.servers.length === 0 ? JOINED_VERSION : VERSION;
  await writeIdentity(files, folder, { format: FORMAT, version, ...own });
}

/** A file that is in a folder while `restore` writes it. */
export const RESTORING = "restoring";

/** A file that is in a folder while `recover` changes it. */
export const RECOVERING = "recovering";

/** Whether a folder with these names was left by a `restore` that did not finish. */
export function isHalfRestored(names: readonly string[]): boolean {
  return names.includes(RESTORING) && !names.includes(IDENTITY_FILE);
}

/** The error for a folder that has a used log or a snapshot, but no `server.json`. */
export function missingIdentityError(folder: string, what = "a log"): SettingError {
  return new SettingError(
    `${folder} has ${what}, but no ${IDENTITY_FILE} that names its server. ${REPLACE}`,
  );
}

/** The files that an interrupted first start leaves, and those in the root of a file system. */
const UNCLAIMED =
  /^(wal|snapshots|lock|lock\.(after-)?[0-9a-f]+(\.draft)?|server\.json\.draft|flushed(\.draft)?|lost\+found)$/;

/** The most file names that an error message lists. */
const MAX_LISTED_NAMES = 3;

async function assertUnclaimed(
  files: Files,
  folder: string,
  ownFiles: readonly string[],
): Promise<void> {
  const names = await files.list(folder);
  if (isHalfRestored(names)) {
    throw new SettingError(`${folder} has only a part of a backup: run lockstep restore again.`);
  }
  const foreign = names.filter((name) => !UNCLAIMED.test(name) && !ownFiles.includes(name)).sort();
  if (foreign.length === 0) return;
  const listed = foreign.slice(0, MAX_LISTED_NAMES).map((name) => JSON.stringify(name));
  const more =
    foreign.length > MAX_LISTED_NAMES ? ` and ${foreign.length - MAX_LISTED_NAMES} more` : "";
  throw new SettingError(
    `${folder} is not a server's folder, and not empty: it has ${listed.join(", ")}${more}. ` +
      `A server's folder has a ${IDENTITY_FILE}. If this server has run before, check the path, and that its disk is mounted. For its first start, move those files away.`,
  );
}

async function hasLog(files: Files, folder: string): Promise<boolean> {
  try {
    return (await files.list(`${folder}/wal`)).some((name) => segmentOfName(name) !== null);
  } catch (error) {
    if (codeOf(error) === "ENOENT") return false;
    throw error;
  }
}

function areServers(found: unknown, own: readonly ServerId[]): boolean {
  return Array.isArray(found) && sameServers(found.map(String), own);
}
