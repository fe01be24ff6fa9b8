const NO_BREAK_SPACE = 0xa0;

/** A place in a configuration, which is no module. */
export interface Place {
  readonly module: null;
  readonly line: number;
  readonly column: number;
}

export interface Token {
  readonly text: string;
  readonly place: Place;
}

/** "line L, column C". */
export function showPlace({ line, column }: Place): string {
  return `line ${line}, column ${column}`;
}

/** A mistake in a configuration. */
export class ConfigurationError extends Error {
  readonly place: Place;

  constructor(place: Place, why: string) {
    super(`${showPlace(place)}: ${why}`);
    this.place = place;
  }
}

const SKIPPED = /[ \t\r\n]+|\\\*[^\r\n]*|^\uFEFF/y;
const TOKEN =
  /"(?:[^"\\\r\n]|\\[ntrf\\"])*"|<-|-\d+|\\?\w+|[={},[\]()!]|(?:(?!<-)[-+*/^%&|<>:.@#$~])+/y;

/** @throws Error with the location of text that is not a token */
export function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  let line = 1;
  let lineStart = 0;
  for (let at = 0; at < text.length;) {
    const place = { module: null, line, column: at - lineStart + 1 };
    // Undefined: neither a comment nor white space begins here, so a token must.
    const skipped = text.startsWith("(*", at)
      ? commentAt(text, at, place)
      : matchAt(SKIPPED, text, at);
    const read = skipped ?? matchAt(TOKEN, text, at);
    if (read === undefined) {
      throw new ConfigurationError(
        place,
        `TLC cannot read ${characterAt(text, at)}, and would ignore the rest of the file. Remove or replace it.`,
      );
    }
    if (skipped === undefined) tokens.push({ text: read, place });
    line += read.split("\n").length - 1;
    if (read.includes("\n")) lineStart = at + read.lastIndexOf("\n") + 1;
    at += read.length;
  }
  return tokens;
}

function matchAt(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}

/** The text of the comment that begins at `at`, with the comments inside it. */
function commentAt(text: string, at: number, place: Place): string {
  let depth = 0;
  for (const { 0: bracket, index } of text.slice(at).matchAll(/\(\*|\*\)/g)) {
    depth += bracket === "(*" ? 1 : -1;
    if (depth === 0) return text.slice(at, at + index + bracket.length);
  }
  throw new ConfigurationError(place, "this comment does not end. Close it with *).");
}

/** Names a character for a message. One that may be invisible gets its number. */
function characterAt(text: string, at: number): string {
  const point = text.codePointAt(at) ?? 0;
  if (text[at] === '"') return "this string";
  if (/[!-~]/.test(text.charAt(at))) return `the character ${text[at]}`;
  const number = `U+${point.toString(16).toUpperCase().padStart(4, "0")}`;
  return point === NO_BREAK_SPACE ? `a no-break space (${number})` : `the character ${number}`;
}
