/** Finds the types in the text of RaftTyping.tla. A user may write them in any layout. */
import { outlineModule, readTokens, splitTokens, type Token, type Unit } from "../edits/outline.ts";

/** A set of records, such as `[type : {Ping}, term : Nat]`. */
export interface RecordSet {
  /** The words of each field's set. */
  readonly fields: ReadonlyMap<string, readonly string[]>;
  /** Its closing bracket. */
  readonly end: Token;
}

const OPENING = /^[[{(]$/;
const CLOSING = /^(\]_?|[})])$/;

export class WrittenTypes {
  readonly #text: string;
  readonly #units: readonly Unit[];

  constructor(text: string) {
    this.#text = text;
    this.#units = outlineModule("RaftTyping", text).units;
  }

  /** The tokens of a definition, with its head. Empty if the module lacks it. */
  readDefinition(name: string): Token[] {
    const unit = this.#units.find((it) => it.name === name);
    return unit === undefined ? [] : readTokens(this.#text, unit);
  }

  /** The sets of records in `Message`, and in the definitions that it uses. */
  listMessageSets(): RecordSet[] {
    const names = new Set(["Message"]);
    for (const name of names)
      for (const word of this.#units.find((it) => it.name === name)?.words ?? []) names.add(word);

    const tokens = [...names].flatMap((name) => this.readDefinition(name));
    return listRecordSets(tokens.length > 0 ? tokens : splitTokens(this.#text));
  }

  /** Whether the module says something about the type of this variable. */
  hasVariable(name: string): boolean {
    const words = splitTokens(this.#text).map(({ text }) => text);
    return words.some(
      (word, at) =>
        word === name && (words[at - 1] === "/\\" || /^\\(in|subseteq)$/.test(words[at + 1] ?? "")),
    );
  }
}

function listRecordSets(tokens: readonly Token[]): RecordSet[] {
  return tokens.flatMap(({ text }, at) =>
    text === "[" && tokens[at + 2]?.text === ":" ? (readRecordSet(tokens.slice(at + 1)) ?? []) : [],
  );
}

/** @param tokens those after the opening bracket. Undefined if it is never closed. */
function readRecordSet(tokens: readonly Token[]): RecordSet | undefined {
  const fields: string[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    if (OPENING.test(token.text)) depth++;
    if (CLOSING.test(token.text) && --depth < 0)
      return { fields: new Map(fields.map(([name = "", , ...set]) => [name, set])), end: token };

    if (token.text === "," && depth === 0) fields.push([]);
    else fields.at(-1)?.push(token.text);
  }
  return undefined;
}
