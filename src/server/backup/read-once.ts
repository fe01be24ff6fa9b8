/** A generator is empty at its second reading. A backup must fail then, and not pass for empty. */
import { SettingError } from "../settings/settings.ts";

const READ_BEFORE =
  "the texts of this backup were read before, and can be read only once. Write a backup to a file with saveBackup, and restore each server from that file.";

/** Wraps the method that begins a reading. Its second call throws a SettingError. */
export function readOnce<Reading>(begin: () => Reading): () => Reading {
  let hasBegun = false;
  return () => {
    if (hasBegun) throw new SettingError(READ_BEFORE);
    hasBegun = true;
    return begin();
  };
}

/** The sources that have given a text. */
const used = new WeakSet<object>();

/**
 * Reads a source that may be a program's own. A list can be read again. An iterator would give only
 * its rest, and a stream nothing: these throw a SettingError.
 */
export async function* fromTheStart<Text>(
  source: Iterable<Text> | AsyncIterable<Text>,
): AsyncGenerator<Text> {
  const wasUsed = used.has(source);
  if (wasUsed && "next" in source) throw new SettingError(READ_BEFORE);
  let isEmpty = true;
  for await (const text of source) {
    isEmpty = false;
    used.add(source);
    yield text;
  }
  if (wasUsed && isEmpty) throw new SettingError(READ_BEFORE);
}
