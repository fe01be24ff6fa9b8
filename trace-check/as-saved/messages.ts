/** The types of messages, as programs name them. */
import { formsOf, type MessageName, MODULE } from "../../src/protocol/index.ts";
import { FormFault } from "../../src/trace/error.ts";
import { told } from "../../src/trace/shape.ts";
import { fieldNamed, plain } from "./spelling.ts";

/** The messages that a trace by handler can have. */
export const MESSAGE_TYPES = [...MODULE.Raft.messages, ...MODULE.RaftSnapshots.messages];
export type MessageType = (typeof MESSAGE_TYPES)[number];

/** The fields that a message has in any of its forms. */
export function fieldsOfMessage(type: MessageName): string {
  return ["id", "type", ...formsOf(type).flatMap(Object.keys)].join(" ");
}

/** What programs call each type of message, and the fields that only that type has. */
const SIGNS: readonly (readonly [MessageType, name: RegExp, ...fields: string[]])[] = [
  ["RequestVoteResponse", /^(request)?vote(response|reply|result)$/, "votegranted", "granted"],
  [
    "AppendEntriesResponse",
    /^(append(entries)?|heartbeat|installsnapshot)(response|reply|result)$/,
    "success",
  ],
  ["AppendEntriesRequest", /^(appendentries|append(entries)?request|heartbeat)$/, "prevlogterm"],
  ["InstallSnapshotRequest", /^installsnapshot(request)?$/, "lastincludedindex"],
  ["RequestVoteRequest", /^(requestvote|(request)?voterequest)$/, "lastlogterm"],
];

/** The type of a message, by its name or else by its fields; null where Raft has none such. */
export function messageType(message: Readonly<Record<string, unknown>>): MessageType | null {
  if (isPreVote(message)) return null;
  const type = message.type ?? fieldNamed(message, "type");
  const has = (field: string) => fieldNamed(message, field) !== undefined;
  const [found = null] =
    SIGNS.find(([, name]) => typeof type === "string" && name.test(plain(type))) ??
    SIGNS.find(([, , ...fields]) => fields.some(has)) ??
    [];
  if (found !== null || typeof type === "string") return found;
  const problem =
    type === undefined ? "the field is missing from a message" : `${told(type)} is not a type`;
  throw new FormFault("type", problem, `Write one of ${MESSAGE_TYPES.join(", ")}`);
}

/** A message that only asks or says who could win has the fields of a vote, and changes nothing. */
export function isPreVote(message: Readonly<Record<string, unknown>>): boolean {
  if (fieldNamed(message, "prevote") === true) return true;
  const type = message.type ?? fieldNamed(message, "type");
  return typeof type === "string" && /pre(request)?vote/.test(plain(type));
}
