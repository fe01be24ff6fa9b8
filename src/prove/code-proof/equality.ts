/** `===`, and what counts as true. */
import { current, isShared } from "./heap.ts";
import { and, bool, eq, FALSE, forall, ite, or, type Term, TRUE, variable } from "./logic.ts";
import { nullLike, run, split, termOf, unknown, unsupported } from "./machine.ts";
import { describe, NULL, type ObjectRef, UNDEFINED, type Value } from "./values.ts";

/** Whether a condition holds. A number or a string as a condition is unsupported. */
export function isTruthy(value: Value): Term {
  const truth = (each: Value) => {
    if (each.kind === "opaque" && each.isObject) return TRUE;
    // `termOf` supports only a boolean here. The others may be 0, "" or null, which count as
    // false.
    if (each.kind === "term" || each.kind === "opaque" || each.kind === "members") {
      return termOf("Bool", each);
    }
    return bool(each !== NULL && each !== UNDEFINED);
  };
  return termOf("Bool", split(value, truth));
}

/** Whether a value is null or undefined. */
export function isNullish(value: Value): Term {
  return or(isSame(value, NULL), isSame(value, UNDEFINED));
}

/** `left === right`. */
export function isSame(left: Value, right: Value): Term {
  return termOf(
    "Bool",
    split(left, (a) => split(right, (b) => compare(a, b))),
  );
}

/** Two texts may stand for one command of the spec, and the term of a quotient is rounded. */
const COMPARED = ["Int", "Bool", "Str", "Node"];

/**
 * `a === b` for two values without alternatives. A pair that is not listed is unsupported: a guess
 * could make the proof skip a branch that real code takes.
 */
function compare(a: Value, b: Value): Term {
  if (a === NULL || a === UNDEFINED) {
    // A server's name or a command may be null inside its term, as Nil or NoOp. No term is ever
    // undefined.
    const none = a === NULL ? nullLike(b) : undefined;
    return none !== undefined && b.kind === "term" ? eq(b, none) : bool(a === b);
  }
  if (b === NULL || b === UNDEFINED) return compare(b, a);
  if (a.kind === "term" && b.kind === "term" && a.sort === b.sort && COMPARED.includes(a.sort)) {
    return eq(a, b);
  }
  if (a.kind === "object" && b.kind === "object") return compareObjects(current(a), current(b));
  if (a.kind === "term" && b.kind === "opaque") return compare(b, a);
  if (a.kind === "opaque" && a.code && b.kind === "term" && typeof b.literal === "number") {
    return eq(a.code, b);
  }
  return unsupported(
    `a comparison of ${describe(a)} with ${describe(b)}: compare numbers, booleans, strings, names of servers or objects`,
  );
}

/**
 * Whether two objects are the same one. Where that is not known, the result is left open, so that
 * both branches of the code are proved.
 */
function compareObjects(a: ObjectRef, b: ObjectRef): Term {
  if (run.hooks.hidesIdentity)
    unsupported("a comparison of objects in a contract: compare their fields");
  if (a.isStored || b.isStored)
    unsupported("a comparison of entries, which the log may copy: compare their terms");
  if (a === b) return TRUE;
  const { key } = b;
  if (a.key && key) return and(...a.key.map((part, index) => eq(part, key[index] ?? part)));
  // A copy for a contract has the serial of its original.
  if (a.serial === b.serial) return TRUE;
  // An object that nothing else can have has only one serial, unless it is read as an element of an
  // array. Two shared ones, such as two arguments, may be one object under two serials.
  if ([a, b].some((each) => !isShared(each)) && !a.isElement && !b.isElement) return FALSE;
  // They may be one and the same without our knowing. Then they have the same contents.
  // The observer may have set the `id` of a message under one of the two serials.
  const agreements = [...new Set([...a.fields.keys(), ...b.fields.keys()])]
    .filter((name) => name !== "id")
    .map((name) => agreement(findField(a, name), findField(b, name)));
  return and(unknown("Bool"), ...agreements);
}

/** Only of a plain object that the code has made is it known which fields it lacks. */
function findField({ fields, isTyped, isPartial, of }: ObjectRef, name: string): Value | undefined {
  return fields.get(name) ?? (isTyped || isPartial || of ? undefined : UNDEFINED);
}

/** Something that holds if the two are the same value. */
function agreement(a: Value | undefined, b: Value | undefined): Term {
  // TRUE claims nothing, and is the safe answer in doubt. A result that is too strong would hide
  // the paths on which the two objects are the same one, and could prove wrong code.
  if (a === undefined || b === undefined) return TRUE;
  if (a.kind === "either")
    return ite(a.condition, agreement(a.whenTrue, b), agreement(a.whenFalse, b));
  if (b.kind === "either") return agreement(b, a);
  if ([a, b].includes(UNDEFINED) && (a.kind === "list" || b.kind === "list")) return FALSE;
  if (a.kind === "term" && b.kind === "term" && a.sort === b.sort) return eq(a, b);
  if (a.kind === "list" && b.kind === "list" && a.term && b.term) return eq(a.term, b.term);
  // Two arrays of servers must have the same members, and an empty array has none. For any other
  // value, `inA` or `inB` is undefined: nothing is known.
  const server = variable("Node");
  const [inA, inB] = [a, b].map((each) => {
    if (each.kind === "list") return each.has(server);
    return each.kind === "array" && each.length.literal === 0 ? FALSE : undefined;
  });
  return inA && inB ? forall([server], eq(inA, inB)) : TRUE;
}
