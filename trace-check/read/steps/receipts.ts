/**
 * Counts the receipts of each message before its events are checked. A message can then be dropped
 * after its last receipt. The counts need four bytes for each event.
 */
import type { TraceEvent } from "../../../src/trace/format.ts";
import type { Section } from "../files/sections.ts";

/**
 * Stands for the id of a message, and for no other id. The first four messages of an event have a
 * number, and one byte for their count. Any other id is its own key, and is counted in a Map.
 */
export type MessageKey = number | string;

const ID = /^(.+):([1-9]\d{0,9}):([1-4])$/;
/** A saturated count. Such a message is never dropped. */
const SATURATED = 255;

const SLOTS_PER_EVENT = 4;
const MIN_SLOTS = 1024;
const MAX_SLOTS_PER_LINE = 256;
/** A key is a slot and a sender. The ids of further senders get no number. */
const MAX_SENDERS = 32;

const RECEIVED = /"[Rr]eceived"\s*:\s*"([^"]*)"/;

export class Receipts {
  readonly #senders: string[] = [];
  /** By sender, and then by the number of the event and of its message. */
  readonly #counts: Uint8ClampedArray[] = [];
  readonly #others = new Map<MessageKey, number>();
  #lines = 0;

  /** Counts the receipts of events that are in memory. */
  static of(events: readonly TraceEvent[]): Receipts {
    const receipts = new Receipts();
    for (const { received } of events) receipts.add(received);
    return receipts;
  }

  /** Counts without parsing. A wrong count cannot cause a pass: it keeps or drops a message. */
  static async in(sections: readonly Section[]): Promise<Receipts> {
    const receipts = new Receipts();
    for (const section of sections) {
      for await (const lines of section.lines())
        for (const { text } of lines) receipts.add(RECEIVED.exec(text)?.[1]);
    }
    return receipts;
  }

  keyOf(id: string): MessageKey {
    const parts = ID.exec(id);
    if (parts === null) return id;
    return this.keyOfParts(parts[1] as string, Number(parts[2]), Number(parts[3]));
  }

  /** The key of the id `server:seq:number`. */
  keyOfParts(server: string, seq: number, number: number): MessageKey {
    let sender = this.#senders.indexOf(server);
    if (sender < 0 && this.#senders.length < MAX_SENDERS) {
      sender = this.#senders.push(server) - 1;
      this.#counts.push(new Uint8ClampedArray(0));
    }
    if (sender < 0 || number > SLOTS_PER_EVENT) return `${server}:${seq}:${number}`;
    return MAX_SENDERS * (SLOTS_PER_EVENT * seq + number - 1) + sender;
  }

  idOf(key: MessageKey): string {
    if (typeof key === "string") return key;
    const slot = Math.floor(key / MAX_SENDERS);
    const seq = Math.floor(slot / SLOTS_PER_EVENT);
    return `${this.#senders[key % MAX_SENDERS]}:${seq}:${(slot % SLOTS_PER_EVENT) + 1}`;
  }

  /** Counts a line. @param message the id or the key of the message that the line receives */
  add(message: MessageKey | undefined): void {
    this.#lines++;
    if (message === undefined) return;
    const key = typeof message === "string" ? this.keyOf(message) : message;
    const slot = typeof key === "string" ? Number.POSITIVE_INFINITY : Math.floor(key / MAX_SENDERS);
    // An id that is far ahead of the lines so far may be wrong. It must not allocate a large array.
    if (slot >= MAX_SLOTS_PER_LINE * (this.#lines + MIN_SLOTS)) {
      this.#others.set(key, (this.#others.get(key) ?? 0) + 1);
      return;
    }
    const sender = (key as number) % MAX_SENDERS;
    let counts = this.#counts[sender] as Uint8ClampedArray;
    if (counts.length <= slot) {
      const longer = new Uint8ClampedArray(Math.max(MIN_SLOTS, 2 * slot));
      longer.set(counts);
      counts = longer;
      this.#counts[sender] = counts;
    }
    // The array clamps the count at SATURATED, so it never wraps round to 0.
    counts[slot] = (counts[slot] as number) + 1;
  }

  /** How often a message is received in the lines that were counted. */
  count(message: MessageKey): number {
    const key = typeof message === "string" ? this.keyOf(message) : message;
    const otherCount = this.#others.size === 0 ? 0 : (this.#others.get(key) ?? 0);
    if (typeof key === "string") return otherCount;
    const count = this.#counts[key % MAX_SENDERS]?.[Math.floor(key / MAX_SENDERS)] ?? 0;
    return count === SATURATED ? Number.POSITIVE_INFINITY : count + otherCount;
  }
}
