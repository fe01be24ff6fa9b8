/** Decides which files are traces. */

import { fieldsOf } from "./fields.ts";
import { firstValueOf } from "./sections.ts";
import type { Source } from "./source.ts";

/** macOS and Emacs put such a file beside another one, with the same ending. */
const COMPANION_NAME = /(^|[/\\])\.[_#][^/\\]*$/;

/**
 * Whether a file may be a trace. Only `.ndjson` is certain: other programs use the other endings
 * too.
 */
export function hasTraceExtension(file: string): boolean {
  return /\.(ndjson|jsonl|log|gz)$/.test(file);
}

/** Whether a file ends in `.ndjson`, or has the header of a trace. */
export async function isTrace(source: Source): Promise<boolean> {
  if (source.file.endsWith(".ndjson") && !COMPANION_NAME.test(source.file)) return true;
  const { format } = fieldsOf(await firstValueOf(source));
  return String(format).startsWith("lockstep-raft-");
}

/** Whether a file in a folder is read. A compressed copy beside its original is left out. */
export async function isTraceInFolder(
  source: Source,
  exists: (file: string) => boolean,
): Promise<boolean> {
  const { file } = source;
  if (!hasTraceExtension(file)) return false;
  const isCopy = file.endsWith(".gz") && exists(file.slice(0, -".gz".length));
  return !isCopy && (await isTrace(source));
}
