import type { Index, ServerId } from "../../core/index.ts";
import { DEFAULT_SEGMENT_BYTES, type NodeServerOptions } from "../settings/options.ts";
import { SERVER_SETTINGS } from "../settings/server-settings.ts";
import {
  checkSettings,
  kind,
  required,
  SettingError,
  type SettingsOf,
} from "../settings/settings.ts";
import { foundFolder } from "../storage/found-folder.ts";
import { nodeFiles } from "../storage/node-files.ts";
import { type AnyBackup, isBackup, readBackup, restorableOf } from "./backup-file.ts";

/** A backup, and the options with which the server of the new cluster will be started. */
export interface RestoreOptions
  extends Pick<
    NodeServerOptions,
    "id" | "clusterId" | "servers" | "folder" | "segmentBytes" | "files"
  > {
  /** A file of `saveBackup` or `lockstep client backup`, or a backup that was not read yet. */
  readonly backup: string | AnyBackup;
}

/** What a restored folder holds. */
export interface Restored {
  /** The folder has the state after this entry. */
  readonly index: Index;
  /** The server whose copy the backup is, which may lack acknowledged writes; otherwise null. */
  readonly copyOf: ServerId | null;
}

const { id, clusterId, servers, folder, segmentBytes, files } = SERVER_SETTINGS;
const BACKUP = kind(
  "the path of a file is expected, or a backup with index, term and texts",
  (given) => typeof given === "string" || isBackup(given),
);
const SETTINGS: SettingsOf<RestoreOptions> = {
  backup: required(BACKUP),
  id,
  clusterId,
  servers,
  folder,
  segmentBytes,
  files,
};

/**
 * Prepares the folder of one server of a new cluster, as `lockstep restore` does. Restore all servers
 * from the same backup before you start any. The folder must be new or empty.
 *
 * @throws SettingError or FolderInUse: then no data was written. Unfinished if it must be run again.
 */
export async function restoreBackup(options: RestoreOptions): Promise<Restored> {
  checkSettings(SETTINGS, options);
  const { backup, id, clusterId, folder } = options;
  const { segmentBytes = DEFAULT_SEGMENT_BYTES, files = nodeFiles } = options;
  const { snapshot, pieces, digest, copyOf, hasRealSnapshots } =
    typeof backup === "string" ? await readBackup(backup) : restorableOf(backup);
  const servers = Object.keys(options.servers);
  if (!servers.includes(id)) {
    throw new SettingError(`server ${id} is not one of ${servers.join(", ")}.`);
  }
  const own = {
    clusterId,
    id,
    servers,
    ...(hasRealSnapshots && { machine: { hasRealSnapshots } }),
  };
  await foundFolder({ files, folder, own, snapshot, pieces, digest, segmentBytes });
  return { index: snapshot.lastIncludedIndex, copyOf };
}
