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

/**
 * A field of JSON, or a whole line of ASCII. No text in UTF-16 has such bytes. A decoder replaces an
 * odd last byte by U+FFFD.
 */
const TEXT_IN_UTF8 = /"[\w.-]{4,}"\s*:|^[ -~]{6,}(?:[\r\n](?!\0)|[\xfd\xff]{2}$)/;

/** Whether a line that was decoded as UTF-16 has bytes that a program has added in UTF-8. */
export function hidesUtf8(line: string, encoding: "utf-16le" | "utf-16be"): boolean {
  if (!/[\u0100-\uffff]{3}/.test(line)) return false;
  const bytes = line.replace(/./gs, (unit) => {
    const [high, low] = [unit.charCodeAt(0) >> 8, unit.charCodeAt(0) & 0xff];
    return encoding === "utf-16le"
      ? String.fromCharCode(low, high)
      : String.fromCharCode(high, low);
  });
  return TEXT_IN_UTF8.test(bytes);
}

/** A file is in an encoding that its reader does not take. The message says what to do. */
export class EncodingError extends Error {}
