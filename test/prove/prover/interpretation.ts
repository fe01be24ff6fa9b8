/** Gives terms their value in one small state, so that they can be compared with TLC. */
import { type Shape, sortOf } from "../../../src/prove/prover/shapes.ts";
import { argument, conjuncts, not, type Term, variable } from "../../../src/prove/prover/terms.ts";
import { SERVER, type Value } from "../../../src/prove/prover/values.ts";

/** A sequence is an array. A record or a function is an object. */
export type Data = boolean | number | string | Data[] | Set<Data> | Fields;
export type Fields = { [key: string]: Data };

export const SERVERS = ["a", "b", "c"];
/** What stands for Nat. States must stay below its end. */
export const NUMBERS = [0, 1, 2, 3, 4, 5];
export const SUBSETS = SERVERS.reduce(
  (all, s) => all.flatMap((set) => [set, new Set([...set, s])]),
  [new Set<Data>()],
);

/** What stands for all sets of sets of servers. With all 256, a state has too many successors. */
export const FAMILIES = [[], [["c"], ["a", "c"]]].map(
  (sets) => new Set<Data>(sets.map((set) => new Set(set))),
);

function memoized<K extends object, T>(make: (key: K) => T): (key: K) => T {
  const known = new WeakMap<K, T>();
  return (key) => known.get(key) ?? (known.set(key, make(key)).get(key) as T);
}

/** As TLA+. Equal values have equal texts. */
export function show(data: Data): string {
  if (typeof data === "object") return showComposite(data);
  if (typeof data === "boolean") return data ? "TRUE" : "FALSE";
  return data === "c1" || data === "NoOp" ? data : JSON.stringify(data);
}

const showComposite = memoized((data: Extract<Data, object>): string => {
  if (Array.isArray(data)) return `<<${data.map(show)}>>`;
  if (data instanceof Set) return `{${[...new Set([...data].map(show))].sort()}}`;
  if ("0" in data) return `FromZero(${show(Object.values(data))})`;
  return `[${Object.entries(data)
    .map(([key, each]) => `${key} |-> ${show(each)}`)
    .sort()}]`;
});

const elements = (set: Data | undefined) => [...(set as Set<Data>)];
const textsOf = memoized((set: Set<Data>) => new Set([...set].map(show)));
const has = (set: Data, x: Data) => textsOf(set as Set<Data>).has(show(x));

const OPERATORS: Readonly<Record<string, (a: Data, b: Data) => Data>> = {
  true: () => true,
  false: () => false,
  Nil: () => "Nil",
  NoOp: () => "NoOp",
  not: (a) => !a,
  "=": (a, b) => a === b || (typeof a === "object" && show(a) === show(b)),
  "<=": (a, b) => a <= b,
  "+": (a, b) => Number(a) + Number(b),
  "-": (a, b) => Number(a) - Number(b),
  "*": (a, b) => Number(a) * Number(b),
  div: (a, b) => Math.floor(Number(a) / Number(b)),
  member: (x, set) => (set as Set<Data>).has(x),
  includes: (family, set) => has(family, set),
  "no-sets": () => new Set(),
  size: (set) => elements(set).length,
  both: (a, b) => new Set(elements(a).filter((x) => has(b, x))),
  either: (a, b) => new Set([...elements(a), ...elements(b)]),
  without: (a, b) => new Set(elements(a).filter((x) => !has(b, x))),
  isRecord: (command) => typeof command === "object",
};

/** The meaning of the sorts and symbols, for given constants and the state that was last entered. */
export class Interpretation {
  readonly #shapes: ReadonlyMap<string, Shape>;
  readonly #constants: Fields;
  readonly #cell = memoized((_: Term): { value: Data } => ({ value: 0 }));
  readonly #compiled = memoized((term: Term) => this.#compile(term));
  readonly #reader = memoized((value: Value) => this.#read(value));
  #state: Fields = {};
  #sorts: Record<string, Data[]> = {};

  constructor(shapes: ReadonlyMap<string, Shape>, constants: Fields) {
    this.#shapes = shapes;
    this.#constants = constants;
    this.enter({});
  }

  enter(state: Fields): void {
    this.#state = state;
    const Cmd = ["NoOp", ...elements(this.#constants.Command)];
    this.#sorts = {
      Bool: [false, true],
      Int: NUMBERS,
      Str: [""],
      Node: ["Nil", ...SERVERS],
      Servers: SUBSETS,
      Family: FAMILIES,
      Cmd,
    };
    const collect = (shape: Shape | undefined, data: Data): void => {
      if (shape?.kind === "function")
        for (const each of Object.values(data)) collect(shape.of, each);
      if (shape?.kind !== "set" || shape.of.kind !== "record") return;
      const sort = sortOf(shape.of);
      this.#sorts[sort] = [...(this.#sorts[sort] ?? []), ...elements(data)];
    };
    for (const [name, data] of Object.entries(state)) collect(this.#shapes.get(name), data);
  }

  valueOf(value: Value): Data {
    return this.#reader(value)();
  }

  /** A search: it calls `found` with the variables set to each solution, until that returns true. */
  search(vars: readonly Term[], guard: Term): (found: () => boolean) => boolean {
    const level = (k: number): ((found: () => boolean) => boolean) => {
      const due = conjuncts(guard)
        .filter(({ free }) => vars.findLastIndex((each) => free.includes(each)) === k - 1)
        .map(this.#compiled);
      const next = vars[k];
      if (next === undefined) return (found) => due.every((holds) => holds()) && found();
      const [cell, deeper] = [this.#cell(next), level(k + 1)];
      return (found) =>
        due.every((holds) => holds()) &&
        (this.#sorts[next.sort] ?? []).some((value) => {
          cell.value = value;
          return deeper(found);
        });
    };
    return level(0);
  }

  #collector(vars: readonly Term[], guard: Term, value: Value): () => Data[] {
    const search = this.search(vars, guard);
    return () => {
      const all: Data[] = [];
      search(() => all.push(this.valueOf(value)) < 0);
      return all;
    };
  }

  #compile(term: Term): () => Data {
    const { op, literal, vars, meaning, sort } = term;
    if (literal !== undefined) return () => literal;
    if (op.startsWith("?")) {
      const cell = this.#cell(term);
      return () => cell.value;
    }
    if (vars !== undefined) {
      const search = this.search(vars, not(argument(term, 0)));
      return () => !search(() => true);
    }
    if (meaning !== undefined) {
      const [x] = meaning.bound;
      if (x === undefined) return this.#compiled(meaning.body);
      const [all, cell] = [this.#collector([x], meaning.body, x), this.#cell(x)];
      return () => {
        // The fact about this symbol binds the same variable around it.
        const outer = cell.value;
        const found = all();
        cell.value = outer;
        return sort === "Int" ? (found.at(meaning.use === "least" ? 0 : -1) ?? 0) : new Set(found);
      };
    }
    const args = term.args.map(this.#compiled);
    const [a = () => 0, b = () => 0, c = () => 0] = args;
    if (op === "and") return () => args.every((each) => each());
    if (op === "or") return () => args.some((each) => each());
    if (op === "=>") return () => !a() || b();
    if (op === "ite") return () => (a() ? b() : c());
    const operator = OPERATORS[op];
    return operator === undefined ? this.#part(term, args) : () => operator(a(), b());
  }

  /** A symbol whose name is a path into a variable, a constant or its first argument. */
  #part({ op, sort }: Term, args: (() => Data)[]): () => Data {
    const [root = "", ...path] = op.split(".");
    const take = () => args.shift() ?? (() => 0);
    const name = root.slice(2);
    let get: () => Data | undefined = () => this.#state[name];
    if (!root.startsWith("v-")) get = root.startsWith("c-") ? () => this.#constants[name] : take();
    for (const step of path) {
      const [whole, key] = [get, step === "at" || step === "in" ? take() : () => step];
      const optional = step.startsWith("has-") ? step.slice(4) : undefined;
      get = () => {
        const data = whole();
        if (typeof data !== "object") return undefined;
        if (data instanceof Set) return has(data, key());
        if (Array.isArray(data)) return step === "at" ? data[Number(key()) - 1] : data.length;
        return optional === undefined ? data[key() as string] : optional in data;
      };
    }
    const anything = this.#sorts[sort]?.[0] ?? 0;
    return () => get() ?? anything;
  }

  #read(value: Value): () => Data {
    if (value.kind === "nothing") return () => 0;
    if (value.kind === "term") return this.#compiled(value);
    if (value.kind === "record") {
      if (value.handle !== undefined) return this.#compiled(value.handle);
      const present = () => [...value.fields].filter(([, field]) => this.valueOf(field.present));
      return () =>
        Object.fromEntries(present().map(([name, field]) => [name, this.valueOf(field.value)]));
    }
    if (value.kind === "set") {
      const parts = value.parts().map((part) => this.#collector(part.vars, part.guard, part.value));
      return () =>
        new Set(new Map(parts.flatMap((all) => all()).map((x) => [show(x), x])).values());
    }
    const isByServer = value.kind === "function" && value.domain === SERVER;
    const x = variable(isByServer ? "Node" : "Int");
    const element = value.at(x);
    const at = (key: Data) => {
      this.#cell(x).value = key;
      return this.valueOf(element);
    };
    if (value.kind === "function") {
      return () =>
        Object.fromEntries((isByServer ? SERVERS : NUMBERS).map((key) => [key, at(key)]));
    }
    return () => Array.from({ length: Number(this.valueOf(value.length)) }, (_, k) => at(k + 1));
  }
}
