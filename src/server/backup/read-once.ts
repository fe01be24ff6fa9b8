/** A generator is empty at its second reading. A backup must fail then, and not pass for empty. */
import { SettingError } from "../settings/settings.ts";

/** Wraps the method that begins a reading. Its second call throws a SettingError. */
export function readOnce<Reading>(begin: () => Reading): () => Reading {
  let hasBegun = false;
  return () => {
    if (hasBegun) {
      throw new SettingError(
        "the texts of this backup were read before, and can be read only once. Write a backup to a file with saveBackup, and restore each server from that file.",
      );
    }
    hasBegun = true;
    return begin();
  };
}
