import { crc32 } from "node:zlib";
import { type ByteWriter, DecodeError } from "./bytes.ts";

/**
 * The kinds of frames: the first byte of the body. A number is never reused for another meaning.
 */
export const FRAME = {
  hello: 1,
  helloAnswer: 2,
  /** A message between servers. */
  message: 3,
  /** A part of a message that is too long for one frame. */
  fragment: 4,
  /** Acknowledges a fragment: the sender may send another. */
  fragmentTaken: 5,
  ping: 6,
  pong: 7,
  /** A client's request, and the response to it. */
  request: 8,
  response: 9,
  // 10 and 11 are retired.
  /** A question or an answer of a pre-vote, with its round. It goes the way of a message. */
  preVote: 12,
  /** The last frame to a client with READS_GOODBYE: no request without a response was taken. */
  goodbye: 13,
} as const;

/**
 * A frame is the length of its body and a checksum, four bytes each, and then the body. The
 * checksum is the CRC-32 of the body, seeded with the length, so that it covers both.
 */
const HEADER_BYTES = 8;

/** Leaves room for a frame's header. @returns where the frame begins, for `endFrame` */
export function beginFrame(writer: ByteWriter): number {
  const start = writer.length;
  writer.reserve(HEADER_BYTES);
  writer.length += HEADER_BYTES;
  return start;
}

/** What was written since `beginFrame`, without a copy. */
export function bodyOf(writer: ByteWriter, start: number): Buffer {
  return writer.buffer.subarray(start + HEADER_BYTES, writer.length);
}

/** Makes what was written since `beginFrame` the body of a frame. */
export function endFrame(writer: ByteWriter, start: number): void {
  const body = bodyOf(writer, start);
  writer.buffer.writeUInt32LE(body.length, start);
  writer.buffer.writeUInt32LE(checksum(body), start + 4);
}

function checksum(body: Buffer): number {
  return crc32(body, body.length);
}

/** How much of the body of a frame that is too long is kept. */
const BEGINNING_BYTES = 32;

/** A frame exceeded the limit. It arrived complete and was discarded; others may follow. */
export class FrameTooLong extends DecodeError {
  /** What its body began with. */
  readonly beginning: Buffer;

  constructor(what: string, beginning: Buffer) {
    super(what);
    this.name = "FrameTooLong";
    this.beginning = beginning;
  }
}

/** An overlong frame that is being skipped. */
interface SkippedFrame {
  readonly bytes: number;
  readonly checksum: number;
  readonly beginning: Buffer;
  /** The checksum of the part of the body that has arrived. */
  checksumSoFar: number;
  left: number;
}

/**
 * Splits the bytes from a socket into the bodies of frames. It keeps at most one incomplete frame
 * and the latest piece.
 */
export class FrameReader {
  /** The longest body that is accepted. */
  maxFrameBytes: number;
  /** An overlong frame of up to this size is skipped. After a longer one, nothing more is read. */
  maxSkippedBytes = 0;
  #buffer: Buffer = Buffer.alloc(0);
  /** The bytes of the buffer from `#start` up to `#end` have not been read yet. */
  #start = 0;
  #end = 0;
  /** Whether the reader allocated the buffer itself, so that it may append to it. */
  #ownsBuffer = false;
  #skipped: SkippedFrame | null = null;

  constructor(maxFrameBytes: number) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /** The size of its buffer. */
  get heldBytes(): number {
    return this.#buffer.length;
  }

  /** Whether all that has arrived was read. */
  get isEmpty(): boolean {
    return this.#start === this.#end;
  }

  /** Frees the buffer, and discards what is in it. */
  release(): void {
    this.#buffer = Buffer.alloc(0);
    this.#start = 0;
    this.#end = 0;
  }

  /** Takes the next piece. The reader keeps it, and does not change it. */
  push(arrived: Buffer): void {
    const piece = this.#skip(arrived);
    const kept = this.#end - this.#start;
    if (kept === 0) {
      this.#buffer = piece;
      this.#start = 0;
      this.#end = piece.length;
      this.#ownsBuffer = false;
      return;
    }
    if (!this.#ownsBuffer || this.#end + piece.length > this.#buffer.length) this.#makeRoom(piece);
    piece.copy(this.#buffer, this.#end);
    this.#end += piece.length;
  }

  /** Skips the bytes that belong to an overlong frame, and returns the rest. */
  #skip(piece: Buffer): Buffer {
    const skipped = this.#skipped;
    if (skipped === null || skipped.left === 0) return piece;
    const part = piece.subarray(0, skipped.left);
    skipped.checksumSoFar = crc32(part, skipped.checksumSoFar);
    skipped.left -= part.length;
    return piece.subarray(part.length);
  }

  /**
   * Always makes a new buffer, because the bodies that `next` has returned point into the old one.
   */
  #makeRoom(piece: Buffer): void {
    const kept = this.#end - this.#start;
    const larger = Buffer.allocUnsafe(Math.max(2 * (kept + piece.length), this.#expectedBytes()));
    this.#buffer.copy(larger, 0, this.#start, this.#end);
    this.#buffer = larger;
    this.#start = 0;
    this.#end = kept;
    this.#ownsBuffer = true;
  }

  /** The size of the incomplete frame, at most the limit; 0 while its header is incomplete. */
  #expectedBytes(): number {
    if (this.#end - this.#start < HEADER_BYTES) return 0;
    const length = this.#buffer.readUInt32LE(this.#start);
    return HEADER_BYTES + Math.min(length, this.maxFrameBytes);
  }

  /**
   * The body of the next frame, which is never overwritten; null if no frame is complete.
   *
   * @throws FrameTooLong for a skipped frame: the caller may continue with the next one
   * @throws DecodeError for an invalid frame, or one too long to skip: the stream cannot be read on
   */
  next(): Buffer | null {
    if (this.#skipped !== null) return this.#endSkipping(this.#skipped);
    const available = this.#end - this.#start;
    if (available < HEADER_BYTES) return null;
    const length = this.#buffer.readUInt32LE(this.#start);
    if (length === 0) throw new DecodeError("a frame is empty");
    if (length > this.maxFrameBytes) {
      if (length > this.maxSkippedBytes) {
        const otherProtocol = describeForeignProtocol(
          this.#buffer.subarray(this.#start, this.#start + 4),
        );
        throw new DecodeError(otherProtocol ?? this.#tooLong(length));
      }
      // The error includes the first bytes of the body, so wait for them.
      if (available < HEADER_BYTES + Math.min(length, BEGINNING_BYTES)) return null;
      return this.#endSkipping(this.#beginSkipping(length));
    }
    if (available < HEADER_BYTES + length) return null;
    const begin = this.#start + HEADER_BYTES;
    const body = this.#buffer.subarray(begin, begin + length);
    if (checksum(body) !== this.#buffer.readUInt32LE(this.#start + 4)) {
      throw new DecodeError("a frame's checksum is wrong");
    }
    this.#start = begin + length;
    return body;
  }

  #tooLong(bytes: number): string {
    return `a frame of ${bytes} bytes is longer than ${this.maxFrameBytes}`;
  }

  #beginSkipping(bytes: number): SkippedFrame {
    const begin = this.#start + HEADER_BYTES;
    const part = this.#buffer.subarray(begin, Math.min(begin + bytes, this.#end));
    const skipped = {
      bytes,
      checksum: this.#buffer.readUInt32LE(this.#start + 4),
      beginning: Buffer.from(part.subarray(0, BEGINNING_BYTES)),
      checksumSoFar: crc32(part, bytes),
      left: bytes - part.length,
    };
    this.#start = begin + part.length;
    this.#skipped = skipped;
    return skipped;
  }

  /** Returns null while more of the frame is to come. Throws when it is complete. */
  #endSkipping(skipped: SkippedFrame): null {
    if (skipped.left > 0) return null;
    this.#skipped = null;
    if (skipped.checksumSoFar !== skipped.checksum) {
      throw new DecodeError("a frame's checksum is wrong");
    }
    throw new FrameTooLong(this.#tooLong(skipped.bytes), skipped.beginning);
  }
}

/** Recognizes another protocol by its first four bytes; null for an unknown one. */
function describeForeignProtocol(bytes: Buffer): string | null {
  const text = bytes.toString("latin1");
  if (text === "HTTP") {
    return "it speaks HTTP: this looks like a server's HTTP API; use the server's own address";
  }
  if (["GET ", "PUT ", "POST", "HEAD", "DELE"].includes(text)) {
    return "this is an HTTP request, and the HTTP API has another address";
  }
  const isTls = text.startsWith("\x16\x03") || text.startsWith("\x15\x03");
  return isTls ? "it speaks TLS, and this side does not use TLS" : null;
}
