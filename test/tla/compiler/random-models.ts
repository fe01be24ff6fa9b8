/**
 * Small random models in the TLA+ that the compiler accepts. Their formulas are well typed, and read
 * a primed variable only once it has a value, so that most models have states to count.
 */
import * as fc from "fast-check";
import { drawValues } from "../../../src/fuzz/moves/draw.ts";

/** The files of a model by name: Root.tla, Root.cfg, and the modules that Root depends on. */
export type RandomModel = Readonly<Record<string, string>>;

/** The same model for the same seed. */
export function randomModel(seed: number): RandomModel {
  const choices = drawValues(fc.noBias(fc.nat(5039)), { seed, count: 1500 });
  return new Writer(choices).model();
}

/** Names that JavaScript, the runtime or the generated code also uses. */
const RESERVED =
  "H R C now after emit then blank copy from same following base place all tuple self constructor toString prototype length undefined NaN Object arguments eval let class new null this yield await static enum name xBefore x_2 Next_step field_a".split(
    " ",
  );

/** Operators that apply the operator that they are given. */
const PASSING = [
  "Pass(A(_), w) == A(w)",
  "PassOn(A(_), w) == Pass(A, w)",
  "PassInLet(A(_), w) == LET B(e) == A(e) IN B(w)",
];

const FAIRNESS = [
  "",
  " /\\ SF_vars(Next)",
  " /\\ \\A i \\in 1 .. 2 : WF_vars(Next)",
  " /\\ \\A i \\in 1 .. 2 : LET j == i IN WF_vars(Next)",
];

type Type = "number" | "truth";

interface Operator {
  readonly name: string;
  readonly type: Type;
  /** Each is a number, except "F", which is an operator on numbers. */
  readonly parameters: readonly ("n" | "F")[];
  /** Whether it may have primes: then its arguments have none. */
  readonly hasPrimes: boolean;
}

interface Scope {
  readonly operators: readonly Operator[];
  readonly mayPrime: boolean;
  readonly depth: number;
}

function withNumbers(scope: Scope, ...names: readonly string[]): Scope {
  return withOperators(
    scope,
    ...names.map((name): Operator => ({ name, type: "number", parameters: [], hasPrimes: false })),
  );
}

function withOperators(scope: Scope, ...operators: readonly Operator[]): Scope {
  return { ...scope, operators: [...scope.operators, ...operators] };
}

const EMPTY: Scope = { operators: [], mayPrime: false, depth: 2 };

class Writer {
  readonly #choices: number[];
  readonly #unused = [...RESERVED];
  #names = 0;

  constructor(choices: number[]) {
    this.#choices = choices;
  }

  #below(count: number): number {
    return (this.#choices.pop() ?? 0) % count;
  }

  #oneOf<T>(...items: readonly T[]): T {
    return items[this.#below(items.length)] as T;
  }

  #name(): string {
    const [reserved] =
      this.#below(3) === 0 ? this.#unused.splice(this.#below(RESERVED.length), 1) : [];
    return reserved ?? `n${++this.#names}`;
  }

  /** An operator of the scope, applied. Those that were defined last are likelier. */
  #call(type: Type, scope: Scope): string {
    const fitting = scope.operators.filter(
      (each) =>
        each.type === type &&
        (scope.mayPrime || !each.hasPrimes) &&
        (scope.depth >= 0 || each.parameters.length === 0),
    );
    if (fitting.length === 0) return type === "number" ? "1" : `(${this.#number(scope)} # 1)`;
    const { name, parameters, hasPrimes } = this.#oneOf(
      ...fitting,
      ...fitting.slice(-2),
      ...fitting.slice(-1),
    );
    const inner = { ...scope, mayPrime: scope.mayPrime && !hasPrimes };
    const operands = parameters.map((each) =>
      each === "n" ? this.#number(inner) : this.#passed(inner),
    );
    return operands.length === 0 ? name : `${name}(${operands.join(", ")})`;
  }

  #passed(scope: Scope): string {
    // TLA+ cannot pass an operator of an instance with arguments, such as I(2)!Op.
    const named = scope.operators.filter(
      ({ name, type, parameters, hasPrimes }) =>
        type === "number" && parameters.join() === "n" && !hasPrimes && !name.includes("("),
    );
    if (named.length > 0 && this.#below(2) === 0) return this.#oneOf(...named).name;
    return this.#bound(
      scope,
      (k, inner) =>
        `LAMBDA ${k} : ${this.#number({ ...inner, mayPrime: false })} + ${this.#number(scope)}`,
    );
  }

  #bound(scope: Scope, write: (name: string, inner: Scope) => string): string {
    const name = this.#name();
    return write(name, withNumbers(scope, name));
  }

  #definition(scope: Scope): readonly [text: string, operator: Operator] {
    const name = this.#name();
    const type = this.#oneOf<Type>("number", "number", "truth");
    const parameters = this.#oneOf<Operator["parameters"]>(
      [],
      [],
      ["n"],
      ["n"],
      ["n", "n"],
      ["F", "n"],
    );
    const hasPrimes = scope.mayPrime && this.#below(3) > 0;
    const locals = parameters.map((each): Operator => {
      return {
        name: this.#name(),
        type: "number",
        parameters: each === "F" ? ["n"] : [],
        hasPrimes: false,
      };
    });
    const inner = { ...withOperators(scope, ...locals), mayPrime: hasPrimes };
    const written = locals.map((each) =>
      each.parameters.length > 0 ? `${each.name}(_)` : each.name,
    );
    const head = locals.length === 0 ? name : `${name}(${written.join(", ")})`;
    const body = type === "number" ? this.#number(inner) : this.#truth(inner);
    return [`${head} == ${body}`, { name, type, parameters, hasPrimes }];
  }

  #let(scope: Scope, body: (inner: Scope) => string): string {
    const [text, operator] = this.#definition(scope);
    return `(LET ${text} IN ${body({ ...withOperators(scope, operator), depth: Math.max(1, scope.depth) })})`;
  }

  #number(outer: Scope): string {
    const scope = { ...outer, depth: outer.depth - 1 };
    const n = (inner = scope) => this.#number(inner);
    const call = () => this.#call("number", scope);
    const primed = () => (scope.mayPrime ? `(${n({ ...scope, mayPrime: false })})'` : call());
    if (outer.depth <= 0) return this.#oneOf(call, call, call, primed, () => `${this.#below(3)}`)();
    return this.#oneOf(
      call,
      call,
      call,
      primed,
      primed,
      () => `(${n()} ${this.#oneOf("+", "+", "-")} ${n()})`,
      () => `(IF ${this.#truth(scope)} THEN ${n()} ELSE ${n()})`,
      () => `(CASE ${this.#truth(scope)} -> ${n()} [] OTHER -> ${n()})`,
      () => this.#let(scope, n),
      () => `Cardinality(${this.#set(scope)})`,
      () => this.#choice(scope),
      () => `[[a |-> ${n()}, constructor |-> 1] EXCEPT !.a = @ + ${n()}].a`,
      () => this.#bound(scope, (k, inner) => `[${k} \\in 0 .. 2 |-> ${n(inner)}][${n()} % 3]`),
      () =>
        this.#bound(
          scope,
          (k, inner) =>
            `Len(SelectSeq(<<${n()}, 1>>, LAMBDA ${k} : ${n({ ...inner, mayPrime: false })} # ${n()}))`,
        ),
    )();
  }

  /** A CHOOSE with several witnesses: numbers, sets, tuples or records. */
  #choice(scope: Scope): string {
    const [k, j] = [this.#name(), this.#name()];
    const set = `(${this.#set(scope)} \\cup {2, 0})`;
    const test = (number: string) => `${number} = 2 \\/ ${number} > ${this.#number(scope)}`;
    return this.#oneOf(
      () => `(CHOOSE ${k} \\in ${set} : ${test(k)})`,
      () =>
        `(CHOOSE ${j} \\in (CHOOSE ${k} \\in SUBSET ${set} : ${test(`Cardinality(${k})`)} + 1) \\cup {5} : ${j} > 0)`,
      () => `(CHOOSE ${k} \\in ${set} \\X (0 .. 2) : ${test(`${k}[1] + ${k}[2]`)})[2]`,
      () => `(CHOOSE ${k} \\in [z : ${set}, a : {1}] : ${test(`${k}.z`)}).z`,
    )();
  }

  #set(outer: Scope): string {
    const scope = { ...outer, depth: outer.depth - 1 };
    const set = () => this.#set(scope);
    const plain = [
      () => "{}",
      () => `{${this.#number(scope)}, 1}`,
      () => `(1 .. (${this.#number(scope)} % 3))`,
    ];
    if (outer.depth <= 0) return this.#oneOf(...plain)();
    return this.#oneOf(
      ...plain,
      () => `(${set()} ${this.#oneOf("\\cup", "\\cap", "\\")} ${set()})`,
      () => this.#bound(scope, (k, inner) => `{${k} \\in ${set()} : ${this.#truth(inner)}}`),
      () => this.#bound(scope, (k, inner) => `{${this.#number(inner)} : ${k} \\in ${set()}}`),
      () => `(DOMAIN ${this.#function(scope)})`,
    )();
  }

  #function(scope: Scope): string {
    if (this.#below(4) === 0) return this.#oneOf("<<>>", "<<1>>");
    return this.#bound(
      scope,
      (k, inner) => `[${k} \\in ${this.#set(scope)} |-> ${this.#number(inner)}]`,
    );
  }

  #truth(outer: Scope): string {
    const scope = { ...outer, depth: outer.depth - 1 };
    const n = () => this.#number(scope);
    const truth = (inner = scope) => this.#truth(inner);
    const call = () => this.#call("truth", scope);
    const compared = () => `(${n()} ${this.#oneOf("=", "#", "#", "<=", ">")} ${n()})`;
    if (outer.depth <= 0) return this.#oneOf(compared, compared, call)();
    const plain = { ...scope, mayPrime: false };
    return this.#oneOf(
      compared,
      compared,
      call,
      call,
      () => `(${truth()} ${this.#oneOf("/\\", "\\/", "\\/", "=>", "<=>")} ${truth()})`,
      () => `(~${truth()})`,
      () => this.#let(scope, truth),
      () => (scope.mayPrime ? `(UNCHANGED (${this.#number(plain)}))` : compared()),
      () => {
        if (!scope.mayPrime) return compared();
        const k = this.#name();
        const giver = this.#oneOf("Pass", "PassOn", "PassInLet");
        return `${giver}(LAMBDA ${k} : ${k}' ${this.#oneOf("=", "#")} ${k}, ${this.#number(plain)})`;
      },
      () => (scope.mayPrime ? `(${truth(plain)})'` : `(${truth()} \\/ ${truth()})`),
      () => `(${n()} \\in ${this.#oneOf("Nat", this.#set(scope))})`,
      () => this.#bound(scope, (k, inner) => `(${n()} \\in {${k} \\in Nat : ${truth(inner)}})`),
      () =>
        this.#bound(
          scope,
          (k, inner) =>
            `(${this.#oneOf("\\A", "\\E")} ${k} \\in ${this.#set(scope)} : ${truth(inner)})`,
        ),
      () =>
        `(${this.#function(scope)} ${this.#oneOf(`# ${this.#function(scope)}`, `\\in [${this.#set(scope)} -> Nat]`)})`,
      () =>
        `(${this.#oneOf("[a |-> 1]", '"a"', "{}")} \\notin ${this.#oneOf("{}", "DOMAIN <<>>", "1 .. 0")})`,
    )();
  }

  /** An action that gives the variable a value. */
  #assignment(variable: string, outer: Scope): string {
    const scope = { ...outer, depth: outer.depth - 1 };
    const value = () => `(${this.#number(outer)} + ${this.#below(3)}) % 3`;
    const again = (inner = scope) => this.#assignment(variable, inner);
    const plain = [
      () => `(${variable}' = ${value()})`,
      () => `(${variable}' \\in {${value()}, ${this.#below(3)}})`,
      () => `Set(${variable}, ${value()})`,
      () => `Give(${variable}', ${value()})`,
      () => `PassOn(LAMBDA given : given' = ${this.#below(3)}, ${variable})`,
      () => `Twice(${variable}, IF ${this.#truth(scope)} THEN Max(1, ${value()}) ELSE 0)`,
      () => `(UNCHANGED ${this.#oneOf(variable, `<<${variable}, <<>> >>`)})`,
    ];
    if (outer.depth <= 0) return this.#oneOf(...plain)();
    const name = this.#name();
    return this.#oneOf(
      ...plain,
      () => `(${again()} \\/ ${again()})`,
      () => `(${this.#truth(outer)} /\\ ${again()})`,
      () => `Both(${this.#truth(scope)}, ${again()})`,
      () => `(IF ${this.#truth(scope)} THEN ${again()} ELSE ${again()})`,
      () => this.#let(scope, again),
      () => `(LET ${name} == ${again()} IN ${name})`,
      () => `(LET ${name} == ${variable} IN ${this.#assignment(name, scope)})`,
      () =>
        this.#bound(scope, (k, inner) => `(\\E ${k} \\in ${this.#set(scope)} : ${again(inner)})`),
      () => this.#bound(scope, (k, inner) => `Some(LAMBDA ${k} : ${again(inner)})`),
    )();
  }

  /** Adds definitions to the lines of a module, and returns those that are not LOCAL. */
  #definitions(lines: string[], start: Scope, count: number): readonly Operator[] {
    const shown: Operator[] = [];
    let scope = { ...start, mayPrime: true };
    for (let i = 0; i < count; i++) {
      const [text, operator] = this.#definition(scope);
      const isLocal = this.#below(5) === 0;
      lines.push(isLocal ? `LOCAL ${text}` : text);
      if (!isLocal) shown.push(operator);
      scope = withOperators(scope, operator);
    }
    return shown;
  }

  model(): RandomModel {
    const [x, y, size] = [this.#name(), this.#name(), this.#name()];
    const standard = ["Naturals", "Sequences", "FiniteSets", "TLC"];
    const extended = `EXTENDS ${standard.join(", ")}`;
    const inner = [
      this.#oneOf(extended, standard.map((each) => `LOCAL INSTANCE ${each}`).join("\n")),
      "CONSTANT K",
      "VARIABLE v",
      ...PASSING.map((each) => `LOCAL ${each}`),
    ];
    const offered = this.#definitions(inner, withNumbers(EMPTY, "K", "v"), 2);
    inner.push(
      "Most == 6",
      "Bounded == v <= Most",
      "Safe == v >= 0 /\\ []Bounded /\\ [][v' >= 0]_v",
    );
    const [head, prefix, k] = this.#oneOf(
      ["", "", size],
      ["I == ", "I!", "1"],
      ["LOCAL I == ", "I!", size],
      ["I(p) == ", "I(2)!", "p"],
    );
    const root = [
      extended,
      `CONSTANTS ${size}, Nodes`,
      `VARIABLES ${x}, ${y}`,
      `vars == <<${x}, ${y}>>`,
      `${head}INSTANCE Inner WITH K <- ${k}, v <- ${this.#oneOf(x, y, `${x} + ${y}`)}`,
      "Set(w, e) == w' = e",
      "Give(w, e) == w = e",
      "Twice(w, e) == w' = e /\\ e < 3",
      "Max(w, e) == IF w > e THEN w ELSE e",
      "Both(A, B) == A /\\ B",
      ...PASSING,
      "Some(A(_)) == \\E i \\in 0 .. 1 : A(i)",
      "Two == 2",
      "Limit == 1",
    ];
    const brought = offered.map((each) => ({ ...each, name: `${prefix}${each.name}` }));
    const first = withNumbers(withOperators(EMPTY, ...brought), size, "Limit", x, y);
    const state = withNumbers(withOperators(first, ...this.#definitions(root, first, 3)), x, y);
    const step = { ...state, mayPrime: true };
    const action = () => `${this.#assignment(x, state)} /\\ ${this.#assignment(y, state)}`;
    root.push(
      `Start == ${this.#oneOf(`${y} = 0`, `Give(${y}, ${x})`, `${y} \\in 0 .. ${x}`, `${y} = 0 \\/ ${y} = ${x}`, `\\E i \\in 0 .. ${x} : ${y} = i`)}`,
      `Shifted == ${x} + 1`,
      `Init == ${x} \\in 0 .. 2 /\\ Start /\\ 0 < Shifted /\\ ${this.#oneOf("TRUE", `(${x} = 0 \\/ ${y} < 2)`)}`,
      `Next == \\/ ${this.#oneOf("", "\\E some \\in 0 .. 1 : ", `\\E some \\in 0 .. ${x} : `)}${action()}`,
      `        \\/ ${x}' \\in 0 .. 2 /\\ ${y}' \\in 0 .. 2 /\\ ${this.#truth(step)}`,
      `        \\/ ${action()} /\\ ${this.#number(step)} % 2 = ${y}' % 2`,
      `Spec == Init /\\ [][Next]_vars${this.#oneOf(...FAIRNESS)}`,
      `Inv == ${x} + ${y} < 3 \\/ ${this.#truth(state)}`,
      `Step == ${x}' # ${y} \\/ ${this.#truth(step)}`,
      `Prop == [][Step]_vars${this.#oneOf("", k === "p" ? "" : ` /\\ ${prefix}Safe`, " /\\ LET i == 0 IN i < Shifted")}`,
      `ASSUME ${this.#oneOf("", "Named == ")}${size} < ${this.#below(25) === 0 ? 2 : 3}`,
      `View == <<${x}, ${y}, Shifted>>`,
      "Swaps == Permutations(Nodes)",
    );
    const configuration = [
      this.#oneOf("SPECIFICATION Spec", "INIT Init NEXT Next"),
      `CONSTANT ${size} ${this.#oneOf("= 0", "=2", "<- Two")}`,
      // A definition from an instance with a parameter cannot be replaced.
      this.#oneOf("", "Limit = 2", "Limit<-Two", k === "p" ? "" : "Most <- [Inner]Two"),
      "Nodes = {m1, m2}",
      this.#oneOf("", "", "VIEW View", "SYMMETRY Swaps"),
      this.#oneOf("INVARIANT Inv", "PROPERTY Prop", "CONSTRAINT Inv", "ACTION_CONSTRAINT Step"),
      "CHECK_DEADLOCK FALSE",
    ].map(
      (line) =>
        line + this.#oneOf("\n", "\r\n", "\t", "(*a; é*)", "\\* b (* ü\n", "(* (* c *) *) "),
    );
    const module = (name: string, lines: readonly string[]) =>
      `---- MODULE ${name} ----\n${lines.join("\n")}\n====\n`;
    return {
      "Inner.tla": module("Inner", inner),
      "Root.tla": module("Root", root),
      "Root.cfg": configuration.join(""),
    };
  }
}
