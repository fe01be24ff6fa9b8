/**
 * Further known spellings, for the RPCs of `fuzz --maelstrom` and `--labrpc`. There, Lockstep has
 * logged every message itself, and an unknown type is an error. In a trace, these names are guesses.
 */
import type { MessageKind } from "../../kernel/read/canonical.ts";
import { normalizeName } from "../lenient/spelling.ts";

/** By field: its names without case and punctuation. The best come first. */
// biome-ignore format: one field a line
const NAMES: Readonly<Record<string, readonly RegExp[]>> = {
  term: [/^term$/, /^(curr?(ent)?)?term(id|num)?$/],
  lastLogIndex: [/^last(log)?(entry)?(index|idx)$/, /^log(length|len)$/],
  lastLogTerm: [/^last(log)?(entry)?term$/, /^logterm$/],
  voteGranted: [/^(is)?(vote)?grant(ed)?$/, /^(is)?(voted?|suc+es+|accept(ed)?|ok)$/, /^reject(ed)?$/],
  prevLogIndex: [/^prev?(ious)?(log)?(entry)?(index|idx)$/, /^(prefix(length|len)|prevlog)$/],
  prevLogTerm: [/^prev?(ious)?(log)?(entry)?term$/, /^prefixterm$/],
  entries: [/^(log|new)?entr(ies|ys)$/, /^(entry|logs?|suffix)$/],
  leaderCommit: [/^leaders?commit(t?ed)?(index|idx)?$/, /^commit(t?ed)?(index|idx|length|len|logs?)?$/],
  success: [/^(is)?(suc+es+(ful)?|succeeded)$/, /^(accept(ed)?|ok)$/, /^reject(ed)?$/],
  lastIncludedIndex: [/^(lastincluded?|(last)?snapshot(last)?|last)(log)?(index|idx)$/],
  lastIncludedTerm: [/^(lastincluded?|(last)?snapshot(last)?|last)(log)?term$/],
  done: [/^done$/],
  preVote: [/^(is)?prevote$/],
};

/** The sender's role before a name, as in `leader_term`, `cTerm` or `f_success`. */
const ROLE =
  /^(?:[clfv]|[Cc]andidates?|[Ll]eaders?|[Ff]ollower|[Vv]oter|[Ss]ender|[Mm]y)(?=[A-Z_-])/;

/** The last names of a path as one, without case and punctuation. */
export function joinLastNames(path: string, count = 1): string {
  return normalizeName(path.replace(/%../g, "").split(".").slice(-count).join(""));
}

/** The names that a path may stand for. The best come first. */
const READINGS: readonly ((path: string) => readonly string[])[] = [
  // `last_log.index` is `last_log_index`, and etcd's `snapshot.metadata.index` is `snapshot_index`.
  (path) => [joinLastNames(path), joinLastNames(path.replace(/\.meta(data)?\./i, "."), 2)],
  (path) => [joinLastNames(path.slice(path.lastIndexOf(".") + 1).replace(ROLE, ""))],
];

/** The paths that spell a field best. With more than one, the choice is not clear. */
export function findSpellings(field: string, all: readonly string[]): readonly string[] {
  const isTermOfEntry = (path: string) =>
    path.includes(".") &&
    ["prevLogTerm", "lastLogTerm", "lastIncludedTerm"].some((it) => spells(it, [path]));
  const paths = field === "term" ? all.filter((path) => !isTermOfEntry(path)) : all;
  for (const pattern of NAMES[field] ?? [])
    for (const read of READINGS) {
      const fitting = paths.filter((path) => read(path).some((name) => pattern.test(name)));
      const depth = Math.min(...fitting.map((path) => path.split(".").length));
      if (fitting.length > 0) return fitting.filter((path) => path.split(".").length === depth);
    }
  return [];
}

/** Whether one of the paths is a known spelling of a field. */
export function spells(field: string, paths: readonly string[]): boolean {
  return findSpellings(field, paths).length > 0;
}

/** The RPC that a word in the name of a type stands for. */
export function findRpc(type: string) {
  const letters = normalizeName(type);
  if (letters.includes("vote")) return "RequestVote";
  if (letters.includes("snapshot")) return "InstallSnapshot";
  return /append|replicat|heartbeat|^log(req|res)/.test(letters) ? "AppendEntries" : undefined;
}

/** Whether a type ends in a word for a reply. */
export const isReplyName = (type: string) =>
  /(ok|res|resp|response|results?|reply|ack|answer|granted|rejected|denied|failed)$/.test(
    normalizeName(type),
  );

/** The kind that the name of a type spells, or else a field that only this kind has. */
export function spellKind(type: string, paths: readonly string[]): MessageKind | undefined {
  const rpc = findRpc(type);
  const isReply = isReplyName(type);
  if (normalizeName(type).includes("prevote")) return "PreVote";
  if (rpc !== undefined) return `${rpc}${isReply ? "Response" : "Request"}`;
  if (!isReply && spells("prevLogTerm", paths)) return "AppendEntriesRequest";
  if (!isReply && spells("lastLogTerm", paths)) return "RequestVoteRequest";
  return paths.some((it) => joinLastNames(it) === "votegranted")
    ? "RequestVoteResponse"
    : undefined;
}
