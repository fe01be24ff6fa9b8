/**
 * Two common bugs show only long after their cause: a follower that cuts its log at a late request,
 * and a term with two elections. These classes find such a cause. They accuse nobody.
 */

import type { MessageEvent, WireEvent } from "../../read/wire/format.ts";

/** The index of the last entry that a request has, or builds on. */
export function findEnd({ message: { prevLogIndex = 0, entries = [] } }: MessageEvent): number {
  return prevLogIndex + entries.length;
}

/** Plays a follower that ends its log where each request ends. */
export class LateRequest {
  readonly #lost: number;
  /** Undefined until a request has reached the entry. */
  #end: number | undefined;
  #first: MessageEvent | undefined;
  /** Whether a restart can have lost the entry just as well. */
  #mayBeUnstored = false;

  /** @param lost the index of the entry that the follower lacks in the end */
  constructor(lost: number) {
    this.#lost = lost;
  }

  /** Takes a received request of the present term. True if it is the first that erases the entry. */
  take(request: MessageEvent): boolean {
    const end = findEnd(request);
    const { prevLogIndex } = request.message;
    if (prevLogIndex === undefined || prevLogIndex > (this.#end ?? prevLogIndex)) return false;
    if (this.#end === undefined && end < this.#lost) return false;

    this.#end = end;
    this.#mayBeUnstored &&= end < this.#lost;
    this.#first = end < this.#lost ? (this.#first ?? request) : undefined;
    return this.#first === request;
  }

  /** After a restart, a leader also sends such requests to a follower that has lost its entries. */
  restart(): void {
    this.#mayBeUnstored ||= this.#first === undefined || findEnd(this.#first) === 0;
  }

  /** The request that may have erased the entry. A heartbeat counts only if the log then fits it. */
  findSuspect(failing: WireEvent): MessageEvent | undefined {
    const isLikely = this.#first?.message.entries?.length || this.explains(failing);
    return isLikely ? this.#first : undefined;
  }

  /** Whether the failing message shows the very log that such a follower has. */
  explains(failing: WireEvent): boolean {
    if (this.#first === undefined || this.#mayBeUnstored) return false;
    if (failing.kind === "other") return failing.logEnd?.index === this.#end;
    return failing.kind === "sent" && failing.message.lastLogIndex === this.#end;
  }
}

/** What one incarnation of a server has done to win a term. */
interface Campaign {
  readonly server: string;
  ask?: MessageEvent;
  /** By voter. */
  readonly votes: Map<string, MessageEvent>;
}

/** The campaigns of one term. */
export class Elections {
  readonly #term: number;
  readonly #all: Campaign[] = [];
  /** By server: its campaign since its last restart. */
  readonly #open = new Map<string, Campaign>();
  /** By voter and candidate. */
  readonly #sentVotes = new Map<string, MessageEvent[]>();

  constructor(term: number) {
    this.#term = term;
  }

  take(event: WireEvent): void {
    const { server, kind } = event;
    if (kind === "restarted") this.#open.delete(server);
    if ((kind !== "sent" && kind !== "received") || event.message.term !== this.#term) return;

    const { type, from, to, voteGranted } = event.message;
    if (type === "RequestVoteRequest" && kind === "sent") this.#getCampaign(server).ask ??= event;
    if (type !== "RequestVoteResponse" || !voteGranted) return;
    if (kind === "sent") this.#sentVotes.getOrInsertComputed(`${from} ${to}`, () => []).push(event);
    else this.#getCampaign(server).votes.getOrInsertComputed(from, () => event);
  }

  /** The campaigns of these servers that have got a vote. Empty unless there are several. */
  listRivals(servers: readonly string[]): readonly Campaign[] {
    const rivals = this.#all.filter((it) => servers.includes(it.server) && it.ask && it.votes.size);
    return rivals.length > 1 ? rivals : [];
  }

  /** The send of a received vote. In one file, it is the last one before the receipt. */
  findSend({ message: { from, to }, at }: MessageEvent): MessageEvent | undefined {
    const sends = this.#sentVotes.get(`${from} ${to}`);
    return sends?.findLast((it) => it.at < at) ?? sends?.[0];
  }

  #getCampaign(server: string): Campaign {
    return this.#open.getOrInsertComputed(server, () => {
      const campaign = { server, votes: new Map() };
      this.#all.push(campaign);
      return campaign;
    });
  }
}
