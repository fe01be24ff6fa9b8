/** Parses the tokens of a module with tree-sitter-tlaplus, into a tree of plain objects. */

import { Language, Parser, type TreeCursor } from "web-tree-sitter";
import { spanning } from "../compiler/spans.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { mistake, unread } from "./mistake.ts";
import { removeProofs } from "./proofs.ts";
import { syntaxMistake } from "./syntax-advice.ts";
import { type Token, tokensOf } from "./tokens.ts";

/** A node of the grammar. Its `type` is a rule of tree-sitter-tlaplus. */
export interface Syntax {
  readonly type: string;
  /** The children, without keywords and punctuation. */
  readonly parts: readonly Syntax[];
  /** Its first token, and where that is. */
  readonly token: Token;
  readonly place: SourceLocation;
  /** Where the token after its first is. */
  readonly second: SourceLocation;
}

/** The bytes of the two WebAssembly files. */
export interface ParserFiles {
  /** `web-tree-sitter.wasm` */
  readonly runtime: Uint8Array;
  /** `tree-sitter-tlaplus.wasm` */
  readonly grammar: Uint8Array;
}

/** Parses the text of the module with this name. @throws MistakeError, UnreadError */
export type ModuleParser = (module: string, text: string) => Syntax;

/** Starts tree-sitter. Call it once, and keep the result: it parses only the modules that changed. */
export async function loadParser({ runtime, grammar }: ParserFiles): Promise<ModuleParser> {
  // Without `locateFile` it makes an address from `import.meta.url`, which a bundle may lack.
  await Parser.init({ wasmBinary: runtime, locateFile: (name: string) => name });
  const parser = new Parser().setLanguage(await Language.load(grammar));
  const latest = new Map<string, { readonly text: string; readonly syntax: Syntax }>();
  return (module, text) => {
    const known = latest.get(module);
    const syntax =
      known?.text === text ? known.syntax : parse(parser, removeProofs(tokensOf(module, text)));
    latest.set(module, { text, syntax });
    return syntax;
  };
}

function parse(parser: Parser, tokens: readonly Token[]): Syntax {
  const text = plainText(tokens);
  // The grammar often goes back to the start of a line, and tree-sitter then copies all that it gets.
  const tree = parser.parse((index) => text.slice(index, index + 128));
  if (tree === null) throw new Error("Tree-sitter has no grammar.");
  const cursor = tree.walk();
  try {
    if (tree.rootNode.hasError) {
      const wrong = firstWrongToken(parser, text, tokens);
      requireNoEarlyEndOfList(tokens, wrong);
      throw syntaxMistake(tokens, wrong);
    }
    const [module] = new Converter(tokens, cursor).node().parts;
    if (module?.type !== "module") throw syntaxMistake(tokens, 0);
    return module;
  } finally {
    cursor.delete();
    tree.delete();
  }
}

/**
 * The tokens at their lines and columns, without comments and tabs. Names and strings become rows
 * of x, because the grammar takes `Nat` and some others for keywords.
 */
function plainText(tokens: readonly Token[]): string {
  const lines: string[] = [];
  for (const { kind, text, place } of tokens) {
    const before = lines[place.line - 1] ?? "";
    lines[place.line - 1] = before.padEnd(place.column - 1) + plainToken(kind, text);
  }
  return `${lines.join("\n")}\n`;
}

function plainToken(kind: Token["kind"], text: string): string {
  if (kind === "stray") return "`";
  if (kind === "name") return "x".repeat(text.length);
  return kind === "string" ? `"${"x".repeat(text.length - 2)}"` : text;
}

/**
 * The index of the token at which no reading could continue. The tree does not show it, since
 * tree-sitter may mark a whole definition as wrong. Its log does.
 */
function firstWrongToken(parser: Parser, text: string, tokens: readonly Token[]): number {
  let furthest = { line: 0, column: 0 };
  let hasFailed = false;
  const isAhead = ({ line, column }: typeof furthest): boolean =>
    line > furthest.line || (line === furthest.line && column >= furthest.column);
  // Tree-sitter logs "process" with each position that it reaches, and "resume" when it starts to
  // recover from an error. Positions after that are past the mistake.
  parser.setLogger((message) => {
    hasFailed ||= message.startsWith("resume");
    const found = hasFailed ? null : /^process .*row:(\d+), col:(\d+)/.exec(message);
    if (found === null) return;
    // The log counts bytes of UTF-16.
    const reached = { line: Number(found[1]) + 1, column: Number(found[2]) / 2 + 1 };
    if (isAhead(reached)) furthest = reached;
  });
  parser.parse(text)?.delete();
  parser.setLogger(null);
  const index = tokens.findIndex(({ place }) => isAhead(place));
  return index < 0 ? tokens.length : index;
}

/** SANY ends a list at the `[]` of `CASE a -> /\ b [] …`. The grammar fails there. */
function requireNoEarlyEndOfList(tokens: readonly Token[], wrong: number): void {
  const token = tokens[wrong];
  if (token?.text !== "[]") return;
  const before = tokens.slice(0, wrong).map(({ text }) => text);
  const bullet = tokens[before.lastIndexOf("->") + 1];
  if (before.includes("CASE") && (bullet?.text === "/\\" || bullet?.text === "\\/"))
    unread(`[] to the right of the ${bullet.text} of the arm before it`, token.place);
}

/** The nodes that are one token, although the grammar gives them children. */
const ONE_TOKEN = /^(string|(header|single|double)_line|(binary|octal|hex)_number)$/;

/** The symbols that end the expression before them. */
const CLOSERS = new Set(", : ) ] ]_ } >> >>_ -> |-> []".split(" "));

class Converter {
  readonly #tokens: readonly Token[];
  readonly #cursor: TreeCursor;
  /** The index of the first token that no leaf has taken yet. */
  #next = 0;

  constructor(tokens: readonly Token[], cursor: TreeCursor) {
    this.#tokens = tokens;
    this.#cursor = cursor;
  }

  /**
   * Converts the node at the cursor. Each leaf of the grammar is paired with the next of our tokens.
   */
  node(): Syntax {
    const cursor = this.#cursor;
    const type = cursor.nodeType;
    const first = this.#next;
    const token = this.#tokens[first];
    if (token === undefined) throw syntaxMistake(this.#tokens, first);
    const parts: Syntax[] = [];
    if (!ONE_TOKEN.test(type) && cursor.gotoFirstChild()) {
      do {
        const { nodeIsNamed, nodeType } = cursor;
        // Text outside the module has none of our tokens, so it must not take one.
        if (nodeType === "extramodular_text") continue;
        // A keyword or a bracket is not kept, but is converted too, so that it takes its token.
        const part = this.node();
        if (nodeIsNamed) parts.push(part);
      } while (cursor.gotoNextSibling());
      cursor.gotoParent();
    } else {
      // The grammar may take a keyword for a name, or end a token elsewhere than we do.
      const isKeyword = type.startsWith("identifier") && token.kind !== "name";
      // `plainToken` has replaced a stray token by one character.
      const width = token.kind === "stray" ? 1 : token.text.length;
      if (isKeyword || cursor.endIndex - cursor.startIndex !== width)
        throw syntaxMistake(this.#tokens, first);
      this.#next++;
    }
    if (type === "conj_item" || type === "disj_item") this.#checkItem(token, first);
    if (type === "conj_list" || type === "disj_list") this.#checkList(token, parts);
    const second = (this.#tokens[first + 1] ?? token).place;
    const last = this.#tokens[this.#next - 1] ?? token;
    const end = { line: last.place.line, column: last.place.column + last.text.length - 1 };
    return { type, parts, token, place: spanning(token.place, end), second };
  }

  /** All of an item must be to the right of its bullet. The grammar does not always demand it. */
  #checkItem(bullet: Token, first: number): void {
    const outside = this.#tokens
      .slice(first + 1, this.#next)
      .find(({ place }) => place.column <= bullet.place.column);
    if (outside === undefined) return;
    mistake(
      outside.place,
      `${outside.text} belongs to the ${bullet.text} of line ${bullet.place.line}, but is not to the right of it.`,
      "Indent it further.",
    );
  }

  /** Throws for a list that SANY would end at another token. */
  #checkList({ text, place }: Token, items: readonly Syntax[]): void {
    const after = this.#tokens[this.#next];
    if (after === undefined) return;
    const { column } = after.place;
    // SANY ends an item only at a token that is not to the right of its bullet, or that closes it.
    const continuesItem =
      column > place.column && after.kind === "symbol" && !CLOSERS.has(after.text);
    const isNextItem = column === place.column && after.text === text;
    // SANY would give this `[]` to a CASE inside the last item.
    const continuesCase = after.text === "[]" && endsInOpenCase(items.at(-1));
    const isCrooked = items.some((item) => item.place.column !== place.column);
    if (continuesItem || isNextItem || continuesCase || isCrooked)
      unread(`this layout of a list with ${text}`, place);
  }
}

/** Whether a `[]` after the node could begin one more arm of a CASE in it. */
function endsInOpenCase(node: Syntax | undefined): boolean {
  if (node === undefined || node.type === "parentheses") return false;
  const last = node.parts.at(-1);
  return (node.type === "case" && last?.type === "case_arm") || endsInOpenCase(last);
}

/** The part at a position; a negative one counts from the end. The grammar guarantees it. */
export function partAt(node: Syntax, position: number): Syntax {
  const part = node.parts.at(position);
  if (part === undefined) throw new Error(`A ${node.type} has no part ${position}.`);
  return part;
}

/** The parts of one type. */
export function partsOfType(node: Syntax, type: string): readonly Syntax[] {
  return node.parts.filter((part) => part.type === type);
}
