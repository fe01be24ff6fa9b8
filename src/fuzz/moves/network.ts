import { serverIndexOf } from "./cluster.ts";
import type { Move } from "./move.ts";

/** What the network reads of a message. */
export interface Envelope {
  readonly type: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Every message that was ever sent, as in `spec/Network.tla`, so that a schedule can name any of
 * them. It is kept only to record or replay a schedule. A seeded run needs only the messages in
 * flight.
 */
export class SentMessages<Message extends Envelope> {
  readonly #servers: number;
  /** By type, and then by link. */
  readonly #sent = new Map<string, Message[][]>();

  constructor(servers: number) {
    this.#servers = servers;
  }

  add(message: Message): void {
    this.#listOf(serverIndexOf(message.from), serverIndexOf(message.to), message.type).push(
      message,
    );
  }

  /** The message of this type on this link with `age` later ones; null if there is none. */
  find(from: number, to: number, type: string, age: number): Message | null {
    const sent = this.#listOf(from, to, type);
    return sent[sent.length - 1 - age] ?? null;
  }

  /** How many of its type were sent after the message on its link. */
  ageOf(message: Message): number {
    const sent = this.#listOf(serverIndexOf(message.from), serverIndexOf(message.to), message.type);
    return sent.length - 1 - sent.lastIndexOf(message);
  }

  /** The move that delivers a message now. */
  deliveryOf(message: Message, held = false): Move {
    const from = serverIndexOf(message.from);
    const to = serverIndexOf(message.to);
    return { type: "deliver", from, to, message: message.type, age: this.ageOf(message), held };
  }

  #listOf(from: number, to: number, type: string): Message[] {
    const links = this.#sent.get(type) ?? [];
    if (links.length === 0) this.#sent.set(type, links);
    const link = from * this.#servers + to;
    links[link] ??= [];
    return links[link];
  }
}
