/** Compares message ids and entry fields across the lines of all servers. */
import type { TraceEntry, TraceEvent } from "../../../src/trace/format.ts";
import { describeValue } from "../../../src/trace/shape.ts";
import { canonicalJson } from "../files/json.ts";
import type { StepLine } from "../files/merge.ts";
import { invalid } from "../files/traces.ts";
import { normalizeName } from "./spelling.ts";

/** Encoders write an empty value in several ways, or leave it out. */
const EMPTY = /^(null|""|\[\]|\{\})$/;

const QUOTED_NUMBER = /^"(0|[1-9]\d*)"$/;

export class References {
  /** Maps the format's id of a message to the logger's own id, if they differ. */
  readonly writtenIds = new Map<string, string>();
  /** The extra fields of each entry as JSON, by normalized name. */
  readonly #fields = new WeakMap<object, Map<string, string>>();
  /** By index and term: the first value seen for each extra field, and whether it was in a log. */
  readonly #first = new Map<string, Map<string, { json: string; isInLog: boolean }>>();
  /** By term, the highest index of an entry that a line has logged. */
  readonly #highestInLog = new Map<number, number>();
  #hasFields = false;

  /**
   * Keeps an extra field of an entry for `compareEntries`. A number equals its digits as a string.
   */
  addField(entry: object, name: string, value: unknown): void {
    this.#hasFields = true;
    const json = canonicalJson(value).replace(EMPTY, "empty").replace(QUOTED_NUMBER, "$1");
    const fields = this.#fields.get(entry) ?? new Map<string, string>();
    this.#fields.set(entry, fields.set(normalizeName(name) || name, json));
  }

  /**
   * Replaces the logger's own id in each receipt with the format's id.
   *
   * @param lines all lines of the execution
   * @throws TraceFormatError
   */
  resolveIds(lines: readonly StepLine[]): void {
    if (this.writtenIds.size === 0) return;
    // From the id that the logger wrote to the format's id. `writtenIds` has the other direction.
    const ids = new Map<string, string>();
    for (const line of lines) {
      for (const { id } of line.events.flatMap(({ sent = [] }) => sent)) {
        const written = this.writtenIds.get(id) ?? id;
        const remedy = "Give each message of a broadcast an id of its own, server:seq:k";
        if (ids.has(written))
          invalid(line, "sent", `two messages have the id ${describeValue(written)}`, remedy);
        ids.set(written, id);
      }
    }
    for (const line of lines) {
      for (const event of line.events) {
        const { received = "" } = event;
        const remedy = "Write the id under which the message was sent";
        if (ids.has(received)) Object.assign(event, { received: ids.get(received) });
        // No logger wrote this id, but a message got it as the format's id. It must not match by
        // chance. Any other unknown id stays, and the checker reports that nobody sent it.
        else if (this.writtenIds.has(received))
          invalid(line, "received", `no message has the id ${describeValue(received)}`, remedy);
      }
    }
  }

  /** Compares the extra fields of entries with earlier lines. Call it for each line, in order. */
  compareEntries(events: readonly TraceEvent[]): void {
    for (const { changed, sent } of events) {
      if (changed?.log !== undefined) {
        const [from, entries] = changed.log;
        for (const [offset, entry] of entries.entries()) this.#compare(from + offset, entry, "log");
      }
      // Only messages can be skipped. `#compare` must see every log, to follow `#highestInLog`.
      if (!this.#hasFields) continue;
      for (const message of sent ?? []) {
        if (!("entries" in message)) continue;
        for (const [offset, entry] of message.entries.entries())
          this.#compare(message.prevLogIndex + 1 + offset, entry, "message");
      }
    }
  }

  /**
   * Compares the extra fields of an entry with those of the first lines that showed it. If a field
   * differs from its first value, the entry gets a different command. The spec then rejects it. All
   * logs must have the same fields. A message may have fewer or more.
   */
  #compare(index: number, entry: TraceEntry, place: "log" | "message"): void {
    const isInLog = place === "log";
    // This is followed before any entry has extra fields, because a later log may add some.
    const wasInLog = isInLog && index <= (this.#highestInLog.get(entry.term) ?? 0);
    if (isInLog && !wasInLog) this.#highestInLog.set(entry.term, index);
    if (!this.#hasFields) return;
    const key = `${index} ${entry.term}`;
    const own = this.#fields.get(entry) ?? new Map<string, string>();
    const first = this.#first.getOrInsertComputed(key, () => new Map());
    // A field that an earlier log of this entry lacked was empty there.
    for (const [name, json] of own) {
      if (wasInLog && !first.get(name)?.isInLog) first.set(name, { json: "empty", isInLog });
      else if (!first.has(name)) first.set(name, { json, isInLog });
    }
    for (const [name, known] of first) {
      // Null if the field cannot be compared: a message lacks it, or only messages have had it.
      const json = own.get(name) ?? (isInLog && known.isInLog ? "empty" : null);
      known.isInLog ||= isInLog && json !== null;
      if (json === null || json === known.json) continue;
      // This changes the entry in the event, which is checked afterwards. The report shows the
      // text.
      Object.assign(entry, { command: `${entry.command} (${name} is ${json}, not ${known.json})` });
    }
  }
}
