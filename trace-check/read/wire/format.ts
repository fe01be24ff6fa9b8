/**
 * A wire trace: a header, and then one line for each message that a server sends or receives.
 * `docs/traces.md` documents it.
 */

import { type DecodedHeader, WIRE_FORMAT } from "../../kernel/read/decode-header.ts";
import type { Store } from "../../kernel/read/decode-stored.ts";
import type { LogEnd } from "../../kernel/read/read-log-end.ts";
import type { FileLocation } from "../files/traces.ts";
import {
  type AppliedValue,
  type HandlerHeader,
  type LoggedMessage,
  type OtherMessage,
  readHandlerHeader,
} from "../handlers/call.ts";
import type { Observation } from "./observed.ts";
import type { DiskChange } from "./stored.ts";

/** Below every index. A program may give its first entry the index 0. */
export const NO_INDEX = -1;

export interface WireHeader extends HandlerHeader {
  /** The index of the last entry that all servers begin with; null if the header names none. */
  readonly startIndex: number | null;
  /** Whether a leader may have changed the voters, even if no message has a configuration. */
  readonly votersChange: boolean;
  /** The kinds of writes that the lines `stored` log. Undefined if those lines mean nothing. */
  readonly stores?: readonly Store[] | undefined;
  /** Whether the lines are calls of handlers that show no state. */
  readonly isByHandler: boolean;
}

/** The number of an event in the order of reading. It orders only the events of one server. */
export type At = number;

export interface EventPlace extends FileLocation {
  readonly at: At;
  readonly server: string;
}

export interface MessageEvent extends EventPlace {
  readonly kind: "sent" | "received";
  readonly message: LoggedMessage;
  /** Only in a sent rejection. */
  readonly logEnd?: LogEnd | undefined;
}

/** A pre-vote, or a message that Raft does not have. It promises nothing. */
export interface OtherEvent extends EventPlace {
  readonly kind: "other";
  readonly isSent: boolean;
  readonly message: OtherMessage;
  /** Whether it has more than its type, its term and its two ends. */
  readonly hasContent: boolean;
  /** Only in a sent pre-vote. */
  readonly logEnd?: LogEnd | undefined;
}

export interface AppliedEvent extends EventPlace {
  readonly kind: "applied";
  /** In the log. */
  readonly index: number;
  /** As the line has it. It is lower if the program does not count empty entries. */
  readonly number: number;
  readonly command: AppliedValue | undefined;
  /** Of the state machine after this index, as canonical JSON. */
  readonly stateDigest: string | undefined;
}

/** One atomic write that has become durable. */
export interface StoredEvent extends EventPlace {
  readonly kind: "stored";
  readonly changes: readonly DiskChange[];
}

export interface RestartEvent extends EventPlace {
  readonly kind: "restarted";
  /** False only if `seq` goes on. A killed process may not have logged its last write. */
  readonly isNewProcess?: boolean;
}

/** What a chaos test has seen of the service. It is no step of a server. */
export interface ObservedEvent extends EventPlace {
  readonly kind: "observed";
  readonly observation: Observation;
}

/** Lines of a server that `seq` shows to be lost. Its place is that of the next event. */
export interface Gap extends EventPlace {
  readonly count: number;
  /** Whether the server has no line before it. */
  readonly isFirst: boolean;
}

/** One thing that a server logs. */
export type ServerEvent = MessageEvent | OtherEvent | AppliedEvent | StoredEvent | RestartEvent;

/** One thing that a line logs. */
export type WireEvent = ServerEvent | ObservedEvent;

/** Whether a first line belongs to a wire trace. */
export function isWireHeader(value: unknown): boolean {
  return (value as { format?: unknown } | null | undefined)?.format === WIRE_FORMAT;
}

/** Adds the defaults to the decoded header of a wire trace, or of a handler trace. */
export function readWireHeader(value: unknown): WireHeader {
  const isByHandler = !isWireHeader(value);
  const header = value as DecodedHeader;
  const { startIndex = null } = isByHandler && !header.lateStart ? {} : header;
  const { votersChange = false } = header;
  const stores = isByHandler ? undefined : header.stores;
  return { ...readHandlerHeader(value), startIndex, votersChange, stores, isByHandler };
}
