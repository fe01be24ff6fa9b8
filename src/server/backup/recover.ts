import type { ServerId } from "../../core/index.ts";
import { SERVER_NAME } from "../../trace/format.ts";
import { SERVER_SETTINGS } from "../settings/server-settings.ts";
import { BOOLEAN, checkSettings, kind, required, type SettingsOf } from "../settings/settings.ts";
import type { Files } from "../storage/files.ts";
import { nodeFiles } from "../storage/node-files.ts";
import { planRecovery, type Recovery, recoverFolder } from "../storage/recover-folder.ts";

/** Which folder to recover, and for which cluster. */
export interface RecoverOptions {
  /** The folder of a server that is left, and stopped. */
  readonly folder: string;
  /** The voters from now on: the folder's server, and all others that are left. */
  readonly members: readonly ServerId[];
  /** Only returns what a recovery would do, and changes nothing. */
  readonly dryRun?: boolean;
  /** The file system. A test can replace it. */
  readonly files?: Files;
}

const SETTINGS: SettingsOf<RecoverOptions> = {
  folder: SERVER_SETTINGS.folder,
  members: required(kind("a list of servers' names is expected, each once", areMembers)),
  dryRun: BOOLEAN,
  files: SERVER_SETTINGS.files,
};

/** Whether this is a list of different names of servers. */
export function areMembers(given: unknown): boolean {
  if (!Array.isArray(given) || given.length === 0) return false;
  const areNames = given.every((name) => typeof name === "string" && SERVER_NAME.test(name));
  return areNames && new Set(given).size === given.length;
}

/**
 * Lets a cluster continue after most of its voters are lost for good, as `lockstep recover` does. Call
 * it for the folder of each server that is left, with the same members, and then start them all.
 * Writes that the best of their logs lacks are lost, even if they were acknowledged.
 *
 * @throws SettingError, FolderInUse or LogDamage: then nothing has changed. Unfinished if it must be
 * run again.
 */
export async function recoverCluster(options: RecoverOptions): Promise<Recovery> {
  checkSettings(SETTINGS, options);
  const { folder, members, dryRun = false, files = nodeFiles } = options;
  const found = await (dryRun ? planRecovery : recoverFolder)(files, folder, members);
  const { id, before, lastIndex, lastTerm, damage } = found;
  return { id, before, members, lastIndex, lastTerm, damage };
}
