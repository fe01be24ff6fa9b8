/**
 * How a variable is made of uninterpreted symbols. A proof gives each variable a set, and the shape
 * is read from it. That set is not trusted: every assignment is checked against the shape.
 */
import { need, withoutNeeds } from "./definedness.ts";
import { findOpaqueSet, listOpaqueSets, nameSort } from "./opaque-sets.ts";
import {
  binders,
  bodyOf,
  operand,
  operands,
  type ScopedExpr,
  type Syntax,
  withLocation,
} from "./syntax.ts";
import {
  call,
  digest,
  forall,
  int,
  le,
  not,
  type Sort,
  type Term,
  TRUE,
  uncovered,
  variable,
} from "./terms.ts";
import * as V from "./values.ts";
import { as, type Field, type SetValue, type Value } from "./values.ts";

export type Shape =
  | { readonly kind: "term"; readonly sort: Sort }
  | { readonly kind: "servers" }
  | { readonly kind: "family" }
  | { readonly kind: "sequence" | "set"; readonly of: Shape }
  | { readonly kind: "function"; readonly domain: string; readonly of: Shape }
  | { readonly kind: "record"; readonly fields: readonly FieldShape[] };

interface FieldShape {
  readonly name: string;
  readonly isOptional: boolean;
  readonly of: Shape;
}

const DOMAINS: Readonly<Record<string, SetValue>> = { Server: V.SERVER, Nat: V.NAT };
const findDomain = (name: string) => DOMAINS[name] ?? findOpaqueSet(name);
const SORTS = new Map([
  ["Nat", "Int"],
  ["..", "Int"],
  ["BOOLEAN", "Bool"],
  ["STRING", "Str"],
  ["Server", "Node"],
  ["Command", "Cmd"],
]);

/** A shape that every element of the set has. */
export function shapeOf(syntax: Syntax, set: ScopedExpr): Shape {
  const top = syntax.resolved(set);
  const inner = (position: number) => shapeOf(syntax, operand(top, position));
  return withLocation(top.node.place, (): Shape => {
    const sort = SORTS.get(nameOf(syntax, top));
    if (sort !== undefined) return { kind: "term", sort };
    if (listOpaqueSets(syntax).has(nameOf(syntax, top)))
      return { kind: "term", sort: nameSort(nameOf(syntax, top)) };
    switch (syntax.operator(top)) {
      case "Seq":
        return { kind: "sequence", of: inner(0) };
      case "SUBSET":
        return shapeOfSubsets(syntax, operand(top, 0));
      case "\\":
        return inner(0);
      case "\\union":
        return merged(inner(0), inner(1));
      case "$SubsetOf":
        return binders(top)
          .map(({ domain }) => shapeOf(syntax, domain))
          .reduce(merged);
      case "$SetEnumerate": {
        const shapes = operands(top).map((each) => shapeOfElement(syntax, each));
        return shapes.length > 0 ? shapes.reduce(merged) : uncovered("{} as a shape");
      }
      case "$SetOfFcns": {
        const domain = nameOf(syntax, operand(top, 0));
        if (domain === "Server" || domain === "Nat" || listOpaqueSets(syntax).has(domain))
          return { kind: "function", domain, of: inner(1) };
        return uncovered("functions whose domain is neither Server nor Nat");
      }
      case "$SetOfRcds": {
        const fields = operands(top).map((pair) => {
          const { node } = operand(pair, 0);
          const name = node.kind === "string" ? node.value : uncovered("a field without a name");
          return { name, isOptional: false, of: shapeOf(syntax, operand(pair, 1)) };
        });
        return { kind: "record", fields };
      }
      default:
        return uncovered("this set as a shape");
    }
  });
}

/** A shape that every subset of the set has. */
export function shapeOfSubsets(syntax: Syntax, set: ScopedExpr): Shape {
  if (nameOf(syntax, set) === "Server") return { kind: "servers" };
  const of = shapeOf(syntax, set);
  return of.kind === "servers" ? { kind: "family" } : { kind: "set", of };
}

/** The constant, variable or standard operator at the top of the expression. Empty for any other. */
function nameOf(syntax: Syntax, expr: ScopedExpr): string {
  return syntax.declared(expr)?.name ?? syntax.operator(syntax.resolved(expr)) ?? "";
}

/** The shape of an element that is written out in a set: a string, a number, Nil or NoOp. */
function shapeOfElement(syntax: Syntax, element: ScopedExpr): Shape {
  const { kind } = syntax.resolved(element).node;
  const name = nameOf(syntax, element);
  if (kind === "string") return { kind: "term", sort: "Str" };
  if (kind === "number") return { kind: "term", sort: "Int" };
  if (name === "Nil") return { kind: "term", sort: "Node" };
  return name === "NoOp" ? { kind: "term", sort: "Cmd" } : uncovered("this element in a shape");
}

/**
 * Adds a shape for each variable that has none, if its first value suggests one. That is a guess,
 * but each assignment is checked against it. `{}` is taken for a set of servers.
 */
export function addInitialShapes(syntax: Syntax, shapes: Map<string, Shape>): void {
  const guess = (value: ScopedExpr): Shape | undefined => {
    const top = syntax.resolved(value);
    const name = nameOf(syntax, top);
    if (name === "TRUE" || name === "FALSE") return { kind: "term", sort: "Bool" };
    if (name === "$SetEnumerate" && operands(top).length === 0) return { kind: "servers" };
    if (name === "Nil" || ["number", "string"].includes(top.node.kind))
      return shapeOfElement(syntax, top);
    if (name !== "$FcnConstructor") return undefined;
    const isByServer =
      binders(top)
        .map(({ domain }) => nameOf(syntax, domain))
        .join() === "Server";
    const of = isByServer ? guess(operand(top, 0)) : undefined;
    return of && { kind: "function", domain: "Server", of };
  };
  for (const conjunct of syntax.flattened("\\land", bodyOf(syntax.definition("ProofInit")))) {
    const [left, right] = syntax.match("=", conjunct);
    const name = left && syntax.declared(left)?.name;
    if (name === undefined || right === undefined || shapes.has(name)) continue;
    const shape = guess(right);
    if (shape !== undefined) shapes.set(name, shape);
  }
}

/** A shape for the values of both. A field that only one of them has is optional. */
function merged(a: Shape, b: Shape): Shape {
  if (JSON.stringify(a) === JSON.stringify(b)) return a;
  if (a.kind !== "record" || b.kind !== "record") return uncovered("a union of different shapes");
  const fields = new Map<string, FieldShape>();
  for (const field of [...a.fields, ...b.fields]) {
    // A common field comes twice. The second time, `other` is that of `a`, and their shapes are
    // merged.
    const other = fields.get(field.name);
    // It is optional if one of the two has it as optional, or lacks it.
    const isOptional = [a, b].some(
      (each) => each.fields.find(({ name }) => name === field.name)?.isOptional ?? true,
    );
    fields.set(field.name, { ...field, isOptional, of: merged(field.of, other?.of ?? field.of) });
  }
  return { kind: "record", fields: [...fields.values()] };
}

/** The sort of the elements of a set. */
export function sortOf(element: Shape): Sort {
  return element.kind === "term" ? element.sort : `Record-${digest(JSON.stringify(element))}`;
}

/** Any value of a shape, as a function of `args`. The name of each symbol is the path to its part. */
export function anyValue(shape: Shape, name: string, args: readonly Term[] = []): Value {
  // code-replay/world.ts parses these names, to find the part of a real value for each symbol.
  if (shape.kind === "term") return call(name, shape.sort, args);
  if (shape.kind === "servers") return V.servers(call(name, "Servers", args));
  if (shape.kind === "family") return V.family(call(name, "Family", args));
  if (shape.kind === "set") return anySet(shape.of, name, args);
  if (shape.kind === "record") {
    const fields = shape.fields.map((field): [string, Field] => [
      field.name,
      {
        present: field.isOptional ? call(`${name}.has-${field.name}`, "Bool", args) : TRUE,
        value: anyValue(field.of, `${name}.${field.name}`, args),
      },
    ]);
    return { kind: "record", fields: new Map(fields) };
  }
  const at = (each: Term) => anyValue(shape.of, `${name}.at`, [...args, each]);
  if (shape.kind === "function") return { kind: "function", domain: findDomain(shape.domain), at };
  // A sequence is left. The fact is stated for all arguments, because a script takes the facts of a
  // symbol only once.
  const isNotNegative = () => {
    const vars = args.map(({ sort }) => variable(sort));
    const length = call(`${name}.length`, "Int", vars);
    return [forall(vars, le(int(0), length), [[length]])];
  };
  return V.sequence(call(`${name}.length`, "Int", args, isNotNegative), at);
}

/**
 * Any set of this shape. A record in it is one term, its handle, and its fields are functions of
 * that term.
 */
function anySet(element: Shape, name: string, args: readonly Term[]): SetValue {
  const sort = sortOf(element);
  const terms = V.setOfSort(sort, (each) => call(`${name}.in`, "Bool", [...args, each]));
  if (element.kind === "term") return terms;
  const records = V.image(terms, (each) => {
    const handle = as("term", each);
    return { ...as("record", anyValue(element, sort, [handle])), handle };
  });
  // A record that was taken from such a set is found by its handle. Any other is compared by fields.
  const has = (each: Value) =>
    each.kind === "record" && each.handle?.sort === sort
      ? terms.has(each.handle)
      : records.has(each);
  return V.set(has, records.parts);
}

/**
 * The value that is assigned to a variable, which must have the variable's shape. The proof starts
 * each step from any value of that shape, so it would miss the steps from a value of another shape.
 * What the value lacks, such as an element of `<<>>`, is anything.
 */
export function fitted(value: Value, shape: Shape, name: string): Value {
  if (value.kind === "nothing") return anyValue(shape, `no-${name}`);
  if (shape.kind === "term") return V.ofSort(shape.sort, value);
  if (shape.kind === "servers") {
    need(not(as("set", value).has(V.NIL)));
    return value;
  }
  if (shape.kind === "family") {
    V.needForEach(as("set", value), (each) => fitted(each, { kind: "servers" }, name));
    return value;
  }
  if (shape.kind === "record") return fittedRecord(as("record", value), shape.fields, name);
  if (shape.kind === "set") {
    const set = as("set", value);
    const element = (each: Value) => fitted(each, shape.of, name);
    // The elements are made only when they are used. This checks them now, and collects their needs.
    V.needForEach(set, element);
    return V.set(set.has, V.image(set, (each) => withoutNeeds(() => element(each))).parts);
  }
  const indexed = as(shape.kind, value);
  const at = (each: Value) => fitted(indexed.at(as("term", each)), shape.of, name);
  if (shape.kind === "function")
    V.sameDomain(as("function", indexed), { domain: findDomain(shape.domain) });
  V.needForEach(
    indexed.kind === "function" ? indexed.domain : V.interval(int(1), indexed.length),
    at,
  );
  return { ...indexed, at: (each) => withoutNeeds(() => at(each)) };
}

/**
 * `fitted` for a record. It must be proved to have each field that is not optional, and it may have
 * no other field.
 */
function fittedRecord(value: V.RecordValue, shapes: readonly FieldShape[], path: string): Value {
  const fields = new Map<string, Field>();
  for (const { name, isOptional, of } of shapes) {
    const field = V.fieldOf(value, name);
    if (!isOptional) need(field.present);
    fields.set(name, { ...field, value: fitted(field.value, of, `${path}.${name}`) });
  }
  for (const name of value.fields.keys()) {
    if (!fields.has(name)) uncovered(`the field ${name} of ${path}. ${adviseOnField(path)}`);
  }
  return { ...value, fields };
}

/** A declared field of a message also reaches the extensions and the traces. One in Shapes does not. */
function adviseOnField(path: string): string {
  return path === "messages"
    ? "Declare it in a type invariant such as MessageTypeOK, or in Shapes"
    : "Declare it in Shapes";
}
