/**
 * Splits a module into tokens as SANY does: the longest match wins, whatever the context.
 * Tree-sitter splits by context, and would take `x <-1` for `x < -1`. So syntax.ts gives it only
 * these tokens, and checks that it kept them.
 */
import type { SourceLocation } from "../engine/errors.ts";
import { columnAfter, mistake, unread } from "./mistake.ts";
import { INFIX, POSTFIX, PREFIX } from "./operator-table.ts";

export interface Token {
  /** A "stray" token is not TLA+. It is reported later, when the tokens around it are known. */
  readonly kind:
    | "name"
    | "keyword"
    | "number"
    | "string"
    | "symbol"
    | "rule"
    | "end"
    | "step"
    | "stray";
  readonly text: string;
  readonly place: SourceLocation;
}

export const KEYWORDS: ReadonlySet<string> = new Set(
  `ACTION ACTIONS ASSUME ASSUMPTION AXIOM BY CASE CHOOSE CONSTANT CONSTANTS COROLLARY DEF DEFINE
  DEFS DOMAIN ELSE ENABLED EXCEPT EXTENDS HAVE HIDE IF IN INSTANCE LAMBDA LEMMA LET LOCAL MODULE NEW
  OBVIOUS OMITTED ONLY OTHER PICK PROOF PROPOSITION PROVE QED RECURSIVE STATE SUBSET SUFFICES TAKE
  TEMPORAL TEMPORALS THEN THEOREM UNCHANGED UNION USE VARIABLE VARIABLES WITH WITNESS`.split(/\s+/),
);

const PUNCTUATION = String.raw`, : :: . _ == ( ) -|- [ ]_ ] {| |} { } << >>_ >> ! -> <- |-> @
  \A \E \AA \EE \forall \exists`.split(/\s+/);

const SYMBOLS = [...PUNCTUATION, ...PREFIX.keys(), ...INFIX.keys(), ...POSTFIX.keys()]
  .filter((symbol) => !KEYWORDS.has(symbol))
  .sort((a, b) => b.length - a.length)
  .map((symbol) => symbol.replace(/[^\w]/g, "\\$&"));

/** The first pattern that matches is also the longest. Null is for what is skipped. */
const PATTERNS: readonly (readonly [Token["kind"] | null, RegExp])[] = [
  [null, /[ \t\n]+|\\\*[^\n]*/y],
  ["keyword", /[WS]F_/y],
  ["name", /[\d_]*[A-Za-z]\w*/y],
  ["number", /\d*\.\d+|\d+|\\[bB][01]+|\\[oO][0-7]+|\\[hH][\da-fA-F]+/y],
  ["string", /"(?:[^"\\\n]|\\[^\n])*"/y],
  ["rule", /-{4,}/y],
  ["end", /={4,}/y],
  ["step", /<(?:\d+|[+*])>\w*\.*/y],
  ["symbol", new RegExp(SYMBOLS.join("|"), "y")],
  ["stray", /./suy],
];

/**
 * The tokens from the module's first line to its last.
 *
 * @throws MistakeError, UnreadError
 */
export function tokensOf(module: string, written: string): readonly Token[] {
  const reader = new Reader(module, written.replace(/\r\n?/g, "\n"));
  reader.skipToModule();
  const tokens: Token[] = [];
  for (let token = reader.next(); token !== null; token = reader.next()) {
    // The second token is the MODULE of the module's own first line.
    if (token.text === "MODULE" && tokens.length > 1 && tokens.at(-1)?.kind === "rule")
      unread("a module inside a module", token.place);
    // SANY takes some keywords as names of fields. So these cases are left to it, and are no
    // mistakes.
    const previous = tokens.at(-1);
    if (token.kind === "keyword" && previous?.text === ".")
      unread(`the keyword ${token.text} as a field`, token.place);
    if (previous?.kind === "keyword" && (token.text === "|->" || token.text === ":"))
      unread(`the keyword ${previous.text} as a field`, previous.place);
    tokens.push(token);
    if (token.kind === "end") break;
  }
  return tokens;
}

class Reader {
  readonly #text: string;
  readonly #module: string;
  #at = 0;
  #line = 1;
  #column = 1;

  constructor(module: string, text: string) {
    this.#module = module;
    this.#text = text;
  }

  get #place(): SourceLocation {
    return { module: this.#module, line: this.#line, column: this.#column };
  }

  skipToModule(): void {
    const start = this.#text.search(/-{4,} *MODULE/);
    if (start < 0) {
      const advice = `Begin with ---- MODULE ${this.#module} ----, with four dashes or more.`;
      mistake(this.#place, "The module has no first line.", advice);
    }
    if (this.#text.slice(0, start).includes("--->"))
      unread("---> before the module's first line", this.#place);
    this.#advance(start);
  }

  /**
   * The next token, or null at the end. The last pattern takes any character, so it always
   * advances.
   */
  next(): Token | null {
    while (this.#at < this.#text.length) {
      if (this.#text.startsWith("(*", this.#at)) {
        this.#skipComment();
        continue;
      }
      const place = this.#place;
      for (const [kind, pattern] of PATTERNS) {
        const text = this.#match(pattern);
        if (text === null) continue;
        this.#advance(text.length);
        if (kind === null) break;
        return { kind: KEYWORDS.has(text) ? "keyword" : kind, text, place };
      }
    }
    return null;
  }

  #match(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at;
    return pattern.exec(this.#text)?.[0] ?? null;
  }

  #skipComment(): void {
    const marks = /\(\*|\*\)/g;
    marks.lastIndex = this.#at;
    let depth = 0;
    do {
      const mark = marks.exec(this.#text);
      if (mark === null) mistake(this.#place, "This comment never ends.", "Close it with *).");
      depth += mark[0] === "(*" ? 1 : -1;
    } while (depth > 0);
    this.#advance(marks.lastIndex - this.#at);
  }

  #advance(length: number): void {
    for (const end = this.#at + length; this.#at < end; this.#at++) {
      const character = this.#text.charAt(this.#at);
      if (character === "\n") this.#line++;
      this.#column = character === "\n" ? 1 : columnAfter(this.#column, character);
    }
  }
}

const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  t: "\t",
  r: "\r",
  f: "\f",
  '"': '"',
  "\\": "\\",
};

/** Beyond ASCII, SANY looks only at the low byte of each UTF-16 unit. */
function isAllowedInString(character: string): boolean {
  const units = character.split("").map((each) => each.charCodeAt(0));
  return character !== "`" && units.every((unit) => unit < 0x80 || (unit & 0x80) !== 0);
}

/** The value of a string token. */
export function stringOf({ text, place }: Token): string {
  const wrong = [...text].find((each) => !isAllowedInString(each));
  if (wrong !== undefined)
    mistake(place, `A string cannot contain ${wrong}.`, "Use ASCII characters other than `.");
  const advice = "Write \\\\ for a backslash.";
  return text
    .slice(1, -1)
    .replace(
      /\\(.)/gs,
      (written, letter: string) =>
        ESCAPES[letter] ?? mistake(place, `A string cannot contain ${written}.`, advice),
    );
}
