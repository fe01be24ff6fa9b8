/** What a line of steps means by the lines of all servers: its message, and its entries. */
import type { TraceEntry, TraceEvent } from "../../src/trace/format.ts";
import { told } from "../../src/trace/shape.ts";
import { canonicalJson } from "../reading/json.ts";
import type { StepLine } from "../reading/merge.ts";
import { refuse } from "../reading/traces.ts";
import { plain } from "./spelling.ts";
import { numberOf } from "./values.ts";

/** Encoders write an empty value in several ways, or leave it out. */
const EMPTY = /^(null|""|\[\]|\{\})$/;

export class References {
  /** By the format's id of a message, the one that it is written with, if that is another. */
  readonly writtenIds = new Map<string, string>();
  /** What entries have beside their term and command: JSON by plain names. */
  readonly #fields = new WeakMap<object, Map<string, string>>();
  /** By index and term, the fields that such an entry had first, and whether in a log. */
  #first: Map<string, Map<string, { json: string; isInLog: boolean }>> | undefined;

  addField(entry: object, name: string, value: unknown): void {
    this.#first ??= new Map();
    const fields = this.#fields.get(entry) ?? new Map<string, string>();
    this.#fields.set(
      entry,
      fields.set(plain(name) || name, canonicalJson(numberOf(value)).replace(EMPTY, "empty")),
    );
  }

  /** Gives each receipt the format's id. @param lines all of the execution @throws TraceFormatError */
  resolveIds(lines: readonly StepLine[]): void {
    if (this.writtenIds.size === 0) return;
    const ids = new Map<string, string>();
    for (const line of lines) {
      for (const { id } of line.events.flatMap(({ sent = [] }) => sent)) {
        const written = this.writtenIds.get(id) ?? id;
        const remedy = "Give each message of a broadcast an id of its own, server:seq:k";
        if (ids.has(written))
          refuse(line, "sent", `two messages have the id ${told(written)}`, remedy);
        ids.set(written, id);
      }
    }
    for (const line of lines) {
      for (const event of line.events) {
        const { received = "" } = event;
        const remedy = "Write the id under which the message was sent";
        if (ids.has(received)) Object.assign(event, { received: ids.get(received) });
        else if (this.writtenIds.has(received))
          refuse(line, "received", `no message has the id ${told(received)}`, remedy);
      }
    }
  }

  /** Takes the events of the next line of the execution. */
  compareEntries(events: readonly TraceEvent[]): void {
    for (const { changed, sent = [] } of this.#first === undefined ? [] : events) {
      if (changed?.log !== undefined) this.#compare(...changed.log, true);
      for (const message of sent)
        if ("entries" in message) this.#compare(message.prevLogIndex + 1, message.entries, false);
    }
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
        const json = own.get(name) ?? (isInLog && known.isInLog ? "empty" : null);
        known.isInLog ||= isInLog && json !== null;
        if (json === null || json === known.json) continue;
        Object.assign(entry, {
          command: `${entry.command} (${name} is ${json}, not ${known.json})`,
        });
      }
    }
  }
}
