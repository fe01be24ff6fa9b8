import { FormatError } from "../../../src/trace/error.ts";
import { asArray, asObject, boolean } from "../../../src/trace/shape.ts";
import { fieldsOf } from "../files/fields.ts";
import { canonicalJson } from "../files/json.ts";
import { inField, integer, listOf, member, readOptional, readRole } from "../lenient/values.ts";
import type {
  Answered,
  Asked,
  Call,
  HandlerHeader,
  LoggedLog,
  LoggedMessage,
  LoggedState,
  OtherMessage,
} from "./call.ts";
import type { AnyMessage } from "./channel.ts";
import type { Indexing } from "./indexing.ts";
import { readAnswered, readAsked } from "./read-clients.ts";
import { readApplied, readEntries } from "./read-entry.ts";
import { MessageReader, readOther } from "./read-message.ts";

/** Reads the canonical lines of one file. */
export class CallReader {
  readonly #file: string;
  readonly #header: HandlerHeader;
  readonly #servers: ReadonlySet<string>;
  readonly #indexing: Indexing;
  readonly #parts: MessageReader;

  /** @param indexing shared by the files of an execution */
  constructor(file: string, header: HandlerHeader, indexing: Indexing) {
    this.#file = file;
    this.#header = header;
    this.#servers = new Set(header.servers);
    this.#indexing = indexing;
    this.#parts = new MessageReader(file, header, (name) => indexing.sawMinusOne(name));
  }

  /** Notices about fields and messages that the check has ignored so far. */
  get notices(): readonly string[] {
    return this.#parts.notices;
  }

  /**
   * Decodes one line. `Call` says what each field is if the line leaves it out.
   *
   * @throws FormatError
   */
  read(value: unknown, line: number): Call {
    const fields = asObject(value, "a call");
    const server = this.#parts.server(fields.server ?? this.#header.server, "server");
    const sent: LoggedMessage[] = [];
    let otherSent: OtherMessage[] | undefined;
    for (const message of this.#sent(fields.sent, server)) {
      if (!("isOther" in message)) sent.push(message);
      else if (otherSent === undefined) otherSent = [message];
      else otherSent.push(message);
    }
    const received = readOptional(fields.received, "received", (it) =>
      this.#message(it, server, "to"),
    );
    const isOther = received !== undefined && "isOther" in received;
    const call: Call = {
      file: this.#file,
      line,
      server,
      isRestart: readOptional(fields.restarted, "restarted", boolean) === true,
      isInitial: readOptional(fields.initial, "initial", boolean) === true,
      received: isOther ? null : (received ?? null),
      sent,
      otherReceived: isOther ? received : undefined,
      otherSent,
      state: inField("state", () => this.#state(fields.state ?? {})),
      applied: readOptional(fields.applied, "applied", readApplied),
      asked: readOptional(fields.asked, "asked", (all) => this.#asked(all)),
      answered: readOptional(fields.answered, "answered", (all) => this.#answered(all)),
    };
    if (call.isInitial && (call.asked?.length || call.answered?.length)) {
      const problem = "an initial state has no requests or answers of clients";
      throw new FormatError("initial", problem, "Log them in a call");
    }
    if (call.isInitial && call.applied?.length) this.#parts.ignore("applied in an initial state");
    this.#indexing.saw(call);
    return call;
  }

  #sent(value: unknown, server: string): readonly AnyMessage[] {
    const readAll = (all: unknown) =>
      listOf(all, "the messages sent", (each) => this.#message(each, server, "from"));
    return readOptional(value, "sent", readAll) ?? [];
  }

  /** A message that says nothing about votes or logs becomes an OtherMessage. */
  #message(value: unknown, server: string, end: "from" | "to"): AnyMessage {
    return this.#parts.message(value, server, end) ?? readOther(fieldsOf(value));
  }

  #asked(all: unknown): readonly Asked[] {
    return listOf(all, "the requests", (each) => readAsked(asObject(each, "a client's request")));
  }

  /** The index of an answer is numbered like lastApplied, so it may be -1. */
  #answered(all: unknown): readonly Answered[] {
    const readIndex = (index: unknown) => this.#parts.integer(index, "index");
    return listOf(all, "the answers", (each) =>
      readAnswered(asObject(each, "an answer to a client"), readIndex),
    );
  }

  /**
   * Reads the state. For votedFor and log, null is a value: no vote, and an empty log. Any other
   * null is a missing field.
   */
  #state(value: unknown): LoggedState {
    const fields = asObject(value, "the state");
    const { votedFor, log } = fields;
    const snapshotIndex = this.#parts.integer(fields.snapshotIndex, "snapshotIndex");
    return {
      currentTerm: this.#parts.integer(fields.currentTerm, "currentTerm"),
      votedFor:
        votedFor === undefined ? undefined : inField("votedFor", () => this.#vote(votedFor)),
      role: readOptional(fields.role, "role", readRole),
      log: log === undefined ? undefined : inField("log", () => readLog(log, snapshotIndex ?? 0)),
      lastLogIndex: this.#parts.integer(fields.lastLogIndex, "lastLogIndex"),
      lastLogTerm: this.#parts.integer(fields.lastLogTerm, "lastLogTerm"),
      commitIndex: this.#parts.integer(fields.commitIndex, "commitIndex"),
      lastApplied: this.#parts.integer(fields.lastApplied, "lastApplied"),
      stateDigest: readOptional(fields.stateDigest, "stateDigest", canonicalJson),
      snapshotIndex,
      snapshotTerm: this.#parts.integer(fields.snapshotTerm, "snapshotTerm"),
      votesGranted: readOptional(fields.votesGranted, "votesGranted", (votes) =>
        this.#votes(votes),
      ),
      nextIndex: readOptional(fields.nextIndex, "nextIndex", (indexes) => this.#byPeer(indexes)),
      matchIndex: readOptional(fields.matchIndex, "matchIndex", (indexes) => this.#byPeer(indexes)),
    };
  }

  /** Null for no vote. Programs write that as null, "", -1, or 0 if no server has that name. */
  #vote(value: unknown): string | null {
    if (value === null || value === "" || value === -1) return null;
    return value === 0 && !this.#servers.has("0") ? null : member(value, this.#servers);
  }

  /** Reads a list of names, or an object with `true` for each server that has voted. */
  #votes(value: unknown): readonly string[] {
    const granted = () =>
      Object.entries(asObject(value, "votesGranted")).filter(([, is]) => is === true);
    const votes = Array.isArray(value) ? value : granted().map(([name]) => name);
    return votes.map((name) => this.#parts.server(name));
  }

  /** Reads nextIndex or matchIndex. A null counts as 0. */
  #byPeer(value: unknown): ReadonlyMap<string, number> {
    const object = asObject(value, "the indexes by peer");
    const indexes = new Map<string, number>();
    for (const peer in object)
      indexes.set(this.#parts.server(peer), this.#parts.integer(object[peer], peer) ?? 0);
    return indexes;
  }
}

/** Reads a whole log, or `[from, entries]`, which replaces the log from that index on. */
function readLog(value: unknown, snapshotIndex: number): LoggedLog {
  const list = asArray(value ?? [], "the log");
  if (list.length !== 2 || typeof list[0] !== "number")
    return { from: snapshotIndex + 1, entries: readEntries(list), isWhole: true };
  return {
    from: integer(list[0], ""),
    entries: inField("[1]", () => readEntries(list[1])),
    isWhole: false,
  };
}
