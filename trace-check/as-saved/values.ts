/** Values as programs in many languages write them: a name as a number, a number as a string. */

import { formsOf, type MessageName, MODULE, ROLES, type Role } from "../../src/protocol/index.ts";
import { FormFault } from "../../src/trace/error.ts";
import { MAX_INTEGER, SERVER_NAME } from "../../src/trace/format.ts";
import { asArray, told } from "../../src/trace/shape.ts";
import { canonicalJson, largeInteger } from "../reading/json.ts";
import { plain } from "./spelling.ts";

/** The messages that a trace by handler can have. */
export const MESSAGE_TYPES = [...MODULE.Raft.messages, ...MODULE.RaftSnapshots.messages];
export type MessageType = (typeof MESSAGE_TYPES)[number];

/** The fields that a message has in any of its forms. */
export function fieldsOfMessage(type: MessageName): readonly string[] {
  return ["id", "type", ...new Set(formsOf(type).flatMap((form) => Object.keys(form)))];
}

/** What programs call the messages, without case and punctuation. */
const TYPE_NAMES: Readonly<Record<string, MessageType>> = {
  requestvote: "RequestVoteRequest",
  requestvoterequest: "RequestVoteRequest",
  voterequest: "RequestVoteRequest",
  requestvoteresponse: "RequestVoteResponse",
  requestvotereply: "RequestVoteResponse",
  requestvoteresult: "RequestVoteResponse",
  voteresponse: "RequestVoteResponse",
  votereply: "RequestVoteResponse",
  appendentries: "AppendEntriesRequest",
  appendentriesrequest: "AppendEntriesRequest",
  appendrequest: "AppendEntriesRequest",
  heartbeat: "AppendEntriesRequest",
  appendentriesresponse: "AppendEntriesResponse",
  appendentriesreply: "AppendEntriesResponse",
  appendentriesresult: "AppendEntriesResponse",
  appendresponse: "AppendEntriesResponse",
  appendreply: "AppendEntriesResponse",
  heartbeatresponse: "AppendEntriesResponse",
  installsnapshot: "InstallSnapshotRequest",
  installsnapshotrequest: "InstallSnapshotRequest",
  installsnapshotresponse: "AppendEntriesResponse",
  installsnapshotreply: "AppendEntriesResponse",
};

/** The type of a message, by its name or else by its fields; null where Raft has none such. */
export function messageType(message: Readonly<Record<string, unknown>>): MessageType | null {
  if (isPreVote(message)) return null;
  const type = message.type ?? fieldNamed(message, "type");
  const name = typeof type === "string" ? plain(type) : "";
  if (Object.hasOwn(TYPE_NAMES, name)) return TYPE_NAMES[name] as MessageType;
  for (const [field, its] of TOLD_BY) if (fieldNamed(message, field) !== undefined) return its;
  if (typeof type === "string") return null;
  throw new FormFault(
    "type",
    type === undefined ? "the field is missing from a message" : `${told(type)} is not a type`,
    `Write one of ${MESSAGE_TYPES.join(", ")}`,
  );
}

/** Fields that one type of message has, without case and punctuation. */
const TOLD_BY: readonly (readonly [string, MessageType])[] = [
  ["votegranted", "RequestVoteResponse"],
  ["granted", "RequestVoteResponse"],
  ["success", "AppendEntriesResponse"],
  ["prevlogterm", "AppendEntriesRequest"],
  ["lastincludedindex", "InstallSnapshotRequest"],
  ["lastlogterm", "RequestVoteRequest"],
];

function fieldNamed(message: Readonly<Record<string, unknown>>, name: string): unknown {
  for (const key in message)
    if (key.length >= name.length && plain(key) === name) return message[key];
  return undefined;
}

/** A message that only asks or says who could win has the fields of a vote, and changes nothing. */
export function isPreVote(message: Readonly<Record<string, unknown>>): boolean {
  if (fieldNamed(message, "prevote") === true) return true;
  const type = message.type ?? fieldNamed(message, "type");
  return typeof type === "string" && /pre(request)?vote/.test(plain(type));
}

/** A server that only asks whether it could win is still what it was. */
export function isPreCandidate(value: unknown): boolean {
  return plain(String(value)).endsWith("precandidate");
}

export function roleNamed(value: unknown): Role {
  const name = plain(String(value));
  for (const role of ROLES) {
    if (name.endsWith(role.toLowerCase())) return role;
  }
  throw new FormFault("", `${told(value)} is not a role`, "Write Follower, Candidate or Leader");
}

/** A command as a string: the same for the same value, whatever order its fields were written in. */
export function commandText(value: unknown): string | null {
  if (value === null || typeof value === "string") return largeInteger(value) ?? value;
  return canonicalJson(value);
}

export function serverName(value: unknown): string {
  const name = typeof value === "number" ? String(value) : (largeInteger(value) ?? value);
  if (typeof name === "string" && SERVER_NAME.test(name)) return name;
  throw new FormFault(
    "",
    `${told(value)} is not the name of a server`,
    "Write 1 to 64 letters, digits and . _ : @ / -, beginning with a letter or digit",
  );
}

export function member(value: unknown, servers: ReadonlySet<string>): string {
  const name = typeof value === "number" ? String(value) : (largeInteger(value) ?? value);
  if (typeof name === "string" && servers.has(name)) return name;
  throw new FormFault(
    "",
    value === undefined || value === null
      ? "the field is missing"
      : `${told(value)} is not a server of the cluster`,
    `Name one of the header's servers: ${[...servers].join(", ")}`,
  );
}

/** An integer may be written as a string. */
export function numberOf(value: unknown): unknown {
  return typeof value === "string" && /^[0-9]{1,10}$/.test(value) ? Number(value) : value;
}

export function integer(value: unknown, least: number): number {
  const number = numberOf(value) as number;
  if (Number.isInteger(number) && number >= least && number <= MAX_INTEGER) return number;
  throw new FormFault(
    "",
    value === undefined ? "the field is missing" : `${told(value)} is not an integer from ${least}`,
    `Write an integer from ${least} to ${MAX_INTEGER}`,
  );
}

export function boolean(value: unknown): boolean {
  if (typeof value === "boolean") return value;
  throw new FormFault("", `${told(value)} is neither true nor false`, "Write true or false");
}

/** What a reader gives; its fault is told from the field that holds the value. */
export function within<Result>(field: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof FormFault ? error.inside(field) : error;
  }
}

/** Reads a field, unless it is absent or null. */
export function given<Value>(
  value: unknown,
  field: string,
  read: (value: unknown) => Value,
): Value | undefined {
  return value === undefined || value === null ? undefined : within(field, () => read(value));
}

/** Reads each item of the list in a field. @param what the list, for messages */
export function listOf<Item>(
  value: unknown,
  what: string,
  field: string,
  read: (item: unknown) => Item,
): Item[] {
  const list = asArray(value, what);
  const items: Item[] = [];
  try {
    for (const item of list) items.push(read(item));
  } catch (error) {
    throw error instanceof FormFault ? error.inside(`${field}[${items.length}]`) : error;
  }
  return items;
}
