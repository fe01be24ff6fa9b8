/** The generated functions, and the JavaScript names in them. */
import type { Type } from "./types.ts";

/** JavaScript's own words, and the fixed names of the generated code. */
const RESERVED = new Set(
  "abstract arguments async await boolean break case catch class const continue debugger default delete do else enum eval export extends false finally for function if implements import in instanceof interface let new null of package private protected public return static super switch this throw true try typeof undefined var void while with yield R C H T copy now after emit then blank configure constants build state runtime Value".split(
    " ",
  ),
);

/** The valid JavaScript name that is closest to a TLA+ name. */
export function identifier(name: string): string {
  const plain = name.replace(/!/g, "_").replace(/[^A-Za-z0-9_]/g, "_");
  const safe = /^[A-Za-z_]/.test(plain) ? plain : `_${plain}`;
  return RESERVED.has(safe) ? `${safe}_` : safe;
}

/** `wanted`, or else the first of `wanted_2`, `wanted_3`, … that is not taken. */
function unusedName(wanted: string, taken: readonly ReadonlySet<string>[]): string {
  let chosen = wanted;
  for (let count = 2; taken.some((names) => names.has(chosen)); count++) {
    chosen = `${wanted}_${count}`;
  }
  return chosen;
}

function arrowBody(body: string, declarations: string): string {
  if (declarations === "") return body.startsWith("{") ? `(${body})` : body;
  return `{ ${declarations} return ${body}; }`;
}

/** A parameter's name, with an underscore where `body` does not use it. */
function markIfUnused(name: string, body: string): string {
  return isIn(name, body) ? name : `_${name}`;
}

function isIn(name: string, text: string): boolean {
  return namesIn(text).has(name);
}

/**
 * The names of variables and functions in JavaScript. Fields and strings never match such a name.
 */
function namesIn(js: string): ReadonlySet<string> {
  return new Set(js.match(/"(?:[^"\\]|\\.)*"|\.?[\w$]+/g));
}

/** Code that may stay where it is, or may become the body of a function. Use it in one way only. */
export interface Draft {
  readonly text: string;
  /** The local names from around it that it uses. */
  readonly names: readonly string[];
  /** The text, whose temporaries the enclosing block then declares. */
  inPlace(): string;
  /** Statements with the text, after the declarations of its temporaries. */
  asBody(statements: string): string;
}

/** Hands out names that are not used yet, and keeps what is generated. */
export class Output {
  /** Whether to write TypeScript, with types, and not JavaScript. */
  readonly isTyped: boolean;
  /** The names of the module's functions and constants. */
  readonly #global = new Set<string>();
  /** Every local name of any function. A new global avoids them, or a local one could hide it. */
  readonly #everLocal = new Set<string>();
  /** The local names of the current function. */
  #local = new Set<string>();
  /** The functions and constants of the module, in the order in which they were finished. */
  readonly functions: string[] = [];
  /** Statements that update the module when the spec's constants get new values. */
  readonly settings: string[] = [];
  /** The names of shared functions, by their keys. */
  readonly #names = new Map<string, string>();
  /** The temporary variables of the current function. */
  #temporaries: string[] = [];
  /**
   * The result types of shared functions, by name. A function that is still being written has none.
   */
  readonly results = new Map<string, Type>();

  /** The bodies of the module's functions that have parameters, by name. */
  readonly bodies = new Map<string, string>();

  constructor({ isTyped }: { isTyped: boolean }) {
    this.isTyped = isTyped;
  }

  /** A function of the module. In TypeScript an underscore says that a parameter is not used. */
  declaration(name: string, parameters: readonly string[], body: string): string {
    const typed = (each: string) => (this.isTyped ? `${markIfUnused(each, body)}: Value` : each);
    const result = this.isTyped ? ": Value" : "";
    if (parameters.length > 0) this.bodies.set(name, body);
    return `function ${name}(${parameters.map(typed).join(", ")})${result} {\n${body}\n}`;
  }

  /** A function of the module that evaluates a constant expression at its first call. */
  memoizedFunction(
    name: string,
    write: () => { readonly js: string; readonly type: Type },
  ): string {
    const cache = this.global(`${name}Value`);
    const body = this.block(() => {
      const { js, type } = write();
      this.results.set(name, type);
      return `return (${cache} ??= ${js});`;
    });
    return `${this.setting(cache, "undefined")}\n${this.declaration(name, [], indent(body))}`;
  }

  /** Declares a variable of the module that gets this value whenever the constants are set. */
  setting(name: string, js: string): string {
    this.settings.push(`${name} = ${js};`);
    return `let ${name}${this.isTyped ? ": Value" : ""};`;
  }

  /** The name of a variable of the module whose value follows from the spec's constants. */
  derived(name: string, js: string): string {
    return this.shared(js, name, (chosen) => this.setting(chosen, js));
  }

  /**
   * Turns statements into an expression: a call of a new function of the module, which takes the
   * local names that they use. A closure would be allocated each time, and would slow down the
   * variables that it captures.
   */
  lifted(wanted: string, write: () => string): string {
    const outer = ["now", "after", ...this.#local];
    const body = this.block(write);
    const used = namesIn(body);
    const parameters = outer.filter((name) => used.has(name));
    const name = this.global(wanted);
    this.functions.push(this.declaration(name, parameters, indent(body)));
    return `${name}(${parameters.join(", ")})`;
  }

  /** Writes code of which it is not yet known whether it becomes a function. */
  draft(write: () => string): Draft {
    const outer = ["now", "after", "then", "emit", ...this.#local];
    const around = this.#temporaries;
    const own: string[] = [];
    this.#temporaries = own;
    const text = write();
    this.#temporaries = around;
    const used = namesIn(text);
    const declared = own.filter((name) => used.has(name));
    return {
      text,
      names: outer.filter((name) => used.has(name)),
      inPlace: () => {
        around.push(...own);
        return text;
      },
      asBody: (statements) =>
        declared.length === 0 ? statements : `let ${declared.join(", ")};\n${statements}`,
    };
  }

  /** A fresh local name, similar to `name`. */
  fresh(name: string): string {
    const chosen = unusedName(identifier(name), [this.#global, this.#local]);
    this.#local.add(chosen);
    this.#everLocal.add(chosen);
    return chosen;
  }

  /** A fresh name in the module, similar to `name`. */
  global(name: string): string {
    const chosen = unusedName(identifier(name), [this.#global, this.#everLocal]);
    this.#global.add(chosen);
    return chosen;
  }

  /** The name of the function with this key; `generate` writes it, the first time. */
  shared(key: string, name: string, generate: (name: string) => string): string {
    const known = this.#names.get(key);
    if (known !== undefined) return known;
    const chosen = this.global(name);
    // The name is known before the text is written, so a recursive call finds it.
    this.#names.set(key, chosen);
    // The new function is written in the middle of another one, whose names it cannot see.
    const outer = this.#local;
    const temporaries = this.#temporaries;
    this.#local = new Set();
    this.#temporaries = [];
    this.functions.push(generate(chosen));
    this.#local = outer;
    this.#temporaries = temporaries;
    return chosen;
  }

  /**
   * The name of a constant of the module that has this value. It is evaluated only when the module
   * is built. For a value that depends on the spec's constants, use `derived`.
   */
  constant(name: string, js: string): string {
    return this.shared(
      js,
      name,
      (chosen) => `const ${chosen}${this.isTyped ? ": Value" : ""} = ${js};`,
    );
  }

  /** A function of these parameters; `write` gives the expression that it returns. */
  arrow(parameters: readonly string[], write: () => string): string {
    const { body, declarations } = this.#scoped(write);
    const typed = (each: string) => (this.isTyped ? `${markIfUnused(each, body)}: Value` : each);
    return `(${parameters.map(typed).join(", ")}) => ${arrowBody(body, declarations)}`;
  }

  /**
   * Writes an expression in two forms: inline, and as a function. The first is null if the expression
   * needs temporary variables, or has a function in it.
   */
  inlineOrFunction(write: () => string): {
    readonly inPlace: string | null;
    readonly value: string;
  } {
    const { body, declarations } = this.#scoped(write);
    const inPlace = declarations === "" && !body.includes("=>") ? body : null;
    return { inPlace, value: `() => ${arrowBody(body, declarations)}` };
  }

  /** Statements, preceded by the declarations of their temporary variables. */
  block(write: () => string): string {
    const { body, declarations } = this.#scoped(write);
    return declarations === "" ? body : `${declarations}\n${body}`;
  }

  /**
   * A fresh temporary variable. The innermost `block`, `arrow` or `inlineOrFunction` that is being
   * written declares it. So write the body of each loop inside `block`. Otherwise a value that
   * `once` keeps for one element would be used for the next element too.
   */
  temporary(name: string): string {
    const chosen = this.fresh(name);
    this.#temporaries.push(chosen);
    return chosen;
  }

  /**
   * Runs `write` with a list of temporaries of its own. `declarations` declares those that the text
   * uses.
   */
  #scoped(write: () => string): { readonly body: string; readonly declarations: string } {
    const outer = this.#temporaries;
    this.#temporaries = [];
    const body = write();
    const named = this.#temporaries.length === 0 ? null : namesIn(body);
    const used = this.#temporaries.filter((name) => named?.has(name));
    const names = used.map((name) => (this.isTyped ? `${name}: Value` : name));
    this.#temporaries = outer;
    return { body, declarations: names.length === 0 ? "" : `let ${names.join(", ")};` };
  }
}

/** Indents every line by one level. */
export function indent(code: string): string {
  return code.replace(/[^\n]+/g, "  $&");
}
