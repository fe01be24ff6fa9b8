// Bytes as text for the page. Two letters hold 13 bits, where base64 holds 12.
// src/teach/explorer/page/lazy/unpack.ts reads it.
// @ts-check

/** Printable ASCII, without the three characters that can end a script element or a string. */
const LETTERS = Array.from({ length: 94 }, (_, at) => String.fromCharCode(33 + at))
  .join("")
  .replaceAll(/["<\\]/g, "");

/** @param {Uint8Array} bytes */
export function encodeBase91(bytes) {
  let text = "";
  let bits = 0;
  let count = 0;
  for (const byte of bytes) {
    bits |= byte << count;
    count += 8;
    if (count < 13) continue;

    text += writePair(bits % 2 ** 13);
    bits >>= 13;
    count -= 13;
  }

  // A pair for a few bits would be read as one byte too many. A single letter holds 6 bits.
  return text + (count > 6 ? writePair(bits) : LETTERS.charAt(bits));
}

/** @param {number} value */
function writePair(value) {
  return LETTERS.charAt(value % 91) + LETTERS.charAt(Math.floor(value / 91));
}
