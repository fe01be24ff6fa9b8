/** Finds the parts of code that get a colour. It looks only at words and signs, so broken code has colours too. */

export interface ColouredPart {
  /** Its class in book/code.css. */
  readonly kind: string;
  readonly start: number;
  readonly end: number;
}

/** A pattern for each kind. Where two match, the earlier one wins. */
function grammar(kinds: Readonly<Record<string, RegExp>>): RegExp {
  const groups = Object.entries(kinds).map(([kind, { source }]) => `(?<${kind}>${source})`);
  return new RegExp(groups.join("|"), "gm");
}

const words = (list: string) => new RegExp(`\\b(?:${list.trim().split(/\s+/).join("|")})\\b`);

const STRING = /"(?:[^"\\\n]|\\.)*"/;
const ANY_STRING = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`/;
const NUMBER = /\b\d[\d_]*(?:\.\d+)?\b/;
const HASH_COMMENT = /(?:^|\s)#.*/;

const TLA = grammar({
  comment: /\\\*.*|\(\*[\s\S]*?\*\)|-{4,}|={4,}/,
  string: STRING,
  keyword: words(`ASSUME BOOLEAN BY CASE CHECK_DEADLOCK CHOOSE CONSTANTS? CONSTRAINTS? DEFS? DOMAIN
    ELSE ENABLED EXCEPT EXTENDS FALSE IF IN INIT INSTANCE INVARIANTS? LAMBDA LEMMA LET MODULE NEW NEXT
    OBVIOUS OTHER PROPERTY PROPERTIES PROVE QED RECURSIVE SPECIFICATION SUBSET SUFFICES SYMMETRY THEN
    THEOREM TRUE UNCHANGED UNION VARIABLES? WITH`),
  defined: /^\w+(?=(?:\([^)\n]*\))? *==)/,
  sign: /\/\\|\\\/|\\[a-zA-Z]+|<?=>|\|->|'/,
  number: NUMBER,
});

const LIKE_C = grammar({
  comment: /\/\/.*|\/\*[\s\S]*?\*\//,
  string: ANY_STRING,
  keyword: words(`async await break case catch class const continue defer else export extends false
    final for from func function go if implements import interface let new nil null of package private
    public range return static struct switch throw true try type var void while`),
  number: NUMBER,
});

const DATA = grammar({
  comment: HASH_COMMENT,
  defined: /"[^"\n]*"(?=:)|\b[\w-]+(?=:(?: |$))/,
  string: STRING,
  keyword: words("true false null"),
  number: NUMBER,
});

const OUTPUT = grammar({
  defined: /^\$ .*/,
  good: /^(?:✓|PASSED|PROVED)/,
  bad: /^(?:✗|FAILED)/,
});

const GRAMMARS: ReadonlyMap<string, RegExp> = new Map([
  ...["tla", "cfg"].map((name) => [name, TLA] as const),
  ...["ts", "js", "go", "java"].map((name) => [name, LIKE_C] as const),
  ...["json", "ndjson", "yaml"].map((name) => [name, DATA] as const),
  ...["console", "shell-session"].map((name) => [name, OUTPUT] as const),
  ["sh", grammar({ comment: HASH_COMMENT, string: ANY_STRING, sign: /\s--?[a-z][\w-]*/ })],
  ["diff", grammar({ good: /^\+.*/, bad: /^-.*/, comment: /^@@.*/ })],
  [
    "python",
    grammar({
      comment: HASH_COMMENT,
      string: ANY_STRING,
      keyword: words(`and as class def elif else False for from if import in is None not or return
        True while with`),
      number: NUMBER,
    }),
  ],
]);

/** In the order of the text. An unknown language has none. */
export function colouredParts(text: string, language: string): readonly ColouredPart[] {
  const pattern = GRAMMARS.get(language);
  if (pattern === undefined) return [];
  return [...text.matchAll(pattern)].map(({ 0: match, index, groups = {} }) => ({
    kind: Object.keys(groups).find((kind) => groups[kind] !== undefined) ?? "",
    start: index,
    end: index + match.length,
  }));
}
