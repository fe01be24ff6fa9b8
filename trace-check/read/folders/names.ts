/** What the name of a file in a folder of traces says about it. */
import { basename, dirname, join } from "node:path";

/** Rotation and compression add to a name, as in raft.log.1, raft.log-20270101 and raft.log.zst. */
const LOG_NAME = /\.(ndjson|jsonl|log)([._-][^/\\]*)?$|\.gz$/i;
const PACKED_NAME = /\.(gz|zstd?|xz|bz2|lz4|zip)$/i;
/** A hidden file, or the copy that an editor or `patch` has left. */
const BACKUP_NAME = /^\.|(\.(bak|orig)|~)$/i;
/** How people take a whole trace out of a check. */
const PUT_ASIDE_NAME =
  /\.((ndjson|jsonl|log)[_-])?(disabled?|skip(ped)?|ignored?|off|old|backup|saved?|broken|unused|xfail)$/i;
/** Other names that people give to a trace. In any further file, a prefix may be source code. */
const TEXT_NAME = /^[^.]+$|\.(json|txt|out|trace|\d+)$/i;

/** What a rotation adds behind the ending. */
const LAST_COUNT = /(?<=\.(ndjson|jsonl|log))[._-](\d[\d_.:TZ-]*|old)$/i;
/** A date, a time stamp or a padded count. Any other number may be the port of a server. */
const INNER_COUNT = /[-_.]?(?<!\d)(20\d\d|0\d{3}|\d{6})([\d_.:TZ-]*\d)?Z?/g;

/** Whether lines of a trace count anywhere in the file, also inside other records. */
export function isLogName(file: string): boolean {
  return LOG_NAME.test(file);
}

/** The name before the file was packed. */
export function nameUnpacked(file: string): string {
  return file.replace(PACKED_NAME, "");
}

/** Whether the name says that the user has taken this file out of the check. */
export function isPutAside(file: string): boolean {
  return PUT_ASIDE_NAME.test(file);
}

/** Whether an editor may have written the file, such as .raft.ndjson.swp. */
export function isEditorsFile(file: string): boolean {
  return BACKUP_NAME.test(basename(file));
}

/** Whether a file with this name can be a trace that has text before its header. */
export function mayHavePrefix(file: string): boolean {
  return LOG_NAME.test(file) || TEXT_NAME.test(basename(file));
}

/** The path without a count or a date: raft-2027-01-02T10.log.1.gz gives raft.log. */
export function nameUnrotated(file: string): string {
  const name = basename(nameUnpacked(file)).replace(LAST_COUNT, "").replace(INNER_COUNT, "");
  return join(dirname(file), name);
}

/** Whether the name says that the file is text. A packed file with such a name hides that text. */
export function isTextName(file: string): boolean {
  return LOG_NAME.test(file) || /\.(json|txt|out|trace)$/i.test(file);
}
