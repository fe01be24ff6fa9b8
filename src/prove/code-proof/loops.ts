/** Loops without an invariant: their turns must not depend on each other. */
import { ts } from "ts-morph";
import { positionsOf } from "./arrays.ts";
import { listUpdates, readUpdate } from "./counters.ts";
import { noteRange } from "./exact.ts";
import { bind, nameOf, reserve } from "./functions.ts";
import { allocate, current, inTurn, reading } from "./heap.ts";
import {
  and,
  type Direction,
  int,
  isWithin,
  named,
  not,
  ONE,
  or,
  plus,
  type Range,
  substitute,
  type Term,
  TRUE,
  variable,
  ZERO,
} from "./logic.ts";
import { noteTaken, rejoin, run, split, termOf, unsupported } from "./machine.ts";
import type { Frame, Scope, Turn } from "./scope.ts";
import { search } from "./searches.ts";
import { isLoop } from "./source.ts";
import { itemOf } from "./tables.ts";
import { allNumbers, allTurns, applyPushes, forEachServer } from "./turns.ts";
import { type ArrayRef, describe, type MapIterator, UNDEFINED, type Value } from "./values.ts";

/** The variable of `for (const … of …)`. */
function variableOf({ awaitModifier, initializer }: ts.ForOfStatement): ts.VariableDeclaration {
  const declaresVariable = !awaitModifier && ts.isVariableDeclarationList(initializer);
  return (
    (declaresVariable ? initializer.declarations[0] : undefined) ?? unsupported("this for loop")
  );
}

/** What `for (const … of …)` goes through. */
export function collectionOf(node: ts.ForOfStatement, outer: Scope): Value {
  const scope = outer.inner();
  reserve([variableOf(node)], scope);
  return scope.evaluate(node.expression);
}

/** One turn of a loop. Returns the paths that have left it by `break`. */
export function oneTurn(node: ts.IterationStatement, outer: Scope, element?: Value): Term[] {
  const { paths, exits } = run;
  const turn: Turn = { continues: [], breaks: [] };
  const scope = outer.within(outer.frame, turn);
  if (element && ts.isForOfStatement(node)) {
    reserve([variableOf(node)], scope);
    bind(variableOf(node), element, scope, { isConstant: true });
  }
  noteTaken(node);
  scope.execute(node.statement);
  rejoin({ paths, exits }, turn.continues);
  return turn.breaks;
}

/**
 * One turn of a loop without an `@invariant`. A `break` would make later turns depend on this one,
 * so it is unsupported.
 */
function withoutBreak(node: ts.IterationStatement, scope: Scope, element?: Value): Value {
  if (oneTurn(node, scope, element).length === 0) return UNDEFINED;
  return unsupported(
    "a break from a loop without an @invariant: use find, or return from a function",
  );
}

/**
 * Marks an iterator as used. It must be newer than the serial `since`: an older one may be partly
 * used up.
 */
export function use(iterator: MapIterator, since: number): MapIterator {
  if (iterator.isUsed || iterator.serial <= since) unsupported("an iterator that is not new");
  iterator.isUsed = true;
  return iterator;
}

/** `for (const element of collection)`. */
export function forOf(node: ts.ForOfStatement, scope: Scope): void {
  // An iterator must be newer than this: see `use`.
  const { serial } = allocate();
  split(collectionOf(node, scope), (each) => {
    const body = (element: Value) => withoutBreak(node, scope, element);
    // An array of unknown length is read again in the turn. So a body that changes it is
    // unsupported.
    if (each.kind === "array" && each.length.literal !== undefined) turnByTurn(node, scope, each);
    else if (each.kind === "array")
      overRange(node, scope, positionsOf(reading(each)), "up", (i) => reading(each).at(i));
    // `forEachServer` gives each server one turn, which would be wrong for a list with repeats. It
    // gets a table as its last argument to reject a turn that deletes from that table.
    else if (each.kind === "list" && !each.mayRepeat) forEachServer(each.has, body);
    else if (each.kind === "table" && !each.get) forEachServer(current(each).has, body, each);
    else if (each.kind === "iterator" || each.kind === "table") {
      const items =
        each.kind === "table" ? ({ table: each, of: "entries" } as const) : use(each, serial);
      forEachServer(current(items.table).has, (key) => body(itemOf(items, key)), items.table);
    } else unsupported(`a loop over ${describe(each)}`);
    return UNDEFINED;
  });
}

/** Unrolls a loop over an array whose length is known. */
function turnByTurn(node: ts.ForOfStatement, scope: Scope, array: ArrayRef): void {
  const { length, at } = reading(array);
  for (let index = 0; index < Number(length.literal); index++) {
    withoutBreak(node, scope, at(int(index)));
    // A step may have changed an array of the server unseen.
    if (array.at === at && array.length === length && !array.isStale) continue;
    unsupported("a loop that changes its array");
  }
}

/** By the comparison and the step of a head: what to add to the bound, for the end of a `Range`. */
const HEADS: Readonly<Record<string, Term>> = {
  "< up": ZERO,
  "<= up": ONE,
  "> down": ONE,
  ">= down": ZERO,
};

/** The parts of `for (let i = first; i < bound; i++)`. Undefined for any other head. */
function readHead(node: ts.ForStatement) {
  const { initializer: list, condition } = node;
  // With `const`, the real loop would throw at its first `++` or `--`.
  if (!list || !ts.isVariableDeclarationList(list) || !(list.flags & ts.NodeFlags.Let)) return;
  const [counter, other] = list.declarations;
  if (!counter?.initializer || other || !condition || !ts.isBinaryExpression(condition)) return;

  const name = nameOf(counter.name);
  const step = node.incrementor && readUpdate(node.incrementor);
  if (step?.name !== name || step.direction === null || condition.left.getText() !== name) return;
  const { direction } = step;
  const shift = HEADS[`${condition.operatorToken.getText()} ${direction}`];
  const [start, limit] = [counter.initializer, condition.right];
  return shift && { counter, name, direction, shift, start, limit };
}

/** Whether a `break` below this node would end the loop around it. */
function hasBreak(node: ts.Node): boolean {
  if (isLoop(node) || ts.isSwitchStatement(node)) return false;
  return ts.isBreakStatement(node) || node.forEachChild(hasBreak) === true;
}

/** Whether a loop goes through a range, and no turn passes anything to the next but the counter. */
export function hasOwnTurns(node: ts.ForStatement): boolean {
  const head = readHead(node);
  if (head === undefined || hasBreak(node.statement)) return false;
  return listUpdates(node).every(({ name }) => name === head.name);
}

/** `for (let i = low; i < high; i++)`, or `for (let i = last; i >= low; i--)`. */
export function counting(node: ts.ForStatement, outer: Scope): void {
  const advice = "this loop: count by one, or give it an @invariant";
  const { counter, name, direction, shift, start, limit } = readHead(node) ?? unsupported(advice);

  const scope = outer.inner();
  reserve([counter], scope);
  const first = termOf("Int", scope.evaluate(start));
  // The bound is read in each turn, so it must change nothing, and no turn may change it.
  const any = variable("Int");
  const { loop, result } = allTurns(any, TRUE, () => scope.evaluate(limit));
  const bound = termOf("Int", result);
  // A bound with a free variable has an unknown that may be another one in each turn.
  if (loop.effects.length > 0 || bound.free.length > 0) unsupported(advice);
  const i = variable("Int");
  // A range leaves out `high`, and has `low` as its smaller end in both directions.
  const range: Range =
    direction === "down"
      ? { i, low: plus(bound, shift), high: plus(first, ONE) }
      : { i, low: first, high: plus(bound, shift) };
  noteRange(i, range.low, range.high);
  // As a constant, the counter cannot be changed by the body.
  scope.declareConstant(name, i);
  overRange(node, scope, range, direction, () => {
    // What the bound reads counts as read by the body. So a body that changes it is unsupported.
    for (const ref of loop.reads) reading(ref);
    return UNDEFINED;
  });
}

/**
 * A loop over a range either pushes to arrays, or it changes nothing and may return. If it returns,
 * a search finds the first turn that does.
 */
function overRange(
  node: ts.IterationStatement,
  outer: Scope,
  range: Range,
  direction: Direction,
  elementAt: (i: Term) => Value,
): void {
  if (range.high.literal === 0 && range.low.literal === 0) return;
  const frame: Frame = { returns: [], loop: "any" };
  const scope = outer.within(frame, undefined);
  const { returns } = frame;
  const loop = allNumbers(range, () => withoutBreak(node, scope, elementAt(range.i)), returns);
  if (loop.effects.length > 0) {
    // `applyPushes` appends for all turns, upwards. A `return` would skip the later ones.
    if (returns.length > 0 || direction === "down") unsupported("this loop: give it an @invariant");
    applyPushes(loop, range);
  }
  if (returns.length === 0) return;
  const found = search(range, or(...returns.map(({ guard }) => guard)), direction);
  const taken = returns.map(({ guard, value }) => ({
    guard: named(and(isWithin({ ...range, i: found }), substitute(guard, range.i, found))),
    value: inTurn(loop, value, found),
  }));
  // The function gets one entry for each `exit` of the body, because `rejoin` counts them.
  (outer.frame ?? unsupported("this return")).returns.push(...taken);
  run.paths = named(and(run.paths, ...taken.map(({ guard }) => not(guard))));
}
