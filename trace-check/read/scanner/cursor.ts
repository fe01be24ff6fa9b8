/**
 * Reads the parts of a line of JSON from its bytes. Each method accepts only one spelling. After
 * any other, `hasFailed` is true and later results mean nothing. No method moves past a newline.
 */

const [QUOTE, BACKSLASH, ZERO, NINE, SPACE] = [0x22, 0x5c, 0x30, 0x39, 0x20];

/** An integer of so many digits is always below MAX_INTEGER. */
const MAX_DIGITS = 9;

/** The bytes of a text in ASCII that has no newline. */
export type Literal = Uint8Array;

export function literal(text: string): Literal {
  const bytes = new Uint8Array(text.length);
  for (let position = 0; position < text.length; position++)
    bytes[position] = text.charCodeAt(position);
  return bytes;
}

/** A text, and what it stands for. */
export interface Word<Meaning> {
  readonly text: Literal;
  readonly meaning: Meaning;
}

/** Some words by their first byte. */
export type Words<Meaning> = readonly (readonly Word<Meaning>[] | undefined)[];

export function words<Meaning>(all: readonly (readonly [string, Meaning])[]): Words<Meaning> {
  const byFirstByte: Word<Meaning>[][] = [];
  for (const [text, meaning] of all) {
    const first = text.charCodeAt(0);
    byFirstByte[first] = [...(byFirstByte[first] ?? []), { text: literal(text), meaning }];
  }
  return byFirstByte;
}

export class Cursor {
  /** Whole lines, each with its newline. */
  bytes: Buffer = Buffer.alloc(0);
  at = 0;
  hasFailed = false;

  moveTo(at: number): void {
    this.at = at;
    this.hasFailed = false;
  }

  require(holds: boolean): void {
    if (!holds) this.hasFailed = true;
  }

  /** Moves past a text if it comes next. */
  skip(text: Literal): boolean {
    const { bytes, at } = this;
    const { length } = text;
    for (let offset = 0; offset < length; offset++)
      if (bytes[at + offset] !== text[offset]) return false;
    this.at = at + length;
    return true;
  }

  expect(text: Literal): void {
    if (!this.skip(text)) this.hasFailed = true;
  }

  skipByte(byte: number): boolean {
    if (this.bytes[this.at] !== byte) return false;
    this.at++;
    return true;
  }

  expectByte(byte: number): void {
    if (!this.skipByte(byte)) this.hasFailed = true;
  }

  /** The meaning of the first of the words that comes next. Undefined after a failure. */
  word<Meaning>(known: Words<Meaning>): Meaning | undefined {
    const candidates = known[this.bytes[this.at] as number];
    for (let position = 0; candidates !== undefined && position < candidates.length; position++) {
      const { text, meaning } = candidates[position] as Word<Meaning>;
      if (this.skip(text)) return meaning;
    }
    this.hasFailed = true;
    return undefined;
  }

  /**
   * Digits without a leading zero. The caller's next `expect` fails on a fraction or an exponent.
   */
  integer(minimum: number): number {
    const { bytes, at: start } = this;
    let at = start;
    let value = 0;
    for (let byte = bytes[at] as number; byte >= ZERO && byte <= NINE; byte = bytes[at] as number) {
      if (++at > start + MAX_DIGITS) {
        this.hasFailed = true;
        return minimum;
      }
      value = 10 * value + (byte - ZERO);
    }
    const hasLeadingZero = bytes[start] === ZERO && at > start + 1;
    if (at === start || hasLeadingZero || value < minimum) this.hasFailed = true;
    this.at = at;
    return value;
  }

  /** Moves past a string and its quotes. It does not check its escapes, or its UTF-8. */
  skipString(): void {
    const { bytes } = this;
    this.expectByte(QUOTE);
    let isEscaped = false;
    for (let at = this.at; (bytes[at] as number) >= SPACE; at++) {
      const byte = bytes[at];
      if (byte === QUOTE && !isEscaped) {
        this.at = at + 1;
        return;
      }
      isEscaped = byte === BACKSLASH && !isEscaped;
    }
    this.hasFailed = true;
  }
}
