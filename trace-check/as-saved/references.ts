/** What a line of steps means by the earlier lines of all servers: its message, and its entries. */
import type { TraceEntry, TraceEvent } from "../../src/trace/format.ts";
import { canonicalJson } from "../reading/json.ts";
import type { StepLine } from "../reading/merge.ts";
import { plain } from "./spelling.ts";

export class References {
  /** From the id that a message is written with to the format's, if that is another, and back. */
  readonly ids = new Map<string, string>();
  readonly writtenIds = new Map<string, string>();
  /** What entries have beside their term and command: JSON by plain names. */
  readonly #fields = new WeakMap<object, Map<string, string>>();
  /** By index and term, the fields that such an entry had first, and whether in a log. */
  #first: Map<string, Map<string, { json: string; isInLog: boolean }>> | undefined;

  addField(entry: object, name: string, value: unknown): void {
    this.#first ??= new Map();
    const fields = this.#fields.get(entry) ?? new Map<string, string>();
    this.#fields.set(entry, fields.set(plain(name) || name, canonicalJson(value)));
  }

  /** The events of the next line of the execution. */
  eventsOf({ received, events }: StepLine): readonly TraceEvent[] {
    for (const { changed, sent = [] } of this.#first === undefined ? [] : events) {
      if (changed?.log !== undefined) this.#compare(...changed.log, true);
      for (const message of sent)
        if ("entries" in message) this.#compare(message.prevLogIndex + 1, message.entries, false);
    }
    const id = this.ids.size > 0 && this.ids.get(received ?? "");
    return id ? events.map((event) => ({ ...event, received: id })) : events;
  }

  /**
   * An entry whose field is not as it was first gets another command, which the spec then finds.
   * A message may have fewer fields than a log.
   */
  #compare(from: number, entries: readonly TraceEntry[], isInLog: boolean): void {
    for (const [place, entry] of entries.entries()) {
      const key = `${from + place} ${entry.term}`;
      const own = this.#fields.get(entry) ?? new Map<string, string>();
      const first = this.#first?.get(key) ?? new Map();
      this.#first?.set(key, first);
      for (const [name, json] of own) if (!first.has(name)) first.set(name, { json, isInLog });
      for (const [name, known] of first) {
        const json = own.get(name) ?? (isInLog && known.isInLog ? "missing" : null);
        known.isInLog ||= isInLog && json !== null;
        if (json === null || json === known.json) continue;
        Object.assign(entry, {
          command: `${entry.command} (${name} is ${json}, not ${known.json})`,
        });
      }
    }
  }
}
