/** Encodes numbers and texts as bytes. All messages, entries and requests are built from these. */

/** The bytes cannot be decoded: they are damaged, truncated or in another format. */
export class DecodeError extends Error {
  constructor(what: string) {
    super(what);
    this.name = "DecodeError";
  }
}

const INITIAL_CAPACITY = 64 * 1024;

/** The most bytes that one integer takes: seven bits a byte, 53 bits. */
const MAX_INTEGER_BYTES = 8;

/** Longer texts are measured before they are written. */
const SHORT_CHARACTERS = 4096;

/** The longest character in UTF-8. */
const MAX_CHARACTER_BYTES = 4;

/** A buffer that grows as it is written to. What was written is `buffer[0 .. length - 1]`. */
export class ByteWriter {
  buffer: Buffer;
  length = 0;

  constructor(capacity = INITIAL_CAPACITY) {
    this.buffer = Buffer.allocUnsafe(capacity);
  }

  /** What was written, without a copy. It is valid until the next write. */
  written(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  /** Discards what was written, and releases a buffer that a large message has enlarged. */
  clear(): void {
    this.length = 0;
    if (this.buffer.length > 16 * INITIAL_CAPACITY) {
      this.buffer = Buffer.allocUnsafe(INITIAL_CAPACITY);
    }
  }

  byte(value: number): void {
    this.reserve(1);
    this.buffer[this.length++] = value;
  }

  boolean(value: boolean): void {
    this.byte(value ? 1 : 0);
  }

  /** An integer from 0 to 2^53 - 1, in as few bytes as it takes: seven bits a byte. */
  integer(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new RangeError(`${value} is not an integer from 0 to 2^53 - 1`);
    }
    this.reserve(MAX_INTEGER_BYTES);
    // The lowest seven bits come first. The highest bit of a byte, 0x80, says that more follow.
    let rest = value;
    while (rest >= 0x80) {
      this.buffer[this.length++] = (rest % 0x80) | 0x80;
      // A shift is faster, but works only on 32 bits.
      rest = rest < 0x8000_0000 ? rest >>> 7 : Math.floor(rest / 0x80);
    }
    this.buffer[this.length++] = rest;
  }

  /**
   * Writes a text, preceded by its length. The encoding is UTF-8, or UTF-16 if the text has a lone
   * surrogate, which UTF-8 would change. The length is twice the number of bytes, plus 1 for UTF-16.
   * `longSnapshot` and the files of snapshots write such a length themselves.
   */
  text(value: string): void {
    if (value.length <= SHORT_CHARACTERS && this.#asciiText(value)) return;
    const bytes = Buffer.byteLength(value);
    if (bytes !== value.length && !value.isWellFormed()) {
      this.integer(2 * 2 * value.length + 1);
      this.reserve(2 * value.length);
      this.length += this.buffer.write(value, this.length, "utf16le");
      return;
    }
    this.integer(2 * bytes);
    this.reserve(bytes);
    this.length += this.buffer.write(value, this.length, "utf8");
  }

  /**
   * Writes an ASCII text, the common case, without measuring it first.
   *
   * @returns false if the text is not ASCII: then nothing was written
   */
  #asciiText(value: string): boolean {
    const { length } = this;
    this.integer(2 * value.length);
    // With room for one more character, a non-ASCII text writes more bytes than its length.
    this.reserve(value.length + MAX_CHARACTER_BYTES);
    if (this.buffer.write(value, this.length) === value.length) {
      this.length += value.length;
      return true;
    }
    this.length = length;
    return false;
  }

  bytes(value: Uint8Array): void {
    this.reserve(value.length);
    this.buffer.set(value, this.length);
    this.length += value.length;
  }

  /** Makes room for `bytes` more bytes. */
  reserve(bytes: number): void {
    const needed = this.length + bytes;
    if (needed <= this.buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(needed, 2 * this.buffer.length));
    this.buffer.copy(larger, 0, 0, this.length);
    this.buffer = larger;
  }
}

/** Reads what a ByteWriter wrote, never past the end. Throws a DecodeError for anything else. */
export class ByteReader {
  readonly #buffer: Buffer;
  #offset: number;

  constructor(buffer: Buffer, offset = 0) {
    this.#buffer = buffer;
    this.#offset = offset;
  }

  /** How many bytes have not been read. */
  get remaining(): number {
    return this.#buffer.length - this.#offset;
  }

  byte(): number {
    const value = this.#buffer[this.#offset];
    if (value === undefined) throw new DecodeError("it ends too early");
    this.#offset++;
    return value;
  }

  boolean(): boolean {
    const value = this.byte();
    if (value > 1) throw new DecodeError(`${value} is neither true nor false`);
    return value === 1;
  }

  /**
   * Reads what `ByteWriter.integer` writes: seven bits a byte, and 0x80 if more follow. Only the
   * shortest form is valid.
   */
  integer(): number {
    let value = 0;
    let scale = 1;
    for (let count = 0; count < MAX_INTEGER_BYTES; count++) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (byte === 0 && count > 0)
          throw new DecodeError("an integer has more bytes than it needs");
        if (!Number.isSafeInteger(value)) break;
        return value;
      }
      scale *= 0x80;
    }
    throw new DecodeError("an integer is larger than 2^53 - 1");
  }

  /** Reads what `ByteWriter.text` writes. Each text has only one valid form. */
  text(): string {
    const header = this.integer();
    if (header % 2 === 0) return this.#utf8(header / 2);
    const bytes = this.rest((header - 1) / 2);
    if (bytes.length % 2 === 1) throw new DecodeError("a text has half a character");
    const text = bytes.toString("utf16le");
    if (text.isWellFormed()) throw new DecodeError("a text is UTF-16 that could be UTF-8");
    return text;
  }

  #utf8(length: number): string {
    const begin = this.#skip(length);
    const text = this.#buffer.toString("utf8", begin, this.#offset);
    // Node decodes invalid bytes as U+FFFD, but a valid text may have that character too.
    if (text.includes("\ufffd") && !this.#equalsBytesFrom(begin, Buffer.from(text))) {
      throw new DecodeError("a text is not valid UTF-8");
    }
    return text;
  }

  #equalsBytesFrom(begin: number, bytes: Buffer): boolean {
    return this.#buffer.subarray(begin, this.#offset).equals(bytes);
  }

  /** The next `length` bytes, by default all that remain, without a copy. */
  rest(length = this.remaining): Buffer {
    const begin = this.#skip(length);
    return this.#buffer.subarray(begin, this.#offset);
  }

  /** Skips `length` bytes, and returns the offset of the first. */
  #skip(length: number): number {
    if (length > this.remaining) throw new DecodeError("it ends too early");
    const begin = this.#offset;
    this.#offset += length;
    return begin;
  }

  /** Throws unless everything has been read. */
  end(): void {
    if (this.remaining > 0) throw new DecodeError(`${this.remaining} bytes are too many`);
  }
}
