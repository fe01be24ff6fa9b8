/**
 * A trace by handler: a header, and then one line for each call of a handler of a Raft, with what
 * came in, what was sent, and the server's state afterwards. `docs/your-own-raft.md` documents it.
 */
import { FormFault } from "../../src/trace/error.ts";
import type { TraceChanges, TraceConfiguration, TraceHeader } from "../../src/trace/format.ts";
import { callsWithoutHeader } from "../../src/trace/header.ts";
import { asArray, asObject, told } from "../../src/trace/shape.ts";
import { type MessageType, member, serverName, within } from "../as-saved/values.ts";

export const HANDLER_FORMAT = "lockstep-raft-handlers";
export const HANDLER_VERSION = 1;

/** An entry as it was logged; without a command where only its term is known. */
export interface LoggedEntry {
  readonly term: number;
  /** Null in a leader's empty entry. */
  readonly command?: string | null;
  /** Who takes part from here on, in an entry that changes the members. */
  readonly configuration?: TraceConfiguration;
}

/** The terms and indexes that a message may have beside its own term. */
export const MESSAGE_INTEGERS = [
  "lastLogIndex",
  "lastLogTerm",
  "prevLogIndex",
  "prevLogTerm",
  "leaderCommit",
  "matchIndex",
  "lastIncludedIndex",
  "lastIncludedTerm",
] as const;

/** A message, as far as it was logged. */
export interface LoggedMessage
  extends Readonly<Partial<Record<(typeof MESSAGE_INTEGERS)[number], number>>> {
  readonly type: MessageType;
  readonly from: string;
  readonly to: string;
  readonly term: number;
  readonly voteGranted?: boolean;
  readonly success?: boolean;
  readonly entries?: readonly LoggedEntry[];
  /** The logger's own name of the message, if it has one. */
  readonly id?: string;
}

/** The log after a call: the entries from an index on; what is before that index did not change. */
export interface LoggedLog {
  readonly from: number;
  readonly entries: readonly LoggedEntry[];
}

/** A server's state after a call, as far as it was logged. */
export interface LoggedState extends Omit<TraceChanges, "log"> {
  readonly log?: LoggedLog;
  readonly lastLogIndex?: number;
  readonly lastLogTerm?: number;
  /** The term of the last entry that the snapshot includes: of an initial state. */
  readonly snapshotTerm?: number;
}

/** One call of a handler. */
export interface Call {
  readonly server: string;
  /** Whether this is the first call after a restart. */
  readonly isRestart: boolean;
  /** Whether this is no call, but what the server had before its first. */
  readonly isInitial: boolean;
  readonly received: LoggedMessage | null;
  readonly sent: readonly LoggedMessage[];
  readonly state: LoggedState;
  /** What the call gave to the state machine, as far as it was logged. */
  readonly applied?: readonly LoggedEntry[];
}

/** A call in which nothing came in, went out or was logged. */
export function emptyCall(server: string): Call {
  return { server, isRestart: false, isInitial: false, received: null, sent: [], state: {} };
}

export interface HandlerHeader extends Pick<TraceHeader, "voters" | "goesByApplied"> {
  readonly servers: readonly string[];
  /** The server whose file this is; null where one file has the calls of all. */
  readonly server: string | null;
  /** What joins the files of one execution; null where this file is alone. */
  readonly execution: string | null;
}

/** Reads the first line. Throws a FormFault. */
export function readHandlerHeader(value: unknown): HandlerHeader {
  const header = asObject(value, "the header");
  if (header.format === undefined) throw callsWithoutHeader();
  if (Number(header.version) !== HANDLER_VERSION) {
    throw new FormFault(
      "version",
      `version ${told(header.version)} is not known, this reads version ${HANDLER_VERSION}`,
      `Write "version":${HANDLER_VERSION}`,
    );
  }
  const servers = asArray(header.servers, "the servers").map((name, place) =>
    within(`servers[${place}]`, () => serverName(name)),
  );
  if (servers.length === 0) throw new FormFault("servers", "the list is empty", "List all servers");
  if (new Set(servers).size < servers.length) {
    throw new FormFault("servers", "a server is listed twice", "List each once");
  }
  const known = new Set(servers);
  return {
    servers,
    server:
      header.server === undefined ? null : within("server", () => member(header.server, known)),
    execution: header.execution === undefined ? null : String(header.execution),
  };
}
