/**
 * What a positive reply (a granted vote or an acknowledgement) promises depends on the request that
 * it answers. Without this file, a certificate could count the acknowledgement of a short request
 * for a longer one.
 */
import type { Header } from "./header.ts";
import type { Host } from "./host.ts";
import { nameOf } from "./json.ts";
import type { Message } from "./read-message.ts";
import type { SpecMessage } from "./spec-message.ts";
import { need } from "./verdict.ts";

/** A request that a server has received. */
interface Request {
  readonly kind: Message["kind"];
  readonly from: number;
  readonly term: number | undefined;
  /** The last index that an acknowledgement of it covers. It is 0 for a part of a snapshot. */
  readonly end: number;
  readonly hasEntries: boolean;
  /** How many steps came before the receipt. */
  readonly time: number;
}

export const MAX_REQUESTS_OF_ONE_ID = 64;

export class Requests {
  readonly #format: Header["format"];
  /** By server: its requests by their ids, which a reply repeats in a wire trace. */
  readonly #byId: (Map<string, Request[]> | undefined)[] = [];
  /** By server: when it first received a request with a given sender, term and end. */
  readonly #byEnd: (Map<string, number> | undefined)[] = [];
  /** The request that was received last. */
  #last: Request | undefined;

  constructor(format: Header["format"]) {
    this.#format = format;
  }

  /** A server of a wire trace answers no request from before its restart. */
  restart({ server }: Host): void {
    if (this.#format !== "wire") return;
    this.#byId[server] = undefined;
    this.#byEnd[server] = undefined;
  }

  /** @param message what the logged message is in the spec */
  receive(logged: Message, message: SpecMessage | undefined, { server }: Host, time: number): void {
    const { kind, from, term, id } = logged;
    if (kind === "Vote" || kind === "Ack" || kind === "NegativeReply" || kind === "Other") return;
    const count = message?.count ?? 0;
    // A whole snapshot has all entries from the first.
    const end = kind === "Entries" ? (message?.index ?? 0) + count : count;
    const request = { kind, from, term, end, hasEntries: count > 0, time };
    this.#last = request;
    const ends = this.#byEnd[server] ?? new Map<string, number>();
    this.#byEnd[server] = ends;
    const key = `${from} ${term} ${end}`;
    if (isFromLeader(request) && !ends.has(key)) ends.set(key, time);
    if (isFromLeader(request) && !request.hasEntries) ends.set(`${from} ${term} empty`, time);
    if (this.#format !== "wire" || id === undefined) return;
    const ids = this.#byId[server] ?? new Map<string, Request[]>();
    this.#byId[server] = ids;
    const known = ids.get(`${from} ${nameOf(id)}`) ?? [];
    if (known.some((it) => it.kind === kind && it.term === term && it.end === end)) return;
    need(known.length < MAX_REQUESTS_OF_ONE_ID, "too many requests have one id");
    ids.set(`${from} ${nameOf(id)}`, [...known, request]);
  }

  /**
   * Checks that a vote or an acknowledgement of the spec is what a logged reply promises.
   *
   * @param received what the line of the reply has received
   * @returns whether an id names the request. The reply then counts in the term of that request.
   */
  requireAnswer(
    reply: Message,
    message: SpecMessage,
    host: Host,
    received: readonly Message[],
  ): boolean {
    // GrantVote takes the request as its argument, and a matchIndex is an explicit promise.
    const lacksIndex = message.type === "Ack" && reply.index === undefined;
    const fits = (it: Request) =>
      it.term === message.term &&
      (message.type === "Vote" ? it.kind === "Ask" : isFromLeader(it) && it.time < message.step) &&
      (!lacksIndex || it.end === message.index);
    const named = this.#namedById(reply, host);
    const own = this.#ofSameCall(reply, received);
    if (named !== undefined)
      need(named.some(fits), "a positive reply does not answer the request with its id");
    else if (lacksIndex && own !== undefined)
      need(own.end === message.index, "an acknowledgement does not answer the request of its line");
    else if (lacksIndex) {
      const time = this.#byEnd[host.server]?.get(`${reply.to} ${message.term} ${message.index}`);
      need(
        time !== undefined && time < message.step,
        "an acknowledgement answers no request that its server has received",
      );
    }
    return named !== undefined;
  }

  /** Whether a logged reply needs no message in the spec. Then no step can count it. */
  promisesNothing(reply: Message, host: Host, received: readonly Message[]): boolean {
    if (reply.kind !== "Vote" && reply.kind !== "Ack") return false;
    // etcd's raft logs an acknowledgement before it stores the entries, and sends it only after.
    if (this.#format === "etcd") return reply.kind === "Ack";
    if (reply.index !== undefined) return reply.index === 0;
    if (reply.isPositive === undefined) return true;
    const named = this.#namedById(reply, host);
    if (reply.kind === "Vote") return named?.some(({ kind }) => kind === "PreVote") === true;
    if (named !== undefined) return named.some((it) => isFromLeader(it) && !it.hasEntries);
    const own = this.#ofSameCall(reply, received);
    // Its request is unknown. It may answer a heartbeat, if one of its term has arrived.
    if (own === undefined)
      return this.#byEnd[host.server]?.has(`${reply.to} ${reply.term} empty`) === true;
    // If the reply to a snapshot has a different term, it only reports that term to the old leader.
    return own.end === 0 || (own.kind === "Commit" && own.term !== reply.term);
  }

  /** The requests that a reply of a wire trace names. Undefined if it has no id. */
  #namedById({ id, to }: Message, { server }: Host): readonly Request[] | undefined {
    if (this.#format !== "wire" || id === undefined) return undefined;
    return [id].flat().flatMap((each) => this.#byId[server]?.get(`${to} ${nameOf(each)}`) ?? []);
  }

  /** In a handler trace: the request that the same call has received from the reply's receiver. */
  #ofSameCall({ to }: Message, received: readonly Message[]): Request | undefined {
    const last = received.at(-1);
    const isRequest = last?.kind === "Entries" || last?.kind === "Commit";
    return this.#format !== "wire" && isRequest && last.from === to ? this.#last : undefined;
  }
}

function isFromLeader({ kind }: Request): boolean {
  return kind === "Entries" || kind === "Commit";
}
