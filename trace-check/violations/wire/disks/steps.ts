/**
 * Keeps the lines of one server that matter for its disk. They are checked at the end, when the
 * logs of all leaders are known. A line that repeats an earlier one is left out.
 */
import type { At, MessageEvent, ServerEvent } from "../../../read/wire/format.ts";
import { NO_INDEX } from "../../../read/wire/format.ts";
import type { DiskChange } from "../../../read/wire/stored.ts";
import type { PositiveReply } from "../collect-replies.ts";
import type { WireServer } from "../facts.ts";
import { endOf, type WireRequest } from "../requests.ts";

/** An acknowledgement of a leader's log up to an index. */
export interface Ack {
  readonly term: number;
  readonly index: number;
  readonly peer: string;
  readonly request: At | undefined;
  /**
   * Set unless it surely answers entries or a whole snapshot. It may then come from memory, and
   * promises only what the disk has. Both ends have the same key.
   */
  readonly key: string | undefined;
  /** Whether it has neither an id nor a matchIndex. `index` is then only an upper bound. */
  readonly isBare: boolean;
}

/** What the disk may have got in writes that no line logs. */
export interface Unlogged {
  readonly term: number;
  readonly index: number;
}

export type Step = { readonly at: At } & (
  | { readonly is: "write"; readonly changes: readonly DiskChange[] }
  | { readonly is: "restart" }
  | ({ readonly is: "unlogged" } & Unlogged)
  | { readonly is: "ask" | "lead"; readonly term: number }
  | { readonly is: "asked" | "hear"; readonly term: number; readonly peer: string }
  | { readonly is: "snapshot"; readonly index: number }
  | { readonly is: "vote"; readonly term: number; readonly peer: string; readonly request?: At }
  | ({ readonly is: "ack" | "credit" } & Ack)
  | { readonly is: "commit"; readonly term: number; readonly index: number }
  /** `heard` is the highest term of another leader that the server has heard. */
  | { readonly is: "apply"; readonly index: number; readonly heard: number }
);

export class Steps {
  readonly all: Step[] = [];
  readonly #server: WireServer;
  /** The highest index of each kind of step, by its term and its peer. */
  readonly #highest = new Map<string, number>();
  /** The requests that are only a part of a snapshot. */
  readonly #parts = new Set<At>();
  /** The highest term that it may have reached. */
  #term = 0;
  /** The highest term of a received message, besides those of elections. */
  #heard = 0;
  /** The highest index that a received request reaches. */
  #reach = NO_INDEX;

  constructor(server: WireServer) {
    this.#server = server;
  }

  take(event: ServerEvent): void {
    const { at } = event;
    if (event.kind === "restarted") {
      this.all.push({ is: "restart", at });
      if (event.isNewProcess) this.#takeKill(at);
    } else if (event.kind === "stored") {
      const { changes } = event;
      if (changes.some((it) => it.unlogged)) this.#takeKill(at);
      for (const { term = 0 } of changes) this.#term = Math.max(this.#term, term);
      this.all.push({ is: "write", at, changes });
    } else if (event.kind === "applied") {
      const { index } = event;
      if (this.#raises("apply", index) && index > this.#server.announcedCommit)
        this.all.push({ is: "apply", at, index, heard: this.#heard });
    } else if (event.kind !== "other") this.#takeMessage(event);
    else if (!event.isSent && event.message.type !== "PreVote") {
      this.#heard = Math.max(this.#heard, event.message.term || 0);
      this.#term = Math.max(this.#term, this.#heard);
    }
  }

  /** Lines are missing here, so the disk may have anything. */
  takeGap(at: At): void {
    this.all.push({ is: "unlogged", at, term: Infinity, index: Infinity });
  }

  /** A granted vote or an acknowledgement, with the requests that it may answer. */
  takeReply({ kind }: MessageEvent, reply: PositiveReply): void {
    const { message, at, requests, term } = reply;
    if (message.type !== "RequestVoteResponse") this.#takeAck(kind === "sent", reply);
    else if (kind === "sent" && term !== undefined) {
      const request = requests[0] && { request: requests[0].at };
      this.all.push({ is: "vote", at, term, peer: message.to, ...request });
    }
  }

  /** A process can be killed between a flush and its line. It may have begun one more campaign. */
  #takeKill(at: At): void {
    const mayHaveLed = this.#heard < this.#term || this.#server.lastLed === this.#term;
    const index = mayHaveLed ? Infinity : this.#reach;
    this.all.push({ is: "unlogged", at, term: ++this.#term, index });
  }

  #takeMessage({ kind, message, at }: MessageEvent): void {
    const { type, term, from: peer, leaderCommit } = message;
    this.#term = Math.max(this.#term, term);
    if (!type.endsWith("Request") || message.from === message.to) return;
    if (kind === "received") {
      if (this.#raises(`asked ${term} ${peer}`)) this.all.push({ is: "asked", at, term, peer });
      if (type !== "RequestVoteRequest") this.#hear({ message, at });
    } else if (type === "RequestVoteRequest") this.all.push({ is: "ask", at, term });
    else if (type === "AppendEntriesRequest") {
      if (this.#raises(`lead ${term}`)) this.all.push({ is: "lead", at, term });
      // A slow thread may have read the commit index in a later term.
      const isOwn = leaderCommit !== undefined && this.#heard <= term;
      if (isOwn && this.#raises(`commit ${term}`, leaderCommit))
        this.all.push({ is: "commit", at, term, index: leaderCommit });
    }
  }

  #hear({ message, at }: Pick<MessageEvent, "message" | "at">): void {
    const { term, from: peer, prevLogIndex = 0, entries = [], lastIncludedIndex: index } = message;
    this.#heard = Math.max(this.#heard, term);
    this.#reach = Math.max(this.#reach, index ?? prevLogIndex + entries.length);
    if (this.#raises(`hear ${term} ${peer}`)) this.all.push({ is: "hear", at, term, peer });
    if (message.done === false) this.#parts.add(at);
    else if (index !== undefined) this.all.push({ is: "snapshot", at, index });
  }

  /** A part of a snapshot promises nothing. Nor does a reply that tells its sender a later term. */
  #isNoPromise({ message: { id, term: own }, requests, term }: PositiveReply): boolean {
    const isUnfinished = ({ kind, at, term }: WireRequest) =>
      kind === "snapshot" && (own > term || this.#parts.has(at));
    return term === undefined || (id !== undefined && requests.some(isUnfinished));
  }

  #takeAck(isSent: boolean, reply: PositiveReply): void {
    if (isSent && this.#isNoPromise(reply)) return;
    const { message, at, requests, term: sure } = reply;
    const { id, matchIndex, from, to } = message;
    const [is, peer] = isSent ? (["ack", to] as const) : (["credit", from] as const);
    const isBare = id === undefined && matchIndex === undefined;
    const isSure =
      id === undefined ? !isBare : requests.every((it) => it.count > 0 || it.kind === "snapshot");
    // The sender is held to the shortest request that it may answer. The receiver may rely on any.
    const ends = requests.map(endOf);
    const index = matchIndex ?? (isSent && !isBare ? Math.min(...ends) : Math.max(...ends));
    for (const term of sure === undefined ? requests.map((it) => it.term) : [sure]) {
      const kind = `${is} ${term} ${peer}`;
      if (index <= (this.#highest.get(kind) ?? NO_INDEX)) continue;
      if (isSure) this.#highest.set(kind, index);
      const key = isSure ? undefined : `${from} ${to} ${term} ${id ?? ""}`;
      const request = id === undefined ? undefined : requests[0]?.at;
      this.all.push({ is, at, term, index, peer, request, key, isBare });
    }
  }

  /** Whether this is the first step of a kind, or has a higher index than all before it. */
  #raises(kind: string, index = 0): boolean {
    if (index <= (this.#highest.get(kind) ?? NO_INDEX)) return false;
    this.#highest.set(kind, index);
    return true;
  }
}
