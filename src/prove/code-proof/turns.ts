/**
 * Loops whose turns do not depend on each other. The body runs once, for any turn. Its changes of
 * what is outside of it are collected as effects, and are then applied for all turns at once.
 */
import { exact } from "./exact.ts";
import { inTurn, reading, writing } from "./heap.ts";
import {
  and,
  bool,
  conjunctsOf,
  FALSE,
  isWithin,
  ite,
  lt,
  max,
  minus,
  named,
  ONE,
  plus,
  type Range,
  serversWhere,
  sizeOf,
  substitute,
  type Term,
  variable,
  ZERO,
} from "./logic.ts";
import {
  attempt,
  demandConserved,
  here,
  invoke,
  merge,
  run,
  termOf,
  unsupported,
  unsupportedUnless,
} from "./machine.ts";
import type { Frame } from "./scope.ts";
import { selection } from "./searches.ts";
import {
  type ArrayRef,
  DEAD,
  type Effect,
  type Elements,
  type Loop,
  opaque,
  type TableRef,
  UNDEFINED,
  type Value,
} from "./values.ts";

/** Calls the callback of a method of arrays. */
export function callBack(callback: Value | undefined, element: Value, position?: Term): Value {
  const args = [
    element,
    position ?? opaque("the position in a callback"),
    opaque("the array in a callback"),
  ];
  return invoke(callback ?? UNDEFINED, args, UNDEFINED);
}

/**
 * Runs a body once, for any `turn` with `isInRange`. That stands for all turns only if no turn
 * reads what another changes, so such a loop is unsupported. All paths go on afterwards, and the
 * caller takes out those that the body has added to `returns`.
 */
export function allTurns(
  turn: Term,
  isInRange: Term,
  body: () => Value,
  returns: Frame["returns"] = [],
): { loop: Loop; result: Value } {
  if (run.loop !== null)
    unsupported(
      "a loop in a loop: write the outer one as for … of with an @invariant, or in a @step as some",
    );
  const { paths, ended } = run;
  const loop: Loop = {
    turn,
    before: paths,
    entry: and(paths, isInRange),
    effects: [],
    reads: new Set(),
  };
  run.loop = loop;
  run.paths = loop.entry;
  const result = attempt(body);
  demandConserved(loop.entry, [run.paths, ...returns.map(({ guard }) => guard)]);
  Object.assign(run, { loop: null, paths, ended });
  if (loop.effects.some(({ target }) => loop.reads.has(target))) {
    unsupported("a loop that reads what it changes: give it an @invariant");
  }
  return { loop, result };
}

/** The term that a callback gives for any `turn`. It must change nothing. */
export function pureTerm(turn: Term, isInRange: Term, body: () => Term): Term {
  const { loop, result } = allTurns(turn, isInRange, body);
  if (loop.effects.length > 0) unsupported("a callback that changes something");
  // No turn ends, and it must be proved that none begins.
  if (result === DEAD) unsupported("a callback that never returns");
  return result.kind === "term" ? result : unsupported("this callback");
}

/**
 * The condition of an effect, without the conjuncts of `before`. It equals the guard only on the
 * paths that reach the loop. So a change that uses it must go through `here`.
 */
function conditionOf({ before }: Loop, guard: Term): Term {
  const known = new Set(conjunctsOf(before).map(({ text }) => text));
  return and(...conjunctsOf(guard).filter(({ text }) => !known.has(text)));
}

/**
 * Changes a table at the keys that are hit. It does not look at `run.paths`, so `isHit` must
 * include them.
 */
export function update(
  table: TableRef,
  isHit: (key: Term) => Term,
  { isPresent, valueAt }: { isPresent: boolean; valueAt?: ((key: Term) => Term) | undefined },
): void {
  const { has, get } = writing(table);
  table.has = (key) => ite(isHit(key), bool(isPresent), has(key));
  if (valueAt && get) table.get = (key) => ite(isHit(key), valueAt(key), get(key));
}

/**
 * Runs a body for each server of a set. `over` is the table that has them. The order of the servers
 * is not known, so only effects that commute are applied: a count, a change at the turn's own key,
 * and a message.
 */
export function forEachServer(
  has: (server: Term) => Term,
  body: (server: Term) => Value,
  over?: TableRef,
): void {
  const server = variable("Node");
  const { loop } = allTurns(server, has(server), () => body(server));
  for (const effect of loop.effects) {
    const isHit = (key: Term) => substitute(effect.guard, server, key);
    const condition = conditionOf(loop, effect.guard);
    const hits = () => sizeOf(serversWhere((key) => substitute(condition, server, key)));
    if (effect.kind === "count") {
      const count = termOf("Int", effect.target.value);
      effect.target.value = here(exact(plus, count, hits()), count);
    } else if (effect.kind === "put") {
      const { target, key, isPresent, value } = effect;
      // Two turns could write the same key, and then their order would decide.
      if (key !== server) unsupported("a loop over servers that changes another server's key");
      // A key that is deleted and added again would get another turn.
      if (target === over && !isPresent) unsupported("a loop that deletes from its own table");
      update(target, isHit, {
        isPresent,
        valueAt: value && ((each) => substitute(value, server, each)),
      });
    } else if (effect.target.kind === "bag") {
      const { target, guard, value } = effect;
      target.added.push({ vars: [server], guard, value: inTurn(loop, value, server) });
      // How many messages there are decides nothing that is proved.
      target.length = here(plus(target.length, hits()), target.length);
    } else unsupported("a loop over servers that fills an array");
  }
}

/** The elements of one array after those of another. */
export function joined({ length, at }: Elements, { length: more, at: next }: Elements): Elements {
  if (length.literal === 0) return { length: more, at: next };
  return {
    length: named(plus(length, more)),
    at: (i) => merge(lt(i, length), at(i), next(minus(i, length))),
  };
}

/** Appends elements to an array. */
export function append(array: ArrayRef, more: Elements): void {
  const { length, at } = joined(writing(array), more);
  array.length = here(length, array.length);
  // This needs no `here`: the old elements stay, and the other paths keep the old length.
  array.at = at;
  array.isArbitrary = false;
}

/** Applies the effects of a loop over a range: it may push to each array once in a turn. */
export function applyPushes(loop: Loop, range: Range): void {
  const { i, low, high } = range;
  for (const effect of loop.effects) {
    if (effect.kind !== "push" || effect.target.kind !== "array") {
      unsupported("a loop over an array that does more than push to arrays");
    }
    const { target, guard, value } = effect;
    if (pushesTo(loop, target).length > 1) unsupported("a loop that pushes twice to one array");
    // A value that cannot leave the loop is reported as unsupported now.
    inTurn(loop, value, i);
    if (isInEachTurn(loop, effect)) {
      const length = max(ZERO, minus(high, low));
      const { paths } = run;
      // The conjuncts without the turn's variable decide between all turns and none.
      run.paths = named(and(paths, ...conjunctsOf(guard).filter(({ free }) => free.length === 0)));
      append(target, { length, at: (position) => inTurn(loop, value, plus(low, position)) });
      run.paths = paths;
    } else {
      const { count, position } = selection(range, conditionOf(loop, guard));
      append(target, { length: count, at: (k) => inTurn(loop, value, position(k)) });
    }
  }
}

function pushesTo(loop: Loop, array: ArrayRef): Effect[] {
  return loop.effects.filter(({ target }) => target === array);
}

/** Whether an effect is in all turns or in none. */
function isInEachTurn(loop: Loop, { guard }: Effect): boolean {
  return conjunctsOf(conditionOf({ ...loop, before: loop.entry }, guard)).every(
    ({ free }) => free.length === 0,
  );
}

/** The range of each loop over numbers, by its variable. `lengthOf` needs it. */
const ranges = new WeakMap<Term, Range>();

/** Runs a body for each number of a range. */
export function allNumbers(range: Range, body: () => Value, returns?: Frame["returns"]): Loop {
  ranges.set(range.i, range);
  return allTurns(range.i, isWithin(range), body, returns).loop;
}

/** The length of an array. A loop may read it after the push that each of its turns makes. */
export function lengthOf(array: ArrayRef): Term {
  const { loop } = run;
  const [push] = loop === null ? [] : pushesTo(loop, array);
  const range = loop === null ? undefined : ranges.get(loop.turn);
  if (!loop || !push || !range) return reading(array).length;
  const what = "a loop that reads the length of an array that only some turns fill";
  unsupportedUnless(isInEachTurn(loop, push) ? push.guard : FALSE, what);
  // Effects are applied only after the loop. So this adds one for each turn so far, with this one.
  return plus(array.length, minus(plus(range.i, ONE), range.low));
}
