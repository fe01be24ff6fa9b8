import { foundersOf, serversDigest } from "../codec/index.ts";
import type { EvidenceFile } from "../guard/evidence.ts";
import { type History, isHistory, NO_HISTORY } from "../history/history.ts";
import type { StoredHistory } from "../history/keeper.ts";
import { isObject, SettingError } from "../settings/settings.ts";
import type { SessionLimits } from "../state-machine.ts";
import type { Files } from "./files.ts";
import { readOwner, readRestoredBackup, revisionOf } from "./identity.ts";
import {
  IDENTITY_FILE,
  type IdentityFields,
  isWritten,
  readIdentity,
  writeIdentity,
} from "./identity-file.ts";
import { REPLACE, type Storage } from "./storage.ts";

/** The history in `server.json`, for the process that has the folder's lock. */
export interface HistoryFile extends StoredHistory, EvidenceFile {
  /**
   * Rewrites the file from memory if it is damaged, missing or outdated.
   *
   * @returns whether it had to
   */
  repair(): Promise<boolean>;
  /** Stores the next result of `readKeptLimits`, if it has changed. */
  keepLimits(limits: SessionLimits): Promise<void>;
}

/**
 * Opens the history of a claimed folder.
 *
 * @param storage the folder's open storage; its flush mark remembers the revision of the file
 * @throws SettingError if the file is damaged
 */
export async function openHistory(
  files: Files,
  folder: string,
  storage: Pick<Storage, "noteRevision"> = {},
): Promise<HistoryFile> {
  const found = await readIdentity(files, folder);
  const { history = NO_HISTORY } = found ?? {};
  if (!isHistory(history)) {
    throw new SettingError(
      `${folder}/${IDENTITY_FILE} is damaged: its cluster identity (the field history) is malformed. ${REPLACE}`,
    );
  }
  const { servers } = await readOwner(files, folder);
  const founders = foundersOf(servers, await readRestoredBackup(files, folder));
  let fields: IdentityFields = { ...found, ...(storage.noteRevision && { hasFlushMark: true }) };
  // A new stamp is written before the log is open, so the mark does not know its revision yet.
  await storage.noteRevision?.(revisionOf(fields));

  async function write(next: IdentityFields): Promise<void> {
    const revision = revisionOf(fields) + 1;
    await writeIdentity(files, folder, { ...next, revision });
    fields = { ...next, revision };
    // The mark comes second. After a crash it must not be ahead, or the file would look like an
    // older copy.
    await storage.noteRevision?.(revision);
  }

  // Two writes at once would use the same draft.
  let last: Promise<unknown> = Promise.resolve();
  function afterLast<Value>(act: () => Promise<Value>): Promise<Value> {
    const result = last.then(act);
    last = result.catch(() => {});
    return result;
  }

  return {
    evidence: isObject(fields.machine) ? fields.machine : {},
    saveEvidence: (machine) => afterLast(() => write({ ...fields, machine })),
    async keepLimits(limits) {
      if (JSON.stringify(limits) === JSON.stringify(fields.keptLimits ?? {})) return;
      await afterLast(() => write({ ...fields, keptLimits: limits }));
    },
    // A server that joined later does not know the first servers. It gets the origin from a peer.
    history: servers.length === 0 ? history : { ...history, origin: serversDigest(founders) },
    save: (next: History) => afterLast(() => write({ ...fields, history: next })),
    repair: () =>
      afterLast(async () => {
        if (await isWritten(files, folder, fields)) return false;
        await write(fields);
        return true;
      }),
  };
}

/** The `maxSessions` for the sessions in the log that have no record of it. */
export async function readKeptLimits(files: Files, folder: string): Promise<SessionLimits> {
  const kept = (await readIdentity(files, folder))?.keptLimits;
  return isObject(kept) ? kept : {};
}
