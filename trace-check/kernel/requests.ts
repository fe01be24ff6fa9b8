/**
 * What a positive reply (a granted vote or an acknowledgement) promises depends on the request that
 * it answers. Without this file, a certificate could count the acknowledgement of a short request
 * for a longer one.
 */

import type { Host } from "./host.ts";
import type { Header } from "./read/header.ts";
import { NONE } from "./read/json.ts";
import type { Message } from "./read/read-message.ts";
import { type IsNeeded, Recent } from "./recent.ts";
import { toKey } from "./same-message.ts";
import { findEndTerm, type SpecMessage } from "./spec-message.ts";
import { need } from "./verdict.ts";

/** A request that a server has received. */
export interface Request {
  readonly kind: Message["kind"];
  readonly from: number;
  readonly term: number | undefined;
  /** The last index that an acknowledgement of it covers. It is 0 for a part of a snapshot. */
  readonly end: number;
  /** The term at that index. */
  readonly endTerm: number;
  readonly hasEntries: boolean;
  /** The term that its receiver had shown by then. */
  readonly shownTerm: number;
  /** How many steps came before the receipt. */
  readonly time: number;
  /** What `IsNeeded` calls it. */
  readonly step: number;
}

/** The requests that one server has received from another. */
class Route {
  /** By their ids, which a reply repeats in a wire trace. */
  readonly byId = new Recent<unknown, readonly Request[]>();
  /** By their ends: the first request of each term. */
  readonly byEnd = new Recent<number, readonly Request[]>();
  readonly termsWithHeartbeat = new Set<number | undefined>();
  /** The terms of the RequestVotes that were built after their election. */
  readonly termsAskedLate = new Set<number | undefined>();
}

export const MAX_REQUESTS_OF_ONE_ID = 64;

export class Requests {
  readonly #format: Header["format"];
  /** By receiver, and then by sender. */
  readonly #routes: Route[][] = [];
  /** The request that was received last. */
  #last: Request | undefined;
  #lastLogged: Message | undefined;

  constructor(format: Header["format"]) {
    this.#format = format;
  }

  /** A server of a wire trace answers no request from before its restart. */
  restart({ server }: Host): void {
    if (this.#format === "wire") this.#routes[server] = [];
  }

  forget(isNeeded: IsNeeded): void {
    const keeps = (requests: readonly Request[]) => requests.some(({ step }) => isNeeded(step));
    for (const { byId, byEnd } of this.#routes.flat()) {
      byId.forget(keeps);
      byEnd.forget(keeps);
    }
  }

  #route(receiver: number, sender: number): Route {
    this.#routes[receiver] ??= [];
    this.#routes[receiver][sender] ??= new Route();
    return this.#routes[receiver][sender];
  }

  /** @param message what the logged message is in the spec */
  receive(
    logged: Message,
    message: SpecMessage | undefined,
    { server, shownTerm }: Host,
    time: number,
    step: number,
  ): void {
    const { kind, from, term, id } = logged;
    if (kind === "Vote" || kind === "Ack" || kind === "NegativeReply" || kind === "Other") return;
    const count = message?.count ?? 0;
    // A whole snapshot has all entries from the first.
    const end = kind === "Entries" ? (message?.index ?? 0) + count : count;
    const request = {
      kind,
      from,
      term,
      end,
      endTerm: message === undefined ? 0 : findEndTerm(message),
      hasEntries: count > 0,
      shownTerm,
      time,
      step,
    };
    this.#last = request;
    this.#lastLogged = logged;
    const { byId, byEnd, termsWithHeartbeat, termsAskedLate } = this.#route(server, from);
    if (message?.type === "Log") termsAskedLate.add(term);
    if (isFromLeader(request)) {
      byEnd.set(end, include(byEnd.get(end), request));
      if (!request.hasEntries) termsWithHeartbeat.add(term);
    }
    if (this.#format !== "wire" || id === undefined) return;
    const named = include(byId.get(toKey(id)), request);
    need(named.length <= MAX_REQUESTS_OF_ONE_ID, "too many requests have one id");
    byId.set(toKey(id), named);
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
      need(
        this.#route(host.server, reply.to).byEnd.get(message.index)?.some(fits) === true,
        "an acknowledgement answers no request that its server has received",
      );
    }
    return named !== undefined;
  }

  /** Whether a logged reply needs no message in the spec. Then no step can count it. */
  promisesNothing(reply: Message, host: Host, received: readonly Message[], term: number): boolean {
    if (reply.kind !== "Vote" && reply.kind !== "Ack") return false;
    // etcd's raft logs an acknowledgement before it stores the entries, and sends it only after.
    if (this.#format === "etcd") return reply.kind === "Ack";
    const named = this.#namedById(reply, host);
    // A snapshot has only committed entries, so a server may install it in a later term.
    if (
      reply.kind === "Ack" &&
      named?.length &&
      named.every((it) => it.kind === "Commit" && (it.term as number) < term)
    )
      return true;
    if (reply.index !== undefined) return reply.index === 0;
    if (reply.isPositive === undefined) return true;
    if (reply.kind === "Vote") {
      const isLate = this.#route(host.server, reply.to).termsAskedLate.has(reply.term);
      return isLate || named?.some(({ kind }) => kind === "PreVote") === true;
    }
    if (named !== undefined) return named.some((it) => isFromLeader(it) && !it.hasEntries);
    const own = this.#ofSameCall(reply, received);
    // Its request is unknown. It may answer a heartbeat, if one of its term has arrived.
    if (own === undefined)
      return this.#route(host.server, reply.to).termsWithHeartbeat.has(reply.term);
    // A handler may fill in its reply before it adopts the term of the request.
    if ((reply.term as number) < (own.term as number)) return true;
    // If the reply to a snapshot has a different term, it only reports that term to the old leader.
    return own.end === 0 || (own.kind === "Commit" && own.term !== reply.term);
  }

  /** The requests that a reply may answer. Undefined if neither an id nor its line names them. */
  findAnswered(reply: Message, host: Host, received: readonly Message[]) {
    const own = this.#ofSameCall(reply, received);
    if (own === undefined) return this.#namedById(reply, host);
    // A request from before the trace is never received here. So `own` is that of another line.
    if (received.at(-1) !== this.#lastLogged) return [];
    return answersAnother(reply, own) ? undefined : [own];
  }

  /** The requests that a reply of a wire trace names. Undefined if it has no id. */
  #namedById({ id, to }: Message, { server }: Host): readonly Request[] | undefined {
    if (this.#format !== "wire" || id === undefined) return undefined;
    const find = (each: unknown) => this.#route(server, to).byId.get(toKey(each)) ?? NONE;
    return Array.isArray(id) ? id.flatMap(find) : find(id);
  }

  /** In a handler trace: the request that the same call has received from the reply's receiver. */
  #ofSameCall({ to }: Message, received: readonly Message[]): Request | undefined {
    const last = received.at(-1);
    const isRequest = last?.kind === "Entries" || last?.kind === "Commit";
    return this.#format !== "wire" && isRequest && last.from === to ? this.#last : undefined;
  }
}

/**
 * A reply that has waited for a write may leave in the call of a stale request. It is then a vote,
 * or acknowledges another index than that request has.
 */
function answersAnother({ kind, term = 0, index }: Message, request: Request): boolean {
  const isOtherAck = (index ?? request.end) !== request.end;
  return (kind === "Vote" || isOtherAck) && term > (request.term ?? term);
}

/** Adds a request to a list, unless that has an earlier one like it. */
function include(known: readonly Request[] | undefined, request: Request): readonly Request[] {
  if (known === undefined) return [request];
  const { kind, term, end } = request;
  const isKnown = known.some((it) => it.kind === kind && it.term === term && it.end === end);
  return isKnown ? known : [...known, request];
}

function isFromLeader({ kind }: Request): boolean {
  return kind === "Entries" || kind === "Commit";
}
