/** Decodes the files that people type: settings, schedules, mappings and expectations. */

const BRACE = 0x7b;

/** UTF-16 shows in a byte-order mark, or in a zero beside the first brace. */
export function encodingOf(first: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  const beginsWith = (one: number, two: number) => first[0] === one && first[1] === two;
  if (beginsWith(0xff, 0xfe) || beginsWith(BRACE, 0x00)) return "utf-16le";
  return beginsWith(0xfe, 0xff) || beginsWith(0x00, BRACE) ? "utf-16be" : "utf-8";
}

/** A file is in an encoding that its reader does not take. The message says what to do. */
export class EncodingError extends Error {}

/** The text of a file in UTF-8 or UTF-16, without its byte-order mark. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** Like `JSON.parse`. @throws SyntaxError with the line of the mistake, and its cause */
export function parseTypedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const position = findMistake(text);
    const before = text.slice(0, position).trimEnd();
    const rest = text.slice(position);
    const isLastComma = before.endsWith(",") && /^[\]}]/.test(rest);
    const line = (isLastComma || rest === "" ? before : text.slice(0, position)).split("\n").length;
    throw new SyntaxError(
      `line ${line}: ${isLastComma ? `remove the comma before ${rest[0]}` : describeMistake(rest)}`,
    );
  }
}

function describeMistake(rest: string): string {
  if (rest === "") return "the text ends too early";
  if (/^(\/[/*]|#)/.test(rest)) return "remove the comment";
  const found = /^[^\s\p{C}]{1,20}/u.exec(rest)?.[0] ?? "an invisible character";
  return `${found} is unexpected; check the commas, the double quotes and the backslashes`;
}

const BLANKS = /[ \t\r\n]*/y;
const STRING = /"(?:[ !#-[\]-\uffff]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"/y;
const ATOM = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const MAX_DEPTH = 1000;

/** The position of the first token that JSON does not allow. Node gives it only for some mistakes. */
function findMistake(text: string): number {
  let position = 0;
  const skip = (pattern: RegExp) => {
    pattern.lastIndex = position;
    const fits = pattern.test(text);
    if (fits) position = pattern.lastIndex;
    return fits;
  };
  const take = (token: RegExp) => skip(token) && skip(BLANKS);
  const takeItems = (takeItem: () => boolean, end: RegExp) => {
    if (take(end)) return true;
    do {
      if (!takeItem()) return false;
    } while (take(/,/y));
    return take(end);
  };
  const takeValue = (depth: number): boolean => {
    const takeInner = () => depth < MAX_DEPTH && takeValue(depth + 1);
    if (take(/\[/y)) return takeItems(takeInner, /]/y);
    if (take(/{/y)) return takeItems(() => take(STRING) && take(/:/y) && takeInner(), /}/y);
    return take(STRING) || take(ATOM);
  };

  skip(BLANKS);
  takeValue(0);
  return position;
}
