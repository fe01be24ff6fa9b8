/**
 * The one scanner of TLA+. It knows comments, lines, and where a module ends, and it reads any text.
 * Its caller says what a token is: the parser needs SANY's tokens, and an outline has coarser ones,
 * on which stored digests rest.
 */

/** Where a token or a comment begins. */
export interface Position {
  /** From 1. */
  readonly line: number;
  /** The offsets of the token and of its line in the text. */
  readonly at: number;
  readonly lineStart: number;
}

const COMMENT_MARK = /\(\*|\*\)|\n/g;

export class Scanner {
  readonly #pattern: RegExp;

  /** @param token matches one token, and `====` as one. Text that it does not match is skipped. */
  constructor(token: RegExp) {
    this.#pattern = new RegExp(String.raw`\n|\\\*[^\n]*|\(\*|${token.source}`, "g");
  }

  /**
   * Gives `take` each token from `start` to the last line of the module, which may have others inside.
   *
   * @param take must not use this scanner
   * @returns the start of a comment that never ends, or null
   */
  scan(
    text: string,
    start: number,
    take: (match: RegExpExecArray, line: number, lineStart: number) => void,
  ): Position | null {
    let line = text.slice(0, start).split("\n").length;
    let lineStart = start === 0 ? 0 : text.lastIndexOf("\n", start - 1) + 1;
    let openModules = 0;
    const pattern = this.#pattern;
    pattern.lastIndex = start;
    for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
      const word = match[0];
      if (word === "\n") {
        line += 1;
        lineStart = match.index + 1;
      } else if (word === "(*") {
        const comment = { line, at: match.index, lineStart };
        const end = skipComment(text, comment);
        if (end === null) return comment;
        ({ line, lineStart, at: pattern.lastIndex } = end);
      } else if (!word.startsWith("\\*")) {
        take(match, line, lineStart);
        if (word === "MODULE") openModules += 1;
        if (word.startsWith("====") && --openModules <= 0) break;
      }
    }
    return null;
  }
}

/** The position after a comment, which may have others inside. Null if it never ends. */
function skipComment(text: string, { line, at, lineStart }: Position): Position | null {
  COMMENT_MARK.lastIndex = at;
  let depth = 0;
  do {
    const mark = COMMENT_MARK.exec(text)?.[0];
    if (mark === undefined) return null;
    if (mark === "\n") [line, lineStart] = [line + 1, COMMENT_MARK.lastIndex];
    else depth += mark === "(*" ? 1 : -1;
  } while (depth > 0);
  return { line, at: COMMENT_MARK.lastIndex, lineStart };
}

/** Where the first line of a module begins. Any text may stand before it. 0 if it has no such line. */
export function findModuleStart(text: string): number {
  return Math.max(0, text.search(/-{4,}\s*MODULE/));
}
