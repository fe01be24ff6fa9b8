/** `lockstep client backup`: writes the store into a file. */

import { CommandError, EXIT } from "../../../cli/command.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import { saveBackup } from "../../backup/backup-file.ts";
import { BackupInterrupted } from "../../client/backup-copies.ts";
import type { StoreClient } from "../../client/index.ts";

/** A rolling restart may interrupt a backup once at each of five servers. */
const MAX_ATTEMPTS = 6;

/**
 * Writes a backup, or a copy of one server. If the leader stops meanwhile, it begins again at the
 * next leader.
 *
 * @returns the last entry of its state
 */
export async function writeBackup(
  client: Pick<StoreClient, "backup">,
  { file, copyOf }: { readonly file: string; readonly copyOf: string | undefined },
  onRepeat: (error: BackupInterrupted) => void,
): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await writeOnce(client, file, copyOf);
    } catch (error) {
      const mayRepeat = copyOf === undefined && attempt < MAX_ATTEMPTS;
      if (!(error instanceof BackupInterrupted && mayRepeat)) throw error;
      onRepeat(error);
    }
  }
}

async function writeOnce(client: Pick<StoreClient, "backup">, file: string, copyOf?: string) {
  const backup = await client.backup(copyOf);
  if (backup.index === 0) {
    throw new CommandError(
      EXIT.environment,
      `${copyOf} has applied nothing since its start, so no copy was written. Its log may have data: see ${keepWhole("lockstep recover --help")}.`,
    );
  }
  await saveBackup(file, backup);
  return backup.index;
}
