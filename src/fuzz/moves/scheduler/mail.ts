/** The scheduler's network. It has no time: a message is in flight, or it is kept for later. */

import type { Random } from "../../../support/random.ts";
import { serverIndexOf } from "../cluster.ts";
import type { FaultCounts } from "../faults.ts";
import type { Envelope } from "../network.ts";
import { combine, hashOf } from "./hash.ts";

/** A message with what the scheduler knows of it. */
export interface TrackedMessage<Message> {
  readonly message: Message;
  readonly from: number;
  readonly to: number;
  /** The same for messages of one type whose fields are empty or false in the same places. */
  readonly kind: number;
  /** Whether a read caused it. Its fields rarely show that, so it is a part of the kind. */
  readonly followsRead: boolean;
  readonly term: number;
  readonly order: number;
  /** Its number among the messages of its kind, from 1. */
  readonly orderInKind: number;
  hasArrived: boolean;
  /** For how many more rounds it is delayed; null until the scheduler has decided that. */
  delay: number | null;
  /** Whether it has arrived or is held back. `flow` then skips it, even if it is in `inFlight`. */
  isKept: boolean;
}

/** Of each kind, so many messages are kept for one receiver. */
const MAX_KEPT_PER_KIND = 6;

/** A kind is rare if it is less than one message in so many. */
const RARE_KIND = 12;

export class Mail<Message extends Envelope> {
  /** In the order of sending. */
  inFlight: TrackedMessage<Message>[] = [];
  readonly #trackedMessages = new Map<Message, TrackedMessage<Message>>();
  /** By kind: how many were sent. */
  readonly #counts = new Map<number, number>();
  /** By receiver and kind: messages that were held back, or that can arrive a second time. */
  readonly #kept: Map<number, TrackedMessage<Message>[]>[];
  /** By link: the order of the latest message that arrived. */
  readonly #latest: number[] = [];
  /** The server whose messages of rare kinds wait, and those messages. */
  #slow: { readonly server: number; readonly waiting: TrackedMessage<Message>[] } | null = null;
  readonly #random: Random;
  readonly #faults: FaultCounts;

  constructor(servers: number, random: Random, faults: FaultCounts) {
    this.#kept = Array.from({ length: servers }, () => new Map());
    this.#random = random;
    this.#faults = faults;
  }

  /**
   * Puts a message in flight. Its kind is a hash of its type, and of the fields that are true or
   * are lists with elements.
   */
  send(message: Message, fields: object, followsRead: boolean): void {
    let kind = hashOf(message.type) + (followsRead ? 1 : 0);
    let term = 0;
    for (const name in fields) {
      const value = (fields as Record<string, unknown>)[name];
      if (name === "term") term = Number(value);
      // A sum, because the order of the fields may differ from message to message.
      if (value === true || (Array.isArray(value) && value.length > 0))
        kind = (kind + hashOf(name)) | 0;
    }
    const orderInKind = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, orderInKind);
    const tracked = {
      message,
      from: serverIndexOf(message.from),
      to: serverIndexOf(message.to),
      kind,
      followsRead,
      term,
      order: this.#trackedMessages.size + 1,
      orderInKind,
      hasArrived: false,
      delay: null,
      isKept: false,
    };
    this.#trackedMessages.set(message, tracked);
    const isRare = RARE_KIND * orderInKind < tracked.order;
    if (isRare && this.#slow?.server === tracked.to) this.#slow.waiting.push(tracked);
    else this.inFlight.push(tracked);
    // It counts as lost until it arrives.
    this.#faults.messageLost++;
  }

  /** From now on, messages of rare kinds to this server wait for `releaseRareKinds`. */
  holdRareKindsFor(server: number): void {
    this.#slow = { server, waiting: [] };
  }

  /** The messages that have waited, in the order of sending. The caller may deliver them. */
  releaseRareKinds(): readonly TrackedMessage<Message>[] {
    const waiting = this.#slow?.waiting ?? [];
    this.#slow = null;
    return waiting;
  }

  trackedOf(message: Message): TrackedMessage<Message> | undefined {
    return this.#trackedMessages.get(message);
  }

  /**
   * The class of a message as an input: its kind, its term relative to the receiver's, and whether
   * it is late.
   */
  inputOf(tracked: TrackedMessage<Message>, receiverTerm: number): number {
    const isLate = tracked.order <= (this.#latest[this.#linkOf(tracked)] ?? 0);
    return combine(tracked.kind, 2 * Math.sign(tracked.term - receiverTerm) + (isLate ? 1 : 0));
  }

  /**
   * Counts the faults that this arrival shows, and keeps the message so that it can arrive again.
   */
  noteArrival(tracked: TrackedMessage<Message>): void {
    const faults = this.#faults;
    const link = this.#linkOf(tracked);
    // `send` has counted the message as lost, and its first arrival takes that back.
    if (tracked.hasArrived) faults.messageDuplicated++;
    else faults.messageLost--;
    if (tracked.isKept && !tracked.hasArrived) faults.messageDelayed++;
    if (tracked.order < (this.#latest[link] ?? 0)) faults.messageReordered++;
    else this.#latest[link] = tracked.order;
    tracked.hasArrived = true;
    this.keep(tracked);
  }

  /**
   * Keeps a message for later. The caller removes it from `inFlight`. If its kind has too many, a
   * random older one is dropped.
   */
  keep(tracked: TrackedMessage<Message>): void {
    if (tracked.isKept) return;
    tracked.isKept = true;
    const byKind = this.#kept[tracked.to];
    const kept = byKind?.get(tracked.kind);
    if (kept === undefined) byKind?.set(tracked.kind, [tracked]);
    else {
      kept.push(tracked);
      if (kept.length > MAX_KEPT_PER_KIND) kept.splice(this.#random.below(MAX_KEPT_PER_KIND), 1);
    }
  }

  /**
   * One kept message of each kind. So a rare kind is chosen as often as a common one.
   *
   * @param rate in thousandths: the chance of each kind
   */
  samplesFor(server: number, rate = 1000): TrackedMessage<Message>[] {
    const random = this.#random;
    const samples: TrackedMessage<Message>[] = [];
    for (const kept of this.#kept[server]?.values() ?? []) {
      if (!random.happens(rate)) continue;
      const tracked = random.pick(kept);
      // A second draw favours the messages that have not arrived yet.
      samples.push(tracked.hasArrived ? random.pick(kept) : tracked);
    }
    return samples;
  }

  /** The kept messages that are like this one, and go to the same server. */
  allLike({ to, kind }: TrackedMessage<Message>): TrackedMessage<Message>[] {
    return [...(this.#kept[to]?.get(kind) ?? [])];
  }

  /** The kept messages for a server that have not arrived, in the order of sending. */
  heldBackFor(server: number): TrackedMessage<Message>[] {
    return [...(this.#kept[server]?.values() ?? [])]
      .flat()
      .filter(({ hasArrived }) => !hasArrived)
      .sort((one, other) => one.order - other.order);
  }

  #linkOf({ from, to }: TrackedMessage<Message>): number {
    return from * this.#kept.length + to;
  }
}
