/** What the name of a file in a folder of traces says about it. */

/** Rotation and compression add to a name, as in raft.log.1, raft.log-20270101 and raft.log.zst. */
const LOG_NAME = /\.(ndjson|jsonl|log)([._-][^/\\]*)?$|\.gz$/i;
const PACKED_NAME = /\.(gz|zstd?|xz|bz2|lz4|zip)$/i;
/** A file with such a name is packed, or holds other files. */
const ARCHIVE_NAME = /\.(tgz|tar(\.\w+)?|7z|br|zip)$/i;
/** A hidden file, or the copy that an editor or `patch` has left. */
const BACKUP_NAME = /(^|[/\\])\.[^/\\]*$|(\.(bak|orig)|~)$/i;
/** How people take a whole trace out of a check. */
const PUT_ASIDE_NAME =
  /\.((ndjson|jsonl|log)[_-])?(disabled?|skip(ped)?|ignored?|off|old|backup|saved?|broken|unused|xfail)$/i;
/** Other names that people give to a trace. In any further file, a prefix may be source code. */
const TEXT_NAME = /(^|[/\\])[^./\\]+$|\.(json|txt|out|trace|\d+)$/i;

/** Whether lines of a trace count anywhere in the file, also inside other records. */
export function isLogName(file: string): boolean {
  return LOG_NAME.test(file);
}

/** Whether the name is that of an archive. */
export function isArchiveName(file: string): boolean {
  return ARCHIVE_NAME.test(file);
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
  return BACKUP_NAME.test(file);
}

/** Whether a file with this name can be a trace that has text before its header. */
export function mayHavePrefix(file: string): boolean {
  return LOG_NAME.test(file) || TEXT_NAME.test(file);
}

/** Whether the name says that the file is text. A packed file with such a name hides that text. */
export function isTextName(file: string): boolean {
  return LOG_NAME.test(file) || /\.(json|txt|out|trace)$/i.test(file);
}
