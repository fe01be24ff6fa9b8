/**
 * Splits a module into tokens as SANY does: the longest match wins, whatever the context.
 * Tree-sitter splits by context, and would take `x <-1` for `x < -1`. So syntax.ts gives it only
 * these tokens, and checks that it kept them.
 */
import type { SourceLocation } from "../engine/errors.ts";
import { type Position, Scanner } from "../setup/scanner.ts";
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
  .map((symbol) => RegExp.escape(symbol));

/** The first pattern that matches is also the longest. */
const PATTERNS: readonly (readonly [Token["kind"], RegExp])[] = [
  ["keyword", /[WS]F_/],
  ["name", /[\d_]*[A-Za-z]\w*/],
  ["number", /\d*\.\d+|\d+|\\[bB][01]+|\\[oO][0-7]+|\\[hH][\da-fA-F]+/],
  ["string", /"(?:[^"\\\n]|\\[^\n])*"/],
  ["rule", /-{4,}/],
  ["end", /={4,}/],
  ["step", /<(?:\d+|[+*])>\w*\.*/],
  ["symbol", new RegExp(SYMBOLS.join("|"))],
  // Any other character, also one of two units.
  ["stray", /[\ud800-\udbff][\udc00-\udfff]|[^ \t]/],
];

const SCANNER = new Scanner(new RegExp(PATTERNS.map(([, { source }]) => `(${source})`).join("|")));

/**
 * The tokens from the module's first line to its last.
 *
 * @throws MistakeError, UnreadError
 */
export function tokensOf(module: string, written: string): readonly Token[] {
  const text = written.replace(/\r\n?/g, "\n");
  const locate = makeLocator(module, text);
  const tokens: Token[] = [];
  const openComment = SCANNER.scan(text, findFirstLine(module, text), (match, line, lineStart) => {
    const previous = tokens.at(-1);
    if (previous?.kind === "end") return;
    const place = locate({ line, at: match.index, lineStart });
    const token = { kind: readKind(match), text: match[0], place };
    // The second token is the MODULE of the module's own first line.
    if (token.text === "MODULE" && tokens.length > 1 && previous?.kind === "rule")
      unread("a module inside a module", place);
    // SANY takes some keywords as names of fields. So these cases are left to it, and are no
    // mistakes.
    if (token.kind === "keyword" && previous?.text === ".")
      unread(`the keyword ${token.text} as a field`, place);
    if (previous?.kind === "keyword" && (token.text === "|->" || token.text === ":"))
      unread(`the keyword ${previous.text} as a field`, previous.place);
    tokens.push(token);
  });
  if (openComment !== null && tokens.at(-1)?.kind !== "end")
    mistake(locate(openComment), "This comment never ends.", "Close it with *).");
  return tokens;
}

function findFirstLine(module: string, text: string): number {
  const place = { module, line: 1, column: 1 };
  const start = text.search(/-{4,} *MODULE/);
  if (start < 0) {
    const advice = `Begin with ---- MODULE ${module} ----, with four dashes or more.`;
    mistake(place, "The module has no first line.", advice);
  }
  if (text.slice(0, start).includes("--->")) unread("---> before the module's first line", place);
  return start;
}

/** Each pattern is one group of the match. */
function readKind(match: RegExpExecArray): Token["kind"] {
  if (KEYWORDS.has(match[0])) return "keyword";
  return PATTERNS[match.indexOf(match[0], 1) - 1]?.[0] ?? "stray";
}

/** Gives SANY's columns, in which a tab is wide. Call it in the order of the text. */
function makeLocator(module: string, text: string): (position: Position) => SourceLocation {
  let reached = 0;
  let column = 1;
  return ({ line, at, lineStart }) => {
    if (reached < lineStart) [reached, column] = [lineStart, 1];
    for (; reached < at; reached++) column = columnAfter(column, text.charAt(reached));
    return { module, line, column };
  };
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
