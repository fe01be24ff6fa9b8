/** Reads a logged message: what it claims, and which of its fields carry that claim. */

import { reject } from "../verdict.ts";
import { type DecodedMessage, decodeSnapshotMembers, findCommit } from "./decode.ts";
import { canonical, type Fields, flag, NONE, nameOf } from "./json.ts";
import { type Entry, readEntry, readVoters, type Voters } from "./read-entry.ts";
import type { LogEnd } from "./read-log-end.ts";
import type { Reader } from "./reader.ts";

/**
 * The type of the spec's message: see SpecMessage. The last three claim nothing, so the spec has no
 * message for them.
 */
export const KINDS = [
  "Ask",
  "Vote",
  "Entries",
  "Ack",
  "Commit",
  "NegativeReply",
  "PreVote",
  "Other",
] as const;
export type Kind = (typeof KINDS)[number];

/** A number is undefined if the line leaves it out. */
export interface Message {
  readonly kind: Kind;
  /** 0 if a message that claims nothing names no server. */
  readonly from: number;
  readonly to: number;
  readonly term: number | undefined;
  readonly id?: unknown;
  /** A reply's voteGranted or success. Undefined if it has no such field. */
  readonly isPositive?: boolean | undefined;
  /** Whether a reply answers a RequestVote. */
  readonly isAboutVote?: boolean | undefined;
  /** Its lastLogIndex, prevLogIndex, matchIndex or lastIncludedIndex, and the term there. */
  readonly index?: number | undefined;
  readonly indexTerm?: number | undefined;
  readonly leaderCommit?: number | undefined;
  readonly count?: number | undefined;
  readonly entries?: readonly Entry[] | undefined;
  /** False in a part of a snapshot that is not the last. */
  readonly isDone?: boolean | undefined;
  /** The voters that a snapshot has. */
  readonly configuration?: Voters | undefined;
  /** A committed entry that any message may name. */
  readonly commit?: readonly [index: number, term: number] | undefined;
  /** In a sent pre-vote or rejection. Its index is as the line has it. */
  readonly logEnd?: LogEnd | undefined;
  /** The other fields of a message that claims nothing, as text. A copy has the same. */
  readonly rest?: string | undefined;
  /** How many of its fields are read. */
  readonly values?: number | undefined;
  /** In a trace of etcd's raft: the message as the line has it. */
  readonly raw?: unknown;
}

/** The names of the fields that a type of message has. */
interface Meaning {
  readonly kind: Kind;
  readonly flagField?: "success" | "voteGranted";
  readonly index?: `${"lastLog" | "prevLog" | "lastIncluded" | "match"}Index`;
  readonly indexTerm?: `${"lastLog" | "prevLog" | "lastIncluded"}Term`;
  /** All fields that are read. */
  readonly fields: ReadonlySet<string>;
}

const ENVELOPE = ["type", "from", "to", "id", "commit", "commitTerm"];

function meaning(kind: Kind, named: Omit<Meaning, "kind" | "fields">, ...more: string[]): Meaning {
  return { kind, ...named, fields: new Set([...ENVELOPE, ...Object.values(named), ...more]) };
}

const ACK = meaning("Ack", { flagField: "success", index: "matchIndex" }, "term");
const MEANINGS: Readonly<Record<string, Meaning>> = {
  RequestVoteRequest: meaning(
    "Ask",
    { index: "lastLogIndex", indexTerm: "lastLogTerm" },
    "term",
    "preVote",
  ),
  RequestVoteResponse: meaning("Vote", { flagField: "voteGranted" }, "term", "preVote"),
  AppendEntriesRequest: meaning(
    "Entries",
    { index: "prevLogIndex", indexTerm: "prevLogTerm" },
    "term",
    "entries",
    "leaderCommit",
  ),
  AppendEntriesResponse: ACK,
  InstallSnapshotRequest: meaning(
    "Commit",
    { index: "lastIncludedIndex", indexTerm: "lastIncludedTerm" },
    "term",
    "done",
    "configuration",
  ),
  InstallSnapshotResponse: ACK,
};
const NEGATIVE_REPLY = meaning("NegativeReply", {}, "term");
const PRE_VOTE = meaning("PreVote", {});
const OTHER = meaning("Other", {});

/** Whether the spec has no message for this kind. */
export function claimsNothing(kind: Kind): boolean {
  return kind === "NegativeReply" || kind === "PreVote" || kind === "Other";
}

export const isReply = ({ kind }: Message) =>
  kind === "Vote" || kind === "Ack" || kind === "NegativeReply";

/** Where a message is logged. */
export interface MessagePlace {
  readonly server: number;
  /** Which end of the message that server is. The line may leave it out. */
  readonly end: "from" | "to";
  /** In a wire trace, a missing number is 0, and a missing voteGranted or success is false. */
  readonly isWire: boolean;
}

/** Reads a message that a server has sent or received. */
export function readMessage(own: DecodedMessage, place: MessagePlace, reader: Reader): Message {
  const { server, end, isWire } = place;
  const { kind, flagField, index, indexTerm, fields } = meaningOf(own, isWire);
  const { rest, values } = splitFields(own, fields);
  const isClaim = !claimsNothing(kind);
  const missing = isWire ? 0 : undefined;
  const entries = kind === "Entries" ? readEntries(own, isWire, reader) : undefined;
  const commit = readCommit(own, reader);
  const message: Message = {
    kind,
    from: readEnd(own, "from", kind, place, reader),
    to: readEnd(own, "to", kind, place, reader),
    term: fields.has("term") ? own.term : readTermAsClue(own, isWire),
    id: own.id,
    isPositive: flagField && own[flagField],
    isAboutVote: own.type === "RequestVoteResponse",
    // A missing matchIndex is never 0: the request then determines what the reply acknowledges.
    index: index && reader.position(own[index] ?? (kind === "Ack" ? undefined : missing)),
    indexTerm: indexTerm && (own[indexTerm] ?? missing),
    leaderCommit: kind === "Entries" ? reader.progress(own.leaderCommit ?? missing) : undefined,
    count: entries?.length,
    entries,
    isDone: kind === "Commit" ? (own.done ?? true) : undefined,
    configuration: kind === "Commit" ? readSnapshotVoters(own.configuration, reader) : undefined,
    commit,
    rest: isClaim || (isWire && commit === undefined) ? undefined : rest && canonical(rest),
    values,
    logEnd: end === "from" ? reader.logEnds.read(own, server) : undefined,
  };

  if (isClaim) {
    if (message[end] !== server) reject(`the message names another server in ${end}`);
    leaveRestUnread(own, rest, message, reader);
  } else leaveAllUnread(own, message, reader);
  return message;
}

/** Counts the fields that are read, and gathers the others. */
function splitFields(own: DecodedMessage, read: Meaning["fields"]) {
  let rest: Fields | undefined;
  let values = 0;
  for (const key in own)
    if (read.has(key)) values++;
    else rest = { ...rest, [key]: own[key] };
  return { rest, values };
}

/** The kernel compares no such term with the spec's. It helps the search of a wire trace. */
function readTermAsClue({ term }: DecodedMessage, isWire: boolean): number | undefined {
  return isWire && typeof term === "number" ? term : undefined;
}

/** The sender or the receiver. Only a message that claims nothing may name a stranger, who is 0. */
function readEnd(
  own: DecodedMessage,
  at: MessagePlace["end"],
  kind: Kind,
  { server, end }: MessagePlace,
  reader: Reader,
): number {
  const name = own[at];
  if (name === undefined) return at === end ? server : 0;
  return claimsNothing(kind) ? (reader.servers.get(name) ?? 0) : reader.server(name);
}

/** A missing list is empty in a wire trace, and unknown in a handler trace. */
function readEntries(own: DecodedMessage, isWire: boolean, reader: Reader): Message["entries"] {
  if (own.entries === undefined && !isWire) return undefined;
  return (own.entries ?? NONE).map((it) => readEntry(it, reader));
}

/** Of a message with a claim, the fields that do not carry that claim are unread. */
function leaveRestUnread(
  own: DecodedMessage,
  rest: Fields | undefined,
  { commit }: Message,
  reader: Reader,
): void {
  for (const key in rest) reader.leaveUnread(`the field ${key} of the message`, rest[key]);
  if (commit === undefined && (own.commit !== undefined || own.commitTerm !== undefined))
    reader.leaveUnread("a commit that names no entry", [own.commit, own.commitTerm]);
}

/** A message that claims nothing is unread, except for a committed entry that it names. */
function leaveAllUnread(own: DecodedMessage, { kind, commit }: Message, reader: Reader): void {
  const what = { NegativeReply: "rejections", PreVote: "pre-votes" }[kind as string];
  const { name = own.type, ...all } = own;
  const unread = commit === undefined ? all : { ...all, commit: undefined, commitTerm: undefined };
  reader.leaveUnread(what ?? `messages of the type ${nameOf(name)}`, unread);
}

function meaningOf(own: Fields, isWire: boolean): Meaning {
  const { type } = own;
  if (type === "Other") return OTHER;
  if (type === "PreVote") return PRE_VOTE;
  const found = MEANINGS[type as string] as Meaning;
  if (found.fields.has("preVote") && flag(own.preVote, "preVote") === true) return PRE_VOTE;
  if (found.flagField === undefined) return found;
  // The paper's reply to a snapshot has no field `success`.
  const ifMissing = isWire && type !== "InstallSnapshotResponse" ? false : undefined;
  return (own[found.flagField] ?? ifMissing) === false ? NEGATIVE_REPLY : found;
}

function readSnapshotVoters(value: unknown, reader: Reader): Voters | undefined {
  const voters = readVoters(decodeSnapshotMembers(value), reader);
  if (voters === undefined) reader.leaveUnread("a configuration without a list of voters", value);
  else
    reader.leaveUnread(
      "other fields of a configuration",
      reader.findOthers("configuration", value as Fields),
    );
  return voters;
}

function readCommit(own: Fields, reader: Reader): Message["commit"] {
  const named = findCommit(own);
  const index = reader.progress(named?.commit);
  return named && index ? [index, named.commitTerm] : undefined;
}
