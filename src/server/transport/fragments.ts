import type { Index } from "../../core/index.ts";
import { type ByteReader, DecodeError } from "../codec/index.ts";
import type { LongMessage } from "./read-ahead.ts";

/** How much of a long message goes into one frame. */
const FRAGMENT_BYTES = 64 * 1024;

/** The limit of unacknowledged fragments. A heartbeat waits behind at most this many. */
const MAX_IN_FLIGHT = 16;

const NOTHING = Buffer.alloc(0);

/** A part of a long message. */
export interface Fragment {
  /** Where in the message it begins. */
  readonly offset: number;
  /** The length of the whole message. */
  readonly total: number;
  readonly bytes: Buffer;
}

/**
 * Sends long messages, such as snapshots, in fragments between the other frames. The receiver
 * acknowledges each fragment, and only a few may be unacknowledged. So they do not fill the buffers
 * of a slow connection, and heartbeats get through.
 */
export class OutgoingFragments {
  readonly #maxBytes: number;
  readonly #waiting: { readonly message: LongMessage; readonly name: string }[] = [];
  #waitingBytes = 0;
  /** Bytes of the first message that have been read but not sent. */
  #unsent: Buffer = NOTHING;
  /** How many bytes of the first message have been sent. */
  #sent = 0;
  #inFlight = 0;

  /** @param maxBytes the limit of all waiting bytes, and so also of one message */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Whether any fragment is waiting or unacknowledged. */
  get isBusy(): boolean {
    return this.#waiting.length > 0 || this.#inFlight > 0;
  }

  /** Whether a message with this name is not completely sent yet. */
  has(name: string): boolean {
    return this.#waiting.some((each) => each.name === name);
  }

  /**
   * Queues a message, given as the body of its frame.
   *
   * @param name its name for `has`; empty if nobody asks for it
   * @param maxBytes the limit of all waiting bytes, including this message
   * @returns false if it would exceed the limit
   */
  add(message: LongMessage, name = "", maxBytes = this.#maxBytes): boolean {
    if (this.#waitingBytes + message.length > maxBytes) return false;
    this.#waiting.push({ message, name });
    this.#waitingBytes += message.length;
    return true;
  }

  /** The receiver has acknowledged a fragment. */
  acknowledge(): void {
    if (this.#inFlight > 0) this.#inFlight--;
  }

  /** Nothing more is sent. */
  close(): void {
    for (const { message } of this.#waiting.splice(0)) message.close?.();
  }

  /** The next fragment to send; null if there is none, or it must wait. */
  next(): Fragment | null {
    const message = this.#waiting[0]?.message;
    if (message === undefined || this.#inFlight >= MAX_IN_FLIGHT) return null;
    if (this.#unsent.length === 0) this.#unsent = message.next() ?? NOTHING;
    // The message's next bytes are not available yet. Later messages wait behind it.
    if (this.#unsent.length === 0) return null;
    const bytes = this.#unsent.subarray(0, FRAGMENT_BYTES);
    this.#unsent = this.#unsent.subarray(FRAGMENT_BYTES);
    const fragment = { offset: this.#sent, total: message.length, bytes };
    this.#inFlight++;
    this.#sent += bytes.length;
    if (this.#sent < message.length) return fragment;
    this.#waiting.shift();
    this.#waitingBytes -= message.length;
    this.#sent = 0;
    return fragment;
  }
}

/** A part of a message as it was sent. */
export interface ArrivedFragment {
  readonly bytes: Buffer;
  /** The length of the whole message. */
  readonly total: number;
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

/** Checks that fragments arrive in order, one message after the other. */
export class IncomingFragments {
  #received = 0;
  #total = 0;

  /** Throws a DecodeError if the fragment does not begin where the previous one ended. */
  take(reader: ByteReader): ArrivedFragment {
    const offset = reader.integer();
    const total = reader.integer();
    const bytes = reader.rest();
    // Messages do not interleave. `#received` is 0 between two of them, and only then may `total`
    // change.
    if (offset !== this.#received || (offset > 0 && total !== this.#total) || bytes.length === 0) {
      throw new DecodeError("a fragment does not follow the one before");
    }
    if (offset + bytes.length > total)
      throw new DecodeError("a fragment is too long for its message");
    const isLast = offset + bytes.length === total;
    this.#total = total;
    this.#received = isLast ? 0 : offset + bytes.length;
    return { bytes, total, isFirst: offset === 0, isLast };
  }
}

/** The shortest wait after a snapshot has arrived, before it is sent again. */
const MIN_RESEND_MILLISECONDS = 500;

/**
 * A long snapshot takes time to arrive and to be installed. The core does not know that, and
 * resends it at each unanswered heartbeat. This class allows only one copy in flight. After it has
 * arrived, the next copy waits for as long as the transfer took.
 */
export class SnapshotPacing {
  #index: Index = 0;
  /** When the last transfer began; 0 before the first. */
  #begun = 0;
  /** When the same snapshot may be sent again; 0 until the last transfer has arrived. */
  #pausedUntil = 0;

  /** Whether one is on its way. */
  get isInFlight(): boolean {
    return this.#begun > 0 && this.#pausedUntil === 0;
  }

  /** Whether the snapshot up to `index` arrived so recently that it need not be sent again. */
  hasJustArrived(index: Index, now: number): boolean {
    return index === this.#index && now < this.#pausedUntil;
  }

  /** Called when the transfer begins. */
  begin(index: Index, now: number): void {
    this.#index = index;
    this.#begun = now;
    this.#pausedUntil = 0;
  }

  /**
   * Called when the receiver's transport has acknowledged all fragments, also those of another long
   * message. Only the first call after `begin` counts.
   */
  arrived(now: number): void {
    if (this.#pausedUntil > 0) return;
    this.#pausedUntil = now + Math.max(MIN_RESEND_MILLISECONDS, now - this.#begun);
  }
}
