/** What the name of a file in a folder of traces says about it. */
import { basename, dirname, extname, join } from "node:path";

/** Rotation and compression add to a name, as in raft.log.1, raft.log-20270101 and raft.log.zst. */
const LOG_NAME = /\.(ndjson|jsonl|log)([._-][^/\\]*)?$|\.gz$/i;
const PACKED_NAME = /\.(gz|zstd?|xz|bz2|lz4|zip)$/i;
/** An editor or `patch` has left such a copy. It is no part of this run. */
const BACKUP_NAME = /(\.(bak|orig)|~)$/i;
/** How people take a whole trace out of a check. */
const PUT_ASIDE_NAME =
  /\.((ndjson|jsonl|log)[_-])?(disabled?|skip(ped)?|ignored?|off|old|backup|saved?|broken|unused|xfail)$/i;
/** Other names that people give to a trace. In any further file, a prefix may be source code. */
const TEXT_NAME = /^[^.]+$|\.(json|txt|out|trace|\d+)$/i;

/** Whether the whole file is searched for lines of a trace. */
export function isLogName(file: string): boolean {
  return LOG_NAME.test(file);
}

/** The name before the file was packed. */
export function nameUnpacked(file: string): string {
  return file.replace(PACKED_NAME, "");
}

/** Whether a note names the file if it is left out. */
export function isWorthNoting(file: string): boolean {
  return LOG_NAME.test(file) || PACKED_NAME.test(file) || isPutAside(file);
}

/** Whether the name says that the user has taken this file out of the check. */
export function isPutAside(file: string): boolean {
  return PUT_ASIDE_NAME.test(file);
}

/** Whether an editor may have written the file, such as .raft.ndjson.swp. */
export function isEditorsFile(file: string): boolean {
  return basename(file).startsWith(".") || BACKUP_NAME.test(file);
}

/** Whether a file with this name can be a trace that has text before its lines. */
export function mayHavePrefix(file: string): boolean {
  return LOG_NAME.test(file) || TEXT_NAME.test(basename(file));
}

/** The name without what a rotation may add: raft-2027-01-02T10.log.1.gz is of the family raft.log. */
export function nameFamily(file: string): string {
  return cutEndings(file).replace(/[-_.]?\d{4}([\d_.:TZ-]*\d)?Z?|\.\d+(?=\.)/g, "");
}

/**
 * A narrower group: the same folder, and only a date, a time stamp or a padded count is left out.
 * Any other number may be the port of a server.
 */
export function nameRotation(file: string): string {
  const timeOrCount = /[-_.]?(?<!\d)(20\d\d|0\d{3}|\d{6})([\d_.:TZ-]*\d)?Z?/g;
  return join(dirname(file), cutEndings(file).replace(timeOrCount, ""));
}

function cutEndings(file: string): string {
  return basename(file)
    .replace(PACKED_NAME, "")
    .replace(/(\.(?:ndjson|jsonl|log))[._-].*/i, "$1");
}

/**
 * A wider group, for a file that cannot be read: raft-part2.log.xz is kin of raft.log. Programs name
 * their own logs `.log` too, so only there the first word counts.
 */
export function nameKin(file: string): string {
  const family = nameFamily(file).toLowerCase();
  const ending = extname(family);
  return ending === ".log" ? `${/^\p{L}*/u.exec(family)?.[0]}${ending}` : ending;
}

/** Whether the name may also be that of an older part: some programs rotate raft.log to raft.log.old. */
export function isNamedOld(file: string): boolean {
  return /[._-]old$/i.test(file);
}
