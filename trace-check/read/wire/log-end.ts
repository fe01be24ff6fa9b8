/**
 * Where a pre-vote or a rejection says that its sender's log ends. Only fields with a known meaning
 * are read. A conflict hint, such as `conflictIndex`, may lie far below the end.
 */

import type { DecodedMessage } from "../../kernel/decode.ts";
import { fieldsOf } from "../files/fields.ts";
import { fieldNamed } from "../lenient/spelling.ts";

export interface LogEnd {
  readonly index: number;
  /** Of the message. */
  readonly term: number;
}

/** The format's own names; then those of `campaign` in raft.go of etcd's raft, which raft-rs shares. */
const NAMES_IN_PRE_VOTES = [
  ["lastlogindex", "lastlogterm"],
  ["index", "logterm"],
] as const;

/** Reads the sent messages of one file, in their order. */
export class LogEndReader {
  /** Whether the field is also in replies that do not use it. Its 0 may then be only a default. */
  #fillsIn = false;

  read(message: DecodedMessage): LogEnd | undefined {
    const { type, term, success, lastLogIndex: index, preVote } = message;
    if (type === "PreVote" || (type === "RequestVoteRequest" && preVote === true))
      return readPreVote(message);
    if (type !== "AppendEntriesResponse" || index === undefined) return undefined;

    this.#fillsIn ||= success === true;
    return success || (index <= 0 && this.#fillsIn) ? undefined : { index, term };
  }
}

function readPreVote(message: DecodedMessage): LogEnd | undefined {
  const { term, type } = message;
  const fields = { ...fieldsOf(message.content), ...message };
  // A reply may repeat the candidate's log, or have zeros in these fields.
  const isRequest = type === "RequestVoteRequest";
  if (!isRequest && fieldNamed(fields, "votegranted") !== undefined) return undefined;

  for (const names of NAMES_IN_PRE_VOTES) {
    const [index, indexTerm] = names.map((name) => fieldNamed(fields, name));
    if (typeof index !== "number" || typeof indexTerm !== "number" || typeof term !== "number")
      continue;
    if (indexTerm > 0 || (isRequest && index <= 0)) return { index, term };
  }
  return undefined;
}
