/** The methods of Sets of servers, of Maps from servers to numbers, and of arrays of servers. */
import { NIL, servers } from "../prover/values.ts";
import { elementsOf, type Methods } from "./arrays.ts";
import { isTruthy } from "./equality.ts";
import { allocate, changingOnly, current, effect, isOuter, newArray, reading } from "./heap.ts";
import {
  and,
  eq,
  FALSE,
  forall,
  implies,
  named,
  not,
  ONE,
  serversWhere,
  sizeOf,
  substitute,
  type Term,
  variable,
  ZERO,
} from "./logic.ts";
import {
  assume,
  branch,
  invoke,
  merge,
  never,
  run,
  split,
  termOf,
  unknown,
  unsupported,
} from "./machine.ts";
import { callBack, forEachServer, pureTerm, update } from "./turns.ts";
import {
  describe,
  type List,
  type MapIterator,
  opaque,
  type TableRef,
  UNDEFINED,
  type Value,
} from "./values.ts";

const keyOf = (value: Value | undefined) => termOf("Node", value);

/** Call this before a table is read at one key. A loop may read its own key before it changes it. */
export function readingAt(table: TableRef, key: Term): TableRef {
  const { loop } = run;
  // No other turn may change this turn's key. But a change by this turn is applied only after the
  // loop, so a read after it would get the old value.
  const isOwn = loop?.turn === key && loop.effects.every(({ target }) => target !== table);
  return isOwn ? current(table) : reading(table);
}

/** Adds or deletes a key on the present paths. In a loop that is noted, and is applied after it. */
function put(
  table: TableRef,
  key: Term,
  { isPresent, value }: { isPresent: boolean; value?: Term },
): Value {
  never(eq(key, NIL), "uses null as a key");
  const { paths } = run;
  if (isOuter(table)) effect({ kind: "put", target: table, key, isPresent, value });
  else
    update(table, (each) => and(paths, eq(each, key)), {
      isPresent,
      valueAt: value && (() => value),
    });
  return opaque("the result of a change of a Map or a Set");
}

const TABLE: Methods<TableRef> = {
  has: [1, (table, key) => readingAt(table, keyOf(key)).has(keyOf(key))],
  delete: [1, (table, key) => put(table, keyOf(key), { isPresent: false })],
  clear: [
    0,
    (table) => {
      const { paths } = run;
      update(table, () => paths, { isPresent: false });
      return UNDEFINED;
    },
  ],
};

export const SET: Methods<TableRef> = {
  ...TABLE,
  add: [1, (set, key) => put(set, keyOf(key), { isPresent: true })],
};

function iterator(table: TableRef, of: MapIterator["of"]): MapIterator {
  return { kind: "iterator", ...allocate(), table, of, isUsed: false };
}

/** What an iterator gives for a key of its Map. */
export function itemOf({ table, of }: Pick<MapIterator, "table" | "of">, key: Term): Value {
  if (of === "keys") return key;
  const value = readingAt(table, key).get?.(key) ?? unsupported("the values of a Set");
  return of === "values" ? value : newArray(elementsOf([key, value]));
}

export const MAP: Methods<TableRef> = {
  ...TABLE,
  get: [
    1,
    (map, value) => {
      const key = keyOf(value);
      const { has, get } = readingAt(map, key);
      return merge(has(key), get?.(key) ?? unsupported("get of a Set"), UNDEFINED);
    },
  ],
  set: [
    2,
    (map, key, value) => put(map, keyOf(key), { isPresent: true, value: termOf("Int", value) }),
  ],
  keys: [0, (map) => iterator(map, "keys")],
  values: [0, (map) => iterator(map, "values")],
  entries: [0, (map) => iterator(map, "entries")],
};

/** The array of the servers in a term of the sort Servers. */
export function listOf(term: Term): List {
  return { kind: "list", has: servers(term).has, term };
}

/** A value as an array of servers, if it is one. An empty array is one too. */
export function asList(value: Value): List | undefined {
  if (value.kind === "list") return value;
  const isEmpty = value.kind === "array" && reading(value).length.literal === 0;
  return isEmpty ? { kind: "list", has: () => FALSE } : undefined;
}

/** The servers of an array without repetitions, as one term. */
export function serversOf(value: Value): Term {
  const terms = split(value, (each) => {
    const list = asList(each) ?? unsupported(`${describe(each)} in place of an array of servers`);
    if (list.mayRepeat) unsupported("an array that may have a server twice");
    return list.term ?? serversWhere(list.has);
  });
  return termOf("Servers", terms);
}

/** `list.length`. */
export function lengthOfList(list: List): Term {
  return sizeOf(serversOf(list));
}

/** `list[0]`: any of its servers, or undefined if it has none. */
export function firstOf(list: List): Value {
  if (run.loop !== null) unsupported("an element of an array of servers in a loop");
  const [first, any] = [unknown("Node"), variable("Node")];
  assume(forall([any], implies(list.has(any), list.has(first))));
  return merge(list.has(first), first, UNDEFINED);
}

/** Whether a server of the list passes the test. */
function passing(list: List, callback: Value | undefined): (server: Term) => Term {
  const anyServer = variable("Node");
  const holds = pureTerm(anyServer, list.has(anyServer), () =>
    isTruthy(callBack(callback, anyServer)),
  );
  return (server) => substitute(holds, anyServer, server);
}

/** `list.filter(callback)`. */
function filtered(list: List, callback: Value | undefined): List {
  const passes = passing(list, callback);
  const has = (server: Term) => and(list.has(server), passes(server));
  return { kind: "list", has, mayRepeat: list.mayRepeat === true, isCopy: true };
}

function forAll(list: List, holds: (server: Term) => Term): Term {
  const anyServer = variable("Node");
  return named(forall([anyServer], implies(list.has(anyServer), holds(anyServer))));
}

/** The order is not known, so a sort changes nothing. Its comparison must only not throw. */
function sort(list: List, compare: Value = UNDEFINED): Value {
  if (!list.isCopy || run.loop !== null) unsupported("a sort of anything but a copy");
  const pair = [unknown("Node"), unknown("Node")];
  changingOnly([], "a callback that changes something", () =>
    branch(
      and(...pair.map(list.has)),
      () => termOf("Int", invoke(compare, pair, UNDEFINED)),
      () => UNDEFINED,
    ),
  );
  return list;
}

export const LIST: Methods<List> = {
  includes: [1, (list, key) => list.has(keyOf(key))],
  join: [1, () => opaque("a text")],
  slice: [0, (list) => ({ ...list, isCopy: true })],
  sort: [1, sort],
  every: [1, (list, callback) => forAll(list, passing(list, callback))],
  some: [
    1,
    (list, callback) => {
      const passes = passing(list, callback);
      return not(forAll(list, (server) => not(passes(server))));
    },
  ],
  filter: [1, filtered],
  forEach: [
    1,
    (list, callback) => {
      if (list.mayRepeat) unsupported("a loop over an array that may have a server twice");
      forEachServer(list.has, (server) => callBack(callback, server));
      return UNDEFINED;
    },
  ],
  find: [1, (list, callback) => firstOf(filtered(list, callback))],
  map: [
    1,
    (list, callback) => {
      const anyServer = variable("Node");
      const value = pureTerm(anyServer, list.has(anyServer), () => {
        const pair = callBack(callback, anyServer);
        if (pair.kind !== "array" || pair.length.literal !== 2 || pair.at(ZERO) !== anyServer) {
          unsupported("a map of servers to anything but [server, number]");
        }
        return termOf("Int", pair.at(ONE));
      });
      return {
        kind: "pairs",
        has: list.has,
        get: (server) => substitute(value, anyServer, server),
      };
    },
  ],
};
