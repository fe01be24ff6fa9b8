/**
 * The values of terms in one small world, in which each unknown has a value. No solver is needed.
 * A quantifier tries each value of a small domain. An unknown gets its value from the first of these:
 *
 * 1. `set`, which gives a value to one symbol. binding.ts uses it for the server and the arguments.
 * 2. `roots`, which has whole values of TLA+. A symbol such as `v-log.at.term` is a path into the
 *    root `v-log`, and each `at` takes one argument. `anyValue` in prover/shapes.ts makes these names.
 * 3. A default: 0 for a number, and otherwise the first value of its domain.
 *
 * The names of operators, such as `member` or `both`, are those of prover/values.ts.
 */
import { PREFIX } from "../code-proof/commands.ts";
import { type Sort, type Term, TRUE, variable } from "../code-proof/logic.ts";
import { argument, conjuncts } from "../prover/terms.ts";
import type * as V from "../prover/values.ts";

/**
 * The prover's symbols for the fields of a configuration's command begin so, as in `Cmd.voters`.
 */
const FIELD_OF_COMMAND = "Cmd.";

/**
 * Nil and NoOp are null, so only undefined means that there is no value. A set of servers is a number
 * with one bit for each.
 */
export type Datum = number | boolean | string | null | object;

const LOWEST = -3;

/** A quantifier over numbers is about indexes, and no log here leaves this range. */
const NUMBERS = Array.from({ length: 20 }, (_, index) => LOWEST + index);

const SETS = ["voters", "newVoters", "learners", "left"];

const OF_NUMBERS: Readonly<Record<string, (a: number, b: number) => Datum>> = {
  "=": (a, b) => a === b,
  "<=": (a, b) => a <= b,
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  // `+ 0` turns the -0 of `-1 * 0` into 0.
  "*": (a, b) => a * b + 0,
  div: (a, b) => Math.floor(a / b),
  mod: (a, b) => a - b * Math.floor(a / b),
  both: (a, b) => a & b,
  either: (a, b) => a | b,
  without: (a, b) => a & ~b,
  size: (a) => a.toString(2).replaceAll("0", "").length,
};

export class World {
  readonly servers: readonly string[];
  /** Values of TLA+, by the name with which their symbols begin. A set of records is an array. */
  readonly roots = new Map<string, unknown>();
  /** The records in those sets. */
  readonly records: object[] = [];
  /** What `set` has given: by the symbol, and then by its argument, or undefined if it has none. */
  readonly #symbols = new Map<string, Map<Datum | undefined, Datum>>();
  /** The bound variables, while `where` runs. */
  readonly #variables = new Map<Term, Datum>();
  /** The values of closed terms. They are never computed again, so set an unknown before its use. */
  protected readonly known = new Map<Term | string, Datum>();

  constructor(servers: readonly string[]) {
    this.servers = servers;
  }

  /** Gives an unknown its value, as the code has it. It has at most one argument. */
  set({ op, sort, args }: Term, real: unknown, at = args[0] && this.value(args[0])): void {
    const values = this.#symbols.get(op) ?? new Map();
    this.#symbols.set(op, values.set(at, this.datumOf(sort, real)));
  }

  /** A value of the code as one of a sort. */
  datumOf(sort: Sort, real: unknown): Datum {
    if (sort === "Servers") {
      return [...(real as string[])].reduce((bits, each) => bits | this.#bitOf(each), 0);
    }
    if (sort === "Cmd" && hasMembers(real)) {
      // Two texts may stand for one command of the spec.
      const lists = SETS.map((name) => membersIn(real)[name]);
      return this.#commandOf(lists.map((list) => list && this.datumOf("Servers", list)));
    }
    return real as Datum;
  }

  #bitOf(server: Datum): number {
    return server === null ? 0 : 1 << this.servers.indexOf(server as string);
  }

  /** The sets are in the order of `SETS`. Only `left` may be absent. */
  #commandOf(sets: readonly (Datum | undefined)[]): string {
    const lists = sets.map((bits) =>
      bits === undefined
        ? undefined
        : this.servers.filter((server) => Number(bits) & this.#bitOf(server)),
    );
    return (
      PREFIX + JSON.stringify(Object.fromEntries(SETS.map((name, index) => [name, lists[index]])))
    );
  }

  /** The values that a quantifier tries. Of numbers, strings and commands, they are only a few. */
  domain(sort: Sort): readonly Datum[] {
    if (sort === "Int") return NUMBERS;
    if (sort === "Bool") return [false, true];
    if (sort === "Node") return [...this.servers, null];
    if (sort === "Servers")
      return Array.from({ length: 2 ** this.servers.length }, (_, index) => index);
    if (sort === "Str") return ["x", "y", ""];
    // An ordinary command, NoOp, and the configuration in which only the first server votes.
    return sort === "Cmd" ? ["x", null, this.#commandOf([1, 0, 0])] : this.records;
  }

  /** Runs `body` where a variable has this value. */
  where<T>(variable: Term, datum: Datum, body: () => T): T {
    const outer = this.#variables.get(variable);
    this.#variables.set(variable, datum);
    const result = body();
    if (outer === undefined) this.#variables.delete(variable);
    else this.#variables.set(variable, outer);
    return result;
  }

  /** Whether a test passes for some values of the variables. It must fail outside of the guard. */
  some([first, ...rest]: readonly Term[], test: () => boolean, guard = TRUE): boolean {
    if (first === undefined) return test();
    // A bound in the guard may use the other variables, so only the last one can be narrowed.
    const all =
      first.sort === "Int" && !rest[0] ? this.#numbers(first, guard) : this.domain(first.sort);
    return all.some((datum) => this.where(first, datum, () => this.some(rest, test, guard)));
  }

  /** The numbers that the bounds in a guard leave for a variable. This only saves time. */
  #numbers(counter: Term, guard: Term): readonly number[] {
    // These are positions in NUMBERS, and `high` is the first one that is left out.
    let [low, high] = [0, NUMBERS.length];
    for (const {
      op,
      args: [a, b],
    } of conjuncts(guard)) {
      if (op !== "<=" || !a || !b) continue;
      if (b === counter && !a.free.includes(counter))
        low = Math.max(low, Number(this.value(a)) - LOWEST);
      if (a === counter && !b.free.includes(counter))
        high = Math.min(high, Number(this.value(b)) - LOWEST + 1);
    }
    return low < high ? NUMBERS.slice(low, high) : [];
  }

  /** What `body` gives for all values of the variables at which the guard holds. */
  each<T>(vars: readonly Term[], guard: Term, body: () => T): T[] {
    const found: T[] = [];
    this.some(
      vars,
      () => {
        if (this.holds(guard)) found.push(body());
        return false;
      },
      guard,
    );
    return found;
  }

  holds(formula: Term): boolean {
    return this.value(formula) === true;
  }

  value(term: Term): Datum {
    if (term.literal !== undefined) return term.literal;
    if (term.free.length === 0) return this.closed(term, term.definition ? term.op : term);
    const bound = this.#variables.get(term);
    return bound === undefined ? this.compute(term) : bound;
  }

  /** The value of a term without variables, which is computed once. */
  protected closed(term: Term, key: Term | string): Datum {
    return this.known.getOrInsertComputed(key, () => this.compute(term));
  }

  /** The value of a term. A connective evaluates only the operands that it needs. */
  protected compute(term: Term): Datum {
    const { op, args, vars, definition, search } = term;
    switch (op) {
      case "true":
      case "false":
        return op === "true";
      case "Nil":
      case "NoOp":
        return null;
      case "not":
        return !this.holds(argument(term, 0));
      case "and":
        return args.every((each) => this.holds(each));
      case "or":
        return args.some((each) => this.holds(each));
      case "=>":
        return !this.holds(argument(term, 0)) || this.holds(argument(term, 1));
      case "ite":
        return this.value(argument(term, this.holds(argument(term, 0)) ? 1 : 2));
    }
    // A `forall` holds if there is no counterexample. Only one that meets the premise can be one.
    if (vars) {
      const body = argument(term, 0);
      return !this.some(vars, () => !this.holds(body), body.op === "=>" ? body.args[0] : TRUE);
    }
    if (definition) return this.value(definition);
    if (search) return this.#found(search);
    return this.#applied(term);
  }

  /** The result of a search, as searches.ts defines it: the first or last hit, or a number outside the range. */
  #found(search: NonNullable<Term["search"]>): number {
    const [low, high] = [Number(this.value(search.low)), Number(this.value(search.high))];
    const found = this.selected(search);
    if (search.direction === "up") return found[0] ?? Math.max(low, high);
    return found.at(-1) ?? Math.min(low, high) - 1;
  }

  /** The value of an operator or a symbol that evaluates all its arguments. */
  #applied(term: Term): Datum {
    const { op, args, selects, members } = term;
    const data = args.map((each) => this.value(each));
    const [a = null, b] = data;
    if (selects) {
      // Without an argument it is the count of a `filter`, and with one the position with that rank.
      const found = this.selected(selects);
      return data.length === 0 ? found.length : (found[Number(a) - 1] ?? 0);
    }
    if (term.meaning) return this.#defined(term.sort, term.meaning, data);
    // `=` is among these, and works for every sort. `both`, `either` and `without` work on the bits
    // of sets.
    if (Object.hasOwn(OF_NUMBERS, op)) return OF_NUMBERS[op]?.(a as number, b as number) ?? null;
    if (op === "member") return (this.#bitOf(a) & Number(b)) !== 0;
    if (op === "isRecord") return hasMembers(a);
    if (op === `${FIELD_OF_COMMAND}hasLeft`) return hasMembers(a) && "left" in membersIn(a);
    if (op.startsWith(FIELD_OF_COMMAND)) {
      return hasMembers(a)
        ? this.datumOf("Servers", membersIn(a)[op.slice(FIELD_OF_COMMAND.length)] ?? [])
        : 0;
    }
    if (members) {
      const hasLeft = this.holds(members.hasLeft ?? TRUE);
      const sets = SETS.map((name) => (name !== "left" || hasLeft ? members[name] : undefined));
      return this.#commandOf(sets.map((set) => set && this.value(set)));
    }
    // What is left is an unknown. Null is a value, so `??` would be wrong here.
    const found = this.#symbols.get(op)?.get(data[0]);
    return found === undefined ? this.unknown(term, data) : found;
  }

  /** The numbers of a range at which a formula holds. */
  protected selected({ i, low, high, holds }: NonNullable<Term["selects"]>): number[] {
    const [first, end] = [Number(this.value(low)), Number(this.value(high))];
    const all = Array.from({ length: end - first }, (_, index) => first + index);
    return all.filter((datum) => this.where(i, datum, () => this.holds(holds)));
  }

  /** A symbol of the prover's `define`: a truth value, a set of servers, or the greatest or least number. */
  #defined(sort: Sort, { use, bound, body }: NonNullable<Term["meaning"]>, data: Datum[]): Datum {
    const free = body.free.filter((each) => !bound.includes(each));
    // Gives each free variable its argument, in the order of `define`, and then evaluates the body.
    const from = (index: number): Datum => {
      const [parameter, variable] = [free[index], bound[0]];
      if (parameter) return this.where(parameter, data[index] ?? null, () => from(index + 1));
      if (variable === undefined) return this.holds(body);
      const found = this.each(bound, body, () => this.value(variable));
      if (use === "servers") return this.datumOf(sort, found);
      return found.at(use === "least" ? 0 : -1) ?? 0;
    };
    return from(0);
  }

  /** The name of a symbol is the path to a part of a root. Where there is none, any value will do. */
  protected unknown({ op, sort }: Term, data: readonly Datum[]): Datum {
    const [root = "", ...path] = op.split(".");
    const args = [...data];
    // The symbol for a field of a record in a set has that record as its first argument.
    let part = root.startsWith("Record-") ? args.shift() : this.roots.get(root);
    for (const name of path) {
      // `at` applies a function or a sequence, which counts from 1. `in` tests a set. Each takes
      // the next argument. Any other name is a field.
      const key = name === "at" || name === "in" ? args.shift() : name;
      if (name === "in") part = Array.isArray(part) && part.includes(key);
      else if (name === "at" && Array.isArray(part)) part = part[Number(key) - 1];
      else part = (part as Record<string, unknown> | undefined)?.[`${key}`];
    }
    if (part !== undefined) return this.datumOf(sort, part);
    return sort === "Int" ? 0 : (this.domain(sort)[0] ?? null);
  }

  /** A value of TLA+ as plain data. A set or a sequence is an array. */
  read(value: V.Value): unknown {
    if (value.kind === "term") return this.value(value);
    if (value.kind === "nothing") return undefined;
    if (value.kind === "set") {
      return value
        .parts()
        .flatMap((part) => this.each(part.vars, part.guard, () => this.read(part.value)));
    }
    if (value.kind === "record") {
      const fields = [...value.fields].filter(([, { present }]) => this.holds(present));
      return Object.fromEntries(fields.map(([name, field]) => [name, this.read(field.value)]));
    }
    // A sequence or a function is left. It is read once at a variable, which then gets each key. A
    // function is taken to be on the servers.
    const anyKey = variable(value.kind === "sequence" ? "Int" : "Node");
    const part = value.at(anyKey);
    const at = (key: Datum) => this.where(anyKey, key, () => this.read(part));
    if (value.kind === "function")
      return Object.fromEntries(this.servers.map((server) => [server, at(server)]));
    return Array.from({ length: Number(this.value(value.length)) }, (_, index) => at(index + 1));
  }
}

/** Whether a command is that of a configuration. */
export function hasMembers(command: unknown): command is string {
  return typeof command === "string" && command.startsWith(PREFIX);
}

/** The configuration in such a command. */
export function membersIn(command: string): Record<string, string[]> {
  return JSON.parse(command.slice(PREFIX.length));
}
