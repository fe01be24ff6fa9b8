/** TLC's configuration files (.cfg). */
import { RefusedError } from "../engine/errors.ts";
import type { WrittenValue } from "../engine/load.ts";

/** A definition that another, of the root module, takes the place of. */
export interface Override {
  readonly name: string;
  /** The module whose definition is meant; null for the root module's, or what it extends. */
  readonly module: string | null;
  readonly target: string;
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
  readonly checkDeadlock: boolean;
  /** `name = value`, in the order of the file. */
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

const TOKEN = /\\\*[^\n]*|\(\*[\s\S]*?\*\)|"(?:[^"\\]|\\.)*"|<-|[={},[\]]|[^\s={},"<[\]]+|</g;

/** Throws where the text is not a configuration that this engine takes. */
export function parseConfiguration(text: string): Configuration {
  const tokens = (text.match(TOKEN) ?? []).filter(
    (token) => !token.startsWith("\\*") && !token.startsWith("(*"),
  );
  const names = new Map<string, string[]>();
  const constants = new Map<string, WrittenValue>();
  const overrides: Override[] = [];
  let at = 0;
  let section: string | undefined;

  const next = (): string => {
    const token = tokens[at++];
    if (token === undefined) throw new Error("The configuration ends too early.");
    return token;
  };
  const value = (): WrittenValue => {
    const token = next();
    if (token !== "{") return scalar(token);
    const set: WrittenValue[] = [];
    while (tokens[at] !== "}") {
      set.push(value());
      if (tokens[at] === ",") at++;
    }
    at++;
    return { set };
  };

  const override = (name: string): Override => {
    const token = next();
    if (token !== "[") return { name, module: null, target: token };
    const module = next();
    const closing = next();
    if (closing !== "]") throw new Error(`The configuration has ${closing} after [${module}.`);
    return { name, module, target: next() };
  };

  while (at < tokens.length) {
    const token = next();
    if (SECTIONS.has(singular(token))) {
      section = singular(token);
      continue;
    }
    if (section === undefined) {
      const sections = [...SECTIONS].join(", ");
      throw new Error(`The configuration does not take ${token}. Its sections are ${sections}.`);
    }
    if (section !== "CONSTANT") {
      names.set(section, [...(names.get(section) ?? []), token]);
      continue;
    }
    const sign = next();
    if (sign === "<-") overrides.push(override(token));
    else if (sign === "=") constants.set(token, value());
    else throw new Error(`The configuration has ${token} ${sign}, which is neither = nor <-.`);
  }

  const list = (name: string): readonly string[] => names.get(name) ?? [];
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
    checkDeadlock: list("CHECK_DEADLOCK")[0] !== "FALSE",
    constants,
    overrides,
  };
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
  throw new RefusedError(`The number ${token} of the configuration is beyond TLC's 32 bits.`);
}
