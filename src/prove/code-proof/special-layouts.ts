/** The layouts that a type alone does not give, because the proof knows more about these values. */
import * as V from "../prover/values.ts";
import { elementsOf } from "./arrays.ts";
import { HOST_DATA } from "./commands.ts";
import { asLarge } from "./exact.ts";
import { isFrozen, newArray } from "./heap.ts";
import { callback, exactly, type Layout, list, optional } from "./layout.ts";
import { call, int, type Term } from "./logic.ts";
import { cases, merge, run, termOf, unknown, unsupported } from "./machine.ts";
import { NULL, opaque, UNDEFINED, type Value } from "./values.ts";

/** Just this value. */
export const literal = (value: Value): Layout => exactly(() => value);

/** The `addresses` of a configuration. The core may only pass them on. */
export const hostData = optional(literal(HOST_DATA));

/**
 * The reads that wait in one state of a server differ in round or index: see ReadsAreDistinct. A
 * read of another state may have the same round and index, and yet be another object. A step may
 * keep one object and replace another, so each pair of numbers has a generation of its own. An
 * execution without steps sees only one state, and one generation is much easier for z3.
 */
export function generationOf(serverName: string, numbers: readonly Term[]): Term {
  return call(`${serverName}.reads.generation`, "Int", run.hooks.takesSteps ? numbers : []);
}

/**
 * The layout of a read whose key decides `===`: see `generationOf`. A host waits for the very object,
 * and the spec sees only its numbers. So a copy does not fit.
 */
export function waiting(
  read: Layout,
  generation: (name: string, numbers: readonly Term[]) => Term,
): Layout {
  return {
    view(memory, value, path, guard) {
      if (value.kind === "object" && !value.key && !run.hooks.newReads?.includes(value)) {
        memory.misfit(guard, `${path} is a copy of a read: pass on the one in server.reads`);
      }
      return read.view(memory, value, path, guard);
    },
    make(memory, name, args) {
      const value = memory.make(read, name, args);
      if (value.kind !== "object") return value;
      const numbers = ["round", "index"].map((each) => termOf("Int", value.fields.get(each)));
      return { ...value, key: [generation(name, numbers), ...numbers] };
    },
  };
}

/** One set of voters, or two. In TLA+ it is `[count, first, last]`. */
export const voterSets: Layout = {
  make(memory, name) {
    const sets = ["first", "last"].map((each) => memory.make(list, `${name}.${each}`));
    const arrayOf = (some: Value[]) => ({ ...newArray(elementsOf(some)), isFrozen: true });
    return merge(
      memory.unknown(voterSets, `${name}.areTwo`, "Bool"),
      arrayOf(sets),
      arrayOf(sets.slice(0, 1)),
    );
  },
  view(memory, value, path, guard) {
    if (value.kind !== "array") return undefined;
    const count = value.length.literal;
    if (count !== 1 && count !== 2) return undefined;
    memory.reach(value, path, guard, { mayChange: false });
    const at = (index: number) =>
      memory.view(list, value.at(int(index)), `${path}.${index}`, guard);
    return V.record([
      ["count", value.length],
      ["first", at(0)],
      ["last", at(count - 1)],
    ]);
  },
};

/**
 * The entries are named by their index in the log. This must give the very unknown that `object`
 * makes for the log's `#snapshotIndex`. Another one would only make the proof harder for z3.
 */
export function snapshotIndexOf(name: string): Term {
  return call(name.replace(/\.entries\.entries$/, ".snapshotIndex"), "Int");
}

/** A function fits the type `() => void` whatever it returns. */
function anyResult(): Value {
  const nullish = merge(unknown("Bool"), NULL, UNDEFINED);
  return merge(unknown("Bool"), opaque("the result of a function that returns void"), nullish);
}

/** Whether nothing can be changed through a value. A function of the core could change anything. */
function isPlain(value: Value): boolean {
  return cases(value).every(([, each]) => {
    if (each.kind === "object") {
      return isFrozen(each) && !each.of && each.fields.values().every(isPlain);
    }
    if (each.kind === "array") return isFrozen(each) && each.isArbitrary === true;
    return ["term", "list", "opaque", "null", "undefined"].includes(each.kind);
  });
}

/** A function of the host gets nothing that may change, because the proof would not see a change. */
function ofPlainValues(result: () => Value): Parameters<typeof callback>[0] {
  return (_, args) =>
    args.every(isPlain)
      ? result()
      : unsupported(
          "an object given to a function of the host: give it numbers, booleans or names",
        );
}

/** The host's functions, by the type of their result. All of one type share a layout. */
export const CALLBACKS: Readonly<Record<string, Layout>> = {
  void: callback(ofPlainValues(anyResult), { allowsIdle: true }),
  boolean: callback(
    ofPlainValues(() => unknown("Bool")),
    { allowsIdle: true },
  ),
  number: callback(ofPlainValues(() => asLarge(unknown("Int")))),
};

/** The observer of a server. It may set the `id` of a message: see `seenIn` in builtins.ts. */
export const observer = callback(
  (_, args) => {
    const observe = run.hooks.observe ?? unsupported("a call of the observer outside of an action");
    observe(args);
    return anyResult();
  },
  { allowsIdle: true },
);

export const ENTRY_ARRAY = ["entries.ts", "EntryArray"] as const;

/** The host's container stands as an EntryArray. `Entries` says how it must agree with one. */
export const makeEntries = callback((program) => {
  const of = program.find(...ENTRY_ARRAY);
  return of.kind === "class" ? of.construct([]) : unsupported("this EntryArray");
});
