/**
 * Counts the receipts of each message before the events are checked. A message can then be dropped
 * after its last receipt. The counts need four bytes for each event.
 */
import type { TraceEvent } from "../../src/trace/format.ts";
import type { Section } from "../reading/sections.ts";

/** The first four messages of an event have one byte each. Other ids are counted in a Map. */
const ID = /^(.+):(\d+):([1-4])$/;
/** A saturated count. Such a message is never dropped. */
const SATURATED = 255;

const SLOTS_PER_EVENT = 4;
const MIN_SLOTS = 1024;
const MAX_SLOTS_PER_LINE = 256;

const RECEIVED = /"[Rr]eceived"\s*:\s*"([^"]*)"/;

export class Receipts {
  /** By server, and then by the number of the event and of its message. */
  readonly #counts = new Map<string, Uint8ClampedArray>();
  readonly #otherIds = new Map<string, number>();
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

  /** Counts a line. @param id the id of the message that the line receives */
  add(id: string | undefined): void {
    this.#lines++;
    if (id === undefined) return;
    const [server, slot] = slotOf(id);
    // An id that is far ahead of the lines so far may be wrong. It must not allocate a large array.
    if (Number.isNaN(slot) || slot >= MAX_SLOTS_PER_LINE * (this.#lines + MIN_SLOTS)) {
      this.#otherIds.set(id, (this.#otherIds.get(id) ?? 0) + 1);
      return;
    }
    let counts = this.#counts.get(server);
    if (counts === undefined || counts.length <= slot) {
      const longer = new Uint8ClampedArray(Math.max(MIN_SLOTS, 2 * slot));
      longer.set(counts ?? []);
      counts = longer;
      this.#counts.set(server, counts);
    }
    // The array clamps the count at SATURATED, so it never wraps round to 0.
    counts[slot] = (counts[slot] ?? 0) + 1;
  }

  /** How often a message is received in the whole trace. */
  count(id: string): number {
    const [server, slot] = slotOf(id);
    const count = this.#counts.get(server)?.[slot] ?? 0;
    const otherCount = this.#otherIds.size === 0 ? 0 : (this.#otherIds.get(id) ?? 0);
    return count === SATURATED ? Number.POSITIVE_INFINITY : count + otherCount;
  }
}

/** Where the count of an id is. The slot is NaN for an id of another form. */
function slotOf(id: string): readonly [server: string, slot: number] {
  const parts = ID.exec(id);
  return [parts?.[1] ?? "", SLOTS_PER_EVENT * Number(parts?.[2]) + Number(parts?.[3]) - 1];
}
