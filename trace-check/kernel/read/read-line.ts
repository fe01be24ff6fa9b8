/** Gives a decoded line the spec's numbers for servers and indexes. */

import { need } from "../verdict.ts";
import {
  type DecodedCall,
  type DecodedState,
  type DecodedWireLine,
  isPartOfLog,
} from "./decode.ts";
import { countValues, NONE, natural, toList } from "./json.ts";
import { type PlannedChange, readPlannedChange } from "./read-chaos.ts";
import { type Entry, readEntry } from "./read-entry.ts";
import { type Message, readMessage } from "./read-message.ts";
import { indexOfApplied, type Reader } from "./reader.ts";

/** The log of a server: its entries from an index on. Nothing before that index has changed. */
export interface Log {
  readonly from: number;
  readonly entries: readonly Entry[];
}

/** A server's state at the end of a line. A value is undefined if the line leaves it out. */
export interface State {
  readonly currentTerm?: number | undefined;
  /** 0 for nobody. */
  readonly votedFor?: number | undefined;
  readonly role?: string | undefined;
  readonly log?: Log | undefined;
  readonly lastLogIndex?: number | undefined;
  readonly lastLogTerm?: number | undefined;
  readonly commitIndex?: number | undefined;
  readonly lastApplied?: number | undefined;
  /** Of the state machine, after `lastApplied`. */
  readonly stateDigest?: unknown;
  readonly snapshotIndex?: number | undefined;
  readonly snapshotTerm?: number | undefined;
  readonly votesGranted?: readonly number[] | undefined;
  readonly matchIndex?: readonly (readonly [server: number, index: number])[] | undefined;
}

/** What a state machine applied. A wire trace logs the index, and may leave out the value. */
export interface Applied {
  readonly index: number | undefined;
  readonly value: unknown;
  /** Of the state machine, after this index. */
  readonly stateDigest?: unknown;
}

/** A client's request. */
export interface Asked {
  readonly id: string;
  /** Undefined for a read. */
  readonly command: unknown;
}

/** The answer to a client. */
export interface Answered {
  readonly id: string;
  /** Undefined if the server rejects the request. */
  readonly index: number | undefined;
}

export interface Line {
  readonly server: number;
  readonly seq?: number | undefined;
  readonly isInitial: boolean;
  readonly isRestart: boolean;
  /** The term that the line has written to the disk. */
  readonly storedTerm?: number | undefined;
  readonly received: readonly Message[];
  readonly sent: readonly Message[];
  readonly state: State;
  /** Undefined if it is not logged. An empty list means that the line applied nothing. */
  readonly applied?: readonly Applied[] | undefined;
  readonly asked: readonly Asked[];
  readonly answered: readonly Answered[];
  /** In a wire trace: the change of the voters that a chaos test asks this server for. */
  readonly planned?: PlannedChange | undefined;
}

export const NO_STATE: State = {};

export function readLine(own: DecodedCall, isWire: boolean, reader: Reader): Line {
  const { state, asked, answered } = own;
  if (isWire && (state ?? asked ?? answered) !== undefined)
    need(
      countValues([state ?? [], asked ?? [], answered ?? []]) === 0,
      "a wire trace has no states and no clients",
    );
  const server = reader.server(own.server);
  const readMessages = (all: DecodedCall["sent"], end: "from" | "to") =>
    all ? toList(all).map((it) => readMessage(it, { server, end, isWire }, reader)) : NONE;
  return {
    server,
    seq: own.seq,
    isInitial: own.initial === true,
    isRestart: own.restarted === true,
    storedTerm: readStoredTerm(own as DecodedWireLine, reader),
    received: readMessages(own.received, "to"),
    sent: readMessages(own.sent, "from"),
    state: state ? readState(state, reader) : NO_STATE,
    applied: isWire
      ? readApplied(own as DecodedWireLine, reader)
      : own.applied?.map((value) => ({ index: undefined, value })),
    asked:
      asked?.map(({ id, command, read }) => {
        if (read) reader.leaveUnread("the command of a read", command);
        return { id, command: read ? undefined : command };
      }) ?? NONE,
    answered:
      answered?.map(({ id, index, refused }) => {
        if (refused) reader.leaveUnread("the index of a rejection", index);
        return { id, index: refused ? undefined : reader.progress(index) };
      }) ?? NONE,
    planned: isWire ? readPlannedChange((own as DecodedWireLine).chaos, reader) : undefined,
  };
}

/** Only the rules for disks read the rest of a write. */
function readStoredTerm({ stored }: DecodedWireLine, reader: Reader): number | undefined {
  if (!reader.readsWrites) return void reader.leaveUnread("the field stored of the line", stored);
  return stored?.findLast(({ term }) => term !== undefined)?.term;
}

function readState(own: DecodedState, reader: Reader): State {
  const { votedFor, log, matchIndex } = own;
  const snapshotIndex = reader.position(own.snapshotIndex);
  // nextIndex only determines what a leader sends next, and the spec allows any choice.
  reader.leaveUnread("nextIndex", own.nextIndex);
  const readMatch = ([name, index]: [string, number]) =>
    [reader.server(name), reader.position(index) as number] as const;
  return {
    currentTerm: own.currentTerm,
    votedFor: votedFor === null ? 0 : votedFor === undefined ? undefined : reader.server(votedFor),
    role: own.role,
    log: log && readLog(log, snapshotIndex ?? 0, reader),
    lastLogIndex: reader.position(own.lastLogIndex),
    lastLogTerm: own.lastLogTerm,
    commitIndex: reader.progress(own.commitIndex),
    lastApplied: reader.progress(own.lastApplied),
    stateDigest: own.stateDigest,
    snapshotIndex,
    snapshotTerm: own.snapshotTerm,
    votesGranted: own.votesGranted?.map((name) => reader.server(name)),
    matchIndex: matchIndex && Object.entries(matchIndex).map(readMatch),
  };
}

function readLog(
  log: NonNullable<DecodedState["log"]>,
  snapshotIndex: number,
  reader: Reader,
): Log {
  const { logFrom, hasPlaceholder } = reader.numbering;
  const isPart = isPartOfLog(log);
  const from = isPart
    ? natural(reader.omitted.read(log[0]) + logFrom, "from")
    : snapshotIndex + (hasPlaceholder ? 0 : 1);
  const entries = (isPart ? log[1] : log).map((it) => readEntry(it, reader));
  // A placeholder has the term 0, or stands at the end of the snapshot.
  if (!hasPlaceholder || from !== snapshotIndex || entries.length === 0) return { from, entries };
  need(from > 0 || entries[0]?.term === 0, "an entry has replaced the placeholder");
  reader.leaveUnread("placeholders", entries[0]?.raw);
  return { from: from + 1, entries: entries.slice(1) };
}

function readApplied({ applied }: DecodedWireLine, reader: Reader): Line["applied"] {
  if (applied === undefined) return undefined;
  return toList(applied).map(({ index, command, stateDigest }) => ({
    // A handler trace that a certificate takes for a wire trace has no index here.
    index: indexOfApplied(natural(reader.position(index), "index"), reader.numbering.uncounted),
    value: command,
    stateDigest,
  }));
}
