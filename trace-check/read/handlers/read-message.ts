import { MAX_INTEGER } from "../../../src/trace/format.ts";
import { asObject, boolean } from "../../../src/trace/shape.ts";
import type { Fields } from "../files/fields.ts";
import { canonicalJson, largeInteger } from "../files/json.ts";
import { inField, integer, member, readOptional, serverName } from "../lenient/values.ts";
import type { HandlerHeader, LoggedMessage, OtherMessage } from "./call.ts";
import { readEntries, readSnapshotMembers } from "./read-entry.ts";

/** Reads the messages, names and integers of one file. Its methods throw a FormatError. */
export class MessageReader {
  readonly #file: string;
  readonly #servers: ReadonlySet<string>;
  readonly #onMinusOne: (field: string) => void;
  readonly #ignored = new Set<string>();

  /** @param onMinusOne is called for each index that is -1 */
  constructor(file: string, header: HandlerHeader, onMinusOne: (field: string) => void) {
    this.#file = file;
    this.#servers = new Set(header.servers);
    this.#onMinusOne = onMinusOne;
  }

  /** A notice about the values that the check has ignored so far. */
  get notices(): readonly string[] {
    const names = [...this.#ignored].join(", ");
    return names === "" ? [] : [`${this.#file}: ignored, because they claim nothing: ${names}`];
  }

  ignore(what: string): void {
    this.#ignored.add(what);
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
    const fields = asObject(value, "a message");
    const { type } = fields;
    if (type === "Other") return null;
    if (type === "PreVote" || fields.preVote === true) {
      this.ignore("pre-votes");
      // A pre-vote claims nothing, unless it names a committed entry.
      return fields.commitTerm === undefined
        ? null
        : this.#messageOf("PreVote", fields, server, end);
    }
    const own = type === "InstallSnapshotResponse" ? "AppendEntriesResponse" : type;
    return this.#messageOf(own as LoggedMessage["type"], fields, server, end);
  }

  #messageOf(
    type: LoggedMessage["type"],
    fields: Fields,
    server: string,
    end: "from" | "to",
  ): LoggedMessage {
    const success = readOptional(fields.success, "success", boolean);
    // A commitTerm of 0 names no entry. A leader's requests have other fields for its commit.
    const isOfLeader = type === "AppendEntriesRequest" || type === "InstallSnapshotRequest";
    const commitTerm = (!isOfLeader && this.integer(fields.commitTerm, "commitTerm")) || undefined;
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

/**
 * Reads a message of an unknown type. It never fails: a missing sender or receiver may be any
 * server.
 */
export function readOther(message: Fields): OtherMessage {
  // Each value becomes a text, so a number equals its digits as a string. Null counts as missing.
  const text = (name: string) => {
    const value = message[name] ?? undefined;
    if (value === undefined) return undefined;
    return typeof value === "string" ? (largeInteger(value) ?? value) : canonicalJson(value);
  };
  const type = message.type === "Other" ? (text("name") ?? "Other") : "PreVote";
  const term = type === "PreVote" || text("term") === undefined ? undefined : Number(text("term"));
  const ends = { from: text("from"), to: text("to") };
  return { isOther: true, type, ...ends, id: text("id"), term, ...namedCommit(message) };
}

/**
 * The committed entry that such a message names. Fields that cannot name one mean something else.
 */
function namedCommit({ commit, commitTerm }: Fields): Pick<OtherMessage, "commit" | "commitTerm"> {
  const isInRange = (value: unknown): value is number =>
    typeof value === "number" && (value & MAX_INTEGER) === value;

  if (!isInRange(commitTerm) || commitTerm === 0) return {};

  return isInRange(commit) ? { commit, commitTerm } : {};
}
