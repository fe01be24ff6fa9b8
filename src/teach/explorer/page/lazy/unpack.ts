/** The bytes that were compressed with gzip, and written by tools/build/base91.mjs. */
export function unpack(packed: string): Promise<Uint8Array<ArrayBuffer>> {
  return gunzip(decodeBase91(packed));
}

/** Undoes one pass of gzip. */
export async function gunzip(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer>> {
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** Two letters hold 13 bits, the lowest first. A single letter at the end holds 6. */
export function decodeBase91(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(text.length);
  let length = 0;
  let bits = 0;
  let count = 0;
  for (let at = 0; at < text.length; at += 2) {
    const isPair = at + 1 < text.length;
    bits |= (readDigit(text, at) + (isPair ? 91 * readDigit(text, at + 1) : 0)) << count;
    count += isPair ? 13 : 6;

    for (; count >= 8; count -= 8) {
      bytes[length++] = bits & 0xff;
      bits >>= 8;
    }
  }
  return bytes.subarray(0, length);
}

const [FIRST_LETTER, QUOTE, LESS_THAN, BACKSLASH] = [33, 34, 60, 92];

function readDigit(text: string, at: number): number {
  const code = text.charCodeAt(at);
  const skipped = Number(code > QUOTE) + Number(code > LESS_THAN) + Number(code > BACKSLASH);
  return code - FIRST_LETTER - skipped;
}
