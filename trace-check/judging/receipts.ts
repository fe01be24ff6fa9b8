/**
 * How often each message of a trace is received, counted before the events are checked: what was
 * received for the last time can be forgotten. It takes four bytes an event, whatever the trace.
 */
import type { TraceEvent } from "../../src/trace/format.ts";
import type { Section } from "../reading/sections.ts";

/** The first four messages of an event have a byte each. Other ids are kept as they are. */
const ID = /^(.+):(\d+):([1-4])$/;
/** A saturated count. Such a message is never dropped. */
const MANY = 255;

const RECEIVED = /"[Rr]eceived"\s*:\s*"([^"]*)"/;

export class Receipts {
  /** By server, and then by the number of the event and of its message. */
  readonly #counts = new Map<string, Uint8ClampedArray>();
  readonly #further = new Map<string, number>();
  #lines = 0;

  /** Of events that are all there. */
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

  /** Counts a line. @param id of the message that it receives */
  add(id: string | undefined): void {
    this.#lines++;
    if (id === undefined) return;
    const [server, place] = placeOf(id);
    // An id that is far ahead of the lines so far may be wrong, and must cost no memory.
    if (!(place < 256 * (this.#lines + 1024))) {
      this.#further.set(id, (this.#further.get(id) ?? 0) + 1);
      return;
    }
    let counts = this.#counts.get(server);
    if (counts === undefined || counts.length <= place) {
      const longer = new Uint8ClampedArray(Math.max(1024, 2 * place));
      longer.set(counts ?? []);
      counts = longer;
      this.#counts.set(server, counts);
    }
    counts[place] = (counts[place] ?? 0) + 1;
  }

  count(id: string): number {
    const [server, place] = placeOf(id);
    const count = this.#counts.get(server)?.[place] ?? 0;
    const further = this.#further.size === 0 ? 0 : (this.#further.get(id) ?? 0);
    return count === MANY ? Number.POSITIVE_INFINITY : count + further;
  }
}

function placeOf(id: string): readonly [server: string, place: number] {
  const parts = ID.exec(id);
  return [parts?.[1] ?? "", 4 * Number(parts?.[2]) + Number(parts?.[3]) - 1];
}
