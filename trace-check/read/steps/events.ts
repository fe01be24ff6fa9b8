/** Finds the message that an event receives, and which of its sent messages are received later. */
import { equal } from "../../../src/tla/engine/runtime.ts";
import { FunctionValue, type Value } from "../../../src/tla/engine/values.ts";
import type { TraceEvent } from "../../../src/trace/format.ts";
import {
  type DecodedEvent,
  decodeEvent,
  eventRecord,
  type MessagesOfEvent,
} from "./event-records.ts";
import type { Names } from "./names.ts";
import { type MessageKey, Receipts } from "./receipts.ts";

/** The content that equal messages share, and how many receipts of it are still to come. */
interface MessageContent {
  readonly value: Value;
  readonly hash: number;
  outstanding: number;
  /** The next content with the same hash. */
  next: MessageContent | undefined;
}

const NONE: readonly Value[] = [];

/** In V8, a Map with many deletions keeps its old tables in memory. So it is copied regularly. */
const EVENTS_PER_MAP = 1024;
/** A large Map is copied less often, so that the cost for each event stays small. */
const EVENTS_PER_ITEM = 8;

/** Takes events one after the other. It holds only the messages that are still to be received. */
export class Network {
  readonly #receipts: Receipts | undefined;
  #byId = new Map<MessageKey, { readonly content: MessageContent; outstanding: number }>();
  #byHash = new Map<number, MessageContent>();
  #eventsSinceCopy = 0;

  /** @param receipts the counts for the whole trace. Without them, every message is kept. */
  constructor(receipts?: Receipts) {
    this.#receipts = receipts;
  }

  /**
   * Finds the message that an event receives, and keeps those of its sent messages that are
   * received later.
   */
  take(event: DecodedEvent): MessagesOfEvent {
    this.#eventsSinceCopy++;
    if (this.#eventsSinceCopy > EVENTS_PER_MAP + EVENTS_PER_ITEM * this.#byId.size) {
      this.#byId = new Map(this.#byId);
      this.#byHash = new Map(this.#byHash);
      this.#eventsSinceCopy = 0;
    }
    const content = event.received === undefined ? undefined : this.#receive(event.received);
    // This must come before the sends. One with the same content would raise the count again.
    const isLast = content?.outstanding === 0;
    const { sent, keys } = event;
    let kept = NONE;
    for (let number = 0; number < sent.length; number++) {
      const key = keys[number] as MessageKey;
      const outstanding = this.#receipts?.count(key) ?? Number.POSITIVE_INFINITY;
      if (outstanding === 0) continue;
      const value = this.#send(key, sent[number] as Value, outstanding);
      kept = kept === NONE ? [value] : [...kept, value];
    }
    return { received: content?.value, isLast, sent, kept };
  }

  /**
   * The content of a message; undefined if nobody sent this id. It is dropped after its last
   * receipt.
   */
  #receive(id: MessageKey): MessageContent | undefined {
    const message = this.#byId.get(id);
    if (message === undefined) return undefined;
    const { content } = message;
    if (--message.outstanding === 0) this.#byId.delete(id);
    if (--content.outstanding > 0) return content;
    let earlier = this.#byHash.get(content.hash) as MessageContent;
    if (earlier !== content) {
      while (earlier.next !== content) earlier = earlier.next as MessageContent;
      earlier.next = content.next;
    } else if (content.next === undefined) this.#byHash.delete(content.hash);
    else this.#byHash.set(content.hash, content.next);
    return content;
  }

  /**
   * Keeps a message. To the spec, messages with equal content are one, so they share a value.
   * @param outstanding how many receipts are to come
   */
  #send(id: MessageKey, value: Value, outstanding: number): Value {
    const hash = hashOf(value as FunctionValue);
    const first = this.#byHash.get(hash);
    let content = first;
    while (content !== undefined && !equal(content.value, value)) content = content.next;
    if (content === undefined) {
      content = { value, hash, outstanding: 0, next: first };
      this.#byHash.set(hash, content);
    }
    content.outstanding += outstanding;
    this.#byId.set(id, { content, outstanding });
    return content.value;
  }
}

/** V8 stores an integer of 30 bits without allocating. */
const SMALL_INTEGER_MASK = 0x3fffffff;

/** A small hash of a message. Equal messages have the same one. The factor is any prime. */
function hashOf({ values }: FunctionValue): number {
  let hash = 0;
  for (let position = 0; position < values.length; position++) {
    const value = values[position];
    let part = 0;
    if (typeof value === "number") part = value;
    else if (typeof value === "string") part = value.charCodeAt(value.length - 1);
    else if (value instanceof FunctionValue) part = value.domain.size;
    hash = (Math.imul(hash, 1021) + part) & SMALL_INTEGER_MASK;
  }
  return hash;
}

/** The events of a whole trace as records of the spec, by position from 0. */
export class Events {
  readonly #events: readonly TraceEvent[];
  readonly #names: Names;
  readonly #messages: readonly MessagesOfEvent[];

  constructor(events: readonly TraceEvent[], names: Names) {
    const receipts = Receipts.of(events);
    const network = new Network(receipts);
    this.#events = events;
    this.#names = names;
    this.#messages = events.map((event) => network.take(decodeEvent(names, event, receipts)));
  }

  /** @param event replaces the event at this position, and must have the same messages */
  at(position: number, event = this.#events[position] as TraceEvent): Value {
    return eventRecord(
      decodeEvent(this.#names, event),
      this.#messages[position] as MessagesOfEvent,
    );
  }
}
