/** Finds the message that an event receives, and which of its sent messages are received later. */
import { equal } from "../../src/tla/engine/runtime.ts";
import type { Value } from "../../src/tla/engine/values.ts";
import type { TraceEvent, TraceMessage } from "../../src/trace/format.ts";
import { eventRecord, type MessagesOfEvent, messageRecord } from "./event-records.ts";
import type { Names } from "./names.ts";
import { Receipts } from "./receipts.ts";

/** The content that equal messages share, and how many receipts of it are still to come. */
interface MessageContent {
  readonly value: Value;
  readonly hash: number;
  outstanding: number;
}

/** In V8, a Map with many deletions keeps its old tables in memory. So it is copied regularly. */
const EVENTS_PER_MAP = 1024;
/** A large Map is copied less often, so that the cost for each event stays small. */
const EVENTS_PER_ITEM = 8;

/** Takes events one after the other. It holds only the messages that are still to be received. */
export class Network {
  readonly #names: Names;
  readonly #receipts: Receipts | undefined;
  #byId = new Map<string, { readonly content: MessageContent; outstanding: number }>();
  #byHash = new Map<number, readonly MessageContent[]>();
  #eventsSinceCopy = 0;

  /** @param receipts the counts for the whole trace. Without them, every message is kept. */
  constructor(names: Names, receipts?: Receipts) {
    this.#names = names;
    this.#receipts = receipts;
  }

  /**
   * Finds the message that an event receives, and keeps those of its sent messages that are
   * received later.
   */
  take(event: TraceEvent): MessagesOfEvent {
    this.#eventsSinceCopy++;
    if (this.#eventsSinceCopy > EVENTS_PER_MAP + EVENTS_PER_ITEM * this.#byId.size) {
      this.#byId = new Map(this.#byId);
      this.#byHash = new Map(this.#byHash);
      this.#eventsSinceCopy = 0;
    }
    const content = event.received === undefined ? undefined : this.#receive(event.received);
    // This must come before the sends. One with the same content would raise the count again.
    const isLast = content?.outstanding === 0;
    const sent: Value[] = [];
    const kept: Value[] = [];
    for (const message of event.sent ?? []) {
      const value = messageRecord(this.#names, message);
      sent.push(value);
      const outstanding = this.#receipts?.count(message.id) ?? Number.POSITIVE_INFINITY;
      if (outstanding > 0) kept.push(this.#send(message, value, outstanding));
    }
    return { received: content?.value, isLast, sent, kept };
  }

  /**
   * The content of a message; undefined if nobody sent this id. It is dropped after its last
   * receipt.
   */
  #receive(id: string): MessageContent | undefined {
    const message = this.#byId.get(id);
    if (message === undefined) return undefined;
    const { content } = message;
    if (--message.outstanding === 0) this.#byId.delete(id);
    if (--content.outstanding > 0) return content;
    const bucket = this.#byHash.get(content.hash) ?? [];
    if (bucket.length === 1) this.#byHash.delete(content.hash);
    else this.#byHash.set(content.hash, bucket.toSpliced(bucket.indexOf(content), 1));
    return content;
  }

  /**
   * Keeps a message. To the spec, messages with equal content are one, so they share a value.
   * @param outstanding how many receipts are to come
   */
  #send(message: TraceMessage, value: Value, outstanding: number): Value {
    const hash = hashOf(message);
    const bucket = this.#byHash.get(hash) ?? [];
    const content = bucket.find((each) => equal(each.value, value)) ?? {
      value,
      hash,
      outstanding: 0,
    };
    if (content.outstanding === 0) this.#byHash.set(hash, bucket.concat(content));
    content.outstanding += outstanding;
    this.#byId.set(message.id, { content, outstanding });
    return content.value;
  }
}

/** The fields that the hash covers. Each type of message has only some of them. */
interface HashedFields extends Pick<TraceMessage, "from" | "to" | "term"> {
  readonly prevLogIndex?: number;
  readonly matchIndex?: number;
  readonly leaderCommit?: number;
  readonly round?: number;
  readonly entries?: readonly unknown[];
}

/** V8 stores an integer of 30 bits without allocating. */
const SMALL_INTEGER_MASK = 0x3fffffff;

/** A small hash of the content. Equal messages have the same one. The factors are any primes. */
function hashOf(message: HashedFields): number {
  const {
    from,
    to,
    term,
    prevLogIndex,
    matchIndex = 0,
    leaderCommit = 0,
    round,
    entries,
  } = message;
  const ends = 31 * from.charCodeAt(from.length - 1) + to.charCodeAt(to.length - 1);
  const index = 31 * (prevLogIndex ?? round ?? ~matchIndex) + (entries?.length ?? 0);
  return (1021 * (1021 * (1021 * term + ends) + index) + leaderCommit) & SMALL_INTEGER_MASK;
}

/** The events of a whole trace as records of the spec, by position from 0. */
export class Events {
  readonly #events: readonly TraceEvent[];
  readonly #names: Names;
  readonly #messages: readonly MessagesOfEvent[];

  constructor(events: readonly TraceEvent[], names: Names) {
    const network = new Network(names, Receipts.of(events));
    this.#events = events;
    this.#names = names;
    this.#messages = events.map((event) => network.take(event));
  }

  /** @param event replaces the event at this position, and must have the same messages */
  at(position: number, event = this.#events[position] as TraceEvent): Value {
    return eventRecord(this.#names, event, this.#messages[position] as MessagesOfEvent);
  }
}
