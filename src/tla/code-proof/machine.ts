/**
 * The state of a symbolic execution. All paths run at once: `run.pc` says on which of them the
 * present statement is reached, and a write keeps the old value on the others.
 */
import type { ts } from "ts-morph";
import type { State } from "../prover/states.ts";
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
import {
  DEAD,
  describe,
  describeSort,
  type List,
  type Loop,
  NULL,
  type Ref,
  type Value,
} from "./values.ts";

/** That `goal` follows from `given`. */
export interface Obligation {
  /** What it claims: a name of `Code.tla`, or words. */
  readonly name: string;
  /** The file and the line. */
  readonly place: string;
  /** It claims that code which the proof does not understand is never reached. */
  readonly isRefusal: boolean;
  readonly given: readonly Term[];
  readonly goal: Term;
}

/** The sets of servers in a configuration. */
export type Members = Readonly<Record<"voters" | "newVoters" | "learners", Term>>;

/** What the commands of configurations mean. `Code.tla` defines it. */
export interface Commands {
  hasMembers(command: Term): Term;
  membersIn(command: Term): Members;
  commandOf(members: Members): Term;
}

/** How a proof takes part in the execution. */
export interface Hooks {
  readonly commands?: Commands;
  /** Runs a function of the source. `inline` runs its body. */
  call?: (
    node: ts.FunctionLikeDeclaration,
    args: readonly Value[],
    self: Value,
    inline: () => Value,
  ) => Value;
  /** Is called before a change, and may refuse it. */
  write?: ((ref: Ref) => void) | undefined;
  /** Gets the arguments of each call of the server's observer. */
  observe?: (args: readonly Value[]) => void;
  /** The result of `some` is left open: it only decides when to act. */
  leavesSomeOpen?: boolean;
  /** `old` and `result` are copies in one proof and not in another, so their identity means nothing. */
  hidesIdentity?: boolean;
}

/** A point that an execution gets to. */
export interface Mark {
  /** A call of an action or a step function, a loop, the end of its turn, or an end of the function. */
  readonly kind: "call" | "loop" | "turn" | "returns" | "refuses";
  /** The name of the function that is called, or the place of the loop. */
  readonly name?: string;
  readonly pc: Term;
  /** How many facts have been assumed before it. */
  readonly given: number;
  /** The arguments of the call, or else the server, as they are there. */
  readonly args: readonly Value[];
  readonly result?: Value;
  /** The unknowns that stand for the server and for the spec's state afterwards. */
  readonly after?: { readonly server: Value; readonly state: State };
}

export interface Run {
  pc: Term;
  place: string;
  /** What has been assumed so far. An obligation may use only what was assumed before it. */
  given: readonly Term[];
  obligations: Obligation[];
  /** The paths that throw ActionNotEnabled. */
  notEnabled: Term;
  /** How many return, break and ActionNotEnabled have taken paths out of `pc`. */
  exits: number;
  /** The loop whose body is running for all its turns at once. */
  loop: Loop | null;
  /** How many unknowns have been made. */
  unknowns: number;
  /** Only tests read it. They compare it with real runs. */
  trail: Mark[];
  /** The functions of the source whose bodies have run. */
  called: Set<ts.Node>;
  hooks: Hooks;
}

function newRun(hooks: Hooks): Run {
  return {
    pc: TRUE,
    place: "",
    given: [],
    obligations: [],
    notEnabled: FALSE,
    exits: 0,
    loop: null,
    unknowns: 0,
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
  return { kind, pc: run.pc, given: run.given.length, args, ...more };
}

/** The execution has met something that it does not understand. */
export class Refusal extends Error {}

/** Throws a `Refusal`. */
export function refuse(what: string): never {
  throw new Refusal(what);
}

/** Demands a proof that `goal` holds here. */
export function demand(name: string, goal: Term, isRefusal = false): void {
  const { place, given, pc } = run;
  const claim = goal === FALSE ? not(pc) : implies(pc, goal);
  if (claim !== TRUE) run.obligations.push({ name, place, isRefusal, given, goal: claim });
}

/** Demands a proof that the condition is false here. The execution goes on as if it were proved. */
export function never(condition: Term, what: string): void {
  demand(`never ${what}`, not(condition));
}

/** From now on, the obligations may use that these hold on the present paths. */
export function assume(...facts: readonly Term[]): void {
  run.given = [...run.given, ...facts.map((f) => implies(run.pc, f)).filter((f) => f !== TRUE)];
}

/** Ends the present paths, which must be proved unreachable. */
export function fail(what: string): Value {
  never(TRUE, what);
  run.pc = FALSE;
  return DEAD;
}

/** Takes the present paths out, and returns their condition. */
export function exit(): Term {
  const { pc } = run;
  run.pc = FALSE;
  run.exits++;
  return pc;
}

/** Puts the paths back that these exits have taken out since `before`. */
export function rejoin(before: Pick<Run, "pc" | "exits">, guards: readonly Term[]): void {
  run.exits -= guards.length;
  const live = or(run.pc, ...guards);
  run.pc = run.exits === before.exits && live !== FALSE ? before.pc : named(live);
}

/** Runs `f`. If it meets something that is not understood, that must be proved unreachable. */
export function attempt(f: () => Value): Value {
  const entry = run.pc;
  if (entry === FALSE) return DEAD;
  try {
    const value = f();
    return run.pc === FALSE ? DEAD : value;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    // All paths had ended before, so nothing was left out.
    if (run.pc === FALSE) return DEAD;
    run.pc = entry;
    demand(error.message, FALSE, true);
    run.pc = FALSE;
    return DEAD;
  }
}

/** A new unknown. In a loop it is another one in each turn. */
export function unknown(sort: Sort): Term {
  const args = run.loop === null ? [] : [run.loop.x];
  return { ...call(`any-${++run.unknowns}`, sort, args), isOpen: true };
}

/** The term that stands for null among the terms of this value's sort. */
export function nullLike(value: Value): Term | undefined {
  if (value.kind !== "term") return undefined;
  return value.sort === "Node" ? NIL : value.sort === "Cmd" ? NO_OP : undefined;
}

/** `c ? a : b`. */
export function merge(c: Term, a: Value, b: Value): Value {
  if (a === DEAD) return b;
  if (b === DEAD || c === TRUE || a === b) return a;
  if (c === FALSE) return b;
  const x = a === NULL ? (nullLike(b) ?? a) : a;
  const y = b === NULL ? (nullLike(a) ?? b) : b;
  if (x.kind === "term" && y.kind === "term" && x.sort === y.sort) return named(ite(c, x, y));
  if (x.kind === "list" && y.kind === "list") return mergeLists(c, x, y);
  return { kind: "either", c, a, b };
}

function mergeLists(c: Term, a: List, b: List): List {
  return {
    kind: "list",
    has: (server) => ite(c, a.has(server), b.has(server)),
    term: a.term && b.term && ite(c, a.term, b.term),
    mayRepeat: a.mayRepeat === true || b.mayRepeat === true,
  };
}

/** `a` on the present paths, and `b` on the others. */
export function here(a: Term, b: Term): Term {
  return named(ite(run.pc, a, b));
}

/** Runs both arms, each on its paths. */
export function branch(condition: Term, yes: () => Value, no: () => Value): Value {
  if (condition === TRUE || condition === FALSE) return condition === TRUE ? yes() : no();
  const c = named(condition);
  const { pc, exits, place } = run;
  const take = (side: Term, arm: () => Value) => {
    run.pc = named(and(pc, side));
    run.place = place;
    return { value: attempt(arm), pc: run.pc };
  };
  const [a, b] = [take(c, yes), take(not(c), no)];
  const live = or(a.pc, b.pc);
  run.pc = run.exits === exits && live !== FALSE ? pc : named(live);
  run.place = place;
  return merge(c, a.value, b.value);
}

/** Runs `f` on each alternative of a value. */
export function split(value: Value, f: (each: Value) => Value): Value {
  if (value === DEAD) return DEAD;
  if (value.kind !== "either") return f(value);
  return branch(
    value.c,
    () => split(value.a, f),
    () => split(value.b, f),
  );
}

/** The alternatives of a value, each with its condition. */
export function cases(value: Value, guard: Term = TRUE): (readonly [Term, Value])[] {
  if (value === DEAD || guard === FALSE) return [];
  if (value.kind !== "either") return [[guard, value]];
  return [...cases(value.a, and(guard, value.c)), ...cases(value.b, and(guard, not(value.c)))];
}

/** The value as one term of this sort. JavaScript's conversions are refused. */
export function termOf(sort: Sort, value: Value | undefined): Term {
  const wanted = describeSort(sort);
  const term = split(value ?? refuse(`a call without ${wanted}`), (each) =>
    each.kind === "term" && each.sort === sort
      ? each
      : refuse(`${describe(each)} in place of ${wanted}`),
  );
  return term.kind === "term" ? term : refuse(`nothing in place of ${wanted}`);
}

/** Calls a function. */
export function invoke(f: Value, args: readonly Value[], self: Value): Value {
  return split(f, (each) =>
    each.kind === "function" ? each.apply(args, self) : refuse(`a call of ${describe(each)}`),
  );
}
