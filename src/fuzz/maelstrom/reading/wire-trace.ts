/** Turns the messages of a run into a wire trace. */

import type { Body } from "./body.ts";
import type { Dialect } from "./dialect.ts";
import type { LearnedType } from "./message-type.ts";
import { type Asked, Pairing } from "./pairing.ts";

/** A line of `messages.log`: a message between two nodes as its author wrote it, or a restart. */
export type LoggedLine = { readonly t: number; readonly server: string } & (
  | { readonly event: "restarted" }
  | {
      readonly event: "sent" | "received";
      readonly peer: string;
      /** The same in the line that sends a message and in those that receive it. */
      readonly id: number;
      readonly type: string;
      readonly body: Body;
    }
);

type LoggedMessage = Extract<LoggedLine, { body: Body }>;

/** How the replies of one type were paired with their requests. */
export interface Paired {
  byId: number;
  /** Without `in_reply_to`, but only one request was open. */
  byOrder: number;
  /** The checker got several requests that the reply may answer. */
  amongSeveral: number;
}

/** How the messages of a run were read. */
export interface Reading {
  readonly types: readonly {
    readonly type: string;
    readonly as: string;
    readonly fields: Readonly<Record<string, string>>;
    readonly paired?: Paired;
  }[];
  readonly entries: Dialect["entries"]["reading"];
  /** If there is one, the messages are not checked. */
  readonly problems: readonly string[];
  /** The values of `--read` that may end the problems. */
  readonly proposals: readonly string[];
  /** Why an acknowledgement may be missing in the trace, and what to do; null if none is. */
  readonly unreadPromise: string | null;
}

/**
 * Writes the lines of the wire trace, without its header.
 *
 * @param lines gives the logged lines, and is called twice
 */
export async function writeWireTrace(
  dialect: Dialect,
  lines: () => AsyncIterable<LoggedLine> | Iterable<LoggedLine>,
  write: (line: object) => void,
): Promise<Reading> {
  dialect.entries.settle();
  // One reply can show that the terms or the ids of its type pair nothing. That must also hold for
  // the replies before it, so a first pass only collects such types.
  const trial = new Translation(dialect);
  for await (const line of lines()) trial.take(line);
  const translation = new Translation(dialect, trial);
  for await (const line of lines()) {
    const translated = translation.take(line);
    if (translated !== null) write(translated);
  }
  const types = [...dialect.types.values()].map(({ name, meaning, sources }) => {
    const paired = translation.paired.get(name);
    const fields = Object.fromEntries([...sources].map(([field, { right }]) => [field, right]));
    return { type: name, as: meaning, fields, ...(paired && { paired }) };
  });
  const problems = [...dialect.problems, ...translation.problems];
  const { unreadPromise } = translation;
  return {
    types,
    entries: dialect.entries.reading,
    problems,
    proposals: [...new Set(dialect.guesses.map(({ entry }) => entry))],
    unreadPromise,
  };
}

class Translation {
  readonly paired = new Map<string, Paired>();
  readonly problems = new Set<string>();
  /** Positive replies whose term differs from their request's. Their term pairs nothing. */
  readonly typesWithOtherTerms: Set<string>;
  /** Positive replies with an `in_reply_to` that no request had. Their ids pair nothing. */
  readonly typesWithOtherIds: Set<string>;
  unreadPromise: string | null = null;
  readonly #dialect: Dialect;
  readonly #pairings = new Map<string, Pairing>();
  /** What pairing has added to each reply. A reply that is not in the trace is not here. */
  readonly #replies = new Map<number, object>();

  /** @param trial has read the same lines before */
  constructor(dialect: Dialect, trial?: Translation) {
    this.#dialect = dialect;
    this.typesWithOtherTerms = new Set(trial?.typesWithOtherTerms);
    this.typesWithOtherIds = new Set(trial?.typesWithOtherIds);
  }

  /** The line of the wire trace for a logged line; null if it has none. Call it in their order. */
  take(line: LoggedLine): object | null {
    const { server, t, event } = line;
    if (event === "restarted") {
      this.#pairings.delete(server);
      return { server, restarted: true, t };
    }
    const type = this.#dialect.types.get(line.type);
    const message = type && this.#messageOf(type, line);
    if (!message) return null;
    const peer = event === "sent" ? { to: line.peer } : { from: line.peer };
    return { server, [event]: { type: type.kind, ...peer, ...message }, t };
  }

  /**
   * A logged message as one of a wire trace; null if it is not checked. A reply is paired with its
   * request when it is sent, and keeps that pairing when it is received.
   */
  #messageOf(type: LearnedType, line: LoggedMessage): object | null {
    const { id, body, event, server, peer } = line;
    const pairing = this.#pairings.getOrInsertComputed(server, () => new Pairing());
    // A reply can answer only a request of the same peer and topic. A pre-vote counts as "votes".
    const channel = `${peer} ${/vote/i.test(type.meaning) ? "votes" : "entries"}`;
    const fields = this.#dialect.read(type, body);
    if (type.kind === null) {
      // Its reply may have the type of a real vote or acknowledgement, and must not count as one.
      if (type.meaning !== "pre-vote" && type.meaning !== "heartbeat") return null;
      const asked = { id, term: 0, content: "", isChecked: false };
      if (!type.isReply && event === "received") pairing.received(channel, body, asked);
      if (type.isReply && event === "sent") pairing.replied(channel, body);
      return null;
    }
    if (type.isRequest) {
      const term = Number(fields.term ?? 0);
      const entries = Array.isArray(fields.entries) ? fields.entries.length : 0;
      // A reply claims nothing about the commit index, so requests that differ only in it are
      // alike.
      const content = JSON.stringify({ ...fields, entries, leaderCommit: 0 });
      if (event === "received")
        pairing.received(channel, body, { id, term, content, isChecked: true });
      return { id, ...fields, term };
    }
    if (event === "sent") {
      const isPositive = (fields.success ?? fields.voteGranted) === true;
      if (isPositive && pairing.isStray(channel, body)) this.typesWithOtherIds.add(type.name);
      // An empty body has no `in_reply_to`, so the reply is paired with all open requests.
      const ids = this.typesWithOtherIds.has(type.name) ? {} : body;
      this.#pair(type, id, fields, pairing.replied(channel, ids));
    }
    // A reply that was not paired when it was sent is also left out when it is received.
    const added = this.#replies.get(id);
    return added === undefined ? null : { ...fields, ...added };
  }

  /**
   * Gives a reply the ids of the open requests that it may answer. A positive reply lists them all,
   * so that no node is accused because of a wrong guess.
   */
  #pair(
    type: LearnedType,
    id: number,
    fields: Body,
    { requests: open, isById }: ReturnType<Pairing["replied"]>,
  ): void {
    // In the paper, the reply to a snapshot has only a term.
    const hasNoVerdict = type.kind === "InstallSnapshotResponse" && !type.sources.has("success");
    // A pre-vote or a bare heartbeat is not checked. Its term is not read, so it fits any reply.
    const ofItsTerm = open.filter(({ term, isChecked }) => !isChecked || term === fields.term);
    const isPositive = hasNoVerdict
      ? ofItsTerm.length > 0
      : (fields.success ?? fields.voteGranted) === true;
    if (isPositive && ofItsTerm.length === 0) this.typesWithOtherTerms.add(type.name);
    const possible = isPositive && !this.typesWithOtherTerms.has(type.name) ? ofItsTerm : open;
    const requests = possible.filter(({ isChecked }) => isChecked);
    if (isPositive) this.#checkPairing(type, possible, requests);
    const last = requests.at(-1);
    // It answers no request of the trace. Without an item in `#replies`, it is left out too.
    if (last === undefined) {
      if (isPositive && type.kind === "AppendEntriesResponse") this.#takeReplyToHeartbeat(type, id);
      return;
    }
    const paired = this.paired.getOrInsertComputed(type.name, () => ({
      byId: 0,
      byOrder: 0,
      amongSeveral: 0,
    }));
    // A rejection claims nothing, so its list would only make the trace longer.
    const isList = requests.length > 1 && isPositive;
    paired[requests.length > 1 ? "amongSeveral" : isById ? "byId" : "byOrder"]++;
    this.#replies.set(id, {
      id: isList ? requests.map((request) => request.id) : last.id,
      term: fields.term ?? Math.min(...requests.map(({ term }) => term)),
      ...(hasNoVerdict && { success: isPositive }),
    });
  }

  /** Its request is not in the trace. So it counts only if it says how far the logs match. */
  #takeReplyToHeartbeat(type: LearnedType, id: number): void {
    const path = type.listPaths("number").find((it) => /(match|ack|index|idx|len)[^.]*$/i.test(it));
    if (type.sources.has("matchIndex")) this.#replies.set(id, {});
    else if (path !== undefined)
      this.unreadPromise = `A commit lacks acknowledgements, unless ${type.name} acknowledges entries in its reply to a heartbeat. Say up to which index, as in --read matchIndex=${path}.`;
  }

  /** Notes a problem if a positive reply has no request, or may also answer a pre-vote. */
  #checkPairing(type: LearnedType, possible: readonly Asked[], checked: readonly Asked[]): void {
    if (possible.length === 0) {
      this.problems.add(
        `${type.name} is a positive reply, but its sender has received no request. If it is not a reply, add --read ${type.name}=KIND.`,
      );
    } else if (type.kind === "RequestVoteResponse" && checked.length > 0) {
      // `possible` also has the open pre-votes, and `checked` does not. They do no harm if
      // pre-votes are answered with another type.
      const hasOwnReplies = this.#dialect.types
        .values()
        .some(({ meaning, isReply }) => meaning === "pre-vote" && isReply);
      if (checked.length === possible.length || hasOwnReplies) return;
      this.problems.add(`${type.name} may be a vote or a pre-vote. Give it in_reply_to.`);
    }
  }
}
