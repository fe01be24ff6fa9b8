/** The fields of a Raft message, and the names that authors give them. */
import { isObject } from "../../../../support/unknown.ts";

/** A JSON object. */
export type Body = Readonly<Record<string, unknown>>;

/** The fields that each kind of message needs. */
export const FIELDS_OF = {
  RequestVoteRequest: ["term", "lastLogIndex", "lastLogTerm"],
  RequestVoteResponse: ["term", "voteGranted"],
  AppendEntriesRequest: ["term", "prevLogIndex", "prevLogTerm", "entries", "leaderCommit"],
  AppendEntriesResponse: ["term", "success", "matchIndex"],
  InstallSnapshotRequest: ["term", "lastIncludedIndex", "lastIncludedTerm", "done"],
  InstallSnapshotResponse: ["term", "success"],
} as const;

export type Kind = keyof typeof FIELDS_OF;
export type Field = (typeof FIELDS_OF)[Kind][number];

/** For each field, its names without case and punctuation. The best come first. */
const NAMES: Readonly<Record<Field, readonly RegExp[]>> = {
  term: [/^term$/, /^(curr?(ent)?)?term(id|num)?$/],
  lastLogIndex: [/^last(log)?(entry)?(index|idx)$/, /^log(length|len)$/],
  lastLogTerm: [/^last(log)?(entry)?term$/, /^logterm$/],
  voteGranted: [
    /^(is)?(vote)?grant(ed)?$/,
    /^(is)?(voted?|suc+es+|accept(ed)?|ok)$/,
    /^reject(ed)?$/,
  ],
  prevLogIndex: [/^prev?(ious)?(log)?(entry)?(index|idx)$/, /^(prefix(length|len)|prevlog)$/],
  prevLogTerm: [/^prev?(ious)?(log)?(entry)?term$/, /^prefixterm$/],
  entries: [/^(log|new)?entr(ies|ys)$/, /^(entry|logs?|suffix)$/],
  leaderCommit: [
    /^leaders?commit(t?ed)?(index|idx)?$/,
    /^commit(t?ed)?(index|idx|length|len|logs?)?$/,
  ],
  success: [/^(is)?(suc+es+(ful)?|succeeded)$/, /^(accept(ed)?|ok)$/, /^reject(ed)?$/],
  // Authors mean different things by this name, and the checker takes it as a promise.
  matchIndex: [],
  lastIncludedIndex: [/^(lastincluded?|(last)?snapshot(last)?|last)(log)?(index|idx)$/],
  lastIncludedTerm: [/^(lastincluded?|(last)?snapshot(last)?|last)(log)?term$/],
  done: [/^done$/],
};

/** The sender's role before a name, as in `leader_term`, `cTerm` or `f_success`. */
const ROLE =
  /^(?:[clfv]|[Cc]andidates?|[Ll]eaders?|[Ff]ollower|[Vv]oter|[Ss]ender|[Mm]y)(?=[A-Z_-])/;

export const FIELDS = Object.keys(NAMES) as readonly Field[];

/** The paths that fit a field best. More than one means that the choice is not clear. */
export function pathsFor(field: Field, all: readonly string[]): readonly string[] {
  // `prev_log.term` is the term of an entry, and not that of the message.
  const paths = field === "term" ? all.filter((path) => !isTermOfEntry(path)) : all;
  for (const pattern of NAMES[field]) {
    for (const spell of SPELLINGS) {
      const fitting = paths.filter((path) => spell(path).some((name) => pattern.test(name)));
      const depth = Math.min(...fitting.map(depthOf));
      if (fitting.length > 0) return fitting.filter((path) => depthOf(path) === depth);
    }
  }
  return [];
}

function isTermOfEntry(path: string): boolean {
  const fields = ["prevLogTerm", "lastLogTerm", "lastIncludedTerm"] as const;
  return path.includes(".") && fields.some((field) => pathsFor(field, [path]).length > 0);
}

/** The names that a path may stand for. The best come first. */
const SPELLINGS: readonly ((path: string) => readonly string[])[] = [
  // `last_log.index` is read as `last_log_index`.
  (path) => [lastName(path), plain(path.split(".").slice(-2).join(""))],
  (path) => [plain(path.slice(path.lastIndexOf(".") + 1).replace(ROLE, ""))],
];

function depthOf(path: string): number {
  return path.split(".").length;
}

/** A name without case and punctuation. */
export function plain(name: string): string {
  return name.toLowerCase().replace(/[^a-z0-9]/g, "");
}

/** The last name of a path, without case and punctuation. */
export function lastName(path: string): string {
  return plain(path.slice(path.lastIndexOf(".") + 1));
}

const MAX_DEPTH = 6;

/**
 * The values in nested objects, with their paths. It does not enter a path that `isWhole` names.
 */
export function leavesOf(
  body: object,
  isWhole: (path: string) => boolean = () => false,
  prefix = "",
): (readonly [path: string, value: unknown])[] {
  return Object.entries(body).flatMap(([name, value]) => {
    const path = prefix + name;
    const enters = isObject(value) && depthOf(path) < MAX_DEPTH && !isWhole(path);
    return enters ? leavesOf(value, isWhole, `${path}.`) : [[path, value] as const];
  });
}
