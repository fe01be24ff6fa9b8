import type { InstallSnapshotRequest, Message, ServerId } from "../../core/index.ts";
import {
  ByteReader,
  DecodeError,
  readSnapshotHead,
  type SnapshotEncoding,
} from "../codec/index.ts";
import type { ArrivingText, SnapshotInfo } from "../storage/snapshots.ts";

/** Begins to store the text of an incoming snapshot. */
export type ReceiveSnapshot = (
  info: SnapshotInfo,
  encoding: SnapshotEncoding,
  bytes: number,
) => Promise<ArrivingText>;

/** The limit of the fields before the text, which are mostly the configuration. */
const MAX_HEAD_BYTES = 1024 * 1024;

/** Keeps the text in memory. */
export function receiveInMemory(maxBytes: number): ReceiveSnapshot {
  return async (_, encoding, bytes) => {
    if (bytes > maxBytes) throw new DecodeError(`a message of ${bytes} bytes is too long`);
    const pieces: Buffer[] = [];
    return {
      write: async (piece) => {
        pieces.push(piece);
      },
      end: async () => Buffer.concat(pieces).toString(encoding),
      abandon: async () => {},
    };
  };
}

/** Receives a snapshot message in fragments, and stores its text part by part. */
export class SnapshotArrival {
  readonly #receive: ReceiveSnapshot;
  readonly #servers: readonly [from: ServerId, to: ServerId];
  #head: Buffer = Buffer.alloc(0);
  /** Null until all fields before the text have arrived. */
  #message: InstallSnapshotRequest | null = null;
  /** Stores the text. Null before the text begins, and after it has ended. */
  #text: ArrivingText | null = null;
  /** The bytes of the text that have not arrived yet. */
  #left = 0;

  constructor(receive: ReceiveSnapshot, from: ServerId, to: ServerId) {
    this.#receive = receive;
    this.#servers = [from, to];
  }

  /** Stores the next bytes. Returns the message after the last ones. Throws a DecodeError. */
  async take(bytes: Buffer, isLast: boolean): Promise<Message | null> {
    // `part` has only bytes of the text. It is empty while the fields before the text are
    // incomplete.
    const part = this.#text === null ? await this.#begin(bytes) : bytes;
    if (part.length > this.#left || (isLast && part.length < this.#left)) {
      throw new DecodeError("a snapshot has another length than it says");
    }
    this.#left -= part.length;
    if (part.length > 0) await this.#text?.write(part);
    if (!isLast || this.#message === null) return null;
    const data = (await this.#text?.end()) ?? "";
    // The text is complete, so a later `abandon` must not discard it.
    this.#text = null;
    return { ...this.#message, data };
  }

  /** The rest will not come. */
  async abandon(): Promise<void> {
    await this.#text?.abandon();
  }

  /** Collects the fields before the text. Returns the bytes of the text that have arrived. */
  async #begin(bytes: Buffer): Promise<Buffer> {
    this.#head = Buffer.concat([this.#head, bytes]);
    // The first byte is the kind of the frame, which `isSnapshot` has checked.
    const reader = new ByteReader(this.#head, 1);
    try {
      const { message, encoding, bytes: length } = readSnapshotHead(reader, ...this.#servers);
      const { lastIncludedIndex, lastIncludedTerm, configuration } = message;
      const configurationField = configuration === undefined ? {} : { configuration };
      const info = { lastIncludedIndex, lastIncludedTerm, ...configurationField };
      this.#message = message;
      this.#left = length;
      this.#text = await this.#receive(info, encoding, length);
      return reader.rest();
    } catch (error) {
      // With `#message` set, the fields were whole, and the error comes from `#receive`.
      const isIncomplete =
        error instanceof DecodeError && this.#text === null && this.#message === null;
      if (!isIncomplete || this.#head.length > MAX_HEAD_BYTES) throw error;
      // No bytes of the text yet. The next fragment tries again.
      return this.#head.subarray(this.#head.length);
    }
  }
}
