/**
 * A handler trace: a header, and then one line for each call of a Raft's handler. A line has what
 * came in, what was sent, and the server's state afterwards. `docs/traces.md` documents it.
 */

import type { TraceConfiguration } from "../../../src/trace/format.ts";
import type { Role } from "../../../src/trace/protocol/index.ts";
import { type DecodedHeader, HANDLER_FORMAT } from "../../kernel/read/decode-header.ts";
import { fieldsOf } from "../files/fields.ts";
import type { MessageType } from "../lenient/messages.ts";

/**
 * The most entries that a call may append without showing them. Each is a step.
 * @limit traces
 */
export const MAX_UNLOGGED_ENTRIES = 100_000;

/** Makes every field optional: a line may leave it out. */
export type Logged<Fields> = { [Name in keyof Fields]?: Fields[Name] | undefined };

/** An entry as it was logged. Values are canonical JSON. */
export type LoggedEntry = Logged<{
  term: number;
  /** Undefined if the entry has no such field. A logged null is the text "null". */
  command: string;
  /** Its other fields, by normalized name. A field `index` is among them, but is not content. */
  fields: ReadonlyMap<string, string>;
  /** The names in the line that reading has changed: by their spelling, or into `command`. */
  names: string;
  /** The types that JSON does not show: see entry-types.ts. */
  types: ReadonlyMap<string, string>;
  /** The members from here on, in an entry that changes them. */
  configuration: LoggedConfiguration;
  /** Whether only an answer has named the command. The entry may wrap it, or be a batch with it. */
  isPart: true;
}>;

/**
 * Where a line logs an entry. Two logs must show the same fields, but a message may have others.
 */
export type EntryPlace = "log" | "message";

/** What a call gave to the state machine: a command, or an entry. */
export interface AppliedValue {
  readonly json: string;
  /** The same value read as an entry, if it is an object. */
  readonly entry: LoggedEntry | undefined;
}

/** The terms and indexes that a message may have besides its own term. */
export type MessageInteger =
  | `${"lastLog" | "prevLog" | "lastIncluded"}${"Index" | "Term"}`
  | ("leaderCommit" | "matchIndex" | "commit" | "commitTerm");

/** A message, as far as it was logged. */
export interface LoggedMessage extends Logged<Record<MessageInteger, number>> {
  /** Any reply to entries, a heartbeat or a snapshot is an AppendEntriesResponse. */
  readonly type: MessageType | "PreVote";
  readonly from: string;
  readonly to: string;
  readonly term: number;
  voteGranted?: boolean | undefined;
  success?: boolean | undefined;
  /** False in a part of a snapshot that is not the last. */
  done?: boolean | undefined;
  /** The members that a snapshot has. */
  configuration?: LoggedConfiguration | undefined;
  entries?: readonly LoggedEntry[] | undefined;
  /** The logger's own name of the message. */
  id?: string | undefined;
}

/**
 * A message of an unknown type. It may carry the evidence for a read, and name a committed entry.
 */
export interface OtherMessage extends Logged<Record<"commit" | "commitTerm", number>> {
  readonly isOther: true;
  /** As the line names it. */
  readonly type: string;
  readonly from: string | undefined;
  readonly to: string | undefined;
  readonly id: string | undefined;
  /** Undefined in a pre-vote, whose term nobody should adopt. */
  readonly term: number | undefined;
}

/** A pre-vote whose fields show whether it is a request or a reply. `peer` is its other end. */
export type PreVote =
  | ({ readonly kind: "reply"; readonly peer: string; readonly isGranted: boolean } & Logged<{
      term: number;
    }>)
  | ({ readonly kind: "request"; readonly peer: string; readonly isForced: boolean } & Logged<
      Record<"term" | "lastLogIndex" | "lastLogTerm", number>
    >);

/** The log after a call: the entries from an index on. Nothing before that index changed. */
export interface LoggedLog {
  readonly from: number;
  readonly entries: readonly LoggedEntry[];
  /**
   * Whether the line has the whole log. Then `from` is not logged, and follows from the snapshot.
   */
  readonly isWhole?: boolean;
}

/** A server's state after a call, as far as it was logged. */
export type LoggedState = Logged<{
  currentTerm: number;
  /** Null if the server has not voted. Undefined if its vote is not logged. */
  votedFor: string | null;
  role: Role;
  log: LoggedLog;
  lastLogIndex: number;
  lastLogTerm: number;
  commitIndex: number;
  lastApplied: number;
  /** Of the state machine after `lastApplied`, as canonical JSON. */
  stateDigest: string;
  snapshotIndex: number;
  snapshotTerm: number;
  votesGranted: readonly string[];
  nextIndex: ReadonlyMap<string, number>;
  matchIndex: ReadonlyMap<string, number>;
}>;

/** A client's request that a call accepted. A repeated id is a retry. */
export interface Asked {
  readonly id: string;
  /** The command as canonical JSON; null for a read. */
  readonly command: string | null;
  /** Whether a read was logged with a command too. It is checked as a read. */
  readonly hasIgnoredCommand?: boolean | undefined;
  /** The client and the serial number that the command names. An equal command is then a retry. */
  readonly serial?: string | undefined;
  /** If the command is an object: the `flatNameOf` an entry that has its fields. */
  readonly flatName?: string | undefined;
}

/** A call's answer to a client. */
export interface Answered {
  readonly id: string;
  /**
   * Where the command is committed, or how much the state machine had applied when it served the
   * read. Null for a rejection: the command will never run.
   */
  readonly index: number | null;
}

/** One call of a handler, and where it is written. */
export interface Call {
  readonly file: string;
  readonly line: number;
  readonly server: string;
  /** Whether this is the first call after a restart. */
  readonly isRestart: boolean;
  /** Whether this line is the server's state before its first call. */
  readonly isInitial: boolean;
  /** Null if the call received nothing, or only `otherReceived`. */
  readonly received: LoggedMessage | null;
  readonly sent: readonly LoggedMessage[];
  readonly otherReceived?: OtherMessage | undefined;
  /** Undefined if there are none. It is never an empty list. */
  readonly otherSent?: readonly OtherMessage[] | undefined;
  /** These are among the messages above too. Their indexes are as the line has them. */
  readonly preVotes?:
    | { readonly received: PreVote | undefined; readonly sent: readonly PreVote[] }
    | undefined;
  readonly state: LoggedState;
  /** An empty list means that the call applied nothing. Undefined if that is not logged. */
  readonly applied?: readonly AppliedValue[] | undefined;
  readonly asked?: readonly Asked[] | undefined;
  readonly answered?: readonly Answered[] | undefined;
}

/**
 * The last index of the log in a line, without regard to a snapshot. Undefined if the line has
 * neither `log` nor lastLogIndex.
 */
export function loggedEnd({ log, lastLogIndex }: LoggedState): number | undefined {
  return log === undefined ? lastLogIndex : log.from + log.entries.length - 1;
}

/** The term of the last entry in a line. Undefined if the line does not show it. */
export function loggedLastTerm({ log, lastLogTerm }: LoggedState): number | undefined {
  return log?.entries.at(-1)?.term ?? lastLogTerm;
}

/** Whether a call sends a message of any type, known or not. */
export function sendsAnything({ sent, otherSent }: Call): boolean {
  return sent.length > 0 || otherSent !== undefined;
}

export interface HandlerHeader {
  readonly servers: readonly string[];
  /** Who votes until an entry changes the members. */
  readonly voters: readonly string[];
  /** The servers that store entries without their commands, if there are any. */
  readonly witnesses?: readonly string[] | undefined;
  /**
   * Whether a change of the members takes effect when it is applied, and not when it is appended.
   */
  readonly goesByApplied: boolean;
  /** How many servers commit an entry; null for a majority. */
  readonly commitQuorum: number | null;
  /** "lease" if reads rest on clocks. By default a read needs a quorum. */
  readonly reads?: "quorum" | "lease";
  /** Whether the cluster may have run before the first line. */
  readonly lateStart?: boolean;
  /** The index of a new log's first entry. Without it, the lines must show that. */
  readonly firstIndex?: 0 | 1 | undefined;
  /** Rules that may be false. They are counted, and the proof does not cover the verdict. */
  readonly allow?: readonly string[];
  /** The server whose file this is; null if the lines name it. */
  readonly server?: string | null;
  /** The name that the files of one execution share. Null if this file is the whole execution. */
  readonly execution?: string | null;
  /** The command that records the trace again. */
  readonly replay?: string | null;
}

/** Whether a first line belongs to a handler trace, even if the header is missing. */
export function isHandlerHeader(value: unknown): boolean {
  const { format, state, action } = fieldsOf(value);
  if (format === undefined) return state !== undefined && action === undefined;
  return format === HANDLER_FORMAT;
}

/** Adds the defaults to a decoded header. */
export function readHandlerHeader(value: unknown): HandlerHeader {
  const header = value as DecodedHeader;
  const { servers, voters = servers, witnesses = [] } = header;
  return {
    servers,
    voters,
    ...(witnesses.length > 0 && { witnesses }),
    ...(header.lateStart && { lateStart: true }),
    ...(header.firstIndex !== undefined && { firstIndex: header.firstIndex }),
    goesByApplied: header.goesByApplied ?? false,
    commitQuorum: header.commitQuorum ?? null,
    reads: header.reads ?? "quorum",
    allow: header.allow ?? [],
    server: header.server ?? null,
    execution: header.execution ?? null,
    replay: header.replay ?? null,
  };
}

/** The members in an entry or a snapshot. */
export interface LoggedConfiguration extends TraceConfiguration {
  /** If `voterSets` has more than two sets: those between `voters` and `newVoters`. */
  readonly middleSets?: readonly (readonly string[])[];
}
