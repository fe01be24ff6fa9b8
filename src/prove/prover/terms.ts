/** Terms of many-sorted first-order logic. Each carries its text in SMT-LIB. */
import { createHash } from "node:crypto";
import { type Reason, SpecError } from "../../tla/engine/errors.ts";

/**
 * Bool, Int and Str are what they say. Node is `Server \cup {Nil}`, Servers is `SUBSET Server`, and
 * Cmd is `Command \cup {NoOp}`. Any other sort stands for all records of one shape.
 */
export type Sort = string;

/**
 * Equal formulas are usually different objects, and are compared by `text`. But TRUE, FALSE and
 * variables are recognised by identity, so never copy one of those.
 */
export interface Term {
  readonly kind: "term";
  readonly op: string;
  readonly sort: Sort;
  readonly args: readonly Term[];
  readonly text: string;
  /** The variables that no quantifier in it binds. */
  readonly free: readonly Term[];
  /** The value of a number or a string that is written out. */
  readonly literal?: number | string;
  /** The variables that a `forall` binds. */
  readonly vars?: readonly Term[];
  /**
   * What is known of an uninterpreted symbol wherever it occurs. Each such symbol has this, even
   * without facts, and no other term has it: script.ts declares exactly these terms.
   */
  readonly facts?: () => readonly Term[];
  /** What a symbol made by `define` stands for. It serves to evaluate the term without z3. */
  readonly meaning?: { readonly use: Use; readonly bound: readonly Term[]; readonly body: Term };
}

/** The translation does not support a construct. `withLocation` adds the location. */
export class Uncovered extends SpecError {}

/** Throws `Uncovered`. */
export function uncovered(what: string, reason?: Reason): never {
  throw new Uncovered(what, { reason });
}

/** An operator of SMT-LIB, applied. */
export function apply(op: string, sort: Sort, ...args: readonly Term[]): Term {
  const text = args.length > 0 ? `(${op} ${args.map((each) => each.text).join(" ")})` : op;
  const free: Term[] = [];
  for (const arg of args) for (const each of arg.free) if (!free.includes(each)) free.push(each);
  return { kind: "term", op, sort, args, text, free };
}

/** An uninterpreted symbol, applied. */
export function call(
  name: string,
  sort: Sort,
  args: readonly Term[] = [],
  facts: () => readonly Term[] = () => [],
): Term {
  // A spread would take several times as long, and translations make millions of terms.
  const { text, free } = apply(name, sort, ...args);
  return { kind: "term", op: name, sort, args, text, free, facts };
}

let variables = 0;

/** A variable that no other term has, so that no binder can capture it. */
export function variable(sort: Sort): Term {
  const name = `?${++variables}`;
  const free: Term[] = [];
  const term: Term = { kind: "term", op: name, sort, args: [], text: name, free };
  free.push(term);
  return term;
}

/** The argument at a position that the operator is known to have. */
export function argument(term: Term, position: number): Term {
  const found = term.args[position];
  if (found === undefined) throw new RangeError(`${term.op} has no argument ${position}`);
  return found;
}

export const TRUE = apply("true", "Bool");
export const FALSE = apply("false", "Bool");

/** A whole number. */
export function int(literal: number): Term {
  if (!Number.isSafeInteger(literal)) uncovered("a number of this size");
  const text = literal < 0 ? `(- ${-literal})` : `${literal}`;
  return { kind: "term", op: text, sort: "Int", args: [], text, free: [], literal };
}

const strings = new Map<string, Term>();

/** A string. Different strings get different names. */
export function string(literal: string): Term {
  const known = strings.get(literal);
  if (known !== undefined) return known;
  // SANY reads all such bytes as the same character.
  if (literal.includes("\uFFFD")) uncovered("a string that is not in UTF-8");
  const name = literal.replace(/[^A-Za-z0-9]/g, (each) => `_${each.charCodeAt(0)}_`);
  const term = { ...call(`text-${name}`, "Str"), literal };
  strings.set(literal, term);
  return term;
}

/**
 * Makes `and` or `or`. `unit` is the operand that changes nothing, and `zero` the one that decides
 * alone. Nested and repeated operands are merged.
 */
function junction(op: string, unit: Term, zero: Term) {
  return (...all: readonly Term[]): Term => {
    if (all.includes(zero)) return zero;
    const args: Term[] = [];
    for (const term of all) {
      for (const each of term.op === op ? term.args : [term]) {
        if (each !== unit && !args.some(({ text }) => text === each.text)) args.push(each);
      }
    }
    return args.length > 1 ? apply(op, "Bool", ...args) : (args[0] ?? unit);
  };
}

export const and = junction("and", TRUE, FALSE);
export const or = junction("or", FALSE, TRUE);

/** Negation. */
export function not(formula: Term): Term {
  if (formula === TRUE || formula === FALSE) return formula === TRUE ? FALSE : TRUE;
  return formula.op === "not" ? argument(formula, 0) : apply("not", "Bool", formula);
}

/** Implication. */
export function implies(a: Term, b: Term): Term {
  if (a === TRUE) return b;
  return a === FALSE || b === TRUE ? TRUE : apply("=>", "Bool", a, b);
}

/** `a + b`. */
export function plus(a: Term, b: Term): Term {
  return b.literal === 0 ? a : apply("+", "Int", a, b);
}

/** `a - b`. */
export function minus(a: Term, b: Term): Term {
  if (typeof a.literal === "number" && typeof b.literal === "number") {
    return int(a.literal - b.literal);
  }
  // (x + b) - b is x.
  if (a.op === "+" && argument(a, 1).text === b.text) return argument(a, 0);
  return b.literal === 0 ? a : apply("-", "Int", a, b);
}

/** `a <= b`. */
export function le(a: Term, b: Term): Term {
  return apply("<=", "Bool", a, b);
}

/** Equality. TLA+ does not say whether a number equals a string, so the sorts must agree. */
export function eq(a: Term, b: Term): Term {
  if (a.sort !== b.sort) uncovered(`a comparison of ${a.sort} with ${b.sort}`);
  if (a.text === b.text) return TRUE;
  // Two literals with different texts are different values.
  return a.literal !== undefined && b.literal !== undefined ? FALSE : apply("=", "Bool", a, b);
}

/** If, then, else. */
export function ite(condition: Term, a: Term, b: Term): Term {
  if (a.sort !== b.sort) uncovered(`a choice between ${a.sort} and ${b.sort}`);
  if (condition === TRUE || a.text === b.text) return a;
  return condition === FALSE ? b : apply("ite", a.sort, condition, a, b);
}

/** For all. Triggers tell z3 which instances to try, and change no meaning. */
export function forall(
  all: readonly Term[],
  body: Term,
  triggers: readonly (readonly Term[])[] = [],
): Term {
  // No sort is empty, so a variable that does not occur can be left out.
  const vars = all.filter((each) => body.free.includes(each));
  if (vars.length === 0) return body;
  const patterns = triggers.map(
    (terms) => `:pattern (${terms.map((trigger) => trigger.text).join(" ")})`,
  );
  const inner = patterns.length > 0 ? `(! ${body.text} ${patterns.join(" ")})` : body.text;
  const text = `(forall (${vars.map(({ op, sort }) => `(${op} ${sort})`).join(" ")}) ${inner})`;
  const free = body.free.filter((each) => !vars.includes(each));
  return { kind: "term", op: "forall", sort: "Bool", vars, args: [body], text, free };
}

/**
 * The text with its bound variables renamed to $0, $1 and so on. Formulas that differ only in those
 * names get the same text. A free variable keeps its name, because two of them may differ in value.
 */
export function canonical({ text, free }: Pick<Term, "text" | "free">): string {
  const kept = new Set(free.map(({ op }) => op));
  const names = new Map<string, string>();
  return text.replace(/\?\d+/g, (name) => {
    if (kept.has(name)) return name;
    const renamed = names.getOrInsertComputed(name, () => `$${names.size}`);
    return renamed;
  });
}

/** A name for a text. */
export function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 24);
}

const SORT_OF_USE = { truth: "Bool", servers: "Servers", greatest: "Int", least: "Int" } as const;

/** What a defined symbol stands for: the value of its body, or something of the values that meet it. */
export type Use = keyof typeof SORT_OF_USE;

/**
 * A symbol that depends on the variables of `body` other than `bound`. Equal bodies get the same
 * symbol for the same use. So each new meaning needs its own use. Otherwise one symbol would have two
 * meanings, whose facts could contradict each other.
 *
 * @param fact says what the symbol means, for all `vars`: its arguments, and then `bound`. z3 takes
 * this for granted, so some value of the symbol must make it true.
 */
export function define(
  use: Use,
  bound: readonly Term[],
  body: Term,
  fact: (symbol: Term, vars: readonly Term[]) => Term,
): Term {
  const free = body.free.filter((each) => !bound.includes(each));
  const vars = [...free, ...bound];
  const sort = SORT_OF_USE[use];
  const name = `def-${digest(`${use} ${free.length} ${canonical(forall(vars, body))}`)}`;
  const symbol: Term = {
    ...call(name, sort, free, () => conjuncts(fact(symbol, vars))),
    meaning: { use, bound, body },
  };
  return symbol;
}

/** The conjuncts of a formula. */
export function conjuncts(formula: Term): readonly Term[] {
  return formula.op === "and" ? formula.args : [formula];
}

/**
 * Formulas whose conjunction is `formula`, each of the form: for all ..., guards => one claim. A
 * quantifier moves to the front only if that captures no variable of the guards.
 */
export function clauses(formula: Term, vars: readonly Term[] = [], guard = TRUE): readonly Term[] {
  if (formula === TRUE) return [];
  if (formula.op === "and") return formula.args.flatMap((each) => clauses(each, vars, guard));
  if (formula.op === "=>")
    return clauses(argument(formula, 1), vars, and(guard, argument(formula, 0)));
  if (formula.vars?.every((each) => !vars.includes(each) && !guard.free.includes(each))) {
    return clauses(argument(formula, 0), [...vars, ...formula.vars], guard);
  }
  // A claim that is one of its own guards holds already.
  if (conjuncts(guard).some(({ text }) => text === formula.text)) return [];
  return [forall(vars, implies(guard, formula))];
}
