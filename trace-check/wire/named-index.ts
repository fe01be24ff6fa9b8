/** What a message of an unknown type may say about commits. */
import { NO_INDEX } from "./format.ts";

/** Words in the name of a field, or of a type, that may stand for a commit index. */
const OF_COMMITS = /commit|decide|chosen|learn|appl(y|ied)|watermark/i;
const OF_INDEXES = /index|idx|offset|slot|lsn/i;
const OF_OTHER_NUMBERS = /term$|^(id|from|to)$/i;
const MAX_DEPTH = 4;

/**
 * The highest number that such a message has under a name for a commit or an index. Its receiver may
 * take that index as committed. A time, a round or a term says nothing about commits.
 */
export function highestIndexIn(message: unknown, type: string): number {
  return highestIn(message, OF_COMMITS.test(type), 0);
}

function highestIn(value: unknown, isIndex: boolean, depth: number): number {
  if (typeof value !== "object" || value === null) {
    // The JSON of protobuf writes a 64-bit integer as a string.
    const isNumber =
      typeof value === "number" || (typeof value === "string" && /^\d+$/.test(value));
    return isIndex && isNumber ? Number(value) : NO_INDEX;
  }
  if (depth === MAX_DEPTH) return NO_INDEX;
  let highest = NO_INDEX;
  for (const [name, each] of Object.entries(value)) {
    if (OF_OTHER_NUMBERS.test(name)) continue;
    const isNamed = isIndex || OF_COMMITS.test(name) || OF_INDEXES.test(name);
    highest = Math.max(highest, highestIn(each, isNamed, depth + 1));
  }
  return highest;
}
