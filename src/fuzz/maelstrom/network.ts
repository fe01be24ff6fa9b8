/** The network between the nodes. It loses, repeats, delays and holds their messages. */
import type { Random } from "../../support/random.ts";
import type { Envelope, Nodes } from "./nodes.ts";
import type { Gist } from "./reading/dialect.ts";
import type { Timers } from "./timers.ts";

const MAX_LATENCY_MILLISECONDS = 10;

/** The faults that `--faults` can name. */
export const FAULTS = ["lose", "repeat", "delay", "split", "pause"] as const;
export type Fault = (typeof FAULTS)[number] | "restart";

/** A message between two nodes. */
export interface Packet {
  readonly id: number;
  /** The node that wrote it. A forwarded request may have its client as `src`. */
  readonly from: string;
  readonly to: string;
  readonly sentAt: number;
  readonly envelope: Envelope;
  readonly type: string;
  /** Null unless it is one of Raft's messages. */
  readonly gist: Gist | null;
}

export type Choice = (packet: Packet) => boolean;

/** A message is late by at most so many election timeouts. */
export const MAX_DELAY = 3;
/** A scenario may hold a message for longer, because it waits for several elections. */
const MAX_HOLD = 15;
export const NONE: Choice = () => false;

export class Network {
  /** The election timeout in milliseconds, which scales all delays. */
  timeout = 0;
  /** Of a thousand messages, how many meet each fault. */
  rates = { lose: 0, repeat: 0, delay: 0 };
  /** The messages that cannot pass. It is asked when they arrive. */
  blocks = NONE;
  /** Of a thousand blocked messages, how many try again later. */
  retryRate = 0;
  /** Is called for each message that will not arrive. */
  onLost: (packet: Packet) => void = () => {};
  readonly counts: Record<Fault, number> = {
    lose: 0,
    repeat: 0,
    delay: 0,
    split: 0,
    pause: 0,
    restart: 0,
  };
  readonly #nodes: Nodes;
  readonly #timers: Timers;
  readonly #random: Random;
  readonly #onReceived: (packet: Packet) => void;
  /** The punctual messages of each link. They keep their order. */
  readonly #queues = new Map<string, Packet[]>();
  #holds = NONE;
  #held: Packet[] = [];

  constructor(nodes: Nodes, timers: Timers, random: Random, onReceived: (packet: Packet) => void) {
    this.#nodes = nodes;
    this.#timers = timers;
    this.#random = random;
    this.#onReceived = onReceived;
  }

  send(packet: Packet): void {
    if (this.#random.happens(this.rates.lose)) {
      this.counts.lose++;
      this.onLost(packet);
      return;
    }
    // A forwarded request of a client would run twice. Maelstrom never repeats one, so nodes
    // need no guard against it.
    if (packet.gist !== null && this.#random.happens(this.rates.repeat)) {
      this.counts.repeat++;
      this.#arriveLate(packet);
    }
    if (this.#random.happens(this.rates.delay)) {
      this.counts.delay++;
      this.#arriveLate(packet);
    } else this.#arriveInOrder(packet);
  }

  /**
   * Keeps the chosen messages back, in place of the earlier choice. Those that were held and are no
   * longer chosen arrive now, whatever `blocks` says. One that is later than MAX_HOLD is lost.
   */
  hold(choice: Choice): void {
    this.#holds = choice;
    const released = this.#held.filter((packet) => !choice(packet));
    this.#held = this.#held.filter(choice);
    for (const packet of released) {
      const isTooLate = this.#timers.now - packet.sentAt > MAX_HOLD * this.timeout;
      this.counts[isTooLate ? "lose" : "delay"]++;
      if (isTooLate) this.onLost(packet);
      else this.#deliver(packet);
    }
  }

  /** A copy of an earlier message arrives now, whatever is blocked or held. */
  repeat(packet: Packet): void {
    this.counts.repeat++;
    this.#deliver(packet);
  }

  /** Ends all faults. Messages that are late still arrive. */
  heal(): void {
    this.rates = { lose: 0, repeat: 0, delay: 0 };
    this.blocks = NONE;
    this.hold(NONE);
  }

  /** Delivers a packet soon. Each timer takes the oldest packet of the link, so the order stays. */
  #arriveInOrder(packet: Packet): void {
    const link = `${packet.from} ${packet.to}`;
    const queue = this.#queues.getOrInsertComputed(link, () => []);
    queue.push(packet);
    const hundredthOfTimeout = Math.floor(this.timeout / 100);
    // The short wait lets a fault begin between the sending of a message and its arrival.
    const latency = this.#random.between(
      1,
      Math.min(MAX_LATENCY_MILLISECONDS, 2 + hundredthOfTimeout),
    );
    this.#timers.after(latency, () => this.#arrive(queue.shift() ?? packet));
  }

  /** Lets a packet arrive after a random delay. It is lost if MAX_DELAY leaves no time for that. */
  #arriveLate(packet: Packet): void {
    const left = packet.sentAt + MAX_DELAY * this.timeout - this.#timers.now;
    const most = Math.min(left, this.timeout * this.#random.pick([0.1, 0.3, 1, MAX_DELAY]));
    if (most >= 1)
      this.#timers.after(1 + this.#random.below(Math.floor(most)), () => this.#arrive(packet));
    else this.onLost(packet);
  }

  /** A hold comes before a block. A blocked packet is lost, unless it tries again. */
  #arrive(packet: Packet): void {
    if (this.#holds(packet)) this.#held.push(packet);
    else if (!this.blocks(packet)) this.#deliver(packet);
    else if (this.#random.happens(this.retryRate)) this.#arriveLate(packet);
    else this.onLost(packet);
  }

  #deliver(packet: Packet): void {
    this.#nodes.deliver(packet.envelope, () => this.#onReceived(packet));
  }
}
