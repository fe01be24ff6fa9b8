/** What a line of steps means by the earlier lines of all servers: its message, and its entries. */
import type { TraceEntry, TraceEvent } from "../../src/trace/format.ts";
import { canonicalJson } from "../reading/json.ts";
import type { StepLine } from "../reading/merge.ts";
import { plain } from "./spelling.ts";

export class References {
  /** From the id that a message is written with to the format's, if that is another, and back. */
  readonly ids = new Map<string, string>();
  readonly writtenIds = new Map<string, string>();
  /** What entries have beside their term and command. */
  readonly #fields = new WeakMap<object, readonly (readonly [name: string, json: string])[]>();
  /** By index, term and name: the value that such a field had first. */
  #first: Map<string, string> | undefined;

  addField(entry: object, name: string, value: unknown): void {
    this.#first ??= new Map();
    this.#fields.set(entry, [...(this.#fields.get(entry) ?? []), [name, canonicalJson(value)]]);
  }

  /** The events of the next line of the execution. */
  eventsOf({ received, events }: StepLine): readonly TraceEvent[] {
    for (const { changed, sent = [] } of this.#first === undefined ? [] : events) {
      if (changed?.log !== undefined) this.#compare(...changed.log);
      for (const message of sent)
        if ("entries" in message) this.#compare(message.prevLogIndex + 1, message.entries);
    }
    const id = this.ids.size > 0 && this.ids.get(received ?? "");
    return id ? events.map((event) => ({ ...event, received: id })) : events;
  }

  /** An entry whose field is not as it was first has another command, which the spec then finds. */
  #compare(from: number, entries: readonly TraceEntry[]): void {
    for (const [place, entry] of entries.entries()) {
      for (const [name, json] of this.#fields.get(entry) ?? []) {
        const key = `${from + place} ${entry.term} ${plain(name)}`;
        if ((this.#first?.get(key) ?? json) === json) this.#first?.set(key, json);
        else Object.assign(entry, { command: `${entry.command} with ${name} ${json}` });
      }
    }
  }
}
