/**
 * Where a pre-vote or a rejection says that its sender's log ends. Only fields with a known meaning
 * are read. A conflict hint, such as `conflictIndex`, may lie far below the end.
 */

import type { DecodedMessage } from "./decode.ts";
import { type Fields, isObject } from "./json.ts";
import type { Mapping } from "./mapping.ts";

export interface LogEnd {
  readonly index: number;
  /** Of the last entry; 0 if the message does not have it. */
  readonly indexTerm: number;
  /** Of the message. */
  readonly term: number;
}

/** The format's own names; then those of `campaign` in raft.go of etcd's raft, which raft-rs shares. */
const NAMES_IN_PRE_VOTES = [
  ["lastlogindex", "lastlogterm"],
  ["index", "logterm"],
] as const;

/** Reads the sent messages of each server in their order. The rules use it too. */
export class LogEndReader {
  /** Whether any message so far has shown an end. */
  hasAny = false;
  readonly #mapping: Mapping | undefined;
  /** The servers that have left `lastLogIndex` out of a rejection. */
  readonly #omitting = new Set<unknown>();
  /** The servers that have it also in an acknowledgement, which does not use it. */
  readonly #fillingIn = new Set<unknown>();

  constructor(mapping: Mapping | undefined) {
    this.#mapping = mapping;
  }

  read(message: DecodedMessage, server: string | number): LogEnd | undefined {
    const { type, preVote } = message;
    const isPreVote = type === "PreVote" || (type === "RequestVoteRequest" && preVote === true);
    if (!isPreVote && type !== "AppendEntriesResponse") return undefined;

    const end = isPreVote ? readPreVote(message) : this.#readReply(message, server);
    this.hasAny ||= end !== undefined;
    return end;
  }

  #readReply({ term, success, lastLogIndex: index }: DecodedMessage, server: string | number) {
    if (success && index !== undefined) this.#fillingIn.add(server);
    if (!success && index === undefined) this.#omitting.add(server);
    if (success || index === undefined) return undefined;
    return index > 0 || this.#meansZero(server) ? { index, indexTerm: 0, term } : undefined;
  }

  /** Many encoders write 0 for a field that the program has not set. */
  #meansZero(server: string | number): boolean {
    if (this.#fillingIn.has(server)) return false;
    return this.#omitting.has(server) || (this.#mapping !== undefined && statesEnd(this.#mapping));
  }
}

/**
 * Whether the user's mapping names the field of a rejection that has the end. Ask only after a
 * rejection was read, because a spelling may give its type the kind.
 */
function statesEnd({ stated, known }: Mapping): boolean {
  return [...stated].some(({ selector, field, place }) => {
    if (selector === undefined || field !== "lastLogIndex" || place !== "message") return false;
    if (selector.name === "AppendEntriesResponse") return true;

    // One type may stand for several kinds. Then its tags say which the entry is for.
    const kinds = [...stated, ...known.values()].filter(
      (it) => it.field === "kind" && it.selector?.name === selector.name,
    );
    const own = kinds.filter((it) => it.selector?.text === selector.text);
    return (own.length > 0 ? own : kinds).some(({ right }) => right === "AppendEntriesResponse");
  });
}

function readPreVote(message: DecodedMessage): LogEnd | undefined {
  const { term, type } = message;
  const fields = normalizeNames({ ...(isObject(message.content) && message.content), ...message });
  // A reply may repeat the candidate's log, or have zeros in these fields.
  const isRequest = type === "RequestVoteRequest";
  if (!isRequest && fields.get("votegranted") !== undefined) return undefined;

  for (const names of NAMES_IN_PRE_VOTES) {
    const [index, indexTerm] = names.map((name) => fields.get(name));
    if (typeof index !== "number" || typeof indexTerm !== "number" || typeof term !== "number")
      continue;
    if (indexTerm > 0 || (isRequest && index <= 0)) return { index, indexTerm, term };
  }
  return undefined;
}

/** A mapping leaves the fields of the type PreVote as the program spells them. */
function normalizeNames(fields: Fields): ReadonlyMap<string, unknown> {
  return new Map(
    Object.entries(fields).map(([name, value]) => [
      name.toLowerCase().replace(/[^a-z0-9]/g, ""),
      value,
    ]),
  );
}
