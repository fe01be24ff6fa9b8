/**
 * Notices a message of an unknown type that one file has as received before it is sent. That file
 * is not in the order of time. A known message that comes too early stops its line instead.
 */
import type { Call } from "../../read/handlers/call.ts";
import { Channels, namedOrAll } from "../../read/handlers/channel.ts";

/** Here it matters only whether a message was sent, and not by which line. */
const NO_STAMP = null;

export class EarlyReceipts {
  isFound = false;
  readonly #servers: ReadonlySet<string>;
  readonly #sent = new Channels<null>({ isComplete: true });
  /** The received messages that no earlier line has sent; null if there are none. */
  #unsent: Channels<null> | null = null;

  constructor(servers: readonly string[]) {
    this.#servers = new Set(servers);
  }

  /**
   * Remembers a receipt that no line has sent. If a later line sends that message, `isFound` is
   * set.
   */
  take({ server, otherReceived: received, otherSent }: Call): void {
    // A message with neither a sender nor an id may be a client's.
    if (received !== undefined && (received.from ?? received.id) !== undefined) {
      const senders = namedOrAll(received.from, this.#servers);
      const isUnsent = (from: string) =>
        this.#sent.of(from, server, received).stateOf(received) === "unsent";
      if (senders.every(isUnsent)) {
        this.#unsent ??= new Channels({ isComplete: true });
        for (const from of senders) this.#unsent.of(from, server, received).add(received, NO_STAMP);
      }
    }
    if (otherSent === undefined) return;
    for (const message of otherSent) {
      for (const to of namedOrAll(message.to, this.#servers)) {
        this.#sent.of(server, to, message).add(message, NO_STAMP);
        const state = this.#unsent?.of(server, to, message).stateOf(message) ?? "unsent";
        this.isFound ||= state !== "unsent";
      }
    }
  }
}
