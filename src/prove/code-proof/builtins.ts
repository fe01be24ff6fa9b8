/** The properties of all values, and the global names. What is not listed here is unsupported. */
import { apply } from "../prover/terms.ts";
import { NIL, NO_OP } from "../prover/values.ts";
import { ARRAY, BAG, elementAt, knownElements, type Methods } from "./arrays.ts";
import { COMMAND, lengthOfCommand, parse, STRING, stringify } from "./commands.ts";
import { current, isRef, newObject, newTable, reading, setField } from "./heap.ts";
import {
  eq,
  FALSE,
  int,
  max,
  min,
  ONE,
  or,
  serversWhere,
  sizeOf,
  type Term,
  TRUE,
  ZERO,
} from "./logic.ts";
import { cases, fail, invoke, never, split, termOf, unknown, unsupported } from "./machine.ts";
import { asList, firstOf, LIST, lengthOfList, MAP, SET } from "./tables.ts";
import { lengthOf } from "./turns.ts";
import {
  type ClassValue,
  describe,
  NULL,
  native,
  type ObjectRef,
  UNDEFINED,
  type Value,
} from "./values.ts";

/** `base.name`. */
export function property(base: Value, name: string): Value {
  return split(base, (value) => {
    if (value === NULL || value === UNDEFINED) {
      return fail(`throws a TypeError: ${name} of ${value.kind}`);
    }
    return value.kind === "object" ? fieldOf(value, name) : builtIn(value, name);
  });
}

/** What a read of a field gives. The host may set the `id` of a message at any time. */
function seenIn({ fields }: ObjectRef, name: string, value: Value): Value {
  return name === "id" && fields.has("from") ? unknown("Str") : value;
}

/**
 * `object[name]`: its own field, or a member of its class. A missing field is undefined only in an
 * object literal of this very execution, whose fields are all known. Any other object may have more
 * fields than the proof knows, so the read is unsupported.
 */
function fieldOf(object: ObjectRef, name: string): Value {
  const own = reading(object).fields.get(name);
  if (own !== undefined) return seenIn(object, name, own);
  const member = object.of?.members.get(name);
  if (member !== undefined) return member.isGetter ? invoke(member.f, [], object) : member.f;
  if (object.isPartial) {
    const known = [...object.fields.keys()].join(", ");
    unsupported(`the property ${name}${known === "" ? "" : `: use ${known}`}`);
  }
  if (object.isTyped || object.of || name in Object.prototype || name.startsWith("#")) {
    unsupported(
      `a read of ${name} from an object whose type lacks it: declare the field in that type`,
    );
  }
  return UNDEFINED;
}

/**
 * A property of anything but an object: its length, its size, or a method from the table of its
 * kind.
 */
function builtIn(value: Value, name: string): Value {
  const isLength = name === "length";
  switch (value.kind) {
    case "array":
      return isLength ? lengthOf(value) : method(ARRAY, value, name);
    case "bag":
      return isLength ? reading(value).length : method(BAG, value, name);
    case "list":
      return isLength ? lengthOfList(value) : method(LIST, value, name);
    case "table":
      if (name === "size") return sizeOf(serversWhere(reading(value).has));
      // Only a Map has `get`.
      return method(value.get ? MAP : SET, value, name);
    case "term":
      if (isLength && typeof value.literal === "string") return int(value.literal.length);
      if (value.sort !== "Cmd") return method(value.sort === "Str" ? STRING : {}, value, name);
      // A command may be null, which is the term NoOp. `property` catches only the value NULL.
      never(eq(value, NO_OP), `throws a TypeError: ${name} of null`);
      return isLength ? lengthOfCommand() : method(COMMAND, value, name);
    default:
      // With an empty table, every name is unsupported.
      return method({}, value, name);
  }
}

/**
 * A method from a table. It must be called on the value that it was taken from, and with no more
 * arguments than the table allows: JavaScript would give those a meaning that is not modelled.
 */
function method<T extends Value>(methods: Methods<T>, value: T, name: string): Value {
  const found = Object.hasOwn(methods, name) ? methods[name] : undefined;
  const known = Object.keys(methods).join(", ");
  const advice =
    known === "" ? "" : `: use ${value.kind === "term" ? "" : "for … of, or "}${known}`;
  const [maxArguments, implementation] =
    found ?? unsupported(`${name} of ${describe(value)}${advice}`);
  return native((args, self) => {
    if (self !== value || args.length > maxArguments) unsupported(`this call of ${name}`);
    // No method can forget these. A loop collects `push` as an effect, and reads a table by keys.
    if (isRef(value)) (value.kind === "table" || name === "push" ? current : reading)(value);
    return implementation(value, ...args);
  });
}

/** `base[i]`. */
export function element(base: Value, i: Term): Value {
  return split(base, (each) => {
    if (each.kind === "array") return elementAt(each, i);
    if (each.kind === "list" && i.literal === 0) return firstOf(each);
    return unsupported(`this element of ${describe(each)}: use for … of, find, filter or some`);
  });
}

/** The fields that a spread copies. */
export function ownFields(value: Value): (readonly [string, Value])[] {
  // A spread of one of these copies nothing.
  if (value === NULL || value === UNDEFINED || value === FALSE) return [];
  if (value.kind === "object" && !value.of && !value.isPartial) {
    return [...reading(value).fields].map(([name, part]) => [name, seenIn(value, name, part)]);
  }
  return unsupported(`a spread of ${describe(value)}`);
}

/** The fields that replace older ones. An absent field is modelled as undefined, but replaces none. */
export function replacingFields(
  value: Value,
  isThere: (name: string) => boolean,
): (readonly [string, Value])[] {
  const fields = ownFields(value);
  for (const [name, part] of fields) {
    if (isThere(name) && cases(part).some(([, each]) => each === UNDEFINED)) {
      unsupported(`a copy of ${name}, which may be absent, over another value: use ??`);
    }
  }
  return fields;
}

/** `a / b` or `a % b`. A quotient may only be rounded or compared. */
export function divided(operator: "div" | "mod", a: Term, b: Term): Term {
  if (typeof b.literal !== "number" || b.literal <= 0)
    unsupported("a division by this number: divide by a positive constant");
  return apply(operator, operator === "div" ? "Quotient" : "Int", a, b);
}

/**
 * `Math.floor(a / b)`. `divided` has made sure that b is positive, and then z3's `div` rounds down
 * too.
 */
function floor(value: Value): Term {
  return apply("div", "Int", ...fractionOf(value));
}

/** A number or a quotient as its numerator and its denominator, which is positive. */
export function fractionOf(value: Value): readonly [Term, Term] {
  const [a, b] =
    value.kind === "term" && value.sort === "Quotient" && value.op === "div" ? value.args : [];
  return a && b ? [a, b] : [termOf("Int", value), ONE];
}

/**
 * An object such as `Math`. A name that is not listed is unsupported. It is not read as undefined.
 */
function namespace(fields: Readonly<Record<string, Value>>): ObjectRef {
  return { ...newObject(Object.entries(fields)), isPartial: true };
}

function builtInClass(name: string, construct: ClassValue["construct"]): ClassValue {
  return { kind: "class", name, members: new Map(), construct };
}

function errorClass(name: string): ClassValue {
  const of: ClassValue = builtInClass(name, () => ({ ...newObject([], of), isPartial: true }));
  return of;
}

/** A function of one or more numbers, such as `Math.min`. */
function ofNumbers(combine: (a: Term, b: Term) => Term): Value {
  return native(([first, ...rest]) =>
    rest.reduce<Term>((a, b) => combine(a, termOf("Int", b)), termOf("Int", first)),
  );
}

/** A function that takes exactly one argument. */
function ofOne(compute: (value: Value) => Value): Value {
  return native(([value, other]) =>
    value && !other ? split(value, compute) : unsupported("this number of arguments"),
  );
}

/** The servers in an array of servers, or in an array such as `[server.id]`. */
function membersIn(array: Value): (server: Term) => Term {
  const list = asList(array);
  if (list !== undefined) return list.has;
  const known = array.kind === "array" ? knownElements(array) : undefined;
  if (!known) unsupported(`a Set of ${describe(array)}: write new Set(), and add each server`);
  const servers = known.map((each) => termOf("Node", each));
  for (const each of servers) never(eq(each, NIL), "uses null as a key");
  return (server) => or(...servers.map((each) => eq(server, each)));
}

/** The names that every file has. */
export function globals(): Record<string, Value> {
  return {
    undefined: UNDEFINED,
    Error: errorClass("Error"),
    RangeError: errorClass("RangeError"),
    Number: namespace({
      MAX_SAFE_INTEGER: int(Number.MAX_SAFE_INTEGER),
      isInteger: ofOne((value) => {
        // Only a whole number is supported.
        termOf("Int", value);
        return TRUE;
      }),
    }),
    Math: namespace({
      min: ofNumbers(min),
      max: ofNumbers(max),
      floor: ofOne(floor),
    }),
    JSON: namespace({ parse: ofOne(parse), stringify: ofOne(stringify) }),
    Object: namespace({
      assign: native(([target, source, ...more]) => {
        if (!target || !source || more.length > 0) unsupported("this Object.assign");
        // The target may have any of the fields, so `() => true` makes each optional one
        // unsupported.
        for (const [name, value] of replacingFields(source, () => true))
          setField(target, name, value);
        return target;
      }),
    }),
    // A Set holds only servers, and a Map only a number for each server: see `TableRef`.
    Set: builtInClass("Set", ([servers]) => {
      if (servers === undefined) return newTable(() => FALSE);
      return split(servers, (each) => newTable(membersIn(each)));
    }),
    Map: builtInClass("Map", ([pairs]) => {
      if (pairs === undefined)
        return newTable(
          () => FALSE,
          () => ZERO,
        );
      return pairs.kind === "pairs"
        ? newTable(pairs.has, pairs.get)
        : unsupported("this new Map: give it servers.map((server) => [server, number])");
    }),
  };
}
