/**
 * The most values, lists and objects in the JSON of a request. Parsing costs far more for each of
 * these than for a character of a text.
 * @limit requests
 */
const MAX_JSON_PARTS = 4096;

/** Why such a request is rejected. */
export const TOO_MANY_PARTS = `the JSON has more than ${MAX_JSON_PARTS} fields or items`;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const OPENING_BRACKET = 0x5b;
const OPENING_BRACE = 0x7b;

/** Whether `JSON.parse` could block the server with this text, which need not be valid. */
export function isCostlyJson(text: string): boolean {
  if (text.length <= MAX_JSON_PARTS) return false;
  let parts = 0;
  for (let at = 0; at < text.length && parts <= MAX_JSON_PARTS; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) at = findEndOfText(text, at);
    else if (code === COMMA || code === OPENING_BRACKET || code === OPENING_BRACE) parts++;
  }
  return parts > MAX_JSON_PARTS;
}

/** The position of the quote that closes the one at `begin`; the length if there is none. */
function findEndOfText(text: string, begin: number): number {
  for (let end = text.indexOf('"', begin + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(end - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}
