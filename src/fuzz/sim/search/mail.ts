/** The scheduler's network. It has no time: a message is under way, or it is kept for later. */
import { serverIndexOf } from "../cluster.ts";
import type { FaultCounts } from "../faults.ts";
import type { Envelope } from "../network.ts";
import type { Random } from "../random.ts";
import { combine, hashOf } from "./hash.ts";

/** A message with what the scheduler knows of it. */
export interface Letter<Message> {
  readonly message: Message;
  readonly from: number;
  readonly to: number;
  /** The same for messages of one type whose fields are empty or false in the same places. */
  readonly kind: number;
  /** Whether a read caused it. Its fields rarely show that, so it is a part of the kind. */
  readonly followsRead: boolean;
  readonly term: number;
  readonly order: number;
  /** Its place among the messages of its kind, from 1. */
  readonly orderInKind: number;
  hasArrived: boolean;
  /** For how many more rounds it is delayed; null until the scheduler has decided that. */
  delay: number | null;
  /** Whether it was taken out of the normal flow. */
  isKept: boolean;
}

/** Of each kind, so many messages are kept for one receiver. */
const KEPT_OF_A_KIND = 6;

export class Mail<Message extends Envelope> {
  /** In the order of sending. */
  underWay: Letter<Message>[] = [];
  readonly #letters = new Map<Message, Letter<Message>>();
  /** By kind: how many were sent. */
  readonly #counts = new Map<number, number>();
  /** By receiver and kind: messages that were held back, or that can arrive a second time. */
  readonly #kept: Map<number, Letter<Message>[]>[];
  /** By link: the order of the latest message that arrived. */
  readonly #latest: number[] = [];
  readonly #random: Random;
  readonly #faults: FaultCounts;

  constructor(servers: number, random: Random, faults: FaultCounts) {
    this.#kept = Array.from({ length: servers }, () => new Map());
    this.#random = random;
    this.#faults = faults;
  }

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
    const letter = {
      message,
      from: serverIndexOf(message.from),
      to: serverIndexOf(message.to),
      kind,
      followsRead,
      term,
      order: this.#letters.size + 1,
      orderInKind,
      hasArrived: false,
      delay: null,
      isKept: false,
    };
    this.#letters.set(message, letter);
    this.underWay.push(letter);
    // It counts as lost until it arrives.
    this.#faults.messageLost++;
  }

  letterOf(message: Message): Letter<Message> | undefined {
    return this.#letters.get(message);
  }

  /** What a message is to a receiver in this term: its kind, its term, and whether it comes late. */
  inputOf(letter: Letter<Message>, receiverTerm: number): number {
    const isLate = letter.order <= (this.#latest[this.#linkOf(letter)] ?? 0);
    return combine(letter.kind, 2 * Math.sign(letter.term - receiverTerm) + (isLate ? 1 : 0));
  }

  noteArrival(letter: Letter<Message>): void {
    const faults = this.#faults;
    const link = this.#linkOf(letter);
    if (letter.hasArrived) faults.messageDuplicated++;
    else faults.messageLost--;
    if (letter.isKept && !letter.hasArrived) faults.messageDelayed++;
    if (letter.order < (this.#latest[link] ?? 0)) faults.messageReordered++;
    else this.#latest[link] = letter.order;
    letter.hasArrived = true;
    this.keep(letter);
  }

  /** Keeps a message for later. The caller removes it from `underWay`. */
  keep(letter: Letter<Message>): void {
    if (letter.isKept) return;
    letter.isKept = true;
    const byKind = this.#kept[letter.to];
    const kept = byKind?.get(letter.kind);
    if (kept === undefined) byKind?.set(letter.kind, [letter]);
    else if (kept.push(letter) > KEPT_OF_A_KIND) kept.splice(this.#random.below(KEPT_OF_A_KIND), 1);
  }

  /** One kept message of each kind. So a rare kind is chosen as often as a common one. */
  samplesFor(server: number): Letter<Message>[] {
    const random = this.#random;
    return Array.from(this.#kept[server]?.values() ?? [], (kept) => {
      const letter = random.pick(kept);
      return letter.hasArrived ? random.pick(kept) : letter;
    });
  }

  /** The kept messages that are like this one, and go to the same server. */
  allLike({ to, kind }: Letter<Message>): Letter<Message>[] {
    return [...(this.#kept[to]?.get(kind) ?? [])];
  }

  /** The kept messages for a server that have not arrived, in the order of sending. */
  heldBackFor(server: number): Letter<Message>[] {
    return [...(this.#kept[server]?.values() ?? [])]
      .flat()
      .filter(({ hasArrived }) => !hasArrived)
      .sort((one, other) => one.order - other.order);
  }

  #linkOf({ from, to }: Letter<Message>): number {
    return from * this.#kept.length + to;
  }
}
