/**
 * Random programs in the TypeScript that the translation accepts. Each is the body of a function of
 * `s: Server, a: number, b: number, list: readonly Entry[], p: ServerId`.
 */
import type { Random } from "../../../../src/support/random.ts";

/** `o` and `q` are two objects, and `r` is one of them. `f` has an effect. */
const PRELUDE = `let m = a; let n = b - a; let flag = a < b;
const o = { k: a }; const q = { k: 1 }; let r = o;
const c = [a, b]; const d: number[] = []; const copy = [...list];
const f = (k = 1) => { m = k - m; return m; };`;

const RESULT = "[m, n, flag, o, q, r === o, c, d, copy]";

type Choices = readonly (() => string)[];

export class Generator {
  readonly #random: Random;
  /** Inside a callback or a loop of unknown length, nothing may change and nothing may loop. */
  #isPure = false;
  /** The numbers that a callback or a loop has bound. */
  #bound: readonly string[] = [];

  constructor(random: Random) {
    this.#random = random;
  }

  program(): string {
    return `${PRELUDE}\n${this.#statements(2, 4)}\nreturn ${RESULT};`;
  }

  #one(...all: Choices[]): string {
    return this.#random.pick(all.flat())();
  }

  #word(words: string): string {
    return this.#random.pick(words.split(" "));
  }

  #pure(bound: string, make: () => string): string {
    const outer = [this.#isPure, this.#bound] as const;
    [this.#isPure, this.#bound] = [true, bound === "" ? [] : [bound, bound, bound]];
    const text = make();
    [this.#isPure, this.#bound] = outer;
    return text;
  }

  #number(depth: number): string {
    if (depth <= 0) {
      const leaves = "a b m n o.k r.k s.round list.length c.length 0 1 2 -1".split(" ");
      return this.#random.pick([...leaves, ...this.#bound]);
    }
    const number = () => `(${this.#number(depth - 1)})`;
    const ofEntry = () => `(e) => ${this.#pure("e.term", () => this.#condition(1))}`;
    const simple: Choices = [
      number,
      () => `${number()} ${this.#word("+ -")} ${number()}`,
      () => `${this.#word("- 2*")}${number()}`,
      () => `Math.${this.#word("min max")}(${number()}, ${number()})`,
      () => `Math.floor(${number()} / ${this.#word("2 3")})`,
      () => `Math.max(${number()}, 0) % 3`,
      () => `(${this.#condition(depth - 1)} ? ${number()} : ${number()})`,
      () => `(c[${number()}] ?? ${number()})`,
      () => `(${this.#word("list copy")}.at(${number()})?.term ?? ${number()})`,
      () => `(s.matchIndex.get(p) ?? ${number()})`,
    ];
    const searching: Choices = [
      () => `f(${this.#random.happens(300) ? "" : number()})`,
      () => `(c.includes(${number()}) ? 1 : 0)`,
      () => `list.findLastIndex(${ofEntry()})`,
      () => `copy.filter(${ofEntry()}).length`,
      () =>
        `s.peers.filter((z) => s.heard.has(z) || ${this.#pure("", () => this.#condition(0))}).length`,
    ];
    return this.#one(simple, this.#isPure ? [] : searching);
  }

  #condition(depth: number): string {
    const number = () => `(${this.#number(depth)})`;
    const simple: Choices = [
      () => `${number()} ${this.#word("< <= > >= === !==")} ${number()}`,
      () => `${number()} ${this.#word("< <= > >=")} ${number()} / 2`,
      () => this.#random.pick(["flag", "r === o", "r !== q", "s.heard.has(p)", "s.votedFor === p"]),
      () => `${this.#word("s.votedFor list[a] list[a]?.command")} ${this.#word("=== !==")} null`,
      () => `s.role === "${this.#word("Leader Follower Candidate")}"`,
    ];
    if (depth <= 0) return this.#one(simple);
    const inner = () => `(${this.#condition(depth - 1)})`;
    const compound: Choices = [
      () => `!${inner()}`,
      () => `${inner()} ${this.#word("&& ||")} ${inner()}`,
      () => `${inner()} ${this.#word("&& || ===")} ${inner()}`,
    ];
    const searching: Choices = [
      () =>
        `copy.${this.#word("some every")}((e) => ${this.#pure("e.term", () => this.#condition(0))})`,
      () => `c.includes(${number()})`,
    ];
    return this.#one(simple, compound, this.#isPure ? [] : searching);
  }

  #statements(depth: number, most = 2): string {
    const length = this.#random.between(Math.ceil(most / 2), most);
    return Array.from({ length }, () => this.#statement(depth)).join("\n");
  }

  #statement(depth: number): string {
    const number = () => this.#number(this.#random.between(0, 2));
    const condition = () => this.#condition(this.#random.between(0, 1));
    const pure = (bound: string) => this.#pure(bound, () => this.#condition(0));
    const simple: Choices = [
      () => `${this.#word("m n o.k r.k s.round")} ${this.#word("= += -=")} ${number()};`,
      () => `${this.#word("m n r.k")}${this.#word("++ --")};`,
      () => `flag = ${condition()};`,
      () => `r = ${condition()} ? ${this.#word("o q r")} : ${this.#word("o q")};`,
      () => `${this.#word("c d")}.push(${number()});`,
      () => `d.push(...c.${this.#word("slice splice")}(${number()}, ${number()}));`,
      () => `d.push(...c.concat([${number()}]).slice(${number()}));`,
      () => `copy.splice(${number()});`,
      () => `s.heard.${this.#word("add delete")}(p);`,
      () => `s.matchIndex.set(p, ${number()});`,
      () => `Object.assign(q, { ...o, k: ${number()} });`,
      () => `for (const e of list) if (${pure("e.term")}) d.push(e.term);`,
      () => `list.forEach((e, i) => { if (${pure("i")}) d.push(e.term - i); });`,
      () =>
        `for (let i = a; i ${this.#word("< <=")} b; ${this.#word("i++ ++i")}) if (${pure("i")}) return i;`,
      () => `for (let i = b; i >= 0; i -= 1) if (${pure("i")}) return i;`,
      () =>
        `{ let t = 0; for (const [z, v] of s.matchIndex) if (z !== p && ${pure("v")}) t++; n = t; }`,
      () => `s.peers.forEach((z) => { if (${pure("")}) s.probing.delete(z); });`,
    ];
    if (depth <= 0) return this.#one(simple);
    const block = () => this.#statements(depth - 1);
    const clause = (label: string) =>
      `${label}: { ${block()} ${this.#random.pick(["break;", "break;", "", `if (${condition()}) break;`])} }`;
    const clauses = (labels: readonly string[]) => {
      const all = labels.filter(() => this.#random.happens(700)).map((each) => `case ${each}`);
      if (this.#random.happens(600)) all.splice(this.#random.below(all.length + 1), 0, "default");
      return all.map(clause).join("\n");
    };
    const compound: Choices = [
      () => `if (${condition()}) { ${block()} }`,
      () => `if (${condition()}) { ${block()} } else { ${block()} }`,
      () => `if (${condition()}) { ${block()} return ${RESULT}; }`,
      () => `{ let n = ${this.#word("a b m")}; ${block()} d.push(n); }`,
      () => `switch (s.role) { ${clauses(['"Leader"', '"Follower"', '"Candidate"'])} }`,
      () => `switch (${number()}) { ${clauses(["0", "1", "2"])} }`,
      () => `for (const k of [a, 1]) { if (${condition()}) continue; n += k; ${block()} }`,
      () => `(() => { ${block()} })();`,
      () => `((by: number) => { ${block()} n = 2 + by; })(${number()});`,
    ];
    return this.#one(simple, compound, compound);
  }
}
