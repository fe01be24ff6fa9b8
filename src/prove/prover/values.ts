/** Values of TLA+, made of terms. A number, truth value, string, server or command is one term. */
import { need, under } from "./definedness.ts";
import {
  and,
  call,
  clauses,
  define,
  eq,
  FALSE,
  forall,
  implies,
  int,
  ite,
  le,
  not,
  or,
  type Sort,
  type Term,
  TRUE,
  uncovered,
  variable,
} from "./terms.ts";

export type Value = Term | RecordValue | Sequence | FunctionValue | SetValue | typeof NOTHING;

/**
 * An element of `<<>>`, or a field that a record lacks. It is not a value of TLA+, and an
 * expression that reads it is unsupported.
 */
export const NOTHING = { kind: "nothing" } as const;

export interface Field {
  /** Whether the record has the field. Where this is false, `value` means nothing. */
  readonly present: Term;
  readonly value: Value;
}

export interface RecordValue {
  readonly kind: "record";
  readonly fields: ReadonlyMap<string, Field>;
  /**
   * The whole record as one term, where it was taken from a set: see `anySet` in shapes.ts. A record
   * with other fields or values must not keep it, or it would count as an element of that set.
   */
  readonly handle?: Term;
}

export interface Sequence {
  readonly kind: "sequence";
  readonly length: Term;
  readonly at: (index: Term) => Value;
}

export interface FunctionValue {
  readonly kind: "function";
  readonly domain: SetValue;
  readonly at: (key: Term) => Value;
}

/** The set `{value : vars, guard}`. */
export interface Part {
  readonly vars: readonly Term[];
  readonly guard: Term;
  readonly value: Value;
}

/** The optional fields say what is known of the set. If one is absent or false, nothing follows. */
export interface SetValue {
  readonly kind: "set";
  readonly has: (value: Value) => Term;
  /** The set is the union of these. Each call gives new variables. */
  readonly parts: () => readonly Part[];
  /** Its servers, as one term. */
  readonly term?: () => Term;
  /** It has nothing but servers, not even Nil. So `term` is all of it. */
  readonly isServers?: boolean;
  /** It is a set of sets of servers, and this term is all of it. */
  readonly family?: Term;
  /** It is `SUBSET Server`. */
  readonly isAllServerSets?: boolean;
  /** It is `low .. high`. */
  readonly ends?: { readonly low: Term; readonly high: Term };
  /** If it is a set of numbers, it is part of an interval. */
  readonly isBounded?: boolean;
}

/** The value, which must be of this kind. */
export function as<K extends Value["kind"]>(kind: K, value: Value): Extract<Value, { kind: K }> {
  if (value.kind === kind) return value as Extract<Value, { kind: K }>;
  return uncovered(`${describe(value)} in place of a ${kind === "term" ? "simple value" : kind}`);
}

/** The value, which must be a term of this sort. */
export function ofSort(sort: Sort, value: Value): Term {
  if (value.kind === "term" && value.sort === sort) return value;
  return uncovered(`${describe(value)} in place of ${sort}`);
}

function describe(value: Value): string {
  return value.kind === "term" ? value.sort : `a ${value.kind}`;
}

/** A record with these fields. */
export function record(pairs: readonly (readonly [string, Value])[]): RecordValue {
  const fields = new Map(pairs.map(([name, value]) => [name, { present: TRUE, value }]));
  return { kind: "record", fields };
}

/** A field that the record may lack. */
export function fieldOf({ fields }: RecordValue, name: string): Field {
  return fields.get(name) ?? { present: FALSE, value: NOTHING };
}

/** A sequence. The length must not be negative. */
export function sequence(length: Term, at: Sequence["at"]): Sequence {
  return { kind: "sequence", length, at };
}

/** A set. Both arguments must describe the same one. */
export function set(has: SetValue["has"], parts: SetValue["parts"]): SetValue {
  return { kind: "set", has, parts };
}

/** The terms of a sort that pass a test. */
export function setOfSort(sort: Sort, has: (term: Term) => Term): SetValue {
  return set(
    (value) => has(ofSort(sort, value)),
    () => [variable(sort)].map((value) => ({ vars: [value], guard: has(value), value })),
  );
}

/** `low .. high`. */
export function interval(low: Term, high: Term): SetValue {
  const numbers = setOfSort("Int", (element) => and(le(low, element), le(element, high)));
  return { ...numbers, ends: { low, high }, isBounded: true };
}

/** `{a, b, c}`. */
export function enumerated(values: readonly Value[]): SetValue {
  const all = set(
    (element) => or(...values.map((value) => equal(element, value))),
    () => values.map((value) => ({ vars: [], guard: TRUE, value })),
  );
  return { ...all, isBounded: true };
}

/** `a \cup b`. */
export function union(a: SetValue, b: SetValue): SetValue {
  const both = set(
    (element) => or(a.has(element), b.has(element)),
    () => [...a.parts(), ...b.parts()],
  );
  return { ...both, isBounded: a.isBounded === true && b.isBounded === true };
}

/** `UNION sets`. */
export function unionOfAll(sets: SetValue): SetValue {
  return set(
    (element) => some(sets, (each) => as("set", each).has(element)),
    () =>
      sets.parts().flatMap((outer) =>
        as("set", outer.value)
          .parts()
          .map(({ vars, guard, value }) => ({
            vars: [...outer.vars, ...vars],
            guard: and(outer.guard, guard),
            value,
          })),
      ),
  );
}

/** `a \cap b`. */
export function intersection(a: SetValue, b: SetValue): SetValue {
  return { ...filter(a, b.has), isBounded: a.isBounded === true || b.isBounded === true };
}

/** `{x \in s : test(x)}`. */
export function filter(s: SetValue, test: (x: Value) => Term): SetValue {
  const kept = (guard: Term, x: Value, vars: readonly Term[]) =>
    and(
      guard,
      under(guard, () => test(x), vars),
    );
  const subset = set(
    (x) => kept(s.has(x), x, []),
    () => s.parts().map((part) => ({ ...part, guard: kept(part.guard, part.value, part.vars) })),
  );
  return { ...subset, isBounded: s.isBounded === true };
}

/** `{f(x) : x \in s}`. */
export function image(s: SetValue, f: (x: Value) => Value): SetValue {
  return set(
    (x) => some(s, (y) => equal(x, f(y))),
    () => s.parts().map((part) => ({ ...part, value: f(part.value) })),
  );
}

/** `\A x \in s : test(x)`. */
export function every(s: SetValue, test: (x: Value) => Term): Term {
  const ofPart = ({ vars, guard, value }: Part) =>
    forall(
      vars,
      implies(
        guard,
        under(guard, () => test(value), vars),
      ),
    );
  return and(...s.parts().map(ofPart));
}

/** `\E x \in s : test(x)`. */
export function some(s: SetValue, test: (x: Value) => Term): Term {
  return not(every(s, (x) => not(test(x))));
}

/** Collects the conditions under which `f` has a value for each element. */
export function needForEach(domain: SetValue, f: (element: Value) => Value): void {
  for (const { vars, guard, value } of domain.parts()) under(guard, () => f(value), vars);
}

export const NIL = call("Nil", "Node");
export const NO_OP = call("NoOp", "Cmd");
export const NAT = setOfSort("Int", (element) => le(int(0), element));
export const COMMAND = setOfSort("Cmd", (element) => not(eq(element, NO_OP)));
export const SERVER = setOfSort("Node", (element) => not(eq(element, NIL)));

/** `x \in of`, for a term of the sort Servers. No such set has Nil. */
function member(x: Term, of: Term): Term {
  return call("member", "Bool", [x, of], () => {
    const any = variable("Servers");
    return [forall([any], not(member(NIL, any)))];
  });
}

/** The set that a term of the sort Servers stands for. */
export function servers(term: Term): SetValue {
  return {
    ...setOfSort("Node", (element) => member(element, term)),
    term: () => term,
    isServers: true,
  };
}

/** The set of sets of servers that a term of the sort Family stands for. */
export function family(term: Term): SetValue {
  const terms = setOfSort("Servers", (each) => call("includes", "Bool", [term, each]));
  const has = (value: Value) => {
    const element = as("set", value);
    // `termOf` leaves out Nil, and no set of the family has it.
    return and(element.isServers ? TRUE : not(element.has(NIL)), terms.has(termOf(element)));
  };
  return { ...set(has, image(terms, (each) => servers(as("term", each))).parts), family: term };
}

const EMPTY_FAMILY: Term = call("no-sets", "Family", [], () => [
  every(family(EMPTY_FAMILY), () => FALSE),
]);

/** Both sets as terms, if one is a family, and the other is a family or `{}`. */
function findFamilies(a: SetValue, b: SetValue): readonly [Term, Term] | undefined {
  if (a.family === undefined && b.family === undefined) return undefined;
  const [first, second] = [a, b].map(
    (each) => each.family ?? (each.parts().length === 0 ? EMPTY_FAMILY : undefined),
  );
  return first && second && [first, second];
}

/** `s \cap Server` as one term. */
export function termOf(s: SetValue): Term {
  if (s.term !== undefined) return s.term();
  const element = variable("Node");
  const body = and(SERVER.has(element), s.has(element));
  return define("servers", [element], body, (symbol, vars) =>
    forall(vars, eq(member(element, symbol), body), [[member(element, symbol)]]),
  );
}

/**
 * Makes an operator on sets of servers. `rule` says whether a server is in the result, and z3 gets
 * it as an axiom.
 */
function operation(name: string, rule: (inFirst: Term, inSecond: Term) => Term) {
  const [element, a, b] = [variable("Node"), variable("Servers"), variable("Servers")];
  const isIn = member(element, call(name, "Servers", [a, b]));
  const fact = forall([element, a, b], eq(isIn, rule(member(element, a), member(element, b))), [
    [isIn],
  ]);
  return (first: SetValue, second: SetValue): SetValue =>
    servers(call(name, "Servers", [termOf(first), termOf(second)], () => [fact]));
}

export const serversInBoth = operation("both", and);
export const serversInEither = operation("either", or);
export const serversWithout = operation("without", (a, b) => and(a, not(b)));

/** `Cardinality(s)` of servers. z3 knows nothing of it but the axioms that a proof names. */
export function cardinality(s: SetValue): Term {
  // `termOf` leaves out Nil, so a set with Nil would be counted one too small.
  need(not(s.has(NIL)));
  return call("size", "Int", [termOf(s)]);
}

/** For each end of a set of numbers: whether `a` is not beyond `b`. */
export const IS_WITHIN = { greatest: le, least: (a: Term, b: Term) => le(b, a) };

/** An end of a set of numbers. */
export type End = keyof typeof IS_WITHIN;

/** That end of a part of an interval. Of an empty set, it is an unknown number. */
export function extreme(elements: SetValue, end: End): Term {
  const isWithin = IS_WITHIN[end];
  // Nat has no greatest element. The fact below would be false for it, and would prove every claim.
  if (elements.isBounded !== true) uncovered("CHOOSE from anything but a part of an interval");
  const element = variable("Int");
  return define(end, [element], elements.has(element), (symbol, vars) => {
    if (!isNeverEmpty(elements)) {
      return forall(
        vars,
        implies(elements.has(element), and(elements.has(symbol), isWithin(element, symbol))),
      );
    }
    // The same in clauses that z3 finds triggers for.
    const isLast = every(elements, (each) => isWithin(ofSort("Int", each), symbol));
    return and(forall(vars, elements.has(symbol), [[symbol]]), ...clauses(forall(vars, isLast)));
  });
}

/** Whether the set visibly has an element, as `{0} \cup S` does. False means that it is unknown. */
export function isNeverEmpty(elements: SetValue): boolean {
  return elements.parts().some(({ guard }) => guard === TRUE);
}

/**
 * The domain of two functions. Both must have the same object, such as SERVER or NAT. Two sets that
 * are only equal are unsupported.
 */
export function sameDomain(a: { domain: SetValue }, b: { domain: SetValue }): SetValue {
  return a.domain === b.domain ? a.domain : uncovered("a pair of functions with different domains");
}

function fieldPairs(a: RecordValue, b: RecordValue) {
  const names = new Set([...a.fields.keys(), ...b.fields.keys()]);
  return [...names].map((name) => [name, fieldOf(a, name), fieldOf(b, name)] as const);
}

/** `a = b`. */
export function equal(a: Value, b: Value): Term {
  // Where one side lacks an element or a field, the caller compares the lengths or the fields.
  if (a === b || a.kind === "nothing" || b.kind === "nothing") return TRUE;
  if (a.kind === "term") return eq(a, as("term", b));
  if (a.kind === "set") return equalSets(a, as("set", b));
  if (a.kind === "record") {
    const differences = fieldPairs(a, as("record", b)).map(([, inA, inB]) =>
      not(and(eq(inA.present, inB.present), implies(inA.present, equal(inA.value, inB.value)))),
    );
    // As "no field differs", the fields stay in one clause, and each of them triggers it.
    return not(or(...differences));
  }
  const agree = (element: Value) =>
    equal(a.at(as("term", element)), as(a.kind, b).at(as("term", element)));
  if (a.kind === "function") return every(sameDomain(a, as("function", b)), agree);
  return and(eq(a.length, as("sequence", b).length), every(interval(int(1), a.length), agree));
}

/**
 * `a = b`: each has the elements of the other. A set of servers is compared as one term instead. That
 * term leaves out Nil, so the other set must lack Nil too.
 */
function equalSets(a: SetValue, b: SetValue): Term {
  const families = findFamilies(a, b);
  if (families !== undefined) return eq(...families);
  if (!a.isServers && !b.isServers) return and(every(a, b.has), every(b, a.has));
  const lackNil = [a, b].map((elements) => (elements.isServers ? TRUE : not(elements.has(NIL))));
  return and(eq(termOf(a), termOf(b)), ...lackNil);
}

/** `IF condition THEN a ELSE b`. */
export function choice(condition: Term, a: Value, b: Value): Value {
  // A missing element or field is never read, so the other arm may stand for it.
  if (a.kind === "nothing") return b;
  if (b.kind === "nothing" || condition === TRUE || a === b) return a;
  if (condition === FALSE) return b;
  if (a.kind === "term") return ite(condition, a, as("term", b));
  if (a.kind === "set") return choiceOfSets(condition, a, as("set", b));
  if (a.kind === "record") {
    const fields = fieldPairs(a, as("record", b)).map(([name, inA, inB]): [string, Field] => [
      name,
      {
        present: ite(condition, inA.present, inB.present),
        value: choice(condition, inA.value, inB.value),
      },
    ]);
    // The result has no `handle`, because it is neither of the two records.
    return { kind: "record", fields: new Map(fields) };
  }
  const at = (element: Term) => choice(condition, a.at(element), as(a.kind, b).at(element));
  if (a.kind === "sequence")
    return sequence(ite(condition, a.length, as("sequence", b).length), at);
  return { kind: "function", domain: sameDomain(a, as("function", b)), at };
}

/** `choice` for sets. The result is a set of servers only if neither set can have Nil. */
function choiceOfSets(condition: Term, a: SetValue, b: SetValue): SetValue {
  const families = findFamilies(a, b);
  if (families !== undefined) return family(ite(condition, ...families));
  const term = () => ite(condition, termOf(a), termOf(b));
  if (
    (a.isServers || b.isServers) &&
    [a, b].every((elements) => elements.isServers || elements.has(NIL) === FALSE)
  ) {
    return servers(term());
  }
  return {
    ...union(
      filter(a, () => condition),
      filter(b, () => not(condition)),
    ),
    term,
  };
}
