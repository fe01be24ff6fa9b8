/** SafeRaft and SafeClients, compiled. Only their actions change the state. */
import { build as buildClients } from "../../src/tla/engine/generated/safe-clients.ts";
import { build as buildSteps } from "../../src/tla/engine/generated/safe-steps.ts";
import * as R from "../../src/tla/engine/runtime.ts";
import type { Header } from "./read/header.ts";
import { need, reject } from "./verdict.ts";

export type Value = R.Value;
type Compiled = ReturnType<typeof buildSteps>;
type State = ReturnType<Compiled["blank"]>;
type Operator = (...operands: unknown[]) => unknown;

/** Sees each step, and each value that the kernel reads from the state, for a replay by TLC. */
export interface Observer {
  begin(size: number, dialect: Value, start: Value): void;
  step(action: string, server: number, args: readonly Value[], sent: Value | undefined): void;
  read(variable: string, server: number, index: number, value: Value): void;
}

/** The operator of the spec that takes a step. A change of the members may have any number of sets. */
export function nameOperator(action: string): string {
  return action === "ChangeConfiguration" ? "ChangeVoterSets" : action;
}

export const tuple = (values: readonly Value[]): Value => R.tuple(values);
export const setOf = (values: readonly Value[]): Value => R.setOf([...values]);

export function record(fields: Readonly<Record<string, Value>>): Value {
  return R.record(R.recordShape(Object.keys(fields)), Object.values(fields));
}

/** A function that reads one field of a record. */
export function fieldOf<Result = number>(name: string): (record: Value) => Result {
  const known = R.fieldName(name);
  return (record) => R.field(record, known) as Result;
}

/** The members of a set in ascending order, or the items of a sequence. */
export function itemsOf<Item = Value>(value: Value | undefined): readonly Item[] {
  return (value as R.FunctionValue).list() as readonly Item[];
}

export const lengthOf = (sequence: Value): number => (sequence as R.FunctionValue).domain.size;
export const termOf = fieldOf("term");

/** What DialectOf and StartOf give. Each user of the compiled code sets them before each call. */
export const constants: { dialect: Value; start: Value } = { dialect: false, start: false };

/** Executions of one size share the compiled code, so that V8 optimises it once. */
const compiled = new Map<string, Compiled>();

/** Larger clusters are rare, so their compiled code is not kept. */
const MAX_SHARED_SIZE = 16;

/** A module for the servers 1 to `size`. */
export function compile(module: "SafeSteps" | "SafeClients", size: number): Compiled {
  const key = `${module} ${size}`;
  const build = module === "SafeSteps" ? buildSteps : buildClients;
  const Server = setOf(Array.from({ length: size }, (_, position) => position + 1));
  // The actions read DialectOf and StartOf. They do not read Command, Dialect or Start.
  const values = { Server, Nil: 0, Command: R.EMPTY_SET, Dialect: false, Start: false };
  const supplied = { DialectOf: () => constants.dialect, StartOf: () => constants.start };
  const spec = compiled.get(key) ?? build(new Map(Object.entries(values)), supplied);
  if (size <= MAX_SHARED_SIZE) compiled.set(key, spec);
  return spec;
}

/** These sets of SafeClients grow without limit. So a step gets only the members that it needs. */
export const NO_MEMBERS = {
  stamps: R.EMPTY_SET,
  statuses: R.EMPTY_SET,
  reads: R.EMPTY_SET,
  carriers: R.EMPTY_SET,
  refused: R.EMPTY_SET,
  acknowledged: R.EMPTY_SET,
  served: R.EMPTY_SET,
};

export class Spec {
  /** The variables of SafeRaft. `messages` has only what the last step sent: see SafeSteps.tla. */
  state: State;
  /** The variables of SafeClients that later steps read. */
  #clients: State;
  readonly #constants: typeof constants;
  readonly #steps: Compiled;
  #clientSteps: Compiled | undefined;
  readonly #size: number;
  readonly #observer: Observer | undefined;

  /** Begins a behavior. The proof covers it only if the spec's assumptions hold. */
  constructor(header: Header, start: Value, observer?: Observer) {
    const dialect = dialectOf(header);
    this.#constants = { dialect, start };
    this.#size = header.size;
    this.#steps = compile("SafeSteps", header.size);
    this.#observer = observer;
    Object.assign(constants, this.#constants);
    const { IsDialect, IsStart, StepsInit } = this.#steps.operators as Record<string, Operator>;
    need(IsDialect?.(dialect) === true, "the quorums of the header do not intersect (IsDialect)");
    need(IsStart?.(dialect, start) === true, "no behavior of Raft leads to this start (IsStart)");
    const blank = this.#steps.blank();
    this.state = blank;
    StepsInit?.(blank, () => {
      this.state = this.#steps.copy(blank);
    });
    const each = (value: Value) => tuple(new Array(header.size).fill(value));
    this.#clients = { clock: each(each(0)), answeredUpTo: 0 };
    observer?.begin(header.size, dialect, start);
  }

  /** Takes a step of SafeRaft. Returns the message that it sends, if any. */
  take(action: string, server: number, ...args: Value[]): Value | undefined {
    this.state = this.#require(this.#steps, this.state, action, server, args);
    const sent = itemsOf(this.state.messages)[0];
    this.#observer?.step(action, server, args, sent);
    return sent;
  }

  /** Takes a step Claim… of SafeSteps: a stuttering step whose guard checks a logged value. */
  claim(action: string, server: number, ...args: Value[]): void {
    this.#require(this.#steps, this.state, action, server, args);
    this.#observer?.step(action, server, args, undefined);
  }

  /**
   * Takes a step of SafeClients. The sets of the returned state contain what the step added.
   *
   * @param members the sets before the step. They must contain every member that could disable it.
   */
  takeForClients(
    action: string,
    server: number,
    args: readonly Value[],
    members: State = {},
  ): State {
    this.#clientSteps ??= compile("SafeClients", this.#size);
    const spec = this.#clientSteps;
    const now = Object.assign(spec.copy(this.state), NO_MEMBERS, members, this.#clients);
    const after = this.#require(spec, now, action, server, args);
    this.#clients = { clock: after.clock, answeredUpTo: after.answeredUpTo };
    this.#observer?.step(action, server, args, undefined);
    return after;
  }

  /** The vector clock of a server. */
  clock(server: number): Value {
    const clock = itemsOf(this.#clients.clock)[server - 1] as Value;
    this.#observer?.read("clock", server, 0, clock);
    return clock;
  }

  /** How many entries are committed, whichever server knows it. */
  committed(): number {
    const length = lengthOf(this.state.committed as Value);
    this.#observer?.read("committed", 1, 0, length);
    return length;
  }

  /** The value of a variable at a server. */
  of<Result = number>(variable: string, server: number): Result {
    const value = (this.state[variable] as R.FunctionValue).values[server - 1] as Value;
    this.#observer?.read(variable, server, 0, value);
    return value as Result;
  }

  lastIndex(server: number): number {
    const length = this.#log(server).domain.size;
    this.#observer?.read("lastIndex", server, 0, length);
    return length;
  }

  entry(server: number, index: number): Value {
    const log = this.#log(server);
    if (!(index >= 1 && index <= log.domain.size)) reject(`the spec's log has no entry ${index}`);
    const entry = log.values[index - 1] as Value;
    this.#observer?.read("entry", server, index, entry);
    return entry;
  }

  termAt(server: number, index: number): number {
    return index === 0 ? 0 : termOf(this.entry(server, index));
  }

  #log(server: number): R.FunctionValue {
    return (this.state.log as R.FunctionValue).values[server - 1] as R.FunctionValue;
  }

  /** The state after an action. If it is not enabled, the rejection names the false guard. */
  #require(spec: Compiled, now: State, action: string, server: number, args: readonly Value[]) {
    const after = this.#evaluate(spec, now, action, server, args);
    if (after !== undefined) return after;
    const again = () => this.#evaluate(spec, now, action, server, args);
    const { failed } = R.failedConjuncts.during(again, { waivesGuards: false });
    const guard = spec.conjuncts[failed.at(-1)?.conjunct ?? -1];
    reject(
      `the spec does not enable ${action}: ${guard?.text?.match(/^\w+\(/) ? guard.name : guard?.text} is false`,
    );
  }

  #evaluate(spec: Compiled, now: State, action: string, server: number, args: readonly Value[]) {
    constants.dialect = this.#constants.dialect;
    constants.start = this.#constants.start;
    const next = spec.blank();
    let after: State | undefined;
    // A compiled action fills `next`, calls the callback if it is enabled, and then clears `next`.
    (spec.operators[nameOperator(action)] as Operator)(now, next, server, ...args, () => {
      after = spec.copy(next);
    });
    return after;
  }
}

/** The smallest election quorum that intersects every other one, and every commit quorum. */
export function countElectors(voters: number, commitQuorum: number): number {
  return 1 + Math.max(Math.floor(voters / 2), commitQuorum && voters - commitQuorum);
}

function dialectOf({ voters, witnesses, goesByApplied, commitQuorum }: Header): Value {
  const electionQuorum = commitQuorum && countElectors(new Set(voters).size, commitQuorum);
  const sets = { voters: setOf(voters), witnesses: setOf(witnesses) };
  return record({ ...sets, goesByApplied, electionQuorum, commitQuorum });
}
