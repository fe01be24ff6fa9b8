/**
 * Splits a module into its definitions, each with the names that it uses. Every pass needs this, so
 * it takes milliseconds and reads any text. A test compares it with the parser.
 */
import { createHash } from "node:crypto";
import { findModuleStart, Scanner } from "../setup/scanner.ts";

/** A definition, a variable, or another part at the top level of a module. */
export interface Unit {
  readonly kind: "definition" | "variable" | "assumption" | "theorem" | "instance";
  readonly module: string;
  /** Empty for an INSTANCE without a name. */
  readonly name: string;
  readonly line: number;
  /** The tokens after its head, without the names of fields. `I!Op` is one token. */
  readonly words: readonly string[];
  /**
   * Of its written lines. It ignores comments, and any layout that cannot group the items of a list.
   */
  readonly digest: string;
  /** The same with its derived lines. A certificate rests on those too. */
  readonly wholeDigest: string;
  /** Whether the build has derived all its lines. */
  readonly isDerived: boolean;
}

/** It ends each line that follows from an edit of Raft.tla. Such a line is no edit of its own. */
export const DERIVED_MARK = "(* derived from Raft.tla *)";

export interface Outline {
  readonly extended: readonly string[];
  readonly units: readonly Unit[];
  /** The tokens that are in no unit, such as those of EXTENDS and CONSTANTS. */
  readonly declarations: readonly string[];
}

export interface Token {
  readonly text: string;
  readonly line: number;
  readonly column: number;
}

const SCANNER = new Scanner(
  /"(?:\\.|[^"\\\n])*"|[WS]F_|(?:\]|>>)_|\w+(?:!\w+)*|-{4,}|={2,}|\|->|\/\\|\\\/|\\[a-zA-Z]+|\.\.|\S/,
);
const THEOREM = /^(THEOREM|LEMMA|PROPOSITION|COROLLARY)$/;
const ASSUMPTION = /^(ASSUME|ASSUMPTION|AXIOM)$/;
const OTHER_START = /^(EXTENDS|CONSTANTS?|VARIABLES?|RECURSIVE|LOCAL|-{4,})$/;
const BULLET = /^(\/\\|\\\/|\\land|\\lor|∧|∨)$/;
const NAME = /^\w/;

/** @param text with `\n` at the end of each line */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function outlineModule(module: string, text: string): Outline {
  const extended: string[] = [];
  const units: Unit[] = [];
  const declarations: string[] = [];
  const marks = findMarks(module, text);
  for (const tokens of splitUnits(splitTokens(text))) {
    const { text: first, line } = tokens[0] as Token;
    const declared = tokens.slice(1).filter((each) => NAME.test(each.text));
    if (first === "EXTENDS") extended.push(...declared.map((each) => each.text));
    if (/^VARIABLES?$/.test(first)) {
      for (const { text: name, line } of declared)
        units.push({ kind: "variable", module, name, line, words: [], ...OF_VARIABLE });
    }
    const texts = tokens.map((each) => each.text);
    if (OTHER_START.test(first)) {
      declarations.push(...texts.filter((each) => !each.startsWith("----")));
      continue;
    }
    const digests = digestUnit(tokens, marks);
    const add = (kind: Unit["kind"], name: string, start: number) =>
      units.push({ kind, module, name, line, ...digests, words: dropFields(texts.slice(start)) });
    const body = texts.indexOf("==") + 1;
    if (THEOREM.test(first) || ASSUMPTION.test(first)) {
      const name = `${first} ${texts[2] === "==" ? texts[1] : digests.digest}`;
      add(THEOREM.test(first) ? "theorem" : "assumption", name, 1);
    } else if (first === "INSTANCE") add("instance", "", 1);
    else if (texts[body] === "INSTANCE") add("instance", first, body + 1);
    // The head of `f[x \in S] == …` uses names too.
    else if (texts[1] === "[") add("definition", first, 1);
    // An infix operator is known by its first symbol.
    else add("definition", body === 2 || texts[1] === "(" ? first : (texts[1] ?? ""), body);
  }
  return { extended, units, declarations };
}

const OF_VARIABLE = { digest: "variable", wholeDigest: "variable", isDerived: false };

/** The build writes only into these. In any other module, a marked line is a written one. */
const DERIVED_MODULE = /^(Raft\w+|TraceRaft)$/;

/** For each line, the column of its mark. It is -1 without one. */
function findMarks(module: string, text: string): number[] {
  if (!DERIVED_MODULE.test(module) || !text.includes(DERIVED_MARK)) return [];
  return text.split("\n").map((line) => line.indexOf(DERIVED_MARK));
}

function digestUnit(tokens: readonly Token[], marks: readonly number[]) {
  const wholeDigest = digestTokens(tokens);
  const written = tokens.filter(({ line, column }) => column > (marks[line - 1] ?? -1));
  const digest = written.length === tokens.length ? wholeDigest : digestTokens(written);
  return { digest, wholeDigest, isDerived: written.length === 0 };
}

/** The names that a module adds to one that extends it, without those of its own imports. */
export function listNames(text: string): string[] {
  const units = listUnitTokens(text).map((unit) => unit.map((token) => token.text));
  return units.flatMap(([first = "", ...rest], at) => {
    if (/^(CONSTANT|VARIABLE)S?$/.test(first)) return rest.filter((it) => /^\w*[a-z]/i.test(it));
    if (THEOREM.test(first) || ASSUMPTION.test(first))
      return rest[1] === "==" ? rest.slice(0, 1) : [];
    const isDefinition = !OTHER_START.test(first) && ["==", "(", "["].includes(`${rest[0]}`);
    return isDefinition && units[at - 1]?.[0] !== "LOCAL" ? first : [];
  });
}

/** The tokens of each definition, declaration and theorem, with their heads. */
export function listUnitTokens(text: string): Token[][] {
  return splitUnits(splitTokens(text));
}

/** The tokens of a unit, with its head. */
export function readTokens(text: string, unit: Unit): Token[] {
  return listUnitTokens(text).find(([first]) => first?.line === unit.line) ?? [];
}

/** The digest that a definition would have without the disjuncts that use one of the names. */
export function digestWithout(text: string, unit: Unit, names: ReadonlySet<string>): string {
  const tokens = readTokens(text, unit);
  const disjuncts: Token[][] = [[]];
  for (const token of tokens) {
    const [bullet] = disjuncts.at(-1) ?? [];
    const endsList = bullet?.text === "\\/" && token.column <= bullet.column;
    if (token.text === "\\/" || endsList) disjuncts.push([]);
    disjuncts.at(-1)?.push(token);
  }
  return digestTokens(disjuncts.filter((each) => !each.some((it) => names.has(it.text))).flat());
}

/** The digest that a definition would have without these names as items of its tuples. */
export function digestWithoutItems(text: string, unit: Unit, names: ReadonlySet<string>): string {
  const tokens = readTokens(text, unit);
  const kept: Token[] = [];
  for (const token of tokens) {
    const last = kept.at(-1)?.text ?? "";
    const isPair = names.has(token.text) ? last === "," : token.text === "," && names.has(last);
    if (isPair) kept.pop();
    else kept.push(token);
  }
  return digestTokens(kept);
}

/** The tokens of a module, without its comments. */
export function splitTokens(text: string): Token[] {
  const tokens: Token[] = [];
  SCANNER.scan(text, findModuleStart(text), (match, line, lineStart) => {
    tokens.push({ text: match[0], line, column: match.index - lineStart });
  });
  if (tokens.at(-1)?.text.startsWith("====")) tokens.pop();
  return tokens;
}

function splitUnits(tokens: readonly Token[]): Token[][] {
  const starts: number[] = [];
  const isFact = (word = "") => THEOREM.test(word) || ASSUMPTION.test(word);
  let openLets = 0;
  for (const [at, { text }] of tokens.entries()) {
    if (text === "LET") openLets += 1;
    if (text === "IN") openLets -= 1;
    if (openLets > 0) continue;
    if (isFact(text) || OTHER_START.test(text)) starts.push(at);
    else if (text === "INSTANCE" && tokens[at - 1]?.text !== "==") starts.push(at);
    else if (text === "==" && !isFact(tokens[at - 2]?.text)) starts.push(findHead(tokens, at));
  }
  return starts.map((start, k) => tokens.slice(start, starts[k + 1])).filter((each) => each[0]);
}

/** Where the definition begins whose `==` is at this index. */
function findHead(tokens: readonly Token[], equals: number): number {
  let at = equals - 1;
  for (let open = 0; at > 0; at -= 1) {
    const { text } = tokens[at] as Token;
    if (text === ")" || text === "]") open += 1;
    else if (text === "(" || text === "[") open -= 1;
    else if (open === 0) break;
  }
  // In `a ++ b == …`, the name that was found is the second operand.
  const isOperator = (token?: Token) =>
    token?.line === tokens[equals]?.line && /^[^\w)\]}>"']/.test(token?.text ?? "");
  if (!isOperator(tokens[at - 1])) return at;
  while (isOperator(tokens[at - 1])) at -= 1;
  return at - 1;
}

function dropFields(words: readonly string[]): string[] {
  return words.filter((_, at) => words[at - 1] !== "." && words[at + 1] !== "|->");
}

/** The digest of a unit with these tokens. */
export function digestTokens(tokens: readonly Token[]): string {
  const bullets: number[] = [];
  const words = tokens.map(({ text, line, column }, at) => {
    // The start of a line continues an item of a list, begins the next item, or ends the list.
    const beginsLine = tokens[at - 1]?.line !== line;
    const sides = beginsLine ? bullets.map((each) => Math.sign(column - each)) : [];
    if (BULLET.test(text)) bullets.push(column);
    return `${sides} ${text}`;
  });
  return digestWords(words);
}

/** A short digest of a list of words. */
export function digestWords(words: readonly string[]): string {
  return createHash("sha256").update(words.join("\n")).digest("hex").slice(0, 12);
}
