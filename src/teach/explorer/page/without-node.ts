/**
 * What the decoder of traces needs from Node, for a browser. The build puts this module in the
 * place of `node:buffer`, `node:fs` and `src/support/heap.ts`.
 */

const STRICT_UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The part of Node's `Buffer` that splitting lines uses. */
export class Buffer extends Uint8Array {
  static override from(source: unknown, offset?: unknown, length?: unknown): Buffer {
    if (typeof source === "string") return new Buffer(new TextEncoder().encode(source));
    if (source instanceof ArrayBuffer) return new Buffer(source, Number(offset), Number(length));
    return new Buffer(source as Uint8Array);
  }

  static concat(parts: readonly Uint8Array[]): Buffer {
    const whole = new Buffer(parts.reduce((sum, part) => sum + part.length, 0));
    let offset = 0;
    for (const part of parts) {
      whole.set(part, offset);
      offset += part.length;
    }
    return whole;
  }

  /** The decoder asks only for UTF-8, and for Latin-1 if the bytes are ASCII. */
  override toString(): string {
    return STRICT_UTF8.decode(this);
  }
}

export function isAscii(bytes: Uint8Array): boolean {
  for (const byte of bytes) if (byte > 0x7f) return false;
  return true;
}

export function isUtf8(bytes: Uint8Array): boolean {
  try {
    STRICT_UTF8.decode(bytes);
    return true;
  } catch {
    return false;
  }
}

export function createReadStream(): never {
  throw new Error("a page cannot open files by their paths");
}

export class HeapFullError extends Error {}

/** A page cannot measure its heap. */
export function requireHeap(): void {}

/** A page cannot ask for a collection. */
export function collectGarbage(): void {}
