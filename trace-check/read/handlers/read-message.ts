/** Gives a decoded message the form that the rules and the search use. */

import {
  type DecodedMessage,
  decodeSnapshotMembers,
  findCommit,
  isOutsideRaft,
} from "../../kernel/read/decode.ts";
import { nameOf } from "../../kernel/read/json.ts";
import { canonicalJson } from "../files/json.ts";
import { Notices } from "../files/notices.ts";
import type { LoggedMessage, OtherMessage } from "./call.ts";
import { readEntry, toConfiguration } from "./read-entry.ts";

export class MessageReader {
  readonly #file: string;
  readonly #ignored = new Set<string>();
  readonly #readsPreVotes: boolean;

  /** @param readsPreVotes whether the caller reads the end of a log from them */
  constructor(file: string, readsPreVotes = false) {
    this.#readsPreVotes = readsPreVotes;
    this.#file = file;
  }

  /** A notice about the values that the check has ignored so far. */
  get notices(): Notices {
    if (this.#ignored.size === 0) return new Notices();
    const names = [...this.#ignored];
    return new Notices().add({ kind: "claimsNothing", place: this.#file, names }, "claimsNothing");
  }

  ignore(what: string): void {
    this.#ignored.add(what);
  }

  /** @param end whether the server is the sender or the receiver */
  read(fields: DecodedMessage, server: string, end: "from" | "to"): LoggedMessage | OtherMessage {
    if (fields.type === "Other") return readOther(fields);
    const { from = server, to = server, success } = fields;
    if (isOutsideRaft(fields)) {
      if (!this.#readsPreVotes) this.ignore("pre-votes");
      // A pre-vote claims nothing, unless it names a committed entry. Nobody should adopt its term.
      if (fields.commitTerm === undefined || !fields[end === "to" ? "from" : "to"])
        return readOther(fields);
      const voteGranted = fields.voteGranted ?? undefined;
      return {
        type: "PreVote",
        from,
        to,
        term: 0,
        id: toText(fields.id),
        voteGranted,
        ...findCommit(fields),
      };
    }
    const type = fields.type === "InstallSnapshotResponse" ? "AppendEntriesResponse" : fields.type;
    // A leader's requests have other fields for its commit.
    const isOfLeader = type === "AppendEntriesRequest" || type === "InstallSnapshotRequest";
    const named = isOfLeader ? undefined : findCommit(fields);
    if (fields.commit && !named) this.ignore(`${type}.commit without commitTerm`);
    // A Go struct also logs the fields of a rejection, as 0, in a successful reply.
    if (success && fields.lastLogIndex) this.ignore(`${type}.lastLogIndex of a success`);
    if (success && fields.prevLogIndex) this.ignore(`${type}.prevLogIndex of a success`);
    if (!isOfLeader && fields.commitTerm && !fields.commit)
      this.ignore(`${type}.commitTerm without commit`);
    return {
      type,
      from,
      to,
      term: fields.term,
      id: toText(fields.id),
      voteGranted: fields.voteGranted,
      success,
      done: fields.done,
      configuration: toConfiguration(decodeSnapshotMembers(fields.configuration)),
      lastLogIndex: success ? undefined : fields.lastLogIndex,
      lastLogTerm: fields.lastLogTerm,
      prevLogIndex: success ? undefined : fields.prevLogIndex,
      prevLogTerm: fields.prevLogTerm,
      leaderCommit: fields.leaderCommit,
      // A rejection acknowledges nothing, whatever index it has.
      matchIndex: success === false ? undefined : fields.matchIndex,
      lastIncludedIndex: fields.lastIncludedIndex,
      lastIncludedTerm: fields.lastIncludedTerm,
      commit: named?.commit,
      commitTerm: named?.commitTerm,
      entries: fields.entries?.map(readEntry),
    };
  }
}

/** A pre-vote, or a message of an unknown type. A missing sender or receiver may be any server. */
export function readOther(message: DecodedMessage): OtherMessage {
  const { from, to } = message;
  const type = message.type === "Other" ? (toText(message.name) ?? "Other") : "PreVote";
  const logged = toText(message.term);
  const term = type === "PreVote" || logged === undefined ? undefined : Number(logged);
  return { isOther: true, type, from, to, id: toText(message.id), term, ...findCommit(message) };
}

/** A number equals its digits as a string. */
function toText(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  return typeof value === "string" ? nameOf(value) : canonicalJson(value);
}
