/** Parses values as TLC prints them, and shows them on one line. */

/** A value of a state. Sets and functions keep the order in which TLC prints them. */
export type PrintedValue =
  /** A number, a string with its quotes, TRUE, FALSE, a model value or `1..3`: as it is written. */
  | { readonly kind: "atom"; readonly text: string }
  | { readonly kind: "set"; readonly items: readonly PrintedValue[] }
  | { readonly kind: "sequence"; readonly items: readonly PrintedValue[] }
  | { readonly kind: "record"; readonly parts: ReadonlyMap<string, PrintedValue> }
  /** By the text of the argument. */
  | { readonly kind: "function"; readonly parts: ReadonlyMap<string, PrintedValue> };

/** The variables of a state, from TLC's lines `/\ variable = value`. */
export function parseState(text: string): ReadonlyMap<string, PrintedValue> {
  const variables = new Map<string, PrintedValue>();
  const parser = new Parser(text);
  while (!parser.atEnd()) {
    parser.skip("/\\");
    const name = parser.word();
    parser.expect("=");
    variables.set(name, parser.value());
  }
  return variables;
}

/** Parses one value. */
export function parseValue(text: string): PrintedValue {
  const parser = new Parser(text);
  const value = parser.value();
  if (!parser.atEnd()) throw new Error(`TLC printed a value that is not understood: ${text}`);
  return value;
}

/** The value on one line, in TLA+. */
export function showValue(value: PrintedValue): string {
  switch (value.kind) {
    case "atom":
      return value.text;
    case "set":
      return `{${value.items.map(showValue).join(", ")}}`;
    case "sequence":
      return `<<${value.items.map(showValue).join(", ")}>>`;
    case "record":
      return `[${[...value.parts].map(([name, field]) => `${name} |-> ${showValue(field)}`).join(", ")}]`;
    case "function":
      return `(${[...value.parts].map(([argument, result]) => `${argument} :> ${showValue(result)}`).join(" @@ ")})`;
  }
}

/** A recursive-descent reader of values. */
class Parser {
  readonly #text: string;
  #position = 0;

  constructor(text: string) {
    this.#text = text;
    this.#space();
  }

  atEnd(): boolean {
    return this.#position >= this.#text.length;
  }

  /** Takes the symbol if it is next. */
  skip(symbol: string): boolean {
    if (!this.#text.startsWith(symbol, this.#position)) return false;
    this.#position += symbol.length;
    this.#space();
    return true;
  }

  expect(symbol: string): void {
    if (!this.skip(symbol)) {
      const near = this.#text.slice(this.#position, this.#position + 30);
      throw new Error(
        `TLC printed a value that is not understood: ${symbol} expected at "${near}"`,
      );
    }
  }

  word(): string {
    const match = /^-?\w+/.exec(this.#text.slice(this.#position, this.#position + 200));
    // This throws: the text does not begin with a letter, so it cannot begin with "a word".
    if (match === null) this.expect("a word");
    const word = match?.[0] ?? "";
    this.skip(word);
    return word;
  }

  value(): PrintedValue {
    const first = this.#primary();
    if (!this.skip("..")) return first;
    return { kind: "atom", text: `${showValue(first)}..${showValue(this.#primary())}` };
  }

  #primary(): PrintedValue {
    const item = () => this.value();
    const field = () => this.#pair(this.word(), "|->");
    const point = () => this.#pair(showValue(this.value()), ":>");
    if (this.skip("<<")) return { kind: "sequence", items: this.#items(">>", item) };
    if (this.skip("{")) return { kind: "set", items: this.#items("}", item) };
    if (this.skip("[")) return { kind: "record", parts: new Map(this.#items("]", field)) };
    if (this.skip("(")) return { kind: "function", parts: new Map(this.#items(")", point, "@@")) };
    if (this.#text[this.#position] === '"') return { kind: "atom", text: this.#string() };
    return { kind: "atom", text: this.word() };
  }

  #items<Item>(close: string, item: () => Item, between = ","): readonly Item[] {
    const items: Item[] = [];
    if (this.skip(close)) return items;
    do items.push(item());
    while (this.skip(between));
    this.expect(close);
    return items;
  }

  #pair(key: string, arrow: string): readonly [string, PrintedValue] {
    this.expect(arrow);
    return [key, this.value()];
  }

  #string(): string {
    const match = /^"(?:[^"\\]|\\.)*"/.exec(this.#text.slice(this.#position));
    if (match === null) throw new Error("TLC printed a string without an end");
    this.skip(match[0]);
    return match[0];
  }

  #space(): void {
    while (/\s/.test(this.#text[this.#position] ?? "")) this.#position += 1;
  }
}
