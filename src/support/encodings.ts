/** What the first bytes of a file say about its encoding. No other file looks at them. */

/** Only a byte-order mark shows UTF-16. Any other text is UTF-8. */
export function encodingOf(first: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first[0] === 0xff && first[1] === 0xfe) return "utf-16le";
  return first[0] === 0xfe && first[1] === 0xff ? "utf-16be" : "utf-8";
}

/** Whether a file that begins with these bytes is compressed. */
export function isGzip(first: Uint8Array): boolean {
  return first[0] === 0x1f && first[1] === 0x8b;
}

/** A file is in an encoding that its reader does not take. The message says what to do. */
export class EncodingError extends Error {}
