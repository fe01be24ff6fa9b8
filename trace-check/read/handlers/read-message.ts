/** Reads logged messages, in any spelling of their fields. */
import { withArticle } from "../../../src/support/counted.ts";
import { MAX_INTEGER } from "../../../src/trace/format.ts";
import { asObject, boolean, describeValue } from "../../../src/trace/shape.ts";
import type { Fields } from "../files/fields.ts";
import { canonicalJson, largeInteger } from "../files/json.ts";
import {
  fieldsOfMessage,
  isPreVote,
  MESSAGE_TYPES,
  messageType,
  nameOfType,
  typeNamed,
} from "../lenient/messages.ts";
import { fieldNamed, normalizeName, Spelling } from "../lenient/spelling.ts";
import { inField, integer, member, readOptional, serverName } from "../lenient/values.ts";
import type { HandlerHeader, LoggedMessage, OtherMessage } from "./call.ts";
import { readEntries, readSnapshotMembers } from "./read-entry.ts";

const ALIASES = {
  candidateId: "from",
  leaderId: "from",
  candidate: "from",
  leader: "from",
  sender: "from",
  source: "from",
  src: "from",
  receiver: "to",
  destination: "to",
  dest: "to",
  dst: "to",
  target: "to",
};

/** A committed index with its term. Any message may carry them. */
const COMMIT = { commit: "commit", commitTerm: "commitTerm" };

const OWN_ALIASES = {
  RequestVoteRequest: { ...COMMIT, preVote: "preVote" },
  RequestVoteResponse: { ...COMMIT, granted: "voteGranted", preVote: "preVote" },
  AppendEntriesRequest: { commitIndex: "leaderCommit" },
  AppendEntriesResponse: COMMIT,
  InstallSnapshotRequest: { done: "done", configuration: "configuration" },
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

/**
 * It only makes a timer elapse, and an election may begin at any time. So there is nothing to
 * check.
 */
const TIMEOUT_NOW = /timeout.?now(.?(request|req|args))?$/i;
const HOW_TO_NAME_MESSAGES =
  "a message of an unknown type shows what happened before what, which is evidence for reads. " +
  "It carries no entries and acknowledges none. If it carries entries, " +
  "log it as AppendEntriesRequest. If it says how much of the log its sender has, as a Fetch does, " +
  "log it as AppendEntriesResponse with matchIndex";

/** Reads the messages, names and integers of one file. Its methods throw a FormatError. */
export class MessageReader {
  readonly #file: string;
  readonly #servers: ReadonlySet<string>;
  readonly #onMinusOne: (field: string) => void;
  readonly #ignored = new Set<string>();
  /**
   * The unknown names of messages whose type was inferred from their fields, each with that type.
   */
  readonly #guessed = new Set<string>();
  #hasUnknownTypes = false;

  /** @param onMinusOne is called for each index that is -1 */
  constructor(file: string, header: HandlerHeader, onMinusOne: (field: string) => void) {
    this.#file = file;
    this.#servers = new Set(header.servers);
    this.#onMinusOne = onMinusOne;
    for (const name of header.ignored ?? []) this.ignore(`header.${name}`);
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

  /**
   * The known fields of an object. The others go into the notices.
   *
   * @param where the object's field in the line
   */
  fieldsOf(value: unknown, spelling: Spelling, where?: string): Fields {
    const { fields, unknown } = spelling.read(value);
    for (const field of unknown) this.ignore(where === undefined ? field : `${where}.${field}`);
    return fields;
  }

  /** Adds a name to the notices. */
  ignore(what: string): void {
    // One "…" stands for all names past the limit.
    this.#ignored.add(this.#ignored.size < MAX_IGNORED || this.#ignored.has(what) ? what : "…");
  }

  /** Adds a notice if only its fields reveal the type of a message. */
  #noteGuess(name: unknown, type: string): void {
    if (typeNamed(name) !== undefined || this.#guessed.size >= MAX_IGNORED) return;
    this.#guessed.add(
      `${name === undefined ? "messages without a type" : describeValue(name)} as ${type}`,
    );
  }

  /**
   * Reads the name of a server. One that the header does not list may have joined later.
   *
   * @param field is named in an error
   */
  server(value: unknown, field = ""): string {
    if (this.#servers.has(value as string)) return value as string;
    return (
      readOptional(value, field, serverName) ?? inField(field, () => member(value, this.#servers))
    );
  }

  /**
   * Reads a message. Returns null for one that says nothing about votes or logs: `readOther` reads
   * that.
   *
   * @param end whether the server is the sender or the receiver
   */
  message(value: unknown, server: string, end: "from" | "to"): LoggedMessage | null {
    const object = asObject(value, "a message");
    const isExact = MESSAGES.get(object.type)?.isExact(object) === true;
    const type = isExact ? (object.type as LoggedMessage["type"]) : typeOf(object);
    if (type === null) {
      if (TIMEOUT_NOW.test(String(nameOfType(object)))) return null;
      this.ignore(`messages of the type ${describeValue(nameOfType(object))}`);
      this.#hasUnknownTypes = true;
      return null;
    }
    if (!isExact && type !== "PreVote") this.#noteGuess(nameOfType(object), type);
    let fields = object;
    if (type === "PreVote") {
      fields = PRE_VOTE.read(object).fields;
      this.ignore("pre-votes");
      // A pre-vote claims nothing, unless it names a committed entry.
      if (fields.commitTerm === undefined) return null;
    } else if (!isExact) fields = this.fieldsOf(object, MESSAGES.get(type) as Spelling, type);
    return this.#messageOf(type, fields, server, end);
  }

  /** Reads the values of a message whose fields have the format's own names. */
  #messageOf(
    type: LoggedMessage["type"],
    fields: Fields,
    server: string,
    end: "from" | "to",
  ): LoggedMessage {
    const success = readOptional(fields.success, "success", boolean);
    // A commitTerm of 0 names no entry.
    const commitTerm = this.integer(fields.commitTerm, "commitTerm") || undefined;
    if (fields.commit && commitTerm === undefined) this.ignore(`${type}.commit without commitTerm`);
    // A Go struct also logs the fields of a rejection, as 0, in a successful reply.
    const isSuccess = success === true;
    if (isSuccess && fields.lastLogIndex) this.ignore(`${type}.lastLogIndex of a success`);
    if (isSuccess && fields.prevLogIndex) this.ignore(`${type}.prevLogIndex of a success`);
    if (commitTerm !== undefined && !fields.commit)
      this.ignore(`${type}.commitTerm without commit`);
    return {
      type,
      // A line may leave out its own server. For the other end, null makes `server` throw.
      from: this.server(fields.from ?? (end === "from" ? server : null), "from"),
      to: this.server(fields.to ?? (end === "to" ? server : null), "to"),
      // Nobody should adopt the term of a pre-vote.
      term: type === "PreVote" ? 0 : integer(fields.term, "term"),
      id: readOptional(fields.id, "id", (id) => (typeof id === "string" ? id : canonicalJson(id))),
      voteGranted: readOptional(fields.voteGranted, "voteGranted", boolean),
      success,
      done: readOptional(fields.done, "done", boolean),
      configuration: readOptional(fields.configuration, "configuration", readSnapshotMembers),
      lastLogIndex: isSuccess ? undefined : this.integer(fields.lastLogIndex, "lastLogIndex"),
      lastLogTerm: this.integer(fields.lastLogTerm, "lastLogTerm"),
      prevLogIndex: isSuccess ? undefined : this.integer(fields.prevLogIndex, "prevLogIndex"),
      prevLogTerm: this.integer(fields.prevLogTerm, "prevLogTerm"),
      leaderCommit: this.integer(fields.leaderCommit, "leaderCommit"),
      // A rejection acknowledges nothing, whatever index it has.
      matchIndex: success === false ? undefined : this.integer(fields.matchIndex, "matchIndex"),
      lastIncludedIndex: this.integer(fields.lastIncludedIndex, "lastIncludedIndex"),
      lastIncludedTerm: this.integer(fields.lastIncludedTerm, "lastIncludedTerm"),
      commit: commitTerm === undefined ? undefined : this.integer(fields.commit, "commit"),
      commitTerm,
      // Go writes an empty list as null. Undefined means that the line does not show the entries.
      entries: fields.entries === null ? [] : readOptional(fields.entries, "entries", readEntries),
    };
  }

  /** A term or an index. Before the first entry both may be -1. */
  integer(value: unknown, name: string): number | undefined {
    if (value === undefined || value === null) return undefined;
    // A fast test for an integer from 0 to MAX_INTEGER.
    if (typeof value === "number" && (value & MAX_INTEGER) === value) return value;
    if (value !== -1 || name === "currentTerm") return integer(value, name);
    // -1 stands for no entry. As a term it is 0. As an index, `Indexing` converts it later.
    if (name.endsWith("Term")) return 0;
    this.#onMinusOne(name);
    return -1;
  }
}

/** Returns null if Raft has no such message. */
export function typeOf(message: Fields): LoggedMessage["type"] | null {
  // The reply to a snapshot in Figure 13 of the paper has no field that shows its type.
  const isTermAlone = Object.keys(message).every((key) =>
    /^(term|from|to|id)$/.test(normalizeName(key)),
  );
  if (isTermAlone) return "AppendEntriesResponse";
  return isPreVote(message) ? "PreVote" : messageType(message);
}

/** Whether the format reads this key of a message as that field, or else as any field. */
export function isNameOf(type: string, key: string, field?: string): boolean {
  const spelling = MESSAGES.get(type) ?? MESSAGES.get("AppendEntriesResponse");
  const name = spelling?.fieldFor(key);
  return name !== undefined && name === (field ?? name);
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
export function readOther(message: Fields): OtherMessage {
  // Each value becomes a text, so a number equals its digits as a string. Null counts as missing.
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

/**
 * The committed entry that such a message names. Fields that cannot name one mean something else.
 */
function namedCommit(message: Fields): Pick<OtherMessage, "commit" | "commitTerm"> {
  const isInRange = (value: unknown): value is number =>
    typeof value === "number" && (value & MAX_INTEGER) === value;
  const commitTerm = fieldNamed(message, "committerm");
  if (!isInRange(commitTerm) || commitTerm === 0) return {};
  const commit = fieldNamed(message, "commit");
  return isInRange(commit) ? { commit, commitTerm } : {};
}
