/**
 * Decodes the lines that etcd-io/raft writes when it is built with the tag `with_tla` (its
 * state_trace.go). It logs the number of entries in place of their list.
 */

import { type DecodedMessage, decodeRole } from "./decode.ts";
import { boolean, count, listOf, malformed, objectOf, requireObject, server } from "./forms.ts";
import { Interpreter } from "./interpreter.ts";
import { isObject } from "./json.ts";
import { Mapping } from "./mapping.ts";
import { readPath, writePath } from "./notation.ts";

const TYPES = {
  MsgVote: "RequestVoteRequest lastLogIndex=index lastLogTerm=logTerm ignore=commit",
  MsgVoteResp: "RequestVoteResponse voteGranted=!reject ignore=commit",
  MsgApp: "AppendEntriesRequest prevLogIndex=index prevLogTerm=logTerm leaderCommit=commit",
  MsgAppResp: "AppendEntriesResponse success=!reject matchIndex=index ignore=commit",
  MsgHeartbeat: "AppendEntriesRequest leaderCommit=commit ignore=entries",
  MsgHeartbeatResp: "AppendEntriesResponse success=!reject matchIndex=index ignore=commit",
  // The tracer writes the end of a snapshot into `entries`.
  MsgSnap: "InstallSnapshotRequest lastIncludedIndex=entries ignore=commit",
};

const ROLES =
  "StateFollower=Follower StatePreCandidate=Follower StateCandidate=Candidate StateLeader=Leader";

/** Every message has all fields, and later versions have more. Those without an entry are unread. */
const ETCD_MAPPING = new Mapping(
  Object.entries(TYPES).flatMap(([type, text]) =>
    text.split(" ").map((it, at) => `${type}${at === 0 ? "=" : ":"}${it}`),
  ),
  ROLES.split(" "),
  { spellField: ({ scope }, path) => [`${scope}:ignore=${writePath(path)}`] },
);

const NUMBERS = { term: count, entries: count, logTerm: count, index: count, commit: count };
const message = objectOf(
  "a message",
  { type: String, from: server, to: server, reject: boolean, ...NUMBERS },
  "type",
  "from",
  "to",
  ...(Object.keys(NUMBERS) as (keyof typeof NUMBERS)[]),
);
const voters = listOf("the voters", server);
const change = objectOf("a change", {
  changes: listOf("the changes", objectOf("a change", { nid: server, action: String }, "nid")),
  newconf: voters,
});
const EVENT = {
  nid: server,
  state: objectOf(
    "the state",
    { term: count, vote: server, commit: count },
    "term",
    "vote",
    "commit",
  ),
  role: (word: unknown) => decodeRole(ETCD_MAPPING.findRole(String(word)) ?? word),
  log: count,
  msg: message,
  conf: listOf("the voters", voters),
};
const event = objectOf("an event", EVENT, "nid", "state", "role", "log");

/** One line, with the state of its server at that moment: before a step, or in the middle of it. */
export type EtcdEvent = NonNullable<ReturnType<typeof decodeEtcdEvent>>;
export type EtcdMessage = ReturnType<typeof message>;

/** Returns null for a line that raft did not write. @throws FormatError */
export function decodeEtcdEvent(value: unknown, line: number) {
  const logged = requireObject(value, "a line").event ?? value;
  if (!isObject(logged) || logged.nid === undefined) return null;
  const {
    nid,
    state,
    role,
    log,
    msg = null,
    conf: [incoming = [], outgoing = []] = [],
  } = event(logged);
  // The field that holds the changes depends on the version of raft.
  const { changes = [], newconf = [] } = change(
    logged.cc ?? readPath(logged, ["prop", "cc"]) ?? {},
  );
  return {
    name: String(logged.name),
    line,
    logged,
    /** The voters that the server has applied. Only a joint phase has outgoing ones. */
    incoming,
    outgoing,
    server: nid,
    term: state.term,
    // The id 0 stands for no server.
    vote: state.vote === "0" ? null : state.vote,
    commit: state.commit,
    role,
    lastIndex: log,
    message: msg,
    changes,
    /** For an ApplyConfChange: the voters from now on. */
    voters: newconf,
  };
}

/** A message in the format's names, with the number of its entries. @throws FormatError */
export function translateMessage(logged: EtcdMessage) {
  if (!Object.hasOwn(TYPES, logged.type))
    malformed(
      "event.msg.type",
      `the tracer of etcd's raft writes no ${logged.type}`,
      "Log its events unchanged",
    );
  const interpreter = new Interpreter(ETCD_MAPPING, false);
  const { entries = 0, ...own } = interpreter.readMessage(logged, "from");
  const count = own.type === "AppendEntriesRequest" ? (entries as number) : undefined;
  return { message: own as DecodedMessage, count, ignored: interpreter.ignored };
}

/** The voters after the changes of a ChangeConf. */
export function applyChanges(voters: readonly string[], changes: EtcdEvent["changes"]): string[] {
  const next = new Set(voters);
  for (const { nid, action } of changes) {
    if (action === "AddNewServer") next.add(nid);
    else next.delete(nid);
  }
  return [...next];
}
