/** Reads a line of a wire trace or of a handler trace. */

import { ROLES } from "./canonical.ts";
import type { Section } from "./header.ts";
import { countValues, type Fields, flag, isObject, list, NONE, nameOf, natural } from "./json.ts";
import { type Entry, readEntry } from "./read-entry.ts";
import { type Message, type MessagePlace, readMessage } from "./read-message.ts";
import { indexOfApplied, type Reader } from "./reader.ts";
import { need, reject } from "./verdict.ts";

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
  readonly received: readonly Message[];
  readonly sent: readonly Message[];
  readonly state: State;
  /** Undefined if it is not logged. An empty list means that the line applied nothing. */
  readonly applied?: readonly Applied[] | undefined;
  readonly asked: readonly Asked[];
  readonly answered: readonly Answered[];
}

export const NO_STATE: State = {};

export function readLine(value: Fields, section: Section, isWire: boolean, reader: Reader): Line {
  const own = reader.fields("line", value);
  const { header } = section;
  const { state = null, asked, answered } = own;
  if (
    isWire &&
    (state ?? asked ?? answered) !== undefined &&
    countValues([state ?? [], asked ?? [], answered ?? []]) > 0
  )
    reject("a wire trace has no states and no clients");
  const server = reader.server(own.server ?? header.server);
  return {
    server,
    seq: reader.term(own.seq, "seq"),
    isInitial: flag(own.initial, "initial") === true,
    isRestart: flag(own.restarted, "restarted") === true,
    received: readMessages(own.received, { server, end: "to", isWire }, reader),
    sent: readMessages(own.sent, { server, end: "from", isWire }, reader),
    state: state === null ? NO_STATE : readState(reader.fields("state", state), reader),
    applied: (own.applied ?? null) === null ? undefined : readApplied(own.applied, isWire, reader),
    asked: readEach(asked, "asked", readAsked, reader),
    answered: readEach(answered, "answered", readAnswered, reader),
  };
}

function readMessages(all: unknown, place: MessagePlace, reader: Reader): readonly Message[] {
  if (all === undefined) return NONE;
  if (isObject(all)) return [readMessage(all, place, reader)];
  return oneOrMany(all).map((it) => readMessage(it, place, reader));
}

function readEach<Item>(
  all: unknown,
  place: "asked" | "answered",
  read: (own: Fields, reader: Reader) => Item,
  reader: Reader,
): readonly Item[] {
  return all === undefined
    ? NONE
    : list(all, place).map((it) => read(reader.fields(place, it), reader));
}

function oneOrMany(value: unknown): readonly unknown[] {
  return isObject(value) ? [value] : list(value, "a field of messages or applied entries");
}

function readState(own: Fields, reader: Reader): State {
  const snapshotIndex = reader.position(own.snapshotIndex, "snapshotIndex");
  // nextIndex only determines what a leader sends next, and the spec allows any choice.
  reader.leaveUnread("nextIndex", own.nextIndex);
  const { role = null, votesGranted = null, matchIndex = null } = own;
  return {
    currentTerm: reader.term(own.currentTerm, "currentTerm"),
    votedFor: own.votedFor === undefined ? undefined : readVote(own.votedFor, reader),
    role:
      role === null
        ? undefined
        : (ROLES.find((it) => it === role) ?? reject(`${nameOf(role)} is not a role`)),
    log: own.log === undefined ? undefined : readLog(own.log, snapshotIndex ?? 0, reader),
    lastLogIndex: reader.position(own.lastLogIndex, "lastLogIndex"),
    lastLogTerm: reader.term(own.lastLogTerm, "lastLogTerm"),
    commitIndex: reader.progress(own.commitIndex, "commitIndex"),
    lastApplied: reader.progress(own.lastApplied, "lastApplied"),
    stateDigest: own.stateDigest ?? undefined,
    snapshotIndex,
    snapshotTerm: reader.term(own.snapshotTerm, "snapshotTerm"),
    votesGranted: votesGranted === null ? undefined : readVotes(votesGranted, reader),
    matchIndex: matchIndex === null ? undefined : readMatches(matchIndex, reader),
  };
}

/** Programs write "nobody" as null, "", -1, or 0 if no server has that name. */
function readVote(value: unknown, reader: Reader): number {
  const isNobody = value === null || value === "" || value === -1;
  return isNobody || (value === 0 && !reader.servers.has("0")) ? 0 : reader.server(value);
}

function readVotes(value: unknown, reader: Reader): readonly number[] {
  if (!isObject(value)) return list(value, "votesGranted").map((name) => reader.server(name));
  const granted = Object.keys(value).filter((name) => flag(value[name], "a vote") === true);
  reader.leaveUnread(
    "rejections",
    Object.values(value).filter((vote) => vote !== true),
  );
  return granted.map((name) => reader.server(name));
}

function readMatches(value: unknown, reader: Reader): State["matchIndex"] {
  need(isObject(value), "matchIndex is not an object");
  const indexOf = (name: string) => reader.position(value[name], "matchIndex") ?? 0;
  return Object.keys(value).map((name) => [reader.server(name), indexOf(name)]);
}

/** Reads `[from, entries]`, or all entries after the snapshot. */
function readLog(value: unknown, snapshotIndex: number, reader: Reader): Log {
  const { logFrom, hasPlaceholder } = reader.numbering;
  const items = list(value, "the log");
  const [first, second] = items;
  const isPart = typeof first === "number" && items.length === 2;
  const from = isPart ? natural(first + logFrom, "from") : snapshotIndex + (hasPlaceholder ? 0 : 1);
  const entries = (isPart ? list(second, "the log") : items).map((it) => readEntry(it, reader));
  // A placeholder has the term 0, or stands at the end of the snapshot.
  if (!hasPlaceholder || from !== snapshotIndex || entries.length === 0) return { from, entries };
  need(from > 0 || entries[0]?.term === 0, "an entry has replaced the placeholder");
  reader.leaveUnread("placeholders", entries[0]?.raw);
  return { from: from + 1, entries: entries.slice(1) };
}

function readApplied(all: unknown, isWire: boolean, reader: Reader): readonly Applied[] {
  if (!isWire) return list(all, "applied").map((value) => ({ index: undefined, value }));
  return oneOrMany(all).map((each) => {
    const { index, command, stateDigest } = reader.fields("applied", each);
    const number = reader.position(index, "index") ?? reject("no index is applied");
    return {
      index: indexOfApplied(number, reader.numbering.uncounted),
      value: command,
      stateDigest: stateDigest ?? undefined,
    };
  });
}

function readAsked({ id, command, read }: Fields, reader: Reader): Asked {
  const isRead = flag(read, "read") === true;
  need(isRead || command !== undefined, "a request is neither a command nor a read");
  if (isRead) reader.leaveUnread("the command of a read", command);
  return { id: nameOf(id), command: isRead ? undefined : command };
}

function readAnswered({ id, index, refused }: Fields, reader: Reader): Answered {
  if (flag(refused, "refused") !== true)
    return {
      id: nameOf(id),
      index: reader.progress(index, "index") ?? reject("an answer has no index"),
    };
  reader.leaveUnread("the index of a rejection", index);
  return { id: nameOf(id), index: undefined };
}
