/** Reads the lines of a trace by handler, in any spelling of their fields. */
import { withArticle } from "../../src/support/counted.ts";
import { FormatError } from "../../src/trace/error.ts";
import { MAX_INTEGER } from "../../src/trace/format.ts";
import { asArray, asObject, boolean, describeValue } from "../../src/trace/shape.ts";
import {
  fieldsOfMessage,
  isPreVote,
  MESSAGE_TYPES,
  messageType,
  nameOfType,
  typeNamed,
} from "../lenient-decoding/messages.ts";
import { fieldNamed, normalizeName, Spelling } from "../lenient-decoding/spelling.ts";
import {
  inField,
  integer,
  listOf,
  member,
  readOptional,
  roleOfCall,
  serverName,
} from "../lenient-decoding/values.ts";
import { canonicalJson, largeInteger } from "../reading/json.ts";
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
import type { Indexing } from "./indexing.ts";
import { ANSWERED, ASKED, readAnswered, readAsked } from "./read-clients.ts";
import { readApplied, readEntries } from "./read-entry.ts";

type Fields = Readonly<Record<string, unknown>>;

const CALL = new Spelling(
  "a call",
  "server initial restarted received sent state applied asked answered",
  { note: "note", group: "group" },
);

const STATE = new Spelling(
  "the state",
  `currentTerm lastLogIndex lastLogTerm commitIndex lastApplied snapshotIndex snapshotTerm
   votedFor role log votesGranted nextIndex matchIndex`,
  { term: "currentTerm", vote: "votedFor", state: "role", entries: "log", votes: "votesGranted" },
);

const ALIASES = {
  ...{ candidateId: "from", leaderId: "from", candidate: "from", leader: "from" },
  ...{ sender: "from", source: "from", src: "from" },
  ...{ receiver: "to", destination: "to", dest: "to", dst: "to", target: "to" },
};

/** A committed index with its term. Any message may carry them. */
const COMMIT = { commit: "commit", commitTerm: "commitTerm" };

const OWN_ALIASES = {
  RequestVoteRequest: COMMIT,
  RequestVoteResponse: { ...COMMIT, granted: "voteGranted" },
  AppendEntriesRequest: { commitIndex: "leaderCommit" },
  AppendEntriesResponse: COMMIT,
  InstallSnapshotRequest: { done: "done" },
};

const MESSAGES = new Map<unknown, Spelling>(
  MESSAGE_TYPES.map((type) => [
    type,
    new Spelling(withArticle(type), fieldsOfMessage(type), { ...ALIASES, ...OWN_ALIASES[type] }),
  ]),
);

const PRE_VOTE = new Spelling("a pre-vote", "", { from: "from", to: "to", ...ALIASES, ...COMMIT });

/** A report names at most this many ignored fields. */
const MAX_IGNORED = 50;

const HOW_TO_NAME_MESSAGES =
  "a message of an unknown type shows what happened before what, which is evidence for reads. " +
  "It carries no entries and acknowledges none. If it carries entries, " +
  "log it as AppendEntriesRequest. If it says how much of the log its sender has, as a Fetch does, " +
  "log it as AppendEntriesResponse with matchIndex";

/** Reads the lines of one file. */
export class CallReader {
  readonly #file: string;
  readonly #header: HandlerHeader;
  readonly #servers: ReadonlySet<string>;
  readonly #indexing: Indexing;
  readonly #ignored = new Set<string>();
  /**
   * The unknown names of messages whose type was inferred from their fields, each with that type.
   */
  readonly #guessed = new Set<string>();
  #hasUnknownTypes = false;

  /** @param counting shared by the files of an execution */
  constructor(file: string, header: HandlerHeader, indexing: Indexing) {
    this.#file = file;
    this.#header = header;
    this.#servers = new Set(header.servers);
    this.#indexing = indexing;
    for (const name of header.ignored ?? []) this.#ignore(`header.${name}`);
  }

  /** Notices about fields and messages that the check has ignored so far. */
  get notices(): readonly string[] {
    const listed = (label: string, names: ReadonlySet<string>) =>
      names.size === 0 ? [] : [`${label}: ${[...names].join(", ")}`];
    const notices = [
      ...listed("ignored, because the check does not know them", this.#ignored),
      ...listed("read by their fields, because the check does not know their names", this.#guessed),
    ].map((notice) => `${this.#file}: ${notice}`);
    // The advice has no file name, so that a report on many files shows it once.
    return this.#hasUnknownTypes ? [...notices, HOW_TO_NAME_MESSAGES] : notices;
  }

  /** Throws a FormatError. */
  read(value: unknown, line: number): Call {
    const fields = this.#fieldsOf(value, CALL, "");
    const server = this.#server(fields.server ?? this.#header.server, "server");
    const sent = readOptional(fields.sent, "sent", (all) =>
      listOf(all, "the messages sent", (each) => this.#message(each, server, "from")),
    );
    const received = readOptional(fields.received, "received", (it) =>
      this.#message(it, server, "to"),
    );
    const others = sent?.includes(null) && (fields.sent as Fields[]).filter((_, at) => !sent[at]);
    const call: Call = {
      file: this.#file,
      line,
      server,
      isRestart: readOptional(fields.restarted, "restarted", boolean) === true,
      isInitial: readOptional(fields.initial, "initial", boolean) === true,
      received: received ?? null,
      sent: sent?.filter((message) => message !== null) ?? [],
      otherReceived: received === null ? readOther(fields.received as Fields) : undefined,
      otherSent: others ? others.map(readOther) : undefined,
      state: inField("state", () => this.#state(fields.state ?? {})),
      applied: readOptional(fields.applied, "applied", readApplied),
      asked: readOptional(fields.asked, "asked", (all) => this.#asked(all)),
      answered: readOptional(fields.answered, "answered", (all) => this.#answered(all)),
    };
    if (call.isInitial && (call.asked?.length || call.answered?.length)) {
      const problem = "an initial state has no requests or answers of clients";
      throw new FormatError("initial", problem, "Log them in a call");
    }
    if (call.isInitial && call.applied?.length) this.#ignore("applied in an initial state");
    this.#indexing.saw(call);
    return call;
  }

  #asked(all: unknown): readonly Asked[] {
    return listOf(all, "the requests", (each) => readAsked(this.#fieldsOf(each, ASKED, "asked")));
  }

  #answered(all: unknown): readonly Answered[] {
    const readIndex = (index: unknown) => this.#integer(index, "index");
    return listOf(all, "the answers", (each) =>
      readAnswered(this.#fieldsOf(each, ANSWERED, "answered"), readIndex),
    );
  }

  #fieldsOf(value: unknown, spelling: Spelling, where: string): Fields {
    const { fields, unknown } = spelling.read(value);
    for (const field of unknown) this.#ignore(where === "" ? field : `${where}.${field}`);
    return fields;
  }

  #ignore(what: string): void {
    this.#ignored.add(this.#ignored.size < MAX_IGNORED || this.#ignored.has(what) ? what : "…");
  }

  #noteGuess(name: unknown, type: string): void {
    if (typeNamed(name) !== undefined || this.#guessed.size >= MAX_IGNORED) return;
    this.#guessed.add(
      `${name === undefined ? "messages without a type" : describeValue(name)} as ${type}`,
    );
  }

  /** A server that the header does not list may have joined later. */
  #server(value: unknown, field: string): string {
    if (this.#servers.has(value as string)) return value as string;
    return (
      readOptional(value, field, serverName) ?? inField(field, () => member(value, this.#servers))
    );
  }

  /**
   * Returns null for a message that says nothing about votes or logs.
   *
   * @param end whether the server is the sender or the receiver
   */
  #message(value: unknown, server: string, end: "from" | "to"): LoggedMessage | null {
    const object = asObject(value, "a message");
    const isExact = MESSAGES.get(object.type)?.isExact(object) === true;
    const type = isExact ? (object.type as LoggedMessage["type"]) : typeOf(object);
    if (type === null) {
      this.#ignore(`messages of the type ${describeValue(nameOfType(object))}`);
      this.#hasUnknownTypes = true;
      return null;
    }
    if (!isExact && type !== "PreVote") this.#noteGuess(nameOfType(object), type);
    let fields = object;
    if (type === "PreVote") {
      fields = PRE_VOTE.read(object).fields;
      this.#ignore("pre-votes");
      if (fields.commitTerm === undefined) return null;
    } else if (!isExact) fields = this.#fieldsOf(object, MESSAGES.get(type) as Spelling, type);
    const success = readOptional(fields.success, "success", boolean);
    const commitTerm = this.#integer(fields.commitTerm, "commitTerm") || undefined;
    if (fields.commit && commitTerm === undefined)
      this.#ignore(`${type}.commit without commitTerm`);
    // A Go struct also logs the fields of a refusal, as 0, in a successful reply.
    const hasPosition = success !== true;
    return {
      type,
      from: this.#server(fields.from ?? (end === "from" ? server : null), "from"),
      to: this.#server(fields.to ?? (end === "to" ? server : null), "to"),
      term: type === "PreVote" ? 0 : integer(fields.term, "term"),
      id: readOptional(fields.id, "id", (id) => (typeof id === "string" ? id : canonicalJson(id))),
      voteGranted: readOptional(fields.voteGranted, "voteGranted", boolean),
      success,
      done: readOptional(fields.done, "done", boolean),
      lastLogIndex: hasPosition ? this.#integer(fields.lastLogIndex, "lastLogIndex") : undefined,
      lastLogTerm: this.#integer(fields.lastLogTerm, "lastLogTerm"),
      prevLogIndex: hasPosition ? this.#integer(fields.prevLogIndex, "prevLogIndex") : undefined,
      prevLogTerm: this.#integer(fields.prevLogTerm, "prevLogTerm"),
      leaderCommit: this.#integer(fields.leaderCommit, "leaderCommit"),
      matchIndex: success === false ? undefined : this.#integer(fields.matchIndex, "matchIndex"),
      lastIncludedIndex: this.#integer(fields.lastIncludedIndex, "lastIncludedIndex"),
      lastIncludedTerm: this.#integer(fields.lastIncludedTerm, "lastIncludedTerm"),
      commit: commitTerm === undefined ? undefined : this.#integer(fields.commit, "commit"),
      commitTerm,
      entries: fields.entries === null ? [] : readOptional(fields.entries, "entries", readEntries),
    };
  }

  /** A term or an index. Before the first entry both may be -1. */
  #integer(value: unknown, name: string): number | undefined {
    if (value === undefined || value === null) return undefined;
    // A fast test for an integer from 0 to MAX_INTEGER.
    if (typeof value === "number" && (value & MAX_INTEGER) === value) return value;
    if (value !== -1 || name === "currentTerm") return integer(value, name);
    if (name.endsWith("Term")) return 0;
    this.#indexing.sawMinusOne(name);
    return -1;
  }

  #state(value: unknown): LoggedState {
    const fields = this.#fieldsOf(value, STATE, "state");
    const { votedFor, log } = fields;
    const snapshotIndex = this.#integer(fields.snapshotIndex, "snapshotIndex");
    return {
      currentTerm: this.#integer(fields.currentTerm, "currentTerm"),
      votedFor:
        votedFor === undefined ? undefined : inField("votedFor", () => this.#vote(votedFor)),
      role: readOptional(fields.role, "role", roleOfCall),
      log: log === undefined ? undefined : inField("log", () => readLog(log, snapshotIndex ?? 0)),
      lastLogIndex: this.#integer(fields.lastLogIndex, "lastLogIndex"),
      lastLogTerm: this.#integer(fields.lastLogTerm, "lastLogTerm"),
      commitIndex: this.#integer(fields.commitIndex, "commitIndex"),
      lastApplied: this.#integer(fields.lastApplied, "lastApplied"),
      snapshotIndex,
      snapshotTerm: this.#integer(fields.snapshotTerm, "snapshotTerm"),
      votesGranted: readOptional(fields.votesGranted, "votesGranted", (votes) =>
        this.#votes(votes),
      ),
      nextIndex: readOptional(fields.nextIndex, "nextIndex", (indexes) => this.#byPeer(indexes)),
      matchIndex: readOptional(fields.matchIndex, "matchIndex", (indexes) => this.#byPeer(indexes)),
    };
  }

  #vote(value: unknown): string | null {
    if (value === null || value === "" || value === -1) return null;
    return value === 0 && !this.#servers.has("0") ? null : member(value, this.#servers);
  }

  #votes(value: unknown): readonly string[] {
    const granted = () =>
      Object.entries(asObject(value, "votesGranted")).filter(([, is]) => is === true);
    const votes = Array.isArray(value) ? value : granted().map(([name]) => name);
    return votes.map((name) => this.#server(name, ""));
  }

  #byPeer(value: unknown): ReadonlyMap<string, number> {
    const object = asObject(value, "the indexes by peer");
    const indexes = new Map<string, number>();
    for (const peer in object)
      indexes.set(this.#server(peer, ""), this.#integer(object[peer], peer) ?? 0);
    return indexes;
  }
}

/** Returns null if Raft has no such message. */
function typeOf(message: Fields): LoggedMessage["type"] | null {
  // The reply to a snapshot in Figure 13 of the paper has no field that shows its type.
  const isTermAlone = Object.keys(message).every((key) =>
    /^(term|from|to|id)$/.test(normalizeName(key)),
  );
  if (isTermAlone) return "AppendEntriesResponse";
  return isPreVote(message) ? "PreVote" : messageType(message);
}

/** Normalized field names for the sender and the receiver. The format's own name is first. */
const ENDS = {
  from: ["from", "sender", "source", "src"],
  to: ["to", "receiver", "destination", "dest", "dst", "target"],
};

/**
 * Reads a message of an unknown type. It never fails: a missing sender or receiver may be any
 * server.
 */
function readOther(message: Fields): OtherMessage {
  const text = (name: string) => {
    const value = message[name] ?? fieldNamed(message, name) ?? undefined;
    if (value === undefined) return undefined;
    return typeof value === "string" ? (largeInteger(value) ?? value) : canonicalJson(value);
  };
  const end = (names: readonly string[]) =>
    names.reduce<string | undefined>((found, name) => found ?? text(name), undefined);
  const type = isPreVote(message) ? "PreVote" : (text("type") ?? "");
  const term = type === "PreVote" || text("term") === undefined ? undefined : Number(text("term"));
  const ends = { from: end(ENDS.from), to: end(ENDS.to) };
  return { isOther: true, type, ...ends, id: text("id"), term, ...namedCommit(message) };
}

/** The committed entry that such a message names. Fields that cannot name one mean something else. */
function namedCommit(message: Fields): Pick<OtherMessage, "commit" | "commitTerm"> {
  const isInRange = (value: unknown): value is number =>
    typeof value === "number" && (value & MAX_INTEGER) === value;
  const commitTerm = fieldNamed(message, "committerm");
  if (!isInRange(commitTerm) || commitTerm === 0) return {};
  const commit = fieldNamed(message, "commit");
  return isInRange(commit) ? { commit, commitTerm } : {};
}

/** Reads a whole log, or `[from, entries]`, which replaces the log from that index on. */
function readLog(value: unknown, snapshotIndex: number): LoggedLog {
  const list = asArray(value ?? [], "the log");
  if (list.length !== 2 || typeof list[0] !== "number")
    return { from: snapshotIndex + 1, entries: readEntries(list) };
  return { from: integer(list[0], ""), entries: inField("[1]", () => readEntries(list[1])) };
}
