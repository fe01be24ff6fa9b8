/** What may change: objects, arrays, tables and variables. */
import { substitute, type Term, variable } from "./logic.ts";
import { cases, merge, run, unsupported } from "./machine.ts";
import {
  type Allocated,
  type ArrayRef,
  type Change,
  type ClassValue,
  describe,
  type Elements,
  type Loop,
  type ObjectRef,
  type Ref,
  type TableRef,
  type Value,
} from "./values.ts";

let serial = 0;

/** The identity of something new. */
export function allocate(): Allocated {
  return { madeIn: run.loop, serial: ++serial };
}

/** A new object. */
export function newObject(fields: Iterable<readonly [string, Value]>, of?: ClassValue): ObjectRef {
  return { kind: "object", ...allocate(), fields: new Map(fields), of };
}

/** A new array. */
export function newArray({ length, at }: Elements): ArrayRef {
  return { kind: "array", ...allocate(), length, at };
}

/** A new Set, or with `get` a new Map. */
export function newTable(has: TableRef["has"], get?: TableRef["get"]): TableRef {
  return { kind: "table", ...allocate(), has, get };
}

/** The serial of the newest thing that `freezeAll` has frozen. */
let lastConstant = 0;

/** Forbids changes of all that exists now. No execution may be under way. */
export function freezeAll(): void {
  lastConstant = serial;
}

/** Whether a change of it is unsupported. */
export function isFrozen(ref: Ref): boolean {
  return ref.isFrozen === true || ref.serial <= lastConstant;
}

/**
 * Whether the code may reach it under another serial too. A step may have put anything that was made
 * before it into the server, where it is then a new unknown.
 */
export function isShared(ref: Ref): boolean {
  return isFrozen(ref) || ref.serial < run.serialOfStep;
}

/** Whether a loop is running that was begun after this was made. */
export function isOuter(ref: Allocated): boolean {
  return run.loop !== null && ref.madeIn !== run.loop;
}

/** Call this before any look at `ref`. A stale one is unsupported. */
export function current<T extends Ref>(ref: T): T {
  if (!ref.isStale) return ref;
  return unsupported(
    "a part of the server that was taken before an action: read it again from the server",
  );
}

/** Call this before a part of `ref` is read that a loop could change. */
export function reading<T extends Ref>(ref: T): T {
  if (isOuter(ref)) run.loop?.reads.add(ref);
  return current(ref);
}

/** A change of a frozen or stale value is unsupported. The hook `write` may exclude more. */
function changeable<T extends Ref>(ref: T): T {
  if (isFrozen(ref)) unsupported("a change of a constant, an argument or an element of an array");
  run.hooks.write?.(ref);
  return current(ref);
}

/** Call this before `ref` is changed. */
export function writing<T extends Ref>(ref: T): T {
  if (isOuter(ref)) {
    unsupported(
      "a loop whose turns may depend on each other: use find, filter or some, or give it an @invariant",
    );
  }
  return changeable(ref);
}

/** Notes how a turn of the running loop changes something outside of it. */
export function effect(change: Change): void {
  changeable(change.target);
  run.loop?.effects.push({ ...change, guard: run.paths });
}

/**
 * Runs `body`, which may change only `allowed` and what it makes itself. Any other change is
 * reported as unsupported, with the text `what`.
 */
export function changingOnly<T>(allowed: readonly Ref[], what: string, body: () => T): T {
  const { write } = run.hooks;
  const newestBefore = serial;
  run.hooks.write = (ref) =>
    ref.serial > newestBefore || allowed.includes(ref) ? write?.(ref) : unsupported(what);
  try {
    return body();
  } finally {
    run.hooks.write = write;
  }
}

/** `object[name] = value`. The field must be there already. */
export function setField(object: Value, name: string, value: Value): void {
  if (object.kind !== "object") unsupported(`a new ${name} of ${describe(object)}`);
  const old =
    writing(object).fields.get(name) ??
    unsupported(`the new field ${name}: give it a first value where the object is made`);
  object.fields.set(name, merge(run.paths, value, old));
}

/** Whether a value has an identity, and parts that may change. */
export function isRef(value: Value): value is Exclude<Ref, { kind: "variable" }> {
  return ["object", "array", "table", "bag"].includes(value.kind);
}

/** The parts of a value that may change, with the value itself first. */
export function partsOf(value: Value): Ref[] {
  return cases(value).flatMap(([, each]) => {
    if (!isRef(each) || each.serial <= lastConstant) return [];
    // A frozen object may still have a part that changes: see `inTurn`.
    const inner = each.kind === "object" ? [...each.fields.values()].flatMap(partsOf) : [];
    return isFrozen(each) ? inner : [each, ...inner];
  });
}

/**
 * A value as it is now. Later changes of the value do not change the copy. The copy keeps the
 * serial of its original.
 */
export function copyOf(value: Value): Value {
  if (value.kind === "either")
    return { ...value, whenTrue: copyOf(value.whenTrue), whenFalse: copyOf(value.whenFalse) };
  if (!isRef(value) || isFrozen(value)) return value;
  if (value.kind === "bag") return { ...value, added: [...value.added] };
  if (value.kind !== "object") return { ...value };
  const fields = [...value.fields].map(([name, part]) => [name, copyOf(part)] as const);
  return { ...value, fields: new Map(fields) };
}

/**
 * A value from the body of a loop, in the turn where the loop's variable is `turn`. An object that
 * the body has made is another one in each turn, so it is copied and frozen.
 */
export function inTurn(loop: Loop, value: Value, turn: Term): Value {
  const termAt = (term: Term) => substitute(term, loop.turn, turn);
  const at = (part: Value) => inTurn(loop, part, turn);
  switch (value.kind) {
    case "term":
      return termAt(value);
    case "either":
      return merge(termAt(value.condition), at(value.whenTrue), at(value.whenFalse));
    case "list": {
      const server = variable("Node");
      const has = termAt(value.has(server));
      const term = value.term && termAt(value.term);
      return { ...value, isCopy: false, has: (each) => substitute(has, server, each), term };
    }
    case "opaque":
      if (value.start) unsupported("earlier messages that leave a loop");
      return value.code ? { ...value, code: termAt(value.code) } : value;
    case "null":
    case "undefined":
    case "dead":
      return value;
  }
  // What was there before the loop is the same in each turn. An element of an array is not: its
  // position may depend on the turn. Nor is an array inside such an element.
  const isOfElement =
    (value.kind === "object" && value.isElement) ||
    (value.kind === "array" && value.length.free.includes(loop.turn));
  if (isRef(value) && value.madeIn !== loop && !isOfElement) return value;
  if (value.kind !== "object")
    unsupported(`${describe(value)} that leaves a loop: use find or filter`);
  const fields = [...value.fields].map(([name, part]) => [name, at(part)] as const);
  const copy = { ...value, ...newObject(fields, value.of), madeIn: null };
  // The key decides `===`, and may depend on the turn like a field.
  const key = value.key && { key: value.key.map(termAt) };
  return { ...copy, ...key, isFrozen: true, isElement: true };
}
