/** The first lines of each server, and the messages in them whose other end lies before the trace. */

import type { Header } from "../../kernel/read/header.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import { claimsNothing, type Message } from "../../kernel/read/read-message.ts";
import { toKey } from "../../kernel/same-message.ts";
import { hashCopies } from "../wire/copies.ts";
import { isEvidence } from "../wire/trace.ts";
import { findLastIndex, isOfLeader } from "./made-up.ts";
import { LogTree } from "./tree.ts";

/**
 * What a late start assumes is taken from this many first lines of each server.
 * @limit traces
 */
export const OPENING_LINES = 5000;

/** A logged line, the number of its file, and its number among all lines. */
export interface PlacedLine extends Line {
  readonly file: number;
  readonly position: number;
}

/** The requests that one server has received, or has sent. */
export class Requests {
  readonly #byKey = new Map<string, Message>();
  /** By route and term: the highest index that a request has brought or named. */
  readonly #ends = new Map<string, number>();

  add(request: Message): void {
    const { kind, from, to, term, id } = request;
    if (kind !== "Ask" && kind !== "PreVote" && !isOfLeader(request)) return;
    const route = `${from} ${to} ${isOfLeader(request)}`;
    if (id !== undefined) this.#byKey.set(`${route} id ${toKey(id)}`, request);
    if (kind === "PreVote") return;
    this.#byKey.set(`${route} ${term}`, request);
    this.#byKey.set(`${route} ${term} ${findLastIndex(request)}`, request);
    const end = this.#ends.get(`${route} ${term}`) ?? 0;
    this.#ends.set(`${route} ${term}`, Math.max(end, findLastIndex(request)));
  }

  /** Whether an acknowledgement names no request, and one of them ends behind its index. */
  reachBeyond({ kind, from, to, term, id, index }: Message): boolean {
    if (kind !== "Ack" || id !== undefined || index === undefined) return false;
    return index < (this.#ends.get(`${to} ${from} true ${term}`) ?? 0);
  }

  /** The latest that a positive reply may answer. Only in a wire trace does an id name one. */
  find({ kind, from, to, term, id, index }: Message, { format }: Header): Message | undefined {
    const route = `${to} ${from} ${kind === "Ack"}`;
    if (id !== undefined && format === "wire")
      return this.#byKey.get(`${route} id ${toKey([id].flat().at(-1))}`);
    return this.#byKey.get(index ? `${route} ${term} ${index}` : `${route} ${term}`);
  }
}

/**
 * A follower that acknowledges more and more within the trace has hardly acknowledged still more
 * before it. To assume that would excuse a reply that nobody has sent.
 */
class Rounds {
  /** By follower and term: the lowest indexes in its acknowledgements, of which both ends are logged. */
  readonly #lowest = new Map<string, readonly number[]>();

  add({ kind, from, term, index }: Message): void {
    if (kind !== "Ack" || !index) return;
    const all = new Set(this.#lowest.get(`${from} ${term}`)).add(index);
    this.#lowest.set(`${from} ${term}`, [...all].sort((a, b) => a - b).slice(0, 2));
  }

  /** Whether two lower acknowledgements have arrived before this one. */
  precede({ kind, from, term, index = 0 }: Message): boolean {
    return kind === "Ack" && index > (this.#lowest.get(`${from} ${term}`)?.[1] ?? Infinity);
  }
}

export class ServerOpening {
  readonly id: number;
  readonly lines: PlacedLine[] = [];
  /** By each positive reply that it sends: the request, or undefined if no line has received one. */
  readonly answered = new Map<Message, Message | undefined>();
  /** Its acknowledgements that may cover only a part of a logged request. */
  readonly partial = new Set<Message>();
  /** It has begun in this term or an earlier one. */
  highestTerm = Number.POSITIVE_INFINITY;
  /** The same, unless it has logged a send late. */
  likelyTerm = Number.POSITIVE_INFINITY;

  constructor(id: number) {
    this.id = id;
  }

  close(header: Header): void {
    const requests = new Requests();
    let hasRestarted = false;
    for (const { received, sent, state, isRestart } of this.lines) {
      hasRestarted ||= isRestart;
      if (!hasRestarted || !Number.isFinite(this.highestTerm)) this.#showTerm(state.currentTerm);
      for (const message of received) requests.add(message);

      for (const message of sent) {
        const { kind, term = 0 } = message;
        if (claimsNothing(kind) || term === 0) continue;
        this.likelyTerm = Math.min(this.likelyTerm, term);
        if (hasRestarted) this.#showTerm(term);
        if (kind !== "Vote" && kind !== "Ack") continue;

        const binding = this.#addReply(message, requests, header);
        if (state.currentTerm === undefined) this.#showTerm(binding?.term);
      }
    }
    if (this.lines[0]?.state.currentTerm !== undefined) this.likelyTerm = this.highestTerm;
  }

  /** @returns its request, if the server has surely decided on that one within the trace */
  #addReply(reply: Message, requests: Requests, header: Header): Message | undefined {
    const request = requests.find(reply, header);
    this.answered.set(reply, request);
    if (requests.reachBeyond(reply)) this.partial.add(reply);
    const binds = request?.kind === "Ask" || (request?.count && (reply.id ?? reply.index));
    return binds ? request : undefined;
  }

  #showTerm(term = Number.POSITIVE_INFINITY): void {
    this.highestTerm = Math.min(this.highestTerm, term);
    this.likelyTerm = Math.min(this.likelyTerm, term);
  }
}

export class Opening {
  readonly tree = new LogTree();
  /** The receipts whose sends may lie before the trace, with their lines. */
  readonly inFlight = new Map<Message, PlacedLine>();
  /** The receipts that seem early only because another file has fewer such sends. */
  readonly #repeated: Message[] = [];
  #hasPartialReplies = false;
  header!: Header;
  /** By number, from 0. */
  servers: readonly ServerOpening[] = [];
  readonly #servers = new Map<number, ServerOpening>();
  /** By their hashes: where each message is first sent, and how many more are sent than received. */
  readonly #sends = new Map<number, { file: number; position: number; surplus: number }>();

  get(server: number): ServerOpening {
    return this.#servers.getOrInsertComputed(server, () => new ServerOpening(server));
  }

  /** The lines of each server must come in their order. */
  add(line: Line, file: number, position: number): void {
    this.tree.add(line);
    const { lines } = this.get(line.server);
    if (lines.length < OPENING_LINES) lines.push({ ...line, file, position });
    for (const message of line.sent)
      this.#sends.getOrInsertComputed(hashCopies(message), () => ({ file, position, surplus: 0 }))
        .surplus++;
  }

  close(header: Header): void {
    this.header = header;
    this.servers = Array.from({ length: header.size }, (_, at) => this.get(at + 1));
    for (const server of this.servers) server.close(header);
    this.#guessLeaders();
    for (const { kind, term = 0, to, id } of this.orphans)
      if (kind === "Ack" && id !== undefined && !this.tree.get(term).isLeaderShown)
        this.tree.get(term).leader = to;
    this.tree.close();

    const receipts = this.servers.flatMap(({ lines }) =>
      lines.flatMap((line) =>
        line.received
          .filter(isEvidence)
          .map((message) => ({ line, message, send: this.#sends.get(hashCopies(message)) })),
      ),
    );
    for (const { send } of receipts) if (send) send.surplus--;
    const rounds = new Rounds();
    for (const { line, message, send } of receipts) {
      const term = claimsNothing(message.kind) ? 0 : (message.term ?? 0);
      // A message of a later term that arrives more often than it is sent is a copy by the network.
      const isSurplus = (send?.surplus ?? 0) < 0 && term <= this.get(message.from).likelyTerm;
      const isEarly =
        send?.file === line.file ? send.position > line.position : send === undefined || isSurplus;
      if (isSurplus && send?.file !== line.file) this.#repeated.push(message);
      if (!isEarly) rounds.add(message);
      else if (term <= this.get(message.from).highestTerm && !rounds.precede(message))
        this.inFlight.set(message, line);
    }
    this.#sends.clear();
  }

  /** From now on, repeated receipts are copies by the network. @returns whether there are any */
  assumeCopies(): boolean {
    const before = this.inFlight.size;
    for (const message of this.#repeated) this.inFlight.delete(message);
    return this.inFlight.size < before;
  }

  /**
   * From now on, an acknowledgement of less than a logged request needs no request of the past. For
   * example, etcd answers a repeated request with its commit index. @returns whether there is one
   */
  assumePartialReplies(): boolean {
    const before = this.orphans.length;
    this.#hasPartialReplies = true;
    return this.orphans.length < before;
  }

  /** A term with entries has had a leader. If no line shows it, the first states may show its votes. */
  #guessLeaders(): void {
    const states = this.servers.flatMap(({ lines }) => lines[0]?.state ?? []);
    for (const [term, own] of this.tree.terms) {
      if (own.high === 0 || own.isLeaderShown || own.length > 0) continue;
      const votes = states.flatMap((it) => (it.currentTerm === term && it.votedFor) || []);
      const count = (server: number) => votes.filter((it) => it === server).length;
      own.leader = [own.leader, ...votes].sort((a, b) => count(b) - count(a))[0] as number;
    }
  }

  /** The positive replies whose requests have come before the trace. */
  get orphans(): readonly Message[] {
    return this.servers.flatMap(({ answered, partial, highestTerm }) =>
      [...answered].flatMap(([reply, request]) => {
        const hasRequest = request !== undefined || (this.#hasPartialReplies && partial.has(reply));
        return !hasRequest && reply.index !== 0 && (reply.term ?? 0) <= highestTerm ? reply : [];
      }),
    );
  }
}
