/**
 * The one decoder of handler traces and wire traces. It checks the form of a line that has the
 * format's names. The rules, the search and the kernel get its result, and check no form again.
 */

import { type MessageKind, ROLES } from "./canonical.ts";
import { type DecodedHeader, WIRE_FORMAT } from "./decode-header.ts";
import { decodeStored, type StoredChange } from "./decode-stored.ts";
import * as form from "./forms.ts";
import {
  anything,
  boolean,
  count,
  decodeAt,
  type Form,
  index,
  listOf,
  malformed,
  objectOf,
} from "./forms.ts";
import { type Fields, isNatural, isObject, nameOf, replace } from "./json.ts";

const names = listOf("the servers", form.server);
const serverSet: Form<readonly string[]> = (value) => [...new Set(names(value))].sort();
const configuration = objectOf("a configuration", {
  voters: serverSet,
  newVoters: serverSet,
  learners: serverSet,
  voterSets: listOf("the voter sets", serverSet),
});

/** The sets of voters, the oldest first. A value that names no voters is a part of a command. */
export function decodeMembers(value: unknown) {
  const hasVoters =
    isObject(value) && (value.voters !== undefined || value.voterSets !== undefined);
  const {
    voters = [],
    newVoters = [],
    learners = [],
    voterSets = [],
  } = configuration(hasVoters ? value : {});
  if (voterSets.length === 0)
    return voters.length === 0 ? undefined : { sets: [voters, newVoters], learners };
  if (voters.length + newVoters.length > 0)
    malformed("voterSets", "the configuration also has voters or newVoters", "Log only voterSets");
  if (voterSets.some((set) => set.length === 0))
    malformed("voterSets", "one set is empty", "Leave that set out");
  return { sets: voterSets, learners };
}

/** A snapshot may have its members in a program's own form, which is not read. */
export function decodeSnapshotMembers(value: unknown) {
  const all = isObject(value) && (value.voterSets ?? value.voters);
  return Array.isArray(all) && all.flat().every((it) => typeof it !== "object")
    ? decodeMembers(value)
    : undefined;
}

const withTerm = objectOf("an entry", { term: count }, "term");

/** An entry keeps the spelling of its content, because that is compared with commands. */
const entries = listOf("the entries", (value): Fields => {
  const entry: Fields = withTerm(value);
  if (entry.configuration) decodeAt("configuration", decodeMembers, entry.configuration);
  return entry;
});

/** All entries after the snapshot, or `[from, entries]`. */
type Log = readonly Fields[] | readonly [from: number, entries: readonly Fields[]];

export const isPartOfLog = (log: unknown): log is Extract<Log, { length: 2 }> =>
  Array.isArray(log) && log.length === 2 && typeof log[0] === "number";

const log: Form<Log> = (value) => {
  if (!isPartOfLog(value)) return entries(value);
  const part = [count(value[0]), decodeAt(1, entries, value[1])] as const;
  return part[1] === value[1] ? value : part;
};

/** Nobody is null, "", -1, or 0 if no server has that name. */
const vote: Form<string | null> = (value, servers) => {
  const isNobody = value === null || value === "" || value === -1;
  return isNobody || (value === 0 && !servers?.includes("0")) ? null : form.member(value, servers);
};

/** A list of names, or an object with `true` for each server that has voted. */
const votes: Form<readonly string[]> = (value, servers) =>
  names(isObject(value) ? Object.keys(value).filter((it) => value[it] === true) : value, servers);

/** A null counts as 0. */
const byPeer: Form<Readonly<Record<string, number>>> = (value, servers) => {
  let indexes = form.requireObject(value, "the indexes by peer");
  for (const peer in indexes)
    indexes = replace(
      indexes,
      form.server(peer, servers),
      decodeAt(peer, index, indexes[peer] ?? 0),
    );
  return indexes as Record<string, number>;
};

export const decodeRole = form.oneOf(
  ROLES,
  "a role",
  "Write Follower, Candidate or Leader",
) as Form<"Follower" | "Candidate" | "Leader">;

const state = objectOf("the state", {
  currentTerm: count,
  votedFor: vote,
  role: decodeRole,
  log,
  lastLogIndex: index,
  lastLogTerm: form.termAtIndex,
  commitIndex: index,
  lastApplied: index,
  snapshotIndex: index,
  snapshotTerm: form.termAtIndex,
  votesGranted: votes,
  matchIndex: byPeer,
  nextIndex: byPeer,
  stateDigest: anything,
});

const MESSAGE = {
  from: form.server,
  to: form.server,
  term: count,
  id: anything,
  voteGranted: boolean,
  success: boolean,
  done: boolean,
  lastLogIndex: index,
  lastLogTerm: form.termAtIndex,
  prevLogIndex: index,
  prevLogTerm: form.termAtIndex,
  lastIncludedIndex: index,
  lastIncludedTerm: form.termAtIndex,
  leaderCommit: index,
  matchIndex: index,
  entries,
};

/** A reply may have any value in the fields that only the opposite reply uses. */
const rejection = objectOf("a message", { ...MESSAGE, matchIndex: anything }, "term");
const success = objectOf(
  "a message",
  { ...MESSAGE, lastLogIndex: anything, prevLogIndex: anything },
  "term",
);
const claim = objectOf("a message", MESSAGE, "term");
const withCommit = objectOf("a message", { commit: index, commitTerm: form.termAtIndex });
const envelope = objectOf("a message", { from: nameOf, to: nameOf, id: anything });

/** If `isOutsideRaft`, only `from` and `to` have their forms. */
export type DecodedMessage = form.Formed<typeof MESSAGE, "term"> &
  Fields & { readonly type: MessageKind };

/** Whether it is a pre-vote, or has an unknown type. It says nothing about votes or logs. */
export const isOutsideRaft = ({ type, preVote }: Fields) =>
  type === "Other" || type === "PreVote" || preVote === true;

/** @param peer the end that a line must name. It may leave out its own server. */
function messageWith(peer: "from" | "to"): Form<DecodedMessage> {
  return (value, servers) => {
    const logged = form.requireObject(value, "a message");
    if (isOutsideRaft(logged)) return envelope(logged) as DecodedMessage;
    decodeAt(peer, form.server, logged[peer], servers);
    decodeAt("configuration", decodeSnapshotMembers, logged.configuration);
    const decode = logged.success === false ? rejection : logged.success ? success : claim;
    return decode(logged.commitTerm ? withCommit(logged) : logged, servers) as DecodedMessage;
  };
}

/** The committed entry that a message names. Fields that cannot name one mean something else. */
export function findCommit({ commit, commitTerm }: Fields) {
  const isIndex = isNatural(commit) || commit === -1;
  return isIndex && isNatural(commitTerm) && commitTerm > 0 ? { commit, commitTerm } : undefined;
}

const request = objectOf(
  "a client's request",
  { id: form.requestId, command: anything, read: boolean },
  "id",
);
const asked: typeof request = (value) => {
  const it = request(value);
  if (!it.read && it.command === undefined)
    malformed(
      "",
      "the request is neither a command nor a read",
      'Write its "command", or "read":true',
    );
  return it;
};

const answer = objectOf("an answer to a client", { id: form.requestId, refused: boolean }, "id");

/** A rejection may have any value in `index`. */
const answered = (value: unknown) => {
  const it: Fields = answer(value);
  const remedy =
    'Write the index of the command, or how much the state machine had applied for the read, or "refused":true';
  if (!it.refused && (it.index ?? null) === null)
    malformed("index", "the field is missing", remedy);
  const decoded = it.refused ? it : replace(it, "index", decodeAt("index", index, it.index));
  return decoded as ReturnType<typeof answer> & { readonly index: number };
};

const LINE = {
  server: form.server,
  seq: count,
  initial: boolean,
  restarted: boolean,
  received: form.oneOrMany(messageWith("from")),
  sent: form.oneOrMany(messageWith("to")),
};

const call = objectOf(
  "a call",
  {
    ...LINE,
    state,
    applied: listOf("what was applied", anything),
    asked: listOf("the requests", asked),
    answered: listOf("the answers", answered),
  },
  "server",
);

const applied = objectOf(
  "what was applied",
  { index: count, command: anything, stateDigest: anything },
  "index",
);
const wireLine = objectOf(
  "a line",
  { ...LINE, applied: form.oneOrMany(applied), chaos: anything },
  "server",
);

export type DecodedState = ReturnType<typeof state>;
export type DecodedCall = ReturnType<typeof call>;
export type DecodedWireLine = ReturnType<typeof wireLine> & {
  /** It has this form only if the header has `stores`. Otherwise it is a field of the user's own. */
  readonly stored?: readonly StoredChange[];
};

/** @throws FormatError */
export function decodeLine(
  value: unknown,
  { format, server, servers, stores }: DecodedHeader,
): DecodedCall | DecodedWireLine {
  const line = isObject(value) ? replace(value, "server", value.server ?? server) : value;
  if (format !== WIRE_FORMAT) return call(line, servers);
  const decoded: DecodedWireLine = wireLine(line, servers);
  if (stores === undefined || (decoded.stored ?? null) === null) return decoded;
  return { ...decoded, stored: decodeAt("stored", decodeStored(stores), decoded.stored, servers) };
}

/**
 * Whether `seq` shows no lost line. It may begin at 0 or at 1, and again after a restart.
 *
 * @param last that of the server's last line, or 0 before its first
 */
export function isNextSeq(
  seq: number | undefined,
  last: number | undefined,
  isStart: boolean,
): boolean {
  return seq === undefined || last === undefined || seq === last + 1 || (isStart && seq <= 1);
}

/** How many lines `seq` shows to be lost after a server's last one. */
export function countLostLines(seq: number | undefined, last: number | undefined): number {
  return seq === undefined || last === undefined ? 0 : Math.max(0, seq - last - 1);
}
