/**
 * Explains why the tokens of a module do not parse, and says what to write. The module is rejected
 * already, so a wrong guess here gives only poor advice. The *wrong* token is the first that the
 * grammar could not take. The mistake itself is often a few tokens before it.
 */
import { MistakeError, UnexpectedTokenError } from "./mistake.ts";
import { INFIX, PREFIX } from "./operator-table.ts";
import type { Token } from "./tokens.ts";

/** Words of other languages, and what TLA+ has for them. */
export const FOREIGN_WORDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    in: "Write \\in. After LET, write IN.",
    "and AND": "Write /\\ for and.",
    "or OR": "Write \\/ for or.",
    "not NOT": "Write ~ for not, and \\notin for not in.",
    implies: "Write =>.",
    "true True": "Write TRUE.",
    "false False": "Write FALSE.",
    "if If then Then else Else": "Write IF … THEN … ELSE …, in capitals.",
    "elif elsif ELIF ELSIF ELSEIF": "Write ELSE IF.",
    "let Let": "Write LET … IN …, in capitals.",
    "forall FORALL": "Write \\A x \\in S : ….",
    "exists EXISTS": "Write \\E x \\in S : ….",
    "except Except": "Write EXCEPT, in capitals.",
    "unchanged Unchanged": "Write UNCHANGED, in capitals.",
    "choose Choose": "Write CHOOSE, in capitals.",
    "extends Extends import": "Write EXTENDS, in capitals.",
    "variable variables Variable Variables": "Write VARIABLES, in capitals.",
    "constant constants Constant Constants": "Write CONSTANTS, in capitals.",
    mod: "Write %.",
    "len length Length": "Write Len(s) for a sequence, and Cardinality(S) for a set.",
    "size Size": "Write Cardinality(S) for a set, and Len(s) for a sequence.",
    return: "Leave it out: a definition is its value.",
  }).flatMap(([words, advice]) => words.split(" ").map((word) => [word, advice] as const)),
);

/** Spellings of other languages. Each is one token, or several without a space between them. */
const SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/^(!==?|~=|=\/=|\\neq?\b|≠)/, "Write # for not equal."],
  [/^===(?!=)/, "Compare with =."],
  [/^[-+*]=/, "Write x' = x + 1 to change x."],
  [/^(\/\/|\/\*)/, "Write a comment after \\*, or between (* and *)."],
  [/^(\\and\b|\\wedge\b|∧)/, "Write /\\ for and."],
  [/^(\\or\b|\\vee\b|∨)/, "Write \\/ for or."],
  [/^(\\not\b|¬)/, "Write ~ for not, and \\notin for not in."],
  [/^(\/in\b|∈)/, "Write \\in."],
  [/^(\/A\b|\\all\b|∀)/, "Write \\A."],
  [/^(\/E\b|\\exist\b|∃)/, "Write \\E."],
  [/^(\\le\b|≤)/, "Write <=."],
  [/^(\\ge\b|≥)/, "Write >=."],
  [/^(==>|\\implies\b|⇒)/, "Write =>."],
  [/^[’′`]/, "Write a prime as '."],
  [/^[“”]/, 'Write a string between straight quotes: "text".'],
  [/^;/, "Leave it out. Join conditions with /\\."],
];

/** What each construct needs next, and what that is called if it is missing. */
const AWAITED: ReadonlyMap<string, readonly [closers: string, advice: string]> = new Map([
  ["(", [")", "Close it with )."]],
  ["[", ["] ]_", "Close it with ]."]],
  ["{", ["}", "Close it with }."]],
  ["<<", [">> >>_", "Close it with >>."]],
  ["IF", ["THEN", "IF needs THEN and ELSE."]],
  ["THEN", ["ELSE", "IF needs ELSE. For a condition without one, write a => b."]],
  ["LET", ["IN", "LET needs IN, and then an expression."]],
  ["\\A", [":", "Write \\A x \\in S : condition, with the colon."]],
  ["\\E", [":", "Write \\E x \\in S : condition, with the colon."]],
  ["CHOOSE", [":", "Write CHOOSE x \\in S : condition, with the colon."]],
]);

const CLOSERS = new Set([...AWAITED.values()].flatMap(([closers]) => closers.split(" ")));

const JOIN_ADVICE = "If it begins another condition, put /\\ or \\/ before it. Items need a comma.";

/** The mistake, if the token at `index` is the first that cannot be parsed. */
export function syntaxMistake(tokens: readonly Token[], index: number): MistakeError {
  // The grammar reads a misplaced `==` as `= =`, and fails only at the operand after it.
  const isOperand = /^([a-z\d"({]|\[$|<<)/i.test(tokens[index]?.text ?? "");
  const isLate = tokens[index - 1]?.text === "==" && isOperand && tokens[index]?.kind !== "keyword";
  const isPastEnd = tokens[index - 1]?.kind === "end";
  return new Failure(tokens, isLate || isPastEnd ? index - 1 : index).explain();
}

/** How many tokens before the wrong one a foreign spelling, or a foreign word, may begin. */
const SPELLING_REACH = 3;
const WORD_REACH = 12;

class Failure {
  readonly #tokens: readonly Token[];
  readonly #index: number;
  readonly #wrong: Token;
  /** The token before the wrong one. It is the wrong one itself if that is the first. */
  readonly #before: Token;
  /** The constructs that are not complete at the wrong token. The innermost is last. */
  readonly #open: Token[] = [];

  constructor(tokens: readonly Token[], index: number) {
    this.#tokens = tokens;
    this.#index = index;
    this.#wrong = (tokens[index] ?? tokens.at(-1)) as Token;
    this.#before = tokens[index - 1] ?? this.#wrong;
    for (const token of tokens.slice(0, index)) {
      if (!closes(this.#open.at(-1), token)) {
        if (AWAITED.has(token.text)) this.#open.push(token);
        continue;
      }
      const opener = this.#open.pop() as Token;
      // THEN closes its IF, and waits for ELSE. A report about it points to the IF.
      if (token.text === "THEN") this.#open.push({ ...token, place: opener.place });
    }
  }

  /** Each guess returns null if it does not fit. Several may fit, so their order decides the advice. */
  explain(): MistakeError {
    const wrong = this.#wrong;
    if (this.#index >= this.#tokens.length)
      return at(wrong, "The module has no last line.", "End it with a line of ====.");
    return (
      this.#definedWithEquals() ??
      this.#foreignSpelling() ??
      this.#strayCharacter() ??
      this.#foreignWord() ??
      this.#cutShort() ??
      this.#bars() ??
      this.#unjoined() ??
      this.#wrongSymbol() ??
      this.#unfinished() ??
      this.#missingOperator() ??
      this.#unexpected(null)
    );
  }

  #unexpected(advice: string | null, token = this.#wrong): MistakeError {
    return new UnexpectedTokenError(token.place, token.text, advice);
  }

  /** The indexes of the wrong token and of a few before it in its line, the nearest first. */
  #nearby(count: number): readonly number[] {
    return Array.from({ length: count + 1 }, (_, back) => this.#index - back).filter(
      (i) => this.#tokens[i]?.place.line === this.#wrong.place.line,
    );
  }

  /** The indexes from the wrong token back to the start of its line. */
  #backToLineStart(): readonly number[] {
    return this.#nearby(this.#index);
  }

  /** The text from a token to the next space. */
  #wordAt(index: number): string {
    let word = "";
    const { line, column } = (this.#tokens[index] as Token).place;
    for (const { text, place } of this.#tokens.slice(index, index + 4))
      if (place.line === line && place.column === column + word.length) word += text;
    return word;
  }

  /** `a = b` could still define the operator `=`. So the parser fails only after it. */
  #definedWithEquals(): MistakeError | null {
    // The four tokens before the wrong one: the end of the last definition, then `Name`, `=` and an
    // operand.
    const [previous, name, sign] = this.#tokens.slice(Math.max(this.#index - 4, 0), this.#index);
    // If the expression before it is not complete, `Name = …` is a comparison inside that
    // expression.
    if (previous === undefined || needsOperand(previous) || this.#open.length > 0) return null;
    const isHead = name?.kind === "name" && name.place.column === 1 && sign?.text === "=";
    // With `==` next, `a = b == …` really defines the operator `=`.
    return isHead && this.#wrong.text !== "==" ? this.#unexpected("Define with ==.", sign) : null;
  }

  #foreignSpelling(): MistakeError | null {
    for (const index of this.#nearby(SPELLING_REACH).toReversed()) {
      const word = this.#wordAt(index);
      for (const [pattern, advice] of SPELLINGS) {
        const found = pattern.exec(word)?.[0];
        if (found !== undefined)
          return at(this.#tokens[index] as Token, `${found} is not TLA+ here.`, advice);
      }
    }
    return null;
  }

  #strayCharacter(): MistakeError | null {
    const wrong = this.#wrong;
    if (wrong.kind !== "stray") return null;
    if (wrong.text === '"') return at(wrong, "This string does not end in its line.", 'Add ".');
    const code = (wrong.text.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
    const shown = /[!-~]/.test(wrong.text) ? wrong.text : `The character U+${code}`;
    return at(wrong, `${shown} is not TLA+.`, "Remove it, or write it in ASCII.");
  }

  #foreignWord(): MistakeError | null {
    for (const token of this.#nearby(1).map((i) => this.#tokens[i] as Token)) {
      const advice = FOREIGN_WORDS.get(token.text);
      if (advice === undefined) continue;
      const isInLet = this.#open.at(-1)?.text === "LET";
      if (token.text !== "in") return this.#unexpected(advice, token);
      return this.#unexpected(isInLet ? "Write IN after LET, or \\in." : "Write \\in.", token);
    }
    // `and x` looks like the start of a definition, and `in S` like two of its tokens.
    const word = this.#nearby(WORD_REACH)
      .map((i) => this.#tokens[i] as Token)
      .findLast(({ text }) => /^(and|or|not|AND|OR|NOT|if|then|else)$/.test(text));
    return word ? this.#unexpected(FOREIGN_WORDS.get(word.text) ?? null, word) : null;
  }

  /** The first token of the wrong token's line. */
  #lineStart(): number {
    return this.#backToLineStart().at(-1) ?? this.#index;
  }

  /** The next definition or the module's end comes before the last definition is complete. */
  #cutShort(): MistakeError | null {
    const start = this.#lineStart();
    const { kind, place } = this.#tokens[start] as Token;
    const line = this.#tokens.slice(start).filter((each) => each.place.line === place.line);
    const isDefinition = kind === "name" && line.some(({ text }) => text === "==");
    // The line begins something new: the module's end, a line of dashes, or a definition.
    const isUnit = kind === "end" || kind === "rule" || (isDefinition && place.column === 1);
    // After the line's `==`, the mistake would belong to the new definition.
    const isInHead = !this.#tokens.slice(start, this.#index).some(({ text }) => text === "==");
    const beforeLine = this.#tokens[start - 1];
    if (!isUnit || !isInHead || beforeLine === undefined) return null;
    if (needsOperand(beforeLine))
      return at(
        beforeLine,
        `Nothing follows ${beforeLine.text}.`,
        "Complete the expression, or remove it.",
      );
    const opener = this.#open.findLast((each) => each.place.line < place.line);
    return opener === undefined ? null : incomplete(opener);
  }

  /** `|S|` begins with a bar that has no operand before it. */
  #bars(): MistakeError | null {
    const index = this.#backToLineStart().findLast((i) => {
      const previous = this.#tokens[i - 1];
      const isFirst = previous && precedesOperand(previous);
      return this.#tokens[i]?.text === "|" && isFirst;
    });
    if (index === undefined) return null;
    const advice = "Write Cardinality(S) for the size of a set, and Len(s) for a sequence.";
    return at(this.#tokens[index] as Token, "|…| is not TLA+.", advice);
  }

  /**
   * A condition follows a complete expression. The parser takes `f[x]` or `UNCHANGED x` for the head
   * of another definition, and so it fails only after them.
   */
  #unjoined(): MistakeError | null {
    // The wrong token may be in the next line already. So the search begins in the line of the one
    // before.
    const { line } = this.#before.place;
    const first = this.#tokens.findIndex(({ place }) => place.line === line);
    for (let index = first; index <= this.#index; index++) {
      const [previous, token, next] = [-1, 0, 1].map((offset) => this.#tokens[index + offset]);
      if (previous === undefined || token === undefined || !endsOperand(previous)) continue;
      // `-`, `[]` and `<>` are left out: after an operand they may mean something else.
      const isPrefix = PREFIX.has(token.text) && /^[~\\A-Z]/.test(token.text);
      if (!isPrefix && (token.kind !== "name" || next?.text !== "[")) continue;
      // Inside an open construct no definition can begin. With a `==` in the line, one really does.
      const isEnclosed = this.#open.some((each) => this.#tokens.indexOf(each) < index);
      const isHead = this.#tokens
        .slice(index)
        .some(({ text, place }) => text === "==" && place.line === token.place.line);
      if (!isEnclosed && !isHead) return this.#unexpected(JOIN_ADVICE, token);
    }
    return null;
  }

  /** A symbol of TLA+ is used with the meaning that it has elsewhere. The first case that fits wins. */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  #wrongSymbol(): MistakeError | null {
    const { text } = this.#wrong;
    const before = this.#before;
    const opener = this.#open.at(-1)?.text;
    const first = this.#tokens[this.#lineStart()] as Token;
    // This runs backwards: it begins with the wrong token, and ends with the first of its line.
    const line = this.#backToLineStart().map((i) => this.#tokens[i]?.text);
    const beginsDefinition =
      first.kind === "name" && first.place.column === 1 && opener === undefined;
    // This is the first == of the line, so the mistake is in the head before it.
    if (text === "==" && beginsDefinition && !line.slice(1).includes("=="))
      return this.#unexpected("A definition begins with Name or Name(x, y).");
    if (text === "==") return at(this.#wrong, "== only defines a name.", "Compare with =.");
    const sign = line.includes("==") || !beginsDefinition ? undefined : this.#definingSign();
    if (sign !== undefined) return this.#unexpected("Define with ==.", sign);
    if (before.text === "EXCEPT" || (opener === "[" && line.includes("EXCEPT")))
      return this.#unexpected("Write [f EXCEPT ![key] = value], or !.field for a record.");
    const quote = [before, this.#wrong].find((token) => this.#opensQuote(token));
    if (quote !== undefined || text === "'")
      return this.#unexpected('Write a string in double quotes: "text".', quote);
    if (text === "!" || before.text === "!")
      return this.#unexpected("Write ~ for not.", text === "!" ? this.#wrong : before);
    if (text === "<>") return this.#unexpected("Write # for not equal.");
    if (text === "<-") return this.#unexpected("Write x' = value to assign, or x < -1 to compare.");
    const arrow = text === "->" ? this.#wrong : this.#arrowBefore();
    if (arrow !== null)
      return this.#unexpected("Write => for implies, or |-> in a function.", arrow);
    // `[]` is meant as an empty list. It is also the prefix "always", so the parser may fail only
    // at the token after it.
    if (text === "[]" && needsOperand(before))
      return this.#unexpected("Write <<>> for the empty sequence.");
    if (before.text === "[]" && !needsOperand(this.#wrong))
      return this.#unexpected("Write <<>> for the empty sequence.", before);
    if (text === ")" && before.text === "(")
      return this.#unexpected("Leave out the parentheses if there are no operands.");
    if (text === "," && opener === undefined && line.includes("UNCHANGED"))
      return this.#unexpected("Write UNCHANGED <<x, y>>.");
    if (opener === "[" && (text === "," || text === "]" || text === "|->"))
      return this.#unexpected(
        "A sequence is <<a, b>>, a record [name |-> a], and a function [x \\in S |-> a].",
      );
    if (text === "EXTENDS") return this.#unexpected("Write one EXTENDS, after the first line.");
    return null;
  }

  /** The grammar reads a misplaced `->` as `-` and `>`, and fails only at the operand after it. */
  #arrowBefore(): Token | null {
    const { kind, text } = this.#wrong;
    const isOperand =
      kind !== "end" && !CLOSERS.has(text) && (!INFIX.has(text) || PREFIX.has(text));
    return this.#before.text === "->" && isOperand ? this.#before : null;
  }

  /** A prime follows an operand. Any other `'` is meant to begin a string. */
  #opensQuote(token: Token): boolean {
    const previous = this.#tokens[this.#tokens.indexOf(token) - 1];
    if (token.text !== "'" || previous === undefined) return false;
    return precedesOperand(previous);
  }

  /** The `=` of `Name = …` or `Name(x) = …`, at the start of the wrong token's line. */
  #definingSign(): Token | undefined {
    const { line } = this.#wrong.place;
    return this.#tokens
      .slice(this.#lineStart(), this.#index + 1)
      .find(({ text, place }) => place.line === line && (text === "=" || text === ":="));
  }

  /** A construct lacks its next part, or a part has no construct. */
  #unfinished(): MistakeError | null {
    const wrong = this.#wrong;
    const opener = this.#open.at(-1);
    // THEN, ELSE and IN are left to the next case: before them, the operand is really missing.
    if (needsOperand(this.#before) && wrong.kind === "keyword" && !CLOSERS.has(wrong.text))
      return this.#unexpected("It is a keyword. If it is meant as a name, choose another.");
    if (needsOperand(this.#before) && this.#before !== wrong) {
      const advice = "Complete the expression, or remove it.";
      return at(this.#before, `An expression must follow ${this.#before.text}.`, advice);
    }
    if (opener === undefined)
      return CLOSERS.has(wrong.text) ? this.#unexpected("Nothing before it is left open.") : null;
    const isBullet = wrong.text === "/\\" || wrong.text === "\\/";
    const isBracket = /^[([{<]/.test(opener.text);
    // The right closer is there, so the mistake is something else.
    if (closes(opener, wrong)) return null;
    // Inside brackets, another token more likely lacks a comma or an operator: see
    // `#missingOperator`.
    return !isBracket || isBullet || CLOSERS.has(wrong.text) ? incomplete(opener) : null;
  }

  /** Two expressions follow each other. */
  #missingOperator(): MistakeError | null {
    let index = this.#index;
    // At the top of a module, a name could still have begun a definition.
    const start = this.#lineStart();
    const previous = this.#tokens[start - 1];
    const line = this.#tokens.slice(start, index).map(({ text }) => text);
    const beginsAnew = previous !== undefined && !needsOperand(previous) && !line.includes("==");
    if (beginsAnew && this.#open.length === 0 && this.#tokens[start]?.kind === "name")
      index = start;
    const token = this.#tokens[index] as Token;
    if (token.kind === "symbol" && INFIX.has(token.text)) return null;
    return this.#unexpected(JOIN_ADVICE, token);
  }
}

function at({ place }: Token, message: string, advice: string | null): MistakeError {
  return new MistakeError(place, message, advice);
}

function closes(opener: Token | undefined, { text }: Token): boolean {
  const [closers = ""] = AWAITED.get(opener?.text ?? "") ?? [];
  return closers.split(" ").includes(text);
}

function incomplete(opener: Token): MistakeError {
  const name = opener.text === "THEN" ? "IF" : opener.text;
  return at(opener, `This ${name} is not complete.`, AWAITED.get(opener.text)?.[1] ?? null);
}

function endsOperand({ kind, text }: Token): boolean {
  return ["name", "number", "string"].includes(kind) || /^([)\]}']|>>)$/.test(text);
}

/** Whether an operand begins after this token: it needs one, or it opens a construct. */
function precedesOperand(token: Token): boolean {
  return needsOperand(token) || AWAITED.has(token.text);
}

function needsOperand({ text }: Token): boolean {
  return INFIX.has(text) || PREFIX.has(text) || /^(==|:|,|\|?->|IF|THEN|ELSE|IN)$/.test(text);
}
