/**
 * The evidence of a finding proves it. The background says how it came about: where the accused server
 * got the entries and its term, and when it restarted. One pass over the trace finds all of it.
 */
import type { Work } from "../../read/files/work.ts";
import type { MessageEvent, WireEvent } from "../../read/wire/format.ts";
import type { WireReader } from "../../read/wire/read.ts";
import { obtain } from "../../violations/wire/collections.ts";
import { isMessage, keyOf } from "./wire-evidence.ts";

/** So many recent sends to the accused server are kept, and so many of the first in each term. */
const RECENT_SENDS = 1024;
const FIRST_SENDS = 16;

export interface Background {
  /** The events of the accused server that the evidence may lack. */
  readonly causes: readonly WireEvent[];
  /** The evidence and the causes, each message with both its ends. */
  readonly drawn: readonly WireEvent[];
  /** The sets of servers that send messages only to each other. */
  readonly clusters: readonly (readonly string[])[];
}

/** @param text that of the finding, which names entries */
export function* readBackground(
  reader: WireReader,
  failing: WireEvent,
  evidence: readonly WireEvent[],
  text: string,
): Work<Background> {
  const past = new Past(failing, text);
  const clusters = new Map<string, string[]>();
  const drawn = new Map([failing, ...evidence].map((event) => [event.at, event]));
  const ends = [...drawn.values()]
    .filter(isMessage)
    .filter((it) => it.at !== failing.at || it.kind === "received");
  const wanted = new Set(
    ends.map((it) => `${it.kind === "sent" ? "received" : "sent"} ${keyOf(it)}`),
  );
  const terms = new Set(ends.map(({ message }) => message.term));

  yield* reader.read((event) => {
    past.take(event);
    if ("message" in event)
      join(clusters, event.message.from ?? event.server, event.message.to ?? event.server);
    if (!isMessage(event) || !terms.has(event.message.term)) return;
    if (wanted.delete(`${event.kind} ${keyOf(event)}`)) drawn.set(event.at, event);
  });

  for (const { event, send = event } of past.causes) drawn.set(event.at, event).set(send.at, send);
  return {
    causes: past.causes.map(({ event }) => event),
    drawn: [...drawn.values()].sort((a, b) => a.at - b.at),
    clusters: [...new Set(clusters.values())].filter(({ length }) => length > 1),
  };
}

function join(clusters: Map<string, string[]>, one: string, other: string): void {
  const own = obtain(clusters, one, () => [one]);
  const others = obtain(clusters, other, () => [other]);
  if (own === others) return;
  own.push(...others);
  for (const server of others) clusters.set(server, own);
}

interface Cause {
  readonly event: WireEvent;
  readonly key?: string;
  send?: WireEvent | undefined;
}

/** What the accused server has logged before the failure. */
class Past {
  #term = 0;
  readonly #failing: WireEvent;
  readonly #indexes: readonly number[];
  /** The latest cause of each kind. A number is the index of an entry. */
  readonly #causes = new Map<"term" | "restart" | number, Cause>();
  #recent = new Map<string, WireEvent>();
  #older = new Map<string, WireEvent>();
  /** With a file for each server, a send may be read long before its receipt. */
  readonly #kept = new Map<string, MessageEvent[]>();

  constructor(failing: WireEvent, text: string) {
    this.#failing = failing;
    this.#indexes = Array.from(text.matchAll(/(?:entry|(?<!up to )index) (\d+)/g), ([, index]) =>
      Number(index),
    );
  }

  get causes(): readonly Cause[] {
    return [...this.#causes.values()];
  }

  take(event: WireEvent): void {
    const { server, at } = this.#failing;
    if (event.kind === "sent" && event.message.to === server) this.#takeSend(event);
    if (event.server !== server || event.at >= at) return;

    if (event.kind === "restarted") this.#causes.set("restart", { event });
    if (!isMessage(event)) return;
    if (event.message.term > this.#term) {
      this.#term = event.message.term;
      this.#causes.set("term", this.#toCause(event));
    }
    if (event.kind === "received")
      for (const index of this.#listCarried(event)) this.#causes.set(index, this.#toCause(event));
  }

  #listCarried({ message: { prevLogIndex = 0, entries = [] } }: MessageEvent): readonly number[] {
    return this.#indexes.filter(
      (index) => index > prevLogIndex && index <= prevLogIndex + entries.length,
    );
  }

  #listAlike(event: MessageEvent): MessageEvent[] {
    const { from, term, type } = event.message;
    return obtain(this.#kept, `${from} ${term} ${type} ${this.#listCarried(event)}`, () => []);
  }

  #takeSend(event: MessageEvent): void {
    const key = keyOf(event);
    for (const cause of this.#causes.values()) if (cause.key === key) cause.send ??= event;
    if (event.at > this.#failing.at) return;

    if (this.#recent.size === RECENT_SENDS) [this.#older, this.#recent] = [this.#recent, new Map()];
    this.#recent.set(key, event);
    if (event.file === this.#failing.file) return;
    const alike = this.#listAlike(event);
    if (alike.length < FIRST_SENDS) alike.push(event);
  }

  #toCause(event: MessageEvent): Cause {
    if (event.kind === "sent") return { event };
    const key = keyOf(event);
    const recent = this.#recent.get(key) ?? this.#older.get(key);
    return { event, key, send: recent ?? this.#listAlike(event).find((it) => keyOf(it) === key) };
  }
}
