/**
 * Any text as bytes, and back. This is UTF-8, extended to half of a surrogate pair, which takes three
 * bytes like the characters beside it (WTF-8). Node's UTF-8 would change that half to U+FFFD.
 */
import { wholeCharacters } from "../codec/snapshot-text.ts";

const LONE_SURROGATE = /(\p{Surrogate})/u;

/** The first byte of each surrogate. It also begins the characters U+D000 to U+D7FF. */
const FIRST_BYTE = 0xed;

/** The bytes of a text, which must not end between the halves of a pair. */
export function bytesOfText(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text);
  // `split` puts each surrogate at an odd position.
  const pieces = text.split(LONE_SURROGATE);
  return Buffer.concat(
    pieces.map((piece, at) => (at % 2 === 0 ? Buffer.from(piece) : bytesOfSurrogate(piece))),
  );
}

function bytesOfSurrogate(surrogate: string): Buffer {
  const unit = surrogate.charCodeAt(0);
  return Buffer.of(FIRST_BYTE, 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
}

/** The text of bytes that may be cut anywhere. */
export async function* textOfBytes(pieces: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let rest = Buffer.alloc(0);
  for await (const piece of pieces) {
    const bytes = Buffer.concat([rest, piece]);
    const end = wholeCharacters(bytes, "utf8");
    rest = bytes.subarray(end);
    yield decode(bytes.subarray(0, end));
  }
  yield rest.toString();
}

function decode(bytes: Buffer): string {
  let text = "";
  let from = 0;
  for (let at = bytes.indexOf(FIRST_BYTE); at >= 0; at = bytes.indexOf(FIRST_BYTE, from)) {
    const [second = 0, third = 0] = bytes.subarray(at + 1, at + 3);
    const unit = 0xd000 | ((second & 0x3f) << 6) | (third & 0x3f);
    text += bytes.toString("utf8", from, at) + String.fromCharCode(unit);
    from = at + 3;
  }
  return text + bytes.toString("utf8", from);
}
