import type { Entry, Index } from "../../core/index.ts";
import type { TraceChanges, TraceEntry, TraceEvent, TraceMessage } from "../../trace/format.ts";
import { commandJson, commandReference, entriesReference, entryJson } from "./entry-text.ts";

/** The entries of the record that will carry the events, and the index of the first. */
export interface RecordEntries {
  readonly from: Index;
  readonly entries: readonly Entry[];
}

/** For events in a record without entries: nothing is abbreviated. */
export const NO_ENTRIES: RecordEntries = { from: 1, entries: [] };

/**
 * Formats events as lines of a trace, with a hash instead of each long command. It also builds an
 * abbreviated form for the log's record, which already has the entries. That saves much space: a
 * leader traces each command in the request, in its log, and in the message to each follower.
 */
export class EventText {
  #whole = "";
  #abbreviated = "";
  /** The text that follows both forms. */
  #common = "";
  readonly #record: RecordEntries;
  /** The JSON of the record's commands, computed on demand. */
  readonly #commands: string[] = [];
  /** The entries that were formatted last. Each follower gets the same ones. */
  #lastEntries = { first: -1, count: 0, text: "" };

  constructor(own: RecordEntries) {
    this.#record = own;
  }

  /** The lines so far, each with its newline. */
  get whole(): string {
    return this.#whole + this.#common;
  }

  /** The same lines, with references to the record's entries instead of their texts. */
  get abbreviated(): string {
    return this.#abbreviated + this.#common;
  }

  /**
   * The sizes of the record's entries in the trace; undefined for one that is in no event.
   *
   * @param isAscii whether the whole text has one byte for each character
   */
  entryBytes(isAscii: boolean): readonly (number | undefined)[] {
    return this.#record.entries.map(({ term }, position) => {
      const json = this.#commands[position];
      if (json === undefined) return undefined;
      return entryJson(term, "").length + (isAscii ? json.length : Buffer.byteLength(json));
    });
  }

  /**
   * Appends the line of an event. It writes each field by name, so a new field of TraceEvent must
   * be added here.
   */
  add(event: TraceEvent): void {
    const { command, configuration, changed, sent, index, round, received, note } = event;
    // The server's name needs no escaping: SERVER_NAME allows no character that JSON escapes.
    this.#text(`{"server":"${event.server}","seq":${event.seq},"action":"${event.action}"`);
    if (index !== undefined) this.#text(`,"index":${index}`);
    if (round !== undefined) this.#text(`,"round":${round}`);
    if (received !== undefined) this.#text(`,"received":${JSON.stringify(received)}`);
    if (note !== undefined) this.#text(`,"note":${JSON.stringify(note)}`);
    if (configuration !== undefined) {
      this.#text(`,"configuration":${JSON.stringify(configuration)}`);
    }
    // These three fields may contain commands, so they may differ between the two forms.
    if (command !== undefined) this.#addCommand(command, changed);
    if (sent !== undefined) this.#addSent(sent);
    if (changed !== undefined) this.#addChanged(changed);
    this.#text("}\n");
  }

  #text(text: string): void {
    this.#common += text;
  }

  /** Appends `text` to the whole form, and `reference` in its place to the abbreviated one. */
  #abbreviate(text: string, reference: string): void {
    this.#whole += this.#common + text;
    this.#abbreviated += this.#common + reference;
    this.#common = "";
  }

  /** The command of a ClientRequest, which is that of the entry that it appends. */
  #addCommand(command: string, changed: TraceChanges | undefined): void {
    this.#text(',"command":');
    const log = changed?.log;
    const position = log === undefined ? -1 : this.#positionOf(log[0], log[1]);
    if (position < 0 || log?.[1][0]?.command !== command) {
      this.#text(commandJson(command));
      return;
    }
    this.#abbreviate(this.#commandAt(position, command), commandReference(position));
  }

  #addSent(sent: readonly TraceMessage[]): void {
    for (const [position, message] of sent.entries()) {
      this.#text(position === 0 ? ',"sent":[' : ",");
      if ("entries" in message && message.entries.length > 0) this.#addWithEntries(message);
      else this.#text(JSON.stringify(message));
    }
    this.#text("]");
  }

  #addWithEntries(message: Extract<TraceMessage, { readonly entries: unknown }>): void {
    const { entries, prevLogIndex, ...rest } = message;
    this.#text(`${JSON.stringify(rest).slice(0, -1)},"prevLogIndex":${prevLogIndex},"entries":[`);
    this.#addEntries(prevLogIndex + 1, entries);
    this.#text("]}");
  }

  #addChanged(changed: TraceChanges): void {
    const { log } = changed;
    if (log === undefined) {
      this.#text(`,"changed":${JSON.stringify(changed)}`);
      return;
    }
    const [from, entries] = log;
    this.#text(`,"changed":{"log":[${from},[`);
    this.#addEntries(from, entries);
    this.#text("]]");
    for (const key in changed) {
      if (key === "log") continue;
      this.#text(`,"${key}":${JSON.stringify(changed[key as keyof typeof changed])}`);
    }
    this.#text("}");
  }

  /** Entries of a log, the first at `index`, without the brackets around them. */
  #addEntries(index: Index, entries: readonly TraceEntry[]): void {
    const first = this.#positionOf(index, entries);
    if (first < 0) {
      this.#text(
        entries.map(({ term, command }) => entryJson(term, commandJson(command))).join(","),
      );
      return;
    }
    const count = entries.length;
    const last = this.#lastEntries;
    const isKnown = first === last.first && count === last.count;
    if (!isKnown) this.#lastEntries = { first, count, text: this.#entriesAt(first, entries) };
    this.#abbreviate(this.#lastEntries.text, entriesReference(first, count));
  }

  /** The position of these same entry objects in the record; -1 if it does not have them. */
  #positionOf(index: Index, entries: readonly TraceEntry[]): number {
    const { from, entries: own } = this.#record;
    const position = index - from;
    if (position < 0 || entries.length === 0) return -1;
    for (let at = 0; at < entries.length; at++) if (own[position + at] !== entries[at]) return -1;
    return position;
  }

  #entriesAt(first: number, entries: readonly TraceEntry[]): string {
    const texts = entries.map(({ term, command }, at) =>
      entryJson(term, this.#commandAt(first + at, command)),
    );
    // A joined string is flat, so it is faster to copy for each follower.
    return texts.join(",");
  }

  #commandAt(position: number, command: string | null): string {
    const known = this.#commands[position];
    if (known !== undefined) return known;
    const text = commandJson(command);
    this.#commands[position] = text;
    return text;
  }
}
