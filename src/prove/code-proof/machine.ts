/**
 * The state of a symbolic execution. All paths run at once: `run.paths` says on which of them the
 * present statement is reached, and a write keeps the old value on the others. README.md has the
 * whole model.
 */
import type { ts } from "ts-morph";
import { NIL, NO_OP } from "../prover/values.ts";
import {
  and,
  call,
  FALSE,
  implies,
  ite,
  named,
  not,
  or,
  type Sort,
  type Term,
  TRUE,
} from "./logic.ts";
import type { Hooks, Mark, Obligation, Run } from "./run.ts";
import { DEAD, describe, describeSort, type List, NULL, type Value } from "./values.ts";

export type { Commands, Hooks, Mark, Members, Obligation, Run, Taken } from "./run.ts";

function newRun(hooks: Hooks): Run {
  return {
    paths: TRUE,
    place: "",
    given: [],
    obligations: [],
    notEnabled: FALSE,
    ended: FALSE,
    inTurns: FALSE,
    exits: 0,
    loop: null,
    unknowns: 0,
    serialOfStep: 0,
    taken: [],
    trail: [],
    called: new Set(),
    hooks,
  };
}

/** The one execution that is under way. It never waits, so no other one can come between. */
export const run = newRun({});

/** Begins a new execution. */
export function begin(hooks: Hooks = {}): void {
  Object.assign(run, newRun(hooks));
}

/** A mark for this point of the execution. */
export function markOf(kind: Mark["kind"], args: readonly Value[], more: Partial<Mark> = {}): Mark {
  return { kind, paths: run.paths, given: run.given.length, args, ...more };
}

/** The execution has met unsupported code. */
export class UnsupportedCode extends Error {}

/** Throws `UnsupportedCode`. */
export function unsupported(what: string): never {
  throw new UnsupportedCode(what);
}

/** Demands a proof that `goal` holds here. */
export function demand(name: string, goal: Term, listParts?: Obligation["listParts"]): void {
  addObligation(goal, { name, isRefusal: false, listParts });
}

/** This code is supported only where the condition holds. So that must be proved. */
export function unsupportedUnless(condition: Term, what: string): void {
  addObligation(condition, { name: what, isRefusal: true });
}

/**
 * Adds the claim that the goal holds on the present paths. A claim that is TRUE already needs no
 * proof.
 */
function addObligation(
  goal: Term,
  { name, isRefusal, listParts }: Pick<Obligation, "name" | "isRefusal" | "listParts">,
): void {
  const { place, given, paths } = run;
  const claim = goal === FALSE ? not(paths) : implies(paths, goal);
  if (claim === TRUE) return;
  const parts = listParts && {
    listParts: () => listParts().map((part) => ({ ...part, goal: implies(paths, part.goal) })),
  };
  run.obligations.push({ name, place, isRefusal, given, goal: claim, ...parts });
}

/** Demands a proof that the condition is false here. The execution goes on as if it were proved. */
export function never(condition: Term, what: string): void {
  demand(`never ${what}`, not(condition));
}

/** From now on, the obligations may use that these hold on the present paths. */
export function assume(...facts: readonly Term[]): void {
  run.given = [
    ...run.given,
    ...facts.map((fact) => implies(run.paths, fact)).filter((fact) => fact !== TRUE),
  ];
}

/**
 * Ends the present paths, which must be proved unreachable. So it does not count as an exit: a
 * later `run.paths` may include them again.
 */
export function fail(what: string): Value {
  never(TRUE, what);
  run.ended = named(or(run.ended, run.paths));
  run.paths = FALSE;
  return DEAD;
}

/** Takes the present paths out for good, and returns their condition. */
export function end(): Term {
  run.ended = named(or(run.ended, run.paths));
  return exit();
}

/**
 * Demands that each path of `entry` is among `ends`, or has ended. An obligation says nothing about
 * a path that the translation has dropped, so this is demanded wherever paths are given up. It uses
 * no hypothesis: a false one could hide the loss.
 */
export function demandConserved(
  entry: Term,
  ends: readonly Term[],
  name = "code in which it loses paths",
): void {
  const all = [...ends, run.ended];
  if (entry === FALSE || all.some(({ text }) => text === entry.text)) return;
  const goal = implies(entry, or(...all));
  run.obligations.push({ name, place: run.place, isRefusal: true, given: [], goal });
}

/**
 * Takes the present paths out, and returns their condition. To put them back, give it to `rejoin`
 * exactly once.
 */
export function exit(): Term {
  const { paths } = run;
  run.paths = FALSE;
  run.exits++;
  return paths;
}

/**
 * Puts the paths back that these exits have taken out since `before`. If no other path has left
 * since then, the condition is again that of `before`.
 */
export function rejoin(before: Pick<Run, "paths" | "exits">, guards: readonly Term[]): void {
  run.exits -= guards.length;
  const live = or(run.paths, ...guards);
  // FALSE must stay FALSE: then `attempt` skips the code that follows.
  run.paths = run.exits === before.exits && live !== FALSE ? before.paths : named(live);
}

/**
 * Runs `body`. If it meets something that is not understood, the whole of it must be proved
 * unreachable: its changes so far are incomplete. Returns DEAD if no path gets to its end.
 */
export function attempt(body: () => Value): Value {
  const entry = run.paths;
  if (entry === FALSE) return DEAD;
  try {
    const value = body();
    return run.paths === FALSE ? DEAD : value;
  } catch (error) {
    if (!(error instanceof UnsupportedCode)) throw error;
    if (run.paths === FALSE) {
      // Nothing was left out if all paths had ended. But some may only wait to be put back.
      demandConserved(entry, [], error.message);
      return DEAD;
    }
    run.paths = entry;
    unsupportedUnless(FALSE, error.message);
    run.ended = named(or(run.ended, entry));
    run.paths = FALSE;
    return DEAD;
  }
}

/** A new unknown. In a loop it is another one in each turn. */
export function unknown(sort: Sort): Term {
  const args = run.loop === null ? [] : [run.loop.turn];
  return { ...call(`any-${++run.unknowns}`, sort, args), isOpen: true };
}

/** The term that stands for null among the terms of this value's sort. */
export function nullLike(value: Value): Term | undefined {
  if (value.kind !== "term") return undefined;
  return value.sort === "Node" ? NIL : value.sort === "Cmd" ? NO_OP : undefined;
}

/**
 * `condition ? a : b`. Two terms of one sort become one term, and two lists one list. Any other
 * pair stays an `either`.
 */
export function merge(condition: Term, a: Value, b: Value): Value {
  if (a === DEAD) return b;
  if (b === DEAD || condition === TRUE || a === b) return a;
  if (condition === FALSE) return b;
  // Beside a server's name or a command, null is a term too: Nil or NoOp.
  const whenTrue = a === NULL ? (nullLike(b) ?? a) : a;
  const whenFalse = b === NULL ? (nullLike(a) ?? b) : b;
  if (whenTrue.kind === "term" && whenFalse.kind === "term" && whenTrue.sort === whenFalse.sort)
    return named(ite(condition, whenTrue, whenFalse));
  if (whenTrue.kind === "list" && whenFalse.kind === "list")
    return mergeLists(condition, whenTrue, whenFalse);
  return { kind: "either", condition, whenTrue: a, whenFalse: b };
}

/** `condition ? a : b` for two arrays of servers. */
function mergeLists(condition: Term, a: List, b: List): List {
  return {
    kind: "list",
    has: (server) => ite(condition, a.has(server), b.has(server)),
    term: a.term && b.term && ite(condition, a.term, b.term),
    mayRepeat: a.mayRepeat === true || b.mayRepeat === true,
  };
}

/** `a` on the present paths, and `b` on the others. */
export function here(a: Term, b: Term): Term {
  return named(ite(run.paths, a, b));
}

/** Runs both arms, each on its paths. */
export function branch(condition: Term, yes: () => Value, no: () => Value): Value {
  if (condition === TRUE || condition === FALSE) return condition === TRUE ? yes() : no();
  const namedCondition = named(condition);
  const { paths, exits, place } = run;
  const take = (side: Term, arm: () => Value) => {
    run.paths = named(and(paths, side));
    run.place = place;
    return { value: attempt(arm), paths: run.paths };
  };
  const [ifYes, ifNo] = [take(namedCondition, yes), take(not(namedCondition), no)];
  const live = or(ifYes.paths, ifNo.paths);
  // If no path has left, the condition from before is exact, and much shorter than `live`.
  run.paths = run.exits === exits && live !== FALSE ? paths : named(live);
  run.place = place;
  return merge(namedCondition, ifYes.value, ifNo.value);
}

/** Notes that the present paths take this side of a condition. A body has only the side true. */
export function noteTaken(node: ts.Node, side = true): void {
  if (run.paths !== FALSE) run.taken.push({ node, side, paths: run.paths });
}

/** `branch` for a condition of the source. It notes which sides the proof reaches. */
export function branchAt(node: ts.Node, condition: Term, yes: () => Value, no: () => Value): Value {
  const noting = (side: boolean, arm: () => Value) => () => {
    noteTaken(node, side);
    return arm();
  };
  return branch(condition, noting(true, yes), noting(false, no));
}

/** Runs `body` on each alternative of a value, on the paths on which it is that one. */
export function split(value: Value, body: (each: Value) => Value): Value {
  if (value === DEAD) return DEAD;
  if (value.kind !== "either") return body(value);
  return branch(
    value.condition,
    () => split(value.whenTrue, body),
    () => split(value.whenFalse, body),
  );
}

/** The alternatives of a value, each with its condition. */
export function cases(value: Value, guard: Term = TRUE): (readonly [Term, Value])[] {
  if (value === DEAD || guard === FALSE) return [];
  if (value.kind !== "either") return [[guard, value]];
  return [
    ...cases(value.whenTrue, and(guard, value.condition)),
    ...cases(value.whenFalse, and(guard, not(value.condition))),
  ];
}

/**
 * The value as one term of this sort. JavaScript's conversions are unsupported. `undefined` is an
 * argument that the call has left out.
 */
export function termOf(sort: Sort, value: Value | undefined): Term {
  const wanted = describeSort(sort);
  const term = split(value ?? unsupported(`a call without ${wanted}`), (each) =>
    each.kind === "term" && each.sort === sort
      ? each
      : unsupported(`${describe(each)} in place of ${wanted}`),
  );
  return term.kind === "term" ? term : unsupported(`nothing in place of ${wanted}`);
}

/** Calls a function. */
export function invoke(callee: Value, args: readonly Value[], self: Value): Value {
  return split(callee, (each) =>
    each.kind === "function" ? each.apply(args, self) : unsupported(`a call of ${describe(each)}`),
  );
}
