/**
 * The messages of a walk. Each term has its own links. In some terms only a part of the servers is
 * connected, so logs diverge and old messages arrive late.
 */
import type { Message as Sent, ServerId } from "../../../../core/index.ts";
import { serverIndexOf } from "../../../../fuzz/sim/cluster.ts";
import { SentMessages } from "../../../../fuzz/sim/network.ts";
import type { Random } from "../../../../fuzz/sim/random.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import type { WalkParameters } from "./parameters.ts";
import type { Start } from "./start.ts";

type MailParameters = Pick<WalkParameters, "connectedTerms" | "delayed" | "delayedType">;

export class Mail {
  /** To be received soon. */
  readonly fresh: TraceMessage[] = [];
  /** Out of date, or sent over a link that is cut in their term. */
  readonly late: TraceMessage[] = [];
  /** Received already: a duplicate may arrive at any time. */
  readonly delivered: TraceMessage[] = [];
  readonly #start: Start;
  readonly #parameters: MailParameters;
  readonly #random: Random;
  readonly #all: SentMessages<Sent>;
  /** For each term, the connected servers. */
  readonly #connected = new Map<number, ReadonlySet<ServerId>>();

  constructor(start: Start, parameters: MailParameters, random: Random) {
    this.#start = start;
    this.#parameters = parameters;
    this.#random = random;
    this.#all = new SentMessages(start.servers.length);
    for (const message of start.inFlight) {
      this.#all.add(message as Sent);
      this.fresh.push(message);
    }
  }

  sent(messages: readonly TraceMessage[]): void {
    for (const message of messages) {
      this.#all.add(message as Sent);
      const { from, to, term } = message;
      if (this.isConnected(from, to, term) && !this.#isDelayed(message)) this.fresh.push(message);
      else this.late.push(message);
    }
  }

  #isDelayed({ type }: TraceMessage): boolean {
    const { delayed, delayedType } = this.#parameters;
    return (delayedType ?? type) === type && this.#random.happens(delayed);
  }

  received(message: TraceMessage): void {
    remove(this.fresh, message);
    remove(this.late, message);
    if (!this.delivered.includes(message)) this.delivered.push(message);
  }

  delay(message: TraceMessage): void {
    remove(this.fresh, message);
    this.late.push(message);
  }

  /** Whether no partition blocks it. */
  canArrive({ from, to }: TraceMessage): boolean {
    return !this.#start.isCut(from, to);
  }

  ageOf(message: TraceMessage): number {
    return this.#all.ageOf(message as Sent);
  }

  /** The message with the same link, type and age in this walk; null if there is none. */
  named({ from, to, type }: TraceMessage, age: number): TraceMessage | null {
    return this.#all.find(serverIndexOf(from), serverIndexOf(to), type, age);
  }

  /** Whether what two servers send each other in a term arrives soon. */
  isConnected(from: ServerId, to: ServerId, term: number): boolean {
    let connected = this.#connected.get(term);
    if (connected === undefined) {
      connected = this.#drawConnected(from);
      this.#connected.set(term, connected);
    }
    return connected.has(from) && connected.has(to);
  }

  /** All, or a majority that a server belongs to. */
  #drawConnected(first: ServerId): ReadonlySet<ServerId> {
    const { servers } = this.#start;
    if (this.#random.happens(this.#parameters.connectedTerms)) return new Set(servers);
    const connected = new Set([first]);
    const size = this.#random.between(Math.floor(servers.length / 2) + 1, servers.length);
    while (connected.size < size) connected.add(this.#random.pick(servers));
    return connected;
  }
}

function remove(messages: TraceMessage[], message: TraceMessage): void {
  const index = messages.indexOf(message);
  if (index >= 0) messages.splice(index, 1);
}
