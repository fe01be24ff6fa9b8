import type { Index, ServerId } from "../../core/index.ts";
import { type ByteReader, type ByteWriter, DecodeError } from "./bytes.ts";
import { FRAME } from "./frame.ts";

/** The kinds of client requests. A number is never reused for another meaning. */
const REQUEST_KINDS = {
  propose: 1,
  read: 2,
  status: 3,
  backup: 4,
  members: 5,
  handover: 6,
} as const;

export type RequestKind = keyof typeof REQUEST_KINDS;

/** A client's request. Answers name it by its number, since they may come in another order. */
export interface Request {
  readonly number: number;
  readonly kind: RequestKind;
  /**
   * Depends on the kind: the command; the query; the part of a backup; a step of a membership
   * change as JSON, or empty to read the members; the next leader, or empty for any. For the status
   * it is empty, WITH_ADDRESSES or WITH_PIECES.
   */
  readonly text: string;
}

/** Asks for the addresses of all members beside the status: `{"addresses":{"s1":"HOST:PORT"}}`. */
export const WITH_ADDRESSES = "addresses";

/** Asks for `cursorPieces` beside the status. That count shows that a backup makes progress. */
export const WITH_PIECES = "pieces";

/** Asks a leader before a backup for an index that includes every acknowledged write. */
export const LATEST = "latest";

/** The answer to a request for a part before any backup began. */
export const NO_BACKUP_BEGUN = "no backup has begun";

/** The longest frame that clients accept: the longest answer and its envelope. */
export const MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

/** The reasons given for an answer longer than MAX_RESPONSE_BYTES, which no client accepts. */
export const ANSWERS_TOO_LONG = {
  read: "the answer is too long to be sent",
  propose: "the command was executed, and its answer is too long to be sent",
} as const;

/** The reason to reject a command that would be taken for an entry with the members. */
export const RESERVED_FOR_MEMBERS =
  'a command must not begin with "§members ", which marks a change of the members';

/** The beginning of the reason to reject a write for which the store has no room. It is final. */
export const STORE_IS_FULL = "the state machine's store is full";

/** The reason to reject a request after a stop has begun. */
export const STOPPING = "the server is stopping";

/** Why a leader rejects the commands of sessions. Its beginning makes it final for all clients. */
export const NO_SESSIONS =
  "the state machine's object is not a SessionMachine: wrap it in one on all servers. If it hides one, name that in its snapshotWrappers";

/** The advice after a backup was interrupted. A server that has ended an idle one gives it too. */
export const BEGIN_AGAIN = "begin the backup again";

/** The text of the request that begins a backup. */
export const BEGIN_BACKUP = "";

/**
 * The beginnings of the reasons after which a client does not retry. Released clients compare these
 * texts too, so a server must keep them. Any other reason with such a beginning is final as well.
 */
const FINAL = [
  ...Object.values(ANSWERS_TOO_LONG),
  // From `commandTooLong`.
  "the command is longer than",
  // From a failed query (`answerOf` in host/machine-calls.ts), and from KEY_TOO_LONG.
  "the state machine's",
  NO_BACKUP_BEGUN,
  RESERVED_FOR_MEMBERS,
];

/** The reasons that a client treats in their own way. "final" is any other that no retry can cure. */
export type RejectionCode = "stopping" | "storeIsFull" | "noSessions" | "idleBackup" | "final";

/** The wire has only the reason, because released servers send no more. Only this function reads it. */
export function decodeRejection(reason: string): RejectionCode | undefined {
  if (reason === STOPPING) return "stopping";
  if (reason === NO_SESSIONS) return "noSessions";
  if (reason.startsWith(STORE_IS_FULL)) return "storeIsFull";
  if (FINAL.some((beginning) => reason.startsWith(beginning))) return "final";
  return reason.endsWith(BEGIN_AGAIN) ? "idleBackup" : undefined;
}

/** Whether a retry, at this server or another, cannot help. */
export function isFinal(code: RejectionCode | undefined): boolean {
  return code === "final" || code === "noSessions" || code === "storeIsFull";
}

/** What a server answers to a request. */
export type ResponseOutcome =
  /** The state machine's answer, or the status as JSON. */
  | { readonly status: "executed"; readonly index: Index; readonly answer: string }
  /** Not accepted. `address` is where clients reach the leader, if this server knows it. */
  | {
      readonly status: "notLeader";
      readonly leader: ServerId | null;
      readonly address: string | null;
    }
  /** Not accepted, and never executed. */
  | { readonly status: "refused"; readonly reason: string; readonly code?: RejectionCode }
  /** Accepted, but the server does not know whether it will be executed. */
  | { readonly status: "unknown"; readonly reason: string; readonly code?: RejectionCode };

const OUTCOMES = { executed: 1, notLeader: 2, refused: 3, unknown: 4 } as const satisfies {
  readonly [Status in ResponseOutcome["status"]]: number;
};

export interface Response {
  /** The request that is answered. */
  readonly number: number;
  readonly outcome: ResponseOutcome;
}

export function writeRequest(writer: ByteWriter, { number, kind, text }: Request): void {
  writer.byte(FRAME.request);
  writer.integer(number);
  writer.byte(REQUEST_KINDS[kind]);
  writer.text(text);
}

/** Reads the rest of a frame after its kind byte. Throws a DecodeError. */
export function readRequest(reader: ByteReader): Request {
  const number = reader.integer();
  const kind = kindOf(reader.byte());
  const text = reader.text();
  reader.end();
  return { number, kind, text };
}

const KINDS = new Map(
  Object.entries(REQUEST_KINDS).map(([kind, byte]) => [byte as number, kind as RequestKind]),
);

function kindOf(byte: number): RequestKind {
  const kind = KINDS.get(byte);
  if (kind === undefined) throw new DecodeError(`there is no request of kind ${byte}`);
  return kind;
}

export function writeResponse(writer: ByteWriter, { number, outcome }: Response): void {
  writer.byte(FRAME.response);
  writer.integer(number);
  writer.byte(OUTCOMES[outcome.status]);
  switch (outcome.status) {
    case "executed":
      writer.integer(outcome.index);
      writer.text(outcome.answer);
      return;
    case "notLeader":
      writer.text(outcome.leader ?? "");
      writer.text(outcome.address ?? "");
      return;
    case "refused":
    case "unknown":
      writer.text(outcome.reason);
      return;
  }
}

/** Reads the rest of a frame after its kind byte. Throws a DecodeError. */
export function readResponse(reader: ByteReader): Response {
  const number = reader.integer();
  const outcome = readOutcome(reader);
  reader.end();
  return { number, outcome };
}

function readOutcome(reader: ByteReader): ResponseOutcome {
  const byte = reader.byte();
  switch (byte) {
    case OUTCOMES.executed:
      return { status: "executed", index: reader.integer(), answer: reader.text() };
    case OUTCOMES.notLeader:
      return {
        status: "notLeader",
        leader: reader.text() || null,
        address: reader.text() || null,
      };
    case OUTCOMES.refused:
      return { status: "refused", ...readReason(reader) };
    case OUTCOMES.unknown:
      return { status: "unknown", ...readReason(reader) };
    default:
      throw new DecodeError(`there is no outcome ${byte}`);
  }
}

function readReason(reader: ByteReader): { reason: string; code?: RejectionCode } {
  const reason = reader.text();
  const code = decodeRejection(reason);
  return code === undefined ? { reason } : { reason, code };
}
