/** TLC's configuration files (.cfg). */
import { invalidModel } from "../engine/errors.ts";
import type { WrittenValue } from "../engine/load.ts";
import {
  ConfigurationError,
  type Place,
  type Token,
  tokensOf,
} from "../setup/configuration-tokens.ts";

/** The replacement of a definition by one of the root module. */
export interface Override {
  readonly name: string;
  /** The module of the replaced definition. Null for the root module and those that it extends. */
  readonly module: string | null;
  readonly target: string;
}

/** An entry that only TLC supports: `F(1) = 2`, or the keyword of a section of a later TLC. */
export interface TlcEntry {
  readonly text: string;
  readonly isKeyword: boolean;
  readonly place: Place;
}

export interface Configuration {
  readonly specification: string | null;
  readonly init: string | null;
  readonly next: string | null;
  readonly invariants: readonly string[];
  readonly properties: readonly string[];
  readonly constraints: readonly string[];
  readonly actionConstraints: readonly string[];
  readonly symmetry: string | null;
  readonly view: string | null;
  /** What must hold once the search is over. */
  readonly postcondition: string | null;
  /** How TLC is to print states. */
  readonly alias: string | null;
  readonly onlyForTlc: readonly TlcEntry[];
  readonly checkDeadlock: boolean;
  /** `name = value`, in the order of the file. `name = [M] value` has the key `[M]name`. */
  readonly constants: ReadonlyMap<string, WrittenValue>;
  /** `name <- target`, and `name <- [module]target`. */
  readonly overrides: readonly Override[];
}

const SECTIONS = new Set(
  "SPECIFICATION INIT NEXT INVARIANT PROPERTY CONSTRAINT ACTION_CONSTRAINT SYMMETRY VIEW ALIAS POSTCONDITION CHECK_DEADLOCK CONSTANT".split(
    " ",
  ),
);

/** What a section is called in the singular. */
function singular(section: string): string {
  if (section === "PROPERTIES") return "PROPERTY";
  return section.replace(/^(INVARIANT|CONSTRAINT|ACTION_CONSTRAINT|CONSTANT)S$/, "$1");
}

/** The sections that take any number of names. The others take one. */
const LISTS = new Set(["INVARIANT", "PROPERTY", "CONSTRAINT", "ACTION_CONSTRAINT"]);

/** @throws Error, with the line and column, for text that is wrong or would be ignored */
export function parseConfiguration(text: string): Configuration {
  return new Parser(tokensOf(text)).parse();
}

class Parser {
  readonly #tokens: readonly Token[];
  readonly #names = new Map<string, readonly string[]>();
  readonly #constants = new Map<string, WrittenValue>();
  readonly #overrides: Override[] = [];
  readonly #onlyForTlc: TlcEntry[] = [];
  /** The text of each constant's assignment, to find conflicting ones. */
  readonly #assignments = new Map<string, string>();
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  parse(): Configuration {
    while (this.#at < this.#tokens.length) this.#section();
    const list = (name: string): readonly string[] => this.#names.get(name) ?? [];
    const only = (name: string): string | null => list(name)[0] ?? null;
    return {
      specification: only("SPECIFICATION"),
      init: only("INIT"),
      next: only("NEXT"),
      invariants: list("INVARIANT"),
      properties: list("PROPERTY"),
      constraints: list("CONSTRAINT"),
      actionConstraints: list("ACTION_CONSTRAINT"),
      symmetry: only("SYMMETRY"),
      view: only("VIEW"),
      postcondition: only("POSTCONDITION"),
      alias: only("ALIAS"),
      onlyForTlc: this.#onlyForTlc,
      checkDeadlock: only("CHECK_DEADLOCK") !== "FALSE",
      constants: this.#constants,
      overrides: this.#overrides,
    };
  }

  /** Reads one section: its keyword, and the names or constants after it. */
  #section(): void {
    const word = this.#next();
    const section = singular(word);
    if (section === "CONSTANT") {
      while (!this.#isAtSection()) this.#constant();
      return;
    }
    if (!isSection(word)) {
      this.#fail(
        `The configuration does not take ${word}. Its sections are ${[...SECTIONS].join(", ")}.`,
      );
    }
    // A section with a list may appear again, and then continues that list.
    const names = [...(this.#names.get(section) ?? [])];
    const isOfLaterTlc = LATER_SECTIONS.has(section);
    if (isOfLaterTlc) this.#onlyForTlc.push({ text: word, isKeyword: true, place: this.#place() });
    if (LISTS.has(section) || isOfLaterTlc) while (!this.#isAtSection()) names.push(this.#word());
    else if (names.length > 0) this.#fail(`${word} appears twice. Keep one.`);
    else names.push(this.#word());
    if (section === "CHECK_DEADLOCK" && names[0] !== "TRUE" && names[0] !== "FALSE") {
      this.#fail("CHECK_DEADLOCK takes TRUE or FALSE.");
    }
    this.#names.set(section, names);
  }

  /** Reads `name = value` or `name <- definition`, perhaps with operands or a `[module]`. */
  #constant(): void {
    const start = this.#at;
    let name = this.#next();
    const place = this.#place();
    while (this.#skip("!")) name += `!${this.#word()}`;
    const operands = this.#skip("(") ? this.#values(")") : null;
    const sign = this.#next();
    if (sign !== "=" && sign !== "<-")
      this.#fail(`The configuration has ${name} ${sign}, which is neither = nor <-.`);
    const module = this.#skip("[") ? this.#word() : null;
    if (module !== null) this.#expect("]");
    const value = sign === "<-" ? this.#word() : this.#value();
    const text = this.#tokens
      .slice(start, this.#at)
      .map((token) => token.text)
      .join(" ");
    // The same assignment may be repeated. Only a different one for the same key is an error.
    const key = JSON.stringify([name, operands, module]);
    if ((this.#assignments.get(key) ?? text) !== text)
      this.#fail(`${name} has two values, and one would be ignored. Keep one.`);
    this.#assignments.set(key, text);
    // The compiled engine gives a value only to a plain name. `F(1) = 2` needs TLC.
    if (sign === "<-") this.#overrides.push({ name, module, target: String(value) });
    else if (operands === null)
      this.#constants.set(module === null ? name : `[${module}]${name}`, value);
    else this.#onlyForTlc.push({ text, isKeyword: false, place });
  }

  #value(): WrittenValue {
    if (this.#skip("{")) return { set: this.#values("}") };
    const token = this.#next();
    if (!/^("|-?\w)/.test(token))
      this.#fail(
        `${token} is not a value. Write a number, a string, a name or a set; for more, use <- and a definition.`,
      );
    return scalar(token);
  }

  #values(end: string): readonly WrittenValue[] {
    if (this.#skip(end)) return [];
    const values = [this.#value()];
    while (this.#skip(",")) values.push(this.#value());
    this.#expect(end);
    return values;
  }

  #word(): string {
    let word = this.#next();
    if (!/^\w/.test(word) || isSection(word)) this.#fail(`Expected a name, found ${word}.`);
    while (this.#skip("!")) word += `!${this.#next()}`;
    return word;
  }

  #expect(text: string): void {
    const found = this.#next();
    if (found !== text) this.#fail(`Expected ${text}, found ${found}.`);
  }

  #skip(text: string): boolean {
    if (this.#tokens[this.#at]?.text !== text) return false;
    this.#at++;
    return true;
  }

  #next(): string {
    const token = this.#tokens[this.#at] ?? this.#fail("The configuration ends too early.");
    this.#at++;
    return token.text;
  }

  #isAtSection(): boolean {
    const token = this.#tokens[this.#at];
    return token === undefined || isSection(token.text);
  }

  /** The location of the last token that was read. */
  #place(): Place {
    return this.#tokens[this.#at - 1]?.place ?? { module: null, line: 1, column: 1 };
  }

  #fail(why: string): never {
    throw new ConfigurationError(this.#place(), why);
  }
}

/** Sections that only later versions of TLC have. */
const LATER_SECTIONS = new Set(["POSTCONDITIONS", "_PERIODIC", "_RL_REWARD", "_POSSIBLE"]);

function isSection(word: string): boolean {
  return SECTIONS.has(singular(word)) || LATER_SECTIONS.has(word);
}

function scalar(token: string): WrittenValue {
  if (/^-?\d+$/.test(token)) return integer(token);
  if (token.startsWith('"')) return token.slice(1, -1);
  if (token === "TRUE") return true;
  if (token === "FALSE") return false;
  return { modelValue: token };
}

/** TLC's integers have 32 bits. */
function integer(token: string): number {
  const value = Number(token);
  if (value === (value | 0)) return value;
  throw invalidModel(`The number ${token} of the configuration is beyond TLC's 32 bits.`);
}
