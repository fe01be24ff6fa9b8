/** The names that a rotation gives to the older parts of a log. */
import { basename, dirname, join } from "node:path";
import { nameUnpacked } from "./names.ts";

/** What a rotation adds behind the ending. */
const LAST_COUNT = /(?<=\.(ndjson|jsonl|log))[._-](\d[\d_.:TZ-]*|old)$/i;
/** A date, a time stamp or a padded count. Any other number may be the port of a server. */
const INNER_COUNT = /[-_.]?(?<!\d)(20\d\d|0\d{3}|\d{6})([\d_.:TZ-]*\d)?Z?/g;

/** The path without a count or a date: raft-2027-01-02T10.log.1.gz gives raft.log. */
export function nameUnrotated(file: string): string {
  const name = basename(nameUnpacked(file)).replace(LAST_COUNT, "").replace(INNER_COUNT, "");
  return join(dirname(file), name);
}
