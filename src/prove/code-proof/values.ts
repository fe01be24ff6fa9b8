/**
 * The values of JavaScript in a symbolic execution. A number, a boolean, a string, a server or a
 * command is one term. In a server or a command, null is the spec's Nil or NoOp.
 *
 * NULL and UNDEFINED are values of the code that is proved. A plain `undefined` is never one: it
 * says that there is no such argument, field or result.
 */
import type { Term } from "./logic.ts";

export type Value =
  | Term
  | typeof NULL
  | typeof UNDEFINED
  | typeof DEAD
  | Either
  | Opaque
  | List
  | MapIterator
  | Pairs
  | MembersText
  | FunctionValue
  | ClassValue
  | ObjectRef
  | ArrayRef
  | TableRef
  | BagRef;

export const NULL = { kind: "null" } as const;
export const UNDEFINED = { kind: "undefined" } as const;

/** The value on paths that have ended. `merge` and `cases` leave it out. */
export const DEAD = { kind: "dead" } as const;

/** `condition ? whenTrue : whenFalse`, where the two cannot be made one term. */
export interface Either {
  readonly kind: "either";
  readonly condition: Term;
  readonly whenTrue: Value;
  readonly whenFalse: Value;
}

/** Neither null nor undefined. It may be passed on, and any other use of it is unsupported. */
export interface Opaque {
  readonly kind: "opaque";
  readonly what: string;
  /** It is an object, so it may also be a condition. */
  readonly isObject?: boolean;
  /** It is all messages of the output from this position on. */
  readonly start?: Term;
  /** It is the code of a character, or NaN. It equals a constant exactly if this term does. */
  readonly code?: Term;
}

/** An array of servers that never changes. Its order is not known. */
export interface List {
  readonly kind: "list";
  readonly has: (server: Term) => Term;
  /** Its servers as one term, if there is a simple one. */
  readonly term?: Term | undefined;
  /** Without this, no server is in it twice. */
  readonly mayRepeat?: boolean;
  /** The code has just made it, so it may be sorted. */
  readonly isCopy?: boolean;
}

/** `map.keys()`, `map.values()` or `map.entries()`. */
export interface MapIterator {
  readonly kind: "iterator";
  readonly table: TableRef;
  readonly of: "keys" | "values" | "entries";
  readonly madeIn: Loop | null;
  readonly serial: number;
  /** A loop has gone through it. A second loop over it is unsupported. */
  isUsed: boolean;
}

/** `servers.map((server) => [server, number])`, for a new Map. */
export interface Pairs {
  readonly kind: "pairs";
  readonly has: (server: Term) => Term;
  readonly get: (server: Term) => Term;
}

/** The JSON in the command of a configuration. */
export interface MembersText {
  readonly kind: "members";
  readonly command: Term;
}

export interface FunctionValue {
  readonly kind: "function";
  readonly apply: (args: readonly Value[], self: Value) => Value;
}

export interface ClassValue {
  readonly kind: "class";
  readonly name: string;
  readonly members: ReadonlyMap<string, { readonly f: FunctionValue; readonly isGetter: boolean }>;
  readonly construct: (args: readonly Value[]) => Value;
}

/** What has an identity, and may change. */
export interface Allocated {
  /** The `run.loop` in whose body it was made. Null if it was made outside of such a loop. */
  readonly madeIn: Loop | null;
  /** A later one has a larger serial. */
  readonly serial: number;
  /** A change of it is unsupported. Others may have the same one. */
  isFrozen?: boolean;
  /** It was a part of the server before an action, so nothing is known of it any more. */
  isStale?: boolean;
}

export interface ObjectRef extends Allocated {
  readonly kind: "object";
  fields: Map<string, Value>;
  readonly of?: ClassValue | undefined;
  /** It has more fields than are known. */
  readonly isPartial?: boolean;
  /**
   * It has the fields of a type, or is a copy of such an object. A read of any other is
   * unsupported.
   */
  readonly isTyped?: boolean;
  /** It stands for an element of an array, and each look at that element gives a new one. */
  readonly isElement?: boolean;
  /** It is an entry that the container of a log has got. The host's container may keep a copy. */
  isStored?: boolean;
  /** Two objects with keys are the same object exactly if their keys are equal. */
  readonly key?: readonly Term[];
}

/**
 * A length and the elements below it. There are no holes. A change replaces `at` with a new
 * function, so code that has taken the old one keeps the old elements.
 */
export interface Elements {
  length: Term;
  at: (position: Term) => Value;
}

export interface ArrayRef extends Allocated, Elements {
  readonly kind: "array";
  /** Its elements are unknowns, also beyond its length. */
  isArbitrary?: boolean;
}

/**
 * A Set of servers. With `get` it is a Map from servers to numbers, and `get` means something only
 * where `has` holds. A change replaces these functions, as in `Elements`.
 */
export interface TableRef extends Allocated {
  readonly kind: "table";
  has: (server: Term) => Term;
  get?: ((server: Term) => Term) | undefined;
}

/** The messages of the output: an array that is only pushed to. Only what is added is known. */
export interface BagRef extends Allocated {
  readonly kind: "bag";
  length: Term;
  /**
   * Each stands for one message for each value of `vars` at which `guard` holds. `vars` has the
   * server of a loop, or nothing.
   */
  readonly added: {
    readonly vars: readonly Term[];
    readonly guard: Term;
    readonly value: Value;
  }[];
}

/** A local variable or a constant. */
export interface Cell extends Allocated {
  readonly kind: "variable";
  value: Value;
}

export type Ref = ObjectRef | ArrayRef | TableRef | BagRef | Cell;

/** A loop whose body runs once, for any value of the variable `turn`. */
export interface Loop {
  readonly turn: Term;
  /** The paths on which the loop is reached. */
  readonly before: Term;
  /** The paths on which a turn begins. */
  readonly entry: Term;
  /** How the body changes what was there before the loop, in order. */
  readonly effects: Effect[];
  /**
   * What the body reads from before the loop. `allTurns` rejects a loop that also changes one of
   * these.
   */
  readonly reads: Set<Ref>;
}

/** A change, with the paths and turns in which the body makes it. */
export type Effect = { readonly guard: Term } & Change;

/**
 * `count` adds 1 to a variable. `put` sets a key, or deletes it if `isPresent` is false. Only a
 * Map's `set` has a `value`.
 */
export type Change =
  | { readonly kind: "count"; readonly target: Cell }
  | { readonly kind: "push"; readonly target: ArrayRef | BagRef; readonly value: Value }
  | {
      readonly kind: "put";
      readonly target: TableRef;
      readonly key: Term;
      readonly isPresent: boolean;
      readonly value: Term | undefined;
    };

/** A function that is not in the source. */
export function native(apply: FunctionValue["apply"]): FunctionValue {
  return { kind: "function", apply };
}

/** A value of which nothing is known. */
export function opaque(what: string): Opaque {
  return { kind: "opaque", what };
}

/** A value as a message about unsupported code names it. */
export function describe(value: Value): string {
  if (value.kind === "opaque") return value.what;
  if (value.kind === "term") return SORT_WORDS[value.sort] ?? value.sort;
  return KIND_WORDS[value.kind] ?? `${/^[aeio]/.test(value.kind) ? "an" : "a"} ${value.kind}`;
}

const SORT_WORDS: Readonly<Record<string, string>> = {
  Int: "a number",
  Bool: "a boolean",
  Str: "a string",
  Node: "a server's name",
  Cmd: "a command",
  Quotient: "a quotient without Math.floor",
};

const KIND_WORDS: Readonly<Record<string, string>> = {
  null: "null",
  undefined: "undefined",
  list: "an array of servers",
  table: "a Map or a Set",
  bag: "the messages of the output",
};

/** A sort as a message about unsupported code names it. */
export function describeSort(sort: string): string {
  return SORT_WORDS[sort] ?? sort;
}
