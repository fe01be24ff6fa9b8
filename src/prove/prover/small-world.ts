/**
 * Writes formulas for a world of three servers and small numbers, without any quantifier. z3 can
 * then find values for them. Nothing that is proved rests on this file.
 */
import { argument, type Sort, type Term } from "./terms.ts";

export const SERVERS = ["s1", "s2", "s3"];

/** The messages, reads or elections that a state may have. */
const RECORDS = 3;

/** A set of servers has a bit for each. */
const SETS = Array.from({ length: 8 }, (_, bits) => `#b${bits.toString(2).padStart(3, "0")}`);

const OF_SETS = `(define-sort Servers () (_ BitVec 3))
(define-fun member ((x Node) (a Servers)) Bool (or ${SERVERS.map((name, at) => `(and (= x ${name}) (= #b1 ((_ extract ${at} ${at}) a)))`).join(" ")}))
(define-fun size ((a Servers)) Int (+ ${SERVERS.map((name) => `(ite (member ${name} a) 1 0)`).join(" ")}))
(define-fun both ((a Servers) (b Servers)) Servers (bvand a b))
(define-fun either ((a Servers) (b Servers)) Servers (bvor a b))
(define-fun without ((a Servers) (b Servers)) Servers (bvand a (bvnot b)))`;

const BUILT_IN = ["Nil", "NoOp", "member", "size", "both", "either", "without"];

/** The text that stands for each of some variables. */
export type Binding = ReadonlyMap<Term, string>;

export class SmallWorld {
  readonly #greatest: number;
  readonly #strings = new Map<string, string>();
  readonly #sorts = new Set<Sort>();
  readonly #declarations = new Map<string, string>();
  /** For each formula under a quantifier, the function that has it. */
  readonly #functions = new Map<Term, string>();
  readonly #definitions: string[] = [];

  /** @param greatest of the numbers in a state. A quantifier goes one further. */
  constructor(greatest: number) {
    this.#greatest = greatest;
  }

  /** All that the texts so far need, as SMT-LIB. */
  get preamble(): string {
    const list = (sort: Sort, values: readonly string[]) =>
      `(declare-datatype ${sort} (${values.map((each) => `(${each})`).join(" ")}))`;
    return [
      list("Str", [...this.#strings.keys(), "other"]),
      ...["Node", "Cmd", ...this.#sorts].map((sort) => list(sort, this.listValues(sort))),
      OF_SETS,
      ...this.#declarations.values(),
      ...this.#definitions,
    ].join("\n");
  }

  /** The string that a value of z3 stands for. Undefined for any other value. */
  readString(value: string): string | undefined {
    return this.#strings.get(value);
  }

  listValues(sort: Sort): readonly string[] {
    if (sort === "Int") return Array.from({ length: this.#greatest + 2 }, (_, at) => `${at}`);
    if (sort === "Bool") return ["false", "true"];
    if (sort === "Node") return ["Nil", ...SERVERS];
    if (sort === "Cmd") return ["NoOp", "c1", "c2"];
    if (sort === "Servers") return SETS;
    if (sort === "Str") return [...this.#strings.keys(), "other"];
    this.#sorts.add(sort);
    return Array.from({ length: RECORDS }, (_, at) => `${sort}_${at}`);
  }

  /** Each way to give these variables values, on top of a binding. */
  listBindings(vars: readonly Term[], outer: Binding = new Map()): Binding[] {
    return vars.reduce<Binding[]>(
      (all, each) =>
        all.flatMap((binding) =>
          this.listValues(each.sort).map((value) => new Map(binding).set(each, value)),
        ),
      [outer],
    );
  }

  /** A variable that the binding lacks becomes a constant. */
  write(term: Term, binding: Binding = new Map()): string {
    const { op, args, vars, meaning, literal } = term;
    if (op.startsWith("?")) return binding.get(term) ?? this.#declare(term, `any${op}`);
    if (typeof literal === "string") this.#strings.set(op, literal);
    if (vars !== undefined) {
      const body = argument(term, 0);
      const instances = this.listBindings(vars, binding).map((each) => this.#call(body, each));
      return `(and true ${instances.join(" ")})`;
    }
    if (meaning !== undefined) return this.#writeDefined(meaning, binding);
    if (term.facts !== undefined && literal === undefined && !BUILT_IN.includes(op))
      this.#declare(term, op);
    if (args.length === 0) return op;
    return `(${op} ${args.map((each) => this.write(each, binding)).join(" ")})`;
  }

  #writeDefined({ use, bound, body }: NonNullable<Term["meaning"]>, binding: Binding): string {
    const [element] = bound;
    if (element === undefined) return this.#call(body, binding);
    const holdsOf = (value: string) => this.#call(body, new Map(binding).set(element, value));
    if (use === "servers")
      return `(concat ${SERVERS.toReversed()
        .map((name) => `(ite ${holdsOf(name)} #b1 #b0)`)
        .join(" ")})`;
    const numbers = this.listValues("Int");
    return (use === "least" ? numbers.toReversed() : numbers).reduce(
      (others, number) => `(ite ${holdsOf(number)} ${number} ${others})`,
      "0",
    );
  }

  /** The formula is written once, so the text does not grow with each instance. */
  #call(body: Term, binding: Binding): string {
    const name = this.#functions.get(body) ?? this.#define(body);
    if (body.free.length === 0) return name;
    return `(${name} ${body.free.map((each) => this.write(each, binding)).join(" ")})`;
  }

  #define(body: Term): string {
    const text = this.write(body, new Map(body.free.map((each) => [each, each.op])));
    const name = `part-${this.#functions.size}`;
    const parameters = body.free.map(({ op, sort }) => `(${op} ${sort})`);
    this.#functions.set(body, name);
    this.#definitions.push(`(define-fun ${name} (${parameters.join(" ")}) Bool ${text})`);
    return name;
  }

  /** A number in the state, or a parameter, lies between 0 and the greatest one. */
  #declare({ sort, args }: Term, name: string): string {
    if (this.#declarations.has(name)) return name;
    const sorts = args.map((each) => each.sort);
    this.listValues(sort);
    const cells = sorts.reduce(
      (all, each) =>
        all.flatMap((cell) => this.listValues(each).map((value) => `${cell} ${value}`)),
      [name],
    );
    const bounds = cells.map((cell) => (args.length > 0 ? `(${cell})` : cell));
    const lines = [
      `(declare-fun ${name} (${sorts.join(" ")}) ${sort})`,
      ...(sort === "Int" ? bounds.map((cell) => `(assert (<= 0 ${cell} ${this.#greatest}))`) : []),
    ];
    this.#declarations.set(name, lines.join("\n"));
    return name;
  }
}
