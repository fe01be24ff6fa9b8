/**
 * What values look like in memory. `make` gives any value of a layout. `view` turns a value into one
 * of TLA+ for Code.tla. It demands that the value has the layout again, and that no part that may
 * change is reached twice.
 *
 * Here a `path` names a field, such as `server.log`. The paths of the execution are in `guard`.
 */
import * as V from "../prover/values.ts";
import { mayBeKept, TOO_LARGE } from "./exact.ts";
import { doesNothing } from "./functions.ts";
import { allocate, isFrozen, newArray, newObject, newTable } from "./heap.ts";
import {
  and,
  bool,
  call,
  eq,
  FALSE,
  forall,
  le,
  lt,
  minus,
  not,
  ONE,
  plus,
  type Sort,
  simplifiedSum,
  type Term,
  TRUE,
  variable,
  ZERO,
} from "./logic.ts";
import { cases, merge, run } from "./machine.ts";
import type { Program } from "./program.ts";
import { notUnderstood } from "./source.ts";
import { listOf } from "./tables.ts";
import { describe, NULL, native, type Ref, UNDEFINED, type Value } from "./values.ts";

export interface Layout {
  /** The code may change a value of this layout in place. */
  readonly mayChange?: boolean | undefined;
  /** Its unknowns are functions of `args`, and their names begin with `name`. */
  make(memory: Memory, name: string, args: readonly Term[]): Value;
  /** Undefined: the value does not have this layout. */
  view(memory: Memory, value: Value, path: string, guard: Term): V.Value | undefined;
}

/** What `make` assumes, and what `view` demands. */
export class Memory {
  readonly program: Program;
  readonly assumed: Term[] = [];
  /** Conditions under which a value does not fit its layout. */
  readonly misfits: { readonly guard: Term; readonly what: string }[] = [];
  readonly #places = new Map<number, { path: string; guard: Term; mayChange: boolean }[]>();
  readonly #owners = new Map<string, { readonly layout: Layout; readonly arity: number }>();

  constructor(program: Program) {
    this.program = program;
  }

  /** Any value of a layout. The same name gives the same unknowns. */
  make(layout: Layout, name: string, args: readonly Term[] = []): Value {
    return layout.make(this, name, args);
  }

  /**
   * An unknown of a layout. z3 knows it only by its name, so a second layout with that name would
   * get the value and the facts of the first.
   *
   * @throws RefusedError if another layout has the name
   */
  unknown(layout: Layout, ...symbol: Parameters<typeof call>): Term {
    const [name, , { length: arity } = []] = symbol;
    const owner = this.#owners.get(name) ?? { layout, arity };
    if (owner.layout !== layout || owner.arity !== arity) {
      const advice = "give it one simple type in both forms, or two names";
      throw notUnderstood(`two types of ${name}: ${advice}`, run.place);
    }
    this.#owners.set(name, owner);
    return call(...symbol);
  }

  /**
   * A value as one of TLA+, where the guard holds. Each alternative that does not fit is noted in
   * `misfits`. If none fits, the result is any value of the layout: the misfits then fail the
   * proof, unless the place is unreachable.
   */
  view(layout: Layout, value: Value, path: string, guard: Term = TRUE): V.Value {
    let all: V.Value = V.NOTHING;
    for (const [condition, each] of cases(value)) {
      const where = and(guard, condition);
      const seen = where === FALSE ? V.NOTHING : layout.view(this, each, path, where);
      if (seen === undefined) this.misfit(where, `${path} is ${describe(each)} of another form`);
      else all = V.choice(condition, seen, all);
    }
    if (all !== V.NOTHING) return all;
    const spare = new Memory(this.program);
    return spare.view(layout, spare.make(layout, `no-${path}`), path);
  }

  /** Notes that a value does not fit where the guard holds. */
  misfit(guard: Term, what: string): void {
    if (guard !== FALSE) this.misfits.push({ guard, what });
  }

  /**
   * Notes where a reference is reached. One that may change must be reached by one path only,
   * because `make` gives each path an object of its own.
   */
  reach(ref: Ref, path: string, guard: Term, { mayChange }: { mayChange: boolean }): void {
    if (mayChange && isFrozen(ref)) this.misfit(guard, `${path} is shared`);
    if (ref.isStale) this.misfit(guard, `${path} was taken before an action`);
    const others = this.#places.get(ref.serial) ?? [];
    for (const other of others) {
      // The same path is only another alternative of one field. What never changes may be shared.
      if (other.path === path || !(mayChange || other.mayChange)) continue;
      this.misfit(and(guard, other.guard), `${path} is also ${other.path}`);
    }
    this.#places.set(ref.serial, [...others, { path, guard, mayChange }]);
  }
}

/** One term of this sort. `none` is the term for null, if null is allowed. */
function simple(sort: Sort, none?: Term): Layout {
  return {
    make(memory, name, args) {
      return memory.unknown(this, name, sort, args);
    },
    view(_, value) {
      if (value.kind === "term") return value.sort === sort ? value : undefined;
      return value === NULL ? none : undefined;
    },
  };
}

/** One term of the sort of `none`, and never `none` itself. */
function notNull(none: Term): Layout {
  const { sort } = none;
  return {
    make(memory, name, args) {
      const vars = args.map((each) => variable(each.sort));
      const isNeverNull = () => [forall(vars, not(eq(call(name, sort, vars), none)))];
      return memory.unknown(this, name, sort, args, isNeverNull);
    },
    view(memory, value, path, guard) {
      if (value.kind !== "term" || value.sort !== sort) return undefined;
      memory.misfit(and(guard, eq(value, none)), `${path} is null`);
      return value;
    },
  };
}

export const number: Layout = {
  ...simple("Int"),
  view(memory, value, path, guard) {
    if (value.kind !== "term" || value.sort !== "Int") return undefined;
    if (!mayBeKept(value, path)) memory.misfit(guard, `${path} is ${TOO_LARGE}`);
    return value;
  },
};
export const boolean = simple("Bool");
export const text = simple("Str");
export const serverOrNull = simple("Node", V.NIL);
export const commandOrNull = simple("Cmd", V.NO_OP);
export const server = notNull(V.NIL);
export const command = notNull(V.NO_OP);

/** Just this value. */
export function exactly(get: (program: Program) => Value): Layout {
  return {
    make: (memory) => get(memory.program),
    view(memory, value) {
      const wanted = get(memory.program);
      if (wanted.kind !== "term") return value === wanted ? TRUE : undefined;
      return value.kind === "term" && value.text === wanted.text ? value : undefined;
    },
  };
}

/**
 * A function of the host, which must change nothing. Of the core's own functions only `() => false`
 * fits, and only with `allowsIdle`: `result` must then cover false.
 */
export function callback(
  result: (program: Program, args: readonly Value[]) => Value,
  { allowsIdle = false } = {},
): Layout {
  const ofHost = new WeakSet<Value>();
  return {
    make({ program }) {
      const hostFunction = native((args) => result(program, args));
      ofHost.add(hostFunction);
      return hostFunction;
    },
    view(memory, value, path, guard) {
      if (value.kind !== "function") return undefined;
      // The next call takes it for a function without effects. One of the core might have some.
      if (!ofHost.has(value) && !(allowsIdle && doesNothing(value))) {
        memory.misfit(guard, `${path} is not the host's function: let only the host set it`);
      }
      return TRUE;
    },
  };
}

/** A value, or one of `nones`. In TLA+ it is `[isSet, value]`. */
export function maybe(layout: Layout, nones: readonly Value[] = [NULL]): Layout {
  return {
    mayChange: layout.mayChange,
    make(memory, name, args) {
      const flag = (part: string) => memory.unknown(this, `${name}.${part}`, "Bool", args);
      const none = nones.reduce((a, b) => merge(flag("isNull"), a, b));
      return merge(flag("isSet"), memory.make(layout, name, args), none);
    },
    view(memory, value, path, guard) {
      const isSet = !nones.includes(value);
      return V.record([
        ["isSet", bool(isSet)],
        // With the guard FALSE, a missing value is not a misfit, and `value` is any of the layout.
        ["value", memory.view(layout, value, path, isSet ? guard : FALSE)],
      ]);
    },
  };
}

/** A value or undefined. In an object its field may also be absent. */
export function optional(layout: Layout): Layout {
  return maybe(layout, [UNDEFINED]);
}

/** An array of different servers. In TLA+ it is a set. */
export const list: Layout = {
  make: (memory, name, args) => listOf(memory.unknown(list, name, "Servers", args)),
  view(memory, value, path, guard) {
    if (value.kind === "array") {
      memory.reach(value, path, guard, { mayChange: false });
      return value.length.literal === 0 ? V.setOfSort("Node", () => FALSE) : undefined;
    }
    if (value.kind !== "list" || value.mayRepeat) return undefined;
    return value.term ? V.servers(value.term) : V.setOfSort("Node", value.has);
  },
};

/** A Set of servers, or a Map from servers to numbers. */
function table({ isMap }: { isMap: boolean }): Layout {
  return {
    mayChange: true,
    make(memory, name) {
      const { has } = V.servers(memory.unknown(this, `${name}.keys`, "Servers"));
      return newTable(has, isMap ? (key) => memory.unknown(this, name, "Int", [key]) : undefined);
    },
    view(memory, value, path, guard) {
      if (value.kind !== "table" || isMap !== (value.get !== undefined)) return undefined;
      memory.reach(value, path, guard, { mayChange: true });
      const keys = V.setOfSort("Node", value.has);
      if (value.get === undefined) return keys;
      number.view(memory, value.get(variable("Node")), path, guard);
      return V.record([
        ["keys", keys],
        ["at", { kind: "function", domain: V.SERVER, at: value.get }],
      ]);
    },
  };
}

export const set = table({ isMap: false });

/** In TLA+ it is `[keys, at]`. */
export const map = table({ isMap: true });

export interface ArrayOptions {
  readonly mayChange?: boolean;
  /** The number before the first element. It only names the unknowns, in a way that suits z3. */
  readonly base?: (name: string) => Term;
}

/** An array whose elements never change. In TLA+ it is a sequence. */
export function array(of: Layout, { mayChange = false, base }: ArrayOptions = {}): Layout {
  return {
    mayChange,
    make(memory, name, args) {
      const length = memory.unknown(this, `${name}.length`, "Int", args);
      if (args.length === 0) memory.assumed.push(le(ZERO, length));
      const at = (i: Term): Value => {
        // The unknowns count from 1, as the spec's sequences do, so that z3 can match the two.
        const index = simplifiedSum(plus(plus(i, ONE), base?.(name) ?? ZERO));
        return asElement(memory.make(of, name, [...args, index]));
      };
      return { ...newArray({ length, at }), madeIn: null, isFrozen: !mayChange, isArbitrary: true };
    },
    view(memory, value, path, guard) {
      if (value.kind !== "array") return undefined;
      memory.reach(value, path, guard, { mayChange });
      const { length, at } = value;
      // One view of any element notes the misfits of all. So the views below use a memory of their own.
      const [any, inner] = [variable("Int"), `${path}.element`];
      memory.view(of, at(any), inner, and(guard, le(ZERO, any), lt(any, length)));
      return V.sequence(length, (i) =>
        new Memory(memory.program).view(of, at(simplifiedSum(minus(i, ONE))), inner),
      );
    },
  };
}

/**
 * Marks an object and its parts as an element of an array: each read gives a new object for the
 * same element.
 */
function asElement(value: Value): Value {
  if (value.kind === "either") {
    return { ...value, whenTrue: asElement(value.whenTrue), whenFalse: asElement(value.whenFalse) };
  }
  if (value.kind !== "object") return value;
  const fields = [...value.fields].map(([name, part]) => [name, asElement(part)] as const);
  return { ...value, fields: new Map(fields), madeIn: null, isElement: true };
}

export interface ObjectOptions {
  readonly mayChange?: boolean;
  /** The file and the name of its class. */
  readonly of?: readonly [file: string, name: string];
}

/** An object without other fields. In TLA+ it is a record, without the # of private names. */
export function object(
  fields: Readonly<Record<string, Layout>>,
  options: ObjectOptions = {},
): Layout {
  const { mayChange = false, of } = options;
  const plain = (key: string) => key.replace("#", "");
  const classIn = (program: Program) => {
    const found = of && program.find(...of);
    return found?.kind === "class" ? found : undefined;
  };
  return {
    mayChange,
    make(memory, name, args) {
      const parts = Object.entries(fields).map(
        ([key, layout]) => [key, memory.make(layout, `${name}.${plain(key)}`, args)] as const,
      );
      return { ...newObject(parts, classIn(memory.program)), isFrozen: !mayChange, isTyped: true };
    },
    view(memory, value, path, guard) {
      if (value.kind !== "object" || value.of !== classIn(memory.program)) return undefined;
      // `make` would not give a further field, so the proof of the next call would miss it.
      for (const key of value.fields.keys()) {
        if (!Object.hasOwn(fields, key)) {
          memory.misfit(guard, `${path} has the field ${key}: declare it in the type`);
        }
      }
      memory.reach(value, path, guard, { mayChange });
      return V.record(
        Object.entries(fields).map(([key, layout]) => {
          const part = value.fields.get(key) ?? UNDEFINED;
          return [plain(key), memory.view(layout, part, `${path}.${plain(key)}`, guard)];
        }),
      );
    },
  };
}

/**
 * The messages of the output. Those that an action adds are compared with the spec's. In TLA+ it is
 * only their number. An empty array fits too, as in a new output.
 */
export const outbox: Layout = {
  mayChange: true,
  make: (memory, name) => ({
    kind: "bag",
    ...allocate(),
    length: memory.unknown(outbox, `${name}.length`, "Int"),
    added: [],
  }),
  view(memory, value, path, guard) {
    if (value.kind !== "bag" && !(value.kind === "array" && value.length.literal === 0)) {
      return undefined;
    }
    memory.reach(value, path, guard, { mayChange: true });
    return value.length;
  },
};
