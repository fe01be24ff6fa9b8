/** The operators of TLA+ that evaluate all their operands. */
import { need } from "./definedness.ts";
import {
  and,
  apply,
  eq,
  FALSE,
  implies,
  int,
  ite,
  le,
  minus,
  not,
  or,
  plus,
  type Sort,
  string,
  type Term,
  TRUE,
  uncovered,
} from "./terms.ts";
import * as V from "./values.ts";
import { as, ofSort, type SetValue, type Value } from "./values.ts";

/** `Max(0, n)`. */
export function atLeastZero(n: Term): Term {
  return ite(le(int(0), n), n, int(0));
}

/** `DOMAIN f`, also of a sequence or a record. */
function domainOf(f: Value): SetValue {
  if (f.kind === "sequence") return V.interval(int(1), f.length);
  if (f.kind !== "record") return as("function", f).domain;
  return V.setOfSort("Str", (key) =>
    or(...[...f.fields].map(([name, { present }]) => and(eq(key, string(name)), present))),
  );
}

/** The name of a field, which must be written out. */
export function fieldName(key: Value): string {
  const { literal } = ofSort("Str", key);
  return typeof literal === "string" ? literal : uncovered("a field whose name is computed");
}

/** `f[key]` or `f.key`. It must be proved that the key is in the domain. */
function valueAt(f: Value, key: Value): Value {
  need(domainOf(f).has(key));
  const value =
    f.kind === "record"
      ? V.fieldOf(f, fieldName(key)).value
      : (f.kind === "sequence" ? f : as("function", f)).at(as("term", key));
  if (value.kind !== "nothing") return value;
  if (f.kind !== "record") return uncovered("an element of <<>>");
  const name = fieldName(key);
  return uncovered(`the missing field ${name}`, { code: "missingField", name });
}

/** `[f EXCEPT !path = change(@)]`. */
export function except(f: Value, path: readonly Value[], change: (old: Value) => Value): Value {
  const [key, ...rest] = path;
  if (key === undefined) return change(f);
  const value = except(valueAt(f, key), rest, change);
  if (f.kind === "record") {
    // The result has no `handle`, because it is another record than `f`.
    const fields = new Map(f.fields).set(fieldName(key), { present: TRUE, value });
    return { kind: "record", fields };
  }
  const old = f.kind === "sequence" ? f : as("function", f);
  return { ...old, at: (other) => V.choice(eq(other, as("term", key)), value, old.at(other)) };
}

/** `[a : A, b : B]`. */
export function setOfRecords(pairs: readonly (readonly [string, Value])[]): SetValue {
  const sets = new Map(pairs);
  const has = (value: Value) => {
    const record = as("record", value);
    // The record must have each field of the set, with an allowed value, and no other field.
    const fits = (name: string) => {
      const [field, allowed] = [V.fieldOf(record, name), sets.get(name)];
      if (allowed === undefined) return not(field.present);
      return field.present === FALSE
        ? FALSE
        : and(field.present, as("set", allowed).has(field.value));
    };
    return and(...[...new Set([...sets.keys(), ...record.fields.keys()])].map(fits));
  };
  return V.set(has, () => uncovered("a quantifier over a set of all records"));
}

/**
 * `SUBSET superset`. Only sets of servers, and sets of such sets, are terms. So only those can be
 * enumerated.
 */
function subsetsOf(superset: SetValue): SetValue {
  const has = (value: Value) => {
    const subset = as("set", value);
    return superset === V.SERVER && subset.isServers ? TRUE : V.every(subset, superset.has);
  };
  const all = (sort: Sort, toSet: (term: Term) => SetValue) =>
    V.image(
      V.setOfSort(sort, () => TRUE),
      (each) => toSet(as("term", each)),
    );
  const parts = () => {
    if (superset.isAllServerSets) return all("Family", V.family).parts();
    return superset === V.SERVER || superset.isServers
      ? V.filter(all("Servers", V.servers), has).parts()
      : uncovered("a quantifier over subsets of anything but servers");
  };
  return { ...V.set(has, parts), isAllServerSets: superset === V.SERVER };
}

/** `[domain -> range]`. Without a domain, `Seq(range)`. */
function setOfFunctions({ domain, range }: { domain?: SetValue; range: SetValue }): SetValue {
  const has = (value: Value) => {
    const candidate = as(domain === undefined ? "sequence" : "function", value);
    if (domain !== undefined) V.sameDomain(as("function", candidate), { domain });
    return V.every(domainOf(candidate), (key) => {
      const element = candidate.at(as("term", key));
      // `<<>>` has no element that could be outside the range.
      return element.kind === "nothing" ? TRUE : range.has(element);
    });
  };
  return V.set(has, () => uncovered("a quantifier over functions or sequences"));
}

/**
 * `SubSeq(whole, first, last)`. Unless it is empty, it must be proved to lie inside the sequence.
 */
function subSequence(whole: Value, first: Value, last: Value): Value {
  const [sequence, from, to] = [as("sequence", whole), ofSort("Int", first), ofSort("Int", last)];
  need(implies(le(from, to), and(le(int(1), from), le(to, sequence.length))));
  const skipped = minus(from, int(1));
  return V.sequence(atLeastZero(minus(to, skipped)), (i) => sequence.at(plus(i, skipped)));
}

/** `first \o second`. */
function concatenation(first: Value, second: Value): Value {
  const [front, back] = [as("sequence", first), as("sequence", second)];
  return V.sequence(plus(front.length, back.length), (i) =>
    V.choice(le(i, front.length), front.at(i), back.at(minus(i, front.length))),
  );
}

/** `<<a, b, c>>`. */
function tuple(...values: Value[]): Value {
  return V.sequence(int(values.length), (i) =>
    values.reduce((rest, value, index) => V.choice(eq(i, int(index + 1)), value, rest), V.NOTHING),
  );
}

type Strict = (...operands: Value[]) => Value;

function ofNumbers(operation: (a: Term, b: Term) => Value): Strict {
  return (a, b) => operation(ofSort("Int", a), ofSort("Int", b));
}

function ofSets(operation: (a: SetValue, b: SetValue) => Value): Strict {
  return (a, b) => operation(as("set", a), as("set", b));
}

/** By the names that SANY gives them. */
export const STRICT: Readonly<Record<string, Strict>> = {
  TRUE: () => TRUE,
  FALSE: () => FALSE,
  BOOLEAN: () => V.setOfSort("Bool", () => TRUE),
  STRING: () => V.setOfSort("Str", () => TRUE),
  "=": V.equal,
  "/=": (a, b) => not(V.equal(a, b)),
  "\\lnot": (a) => not(ofSort("Bool", a)),
  "\\equiv": (a, b) => eq(ofSort("Bool", a), ofSort("Bool", b)),

  Nat: () => V.NAT,
  "+": ofNumbers(plus),
  "-": ofNumbers(minus),
  "*": ofNumbers((a, b) => apply("*", "Int", a, b)),
  "\\div": ofNumbers((a, b) => {
    // TLA+ defines the quotient only for a positive divisor.
    need(le(int(1), b));
    return apply("div", "Int", a, b);
  }),
  "\\leq": ofNumbers(le),
  "\\geq": ofNumbers((a, b) => le(b, a)),
  "<": ofNumbers((a, b) => not(le(b, a))),
  ">": ofNumbers((a, b) => not(le(a, b))),
  "..": ofNumbers(V.interval),

  $SetEnumerate: (...values) => V.enumerated(values),
  "\\in": (element, operand) => as("set", operand).has(element),
  "\\notin": (element, operand) => not(as("set", operand).has(element)),
  "\\subseteq": ofSets((a, b) => V.every(a, b.has)),
  // The operators `V.servers…` drop Nil. So each is used only where the result cannot have Nil.
  "\\union": ofSets((a, b) =>
    a.isServers && b.isServers ? V.serversInEither(a, b) : V.union(a, b),
  ),
  "\\intersect": ofSets((a, b) =>
    a.isServers || b.isServers ? V.serversInBoth(a, b) : V.intersection(a, b),
  ),
  "\\": ofSets((a, b) =>
    a.isServers ? V.serversWithout(a, b) : V.filter(a, (element) => not(b.has(element))),
  ),
  SUBSET: (operand) => subsetsOf(as("set", operand)),
  UNION: (operand) => V.unionOfAll(as("set", operand)),
  Cardinality: (operand) => V.cardinality(as("set", operand)),

  $FcnApply: valueAt,
  $RcdSelect: valueAt,
  DOMAIN: domainOf,
  $SetOfFcns: ofSets((domain, range) => setOfFunctions({ domain, range })),

  Seq: (operand) => setOfFunctions({ range: as("set", operand) }),
  $Tuple: tuple,
  Len: (operand) => as("sequence", operand).length,
  Append: (operand, element) => concatenation(operand, tuple(element)),
  "\\o": concatenation,
  SubSeq: subSequence,
};
