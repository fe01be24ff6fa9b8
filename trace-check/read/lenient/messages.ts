/** The types of messages, as programs name them. */

import { FormatError } from "../../../src/trace/error.ts";
import { formsOf, type MessageName, MODULE } from "../../../src/trace/protocol/index.ts";
import { describeValue } from "../../../src/trace/shape.ts";
import { fieldNamed, normalizeName } from "./spelling.ts";

/** SafeRaft checks a handler trace, and has no step for a type that an edit adds to Raft. */
const OF_SAFE_RAFT = /^((RequestVote|AppendEntries)(Request|Response)|InstallSnapshotRequest)$/;

/** The messages that a handler trace can have. */
export const MESSAGE_TYPES = [...MODULE.Raft.messages, ...MODULE.RaftSnapshots.messages].filter(
  (type) => OF_SAFE_RAFT.test(type),
);
/** The type of a message in a handler trace. */
export type MessageType = (typeof MESSAGE_TYPES)[number];

/** The names of all fields that any form of this message has, separated by spaces. */
export function fieldsOfMessage(type: MessageName): string {
  return ["id", "type", ...formsOf(type).flatMap(Object.keys)].join(" ");
}

/** What programs call each type of message. Case and punctuation do not count. */
export const MESSAGE_NAMES: Readonly<Record<MessageType, readonly string[]>> = {
  RequestVoteRequest: ["RequestVote", "VoteRequest"],
  RequestVoteResponse: ["RequestVoteReply", "RequestVoteResult", "VoteResponse", "VoteReply"],
  AppendEntriesRequest: ["AppendEntries", "AppendRequest", "Heartbeat"],
  AppendEntriesResponse: [
    "AppendEntriesReply",
    "AppendEntriesResult",
    "AppendResponse",
    "AppendReply",
    "HeartbeatResponse",
    "InstallSnapshotResponse",
    "InstallSnapshotReply",
  ],
  InstallSnapshotRequest: ["InstallSnapshot"],
};
const TYPES = new Map(
  MESSAGE_TYPES.flatMap((type) =>
    [type, ...MESSAGE_NAMES[type]].map((name) => [normalizeName(name), type]),
  ),
);

/** Fields that show the type of a message whose name is not known. */
export const TYPE_BY_FIELD: Readonly<Record<string, MessageType>> = {
  voteGranted: "RequestVoteResponse",
  granted: "RequestVoteResponse",
  success: "AppendEntriesResponse",
  prevLogTerm: "AppendEntriesRequest",
  lastIncludedIndex: "InstallSnapshotRequest",
  lastLogTerm: "RequestVoteRequest",
};

/**
 * Replies to reads, transfers and clients have `success` too. So a named message with that field
 * acknowledges entries only if its name is made of these words, with at least one subject.
 */
export const ACKNOWLEDGEMENT_WORDS = {
  subjects: "Append App AE Entries Entry Log Logs Replicate Replication Heartbeat Snapshot Snap",
  others:
    "Response Resp Res Rsp Reply Result Results Answer Ack OK Success Failure Install Raft RPC Msg Message",
} as const;

const alternatives = (words: string) => `(${words.toLowerCase().replaceAll(" ", "|")})`;
const SUBJECT = alternatives(ACKNOWLEDGEMENT_WORDS.subjects);
const OTHER = alternatives(ACKNOWLEDGEMENT_WORDS.others);
const ACKNOWLEDGEMENT = new RegExp(`^${OTHER}{0,3}${SUBJECT}{1,3}${OTHER}{0,3}$`);

/** The type that a name stands for; undefined if the name is not known. */
export function typeNamed(name: unknown): MessageType | undefined {
  if (typeof name !== "string") return undefined;
  const normal = normalizeName(name);
  // The classes that protobuf generates often end in Proto.
  return (
    TYPES.get(normal) ??
    (normal.endsWith("proto") ? TYPES.get(normal.slice(0, -"proto".length)) : undefined)
  );
}

/** The value of a message's field `type`, in any spelling. */
function nameOfType(message: Readonly<Record<string, unknown>>): unknown {
  return message.type ?? fieldNamed(message, "type");
}

/** The type of a message, by its name or else by its fields. Null if Raft has no such message. */
export function messageType(message: Readonly<Record<string, unknown>>): MessageType | null {
  if (isPreVote(message)) return null;
  const name = nameOfType(message);
  const found = typeNamed(name) ?? typeByFields(message, name);
  if (found !== null || typeof name === "string") return found;
  const problem =
    name === undefined
      ? "the field is missing from a message"
      : `${describeValue(name)} is not a type`;
  throw new FormatError("type", problem, `Write one of ${MESSAGE_TYPES.join(", ")}`);
}

/**
 * The type that the first typical field of a message shows. Null if it has none, or is a reply
 * about something else.
 */
function typeByFields(message: Readonly<Record<string, unknown>>, name: unknown) {
  // The order of the table decides. Replies come first, since one may repeat fields of a request.
  for (const field in TYPE_BY_FIELD) {
    if (fieldNamed(message, normalizeName(field)) === undefined) continue;
    const isOtherReply =
      field === "success" &&
      typeof name === "string" &&
      !ACKNOWLEDGEMENT.test(withoutPackage(name));
    return isOtherReply ? null : (TYPE_BY_FIELD[field] ?? null);
  }
  return null;
}

/** A name without its package, such as `raftpb.` or `Message::`. */
function withoutPackage(name: string): string {
  return normalizeName(name.slice(Math.max(name.lastIndexOf("."), name.lastIndexOf(":")) + 1));
}

/**
 * Whether this is a pre-vote or the reply to one. It has the fields of a vote, but changes no
 * state.
 */
function isPreVote(message: Readonly<Record<string, unknown>>): boolean {
  if (fieldNamed(message, "prevote") === true) return true;
  const type = nameOfType(message);
  return typeof type === "string" && /pre(request)?vote/.test(normalizeName(type));
}
