/** SafeRaft, compiled. Only its actions change the state, and only they make messages. */

import { replaced, tuple } from "../../../src/tla/engine/runtime.ts";
import type { CompiledSpec, State } from "../../../src/tla/engine/spec.ts";
import type { FunctionValue, SetValue, Value } from "../../../src/tla/engine/values.ts";
import type { Move } from "../../kernel/certificate.ts";
import { compile, constants, nameOperator } from "../../kernel/spec.ts";
import type { Allowed } from "./allowed.ts";
import { compressStart } from "./compressed-start.ts";
import type { SpecStep } from "./faults.ts";
import { Message, NOBODY, ServerView, termOf, voteOf } from "./state.ts";

/** A step, for TLC or for a certificate. */
export interface RecordedStep extends SpecStep {
  readonly sent: Message | null;
  /** Steps are in the order of these numbers. */
  readonly time: number;
  /** Of the answer to a read: the statuses that it rests on, each as its server and its time. */
  readonly evidence?: readonly (readonly [number, number])[] | undefined;
}

/** A call that has passed, and what its values stand for in the spec. */
export interface RecordedCall {
  readonly file: string;
  readonly line: number;
  /** For each sent message except rejections and pre-votes. Null if the spec has none for it. */
  readonly sent: (Message | null)[];
  readonly commits: Message[];
  applied: readonly number[];
  /** By index, the commands of its new entries, where the survey has learned them. As JSON. */
  learned?: [index: number, command: string][];
  /** If the call is made up: the move that begins it. */
  assumption?: Move;
}

/** Where a call begins, receives its message or ends, among the steps. */
export interface CallMark {
  readonly mark: "begin" | "receive" | "end";
  readonly message?: Message;
  readonly call: RecordedCall;
  readonly time: number;
}

/**
 * A state of the spec that was reached earlier, and its time as a number of steps. A message that
 * is logged late is sent at such a moment: see `SafeSpec.sendAt`.
 */
export interface Moment {
  readonly state: State;
  readonly time: number;
}

/** The definitions of a compiled module. */
export type OperatorsByName = Readonly<Record<string, (...operands: unknown[]) => unknown>>;

/** The variables with a value for each server. */
const PER_SERVER_VARIABLES = [
  "currentTerm",
  "votedFor",
  "role",
  "log",
  "promised",
  "agreed",
  "commitIndex",
  "lastApplied",
  "campaigned",
  "votesGranted",
  "matchIndex",
  "shown",
  "lastLed",
];

const HISTORY = ["elections", "committed", "exits"];

/** The actions that read or lower a promise. */
const TRUNCATING_ACTIONS = new Set(["Drop", "Release", "ReleaseBySnapshot", "InstallSnapshot"]);

/** An acknowledgement may be logged up to this many conflicts or truncations after its term. */
const MAX_TRUNCATIONS = 64;

/** The spec of one execution. */
export class SafeSpec {
  state: State = {};
  readonly dialect: Value;
  readonly allowed: Allowed;
  /** `begin` sets it. */
  start: Value = false;
  /** The steps taken, if TLC or the kernel is to take them too. */
  readonly steps: (RecordedStep | CallMark)[] | null;
  /** The call whose steps are taken now. Null if steps are not recorded. */
  call: RecordedCall | null = null;
  /** `begin` sets it, before any step. */
  #spec!: CompiledSpec;
  #time = 0;
  /** By server, its last steps that read or lowered its promise, each with the moment before it. */
  readonly #truncations = new Map<number, (Moment & { readonly step: SpecStep })[]>();
  #next: State = {};
  #result: State | null = null;
  /** A compiled action calls this if it is enabled. The next action overwrites `#next`. */
  readonly #keep = (): void => {
    this.#result = this.#spec.copy(this.#next);
  };

  constructor(dialect: Value, recordsSteps: boolean, allowed: Allowed) {
    this.allowed = allowed;
    this.dialect = dialect;
    this.steps = recordsSteps ? [] : null;
  }

  /**
   * Sets the initial state of the servers that have taken no step. No guard reads another server's
   * variables, so this is the same as setting it before the first step of any server.
   *
   * @param hasBegun by server: whether it keeps its present state
   * @param hasLeader whether the history variables are kept too
   * @returns whether the proof covers this start
   */
  begin(start: Value, hasBegun: readonly boolean[], hasLeader: boolean): boolean {
    this.start = start;
    this.#spec = compile("SafeSteps", hasBegun.length);
    this.#next = this.#spec.blank();
    const { IsDialect, IsStart, StepsInit } = this.#operators();
    const { forIsStart, forInit, expanded } = compressStart(start);
    if (IsDialect?.(this.dialect) !== true || IsStart?.(this.dialect, forIsStart) !== true)
      return false;
    constants.start = forInit;
    StepsInit?.(this.#next, this.#keep);
    const state = this.#result as State;
    state.committed = expanded(state.committed as Value);
    for (const name of PER_SERVER_VARIABLES) state[name] = this.#joined(name, state, hasBegun);
    if (hasLeader) for (const name of HISTORY) state[name] = this.state[name];
    this.state = state;
    return true;
  }

  /**
   * A variable with its present value for each server that has begun, and its initial one for the
   * others.
   */
  #joined(name: string, initial: State, hasBegun: readonly boolean[]): Value {
    const listOf = (value: Value | undefined) => (value as FunctionValue).list();
    const values = listOf(initial[name]).map((first, position) => {
      if (hasBegun[position] !== true) return first;
      const own = listOf(this.state[name])[position] as Value;
      // A matchIndex needs a place for each server that has joined since.
      return name === "matchIndex" ? tuple(hasBegun.map((_, peer) => listOf(own)[peer] ?? 0)) : own;
    });
    if (name !== "matchIndex") return tuple(values);
    // Each server keeps an earlier state. Without shared rows, n joins would keep n³ numbers.
    const zeros = tuple(hasBegun.map(() => 0));
    return tuple(values.map((row) => (listOf(row).every((it) => it === 0) ? zeros : row)));
  }

  /** Takes a step if the spec allows it. */
  tryStep(action: string, server: number, message: Message, ...args: Value[]): boolean {
    const step = { action, server, message, args };
    const after = this.#after(this.state, step);
    if (after !== null) this.#moveTo(after, step);
    return after !== null;
  }

  /** Records that the steps of a call begin. */
  beginCall({ file, line }: Pick<RecordedCall, "file" | "line">): void {
    if (this.steps === null) return;
    this.call = { file, line, sent: [], commits: [], applied: [] };
    this.steps.push({ mark: "begin", call: this.call, time: this.#time });
  }

  /** Records which message the call receives, if no line has sent it with the same fields. */
  noteReceipt(message: Message): void {
    if (this.call !== null)
      this.steps?.push({ mark: "receive", call: this.call, message, time: this.#time });
  }

  /** Records the command of a new entry that the line's state does not have. */
  noteLearnedCommand(index: number, command: string | undefined): void {
    if (this.call === null || command === undefined) return;
    this.call.learned ??= [];
    this.call.learned.push([index, command]);
  }

  /**
   * Removes the step Campaign that has led to a moment, so that the server can take it later. The
   * server must have neither asked for a vote nor led since that step.
   *
   * @param lastCampaign no step Campaign that stays has a later term
   */
  withdrawCampaign({ time }: Moment, server: number, lastCampaign: number): void {
    const position =
      this.steps?.findLastIndex(
        (it) => it.time === time && "action" in it && it.action === "Campaign",
      ) ?? -1;
    if (position >= 0) this.steps?.splice(position, 1);

    const campaigned = replaced(this.state.campaigned as FunctionValue, server - 1, lastCampaign);
    this.state = Object.assign(this.#spec.copy(this.state), { campaigned });
  }

  /** Records that the call has passed. */
  endCall(): void {
    if (this.call !== null) this.steps?.push({ mark: "end", call: this.call, time: this.#time });
  }

  /**
   * All that was recorded, in the order of the behavior. A back-dated step has the time of the step
   * that it follows. The sort is stable, so it stays behind that step.
   */
  get behavior(): readonly (RecordedStep | CallMark)[] {
    return (this.steps ?? []).sort((a, b) => a.time - b.time);
  }

  /** Removes the beginning of `behavior`, and returns it. */
  removeStepsUpTo(time: number): readonly (RecordedStep | CallMark)[] {
    const count = this.behavior.findLastIndex((step) => step.time <= time) + 1;
    return this.steps?.splice(0, count) ?? [];
  }

  get now(): Moment {
    return { state: this.state, time: this.#time };
  }

  /**
   * The moments before the last steps that may have removed entries of a server, the latest last.
   */
  beforeTruncations(server: number): readonly Moment[] {
    return this.#truncations.get(server) ?? [];
  }

  /**
   * Sends a message at an earlier moment. To the spec, the network has delayed it since then.
   * Returns null if the step was not allowed then, or would have forbidden a later step. The caller
   * must not use a moment whose term or vote a restart has rolled back.
   */
  sendAt(
    moment: Moment | undefined,
    action: string,
    server: number,
    args: Value[],
    message: Message | null = null,
  ): Message | null {
    const step = { action, server, message, args };
    const after = moment && this.#after(moment.state, step);
    if (!after) return null;
    // A variable that a step leaves unchanged keeps its object.
    const mayPromise = after.promised !== moment.state.promised;
    if (mayPromise && !this.#carryPromise(server, promiseIn(after, server), moment.time))
      return null;
    if (after.shown !== moment.state.shown) this.#carryShown(server, shownIn(after, server));
    const sent = sentIn(after);
    this.steps?.push({ ...step, sent, time: moment.time });
    return sent;
  }

  /**
   * Records a vote at an earlier moment, and returns the moment after it. Since that moment, the
   * server must not have voted in that term, or rolled anything back.
   */
  recordVoteAt(moment: Moment, server: number, vote: number): Moment {
    const step = { action: "RecordVote", server, message: null, args: [vote] };
    const state = this.#after(moment.state, step) as State;
    this.steps?.push({ ...step, sent: null, time: moment.time });
    // If the server is still in that term, it has the vote now too.
    if (new ServerView(moment, server).term === new ServerView(this, server).term) {
      const votedFor = replaced(this.state.votedFor as FunctionValue, server - 1, vote);
      this.state = Object.assign(this.#spec.copy(this.state), { votedFor });
    }
    return { state, time: moment.time };
  }

  /**
   * Copies a back-dated value of the spec's `shown` to the present state, unless the present value
   * is newer.
   */
  #carryShown(server: number, earlier: Value): void {
    const ahead = termOf(earlier) - termOf(shownIn(this.state, server));
    if (ahead < 0 || (ahead === 0 && voteOf(earlier) === NOBODY)) return;
    const shown = replaced(this.state.shown as FunctionValue, server - 1, earlier);
    this.state = Object.assign(this.#spec.copy(this.state), { shown });
  }

  /**
   * Replays, with a back-dated promise, the later steps that read or lower promises. Returns false
   * if one of them is then not enabled.
   */
  #carryPromise(server: number, promise: number, since: number): boolean {
    const truncations = this.#truncations.get(server) ?? [];
    // Steps since that moment may have been dropped from the list, so they cannot be replayed.
    if (truncations.length === MAX_TRUNCATIONS && (truncations[0]?.time ?? 0) >= since)
      return false;
    let index = promise;
    const withPromise = (state: State): State => {
      const highest = Math.max(index, promiseIn(state, server));
      const promised = replaced(state.promised as FunctionValue, server - 1, highest);
      return Object.assign(this.#spec.copy(state), { promised });
    };
    for (const { state, step } of truncations.filter(({ time }) => time >= since)) {
      // This Drop has broken a promise already, which was allowed. It lowers no promise.
      if (step.waived?.includes("KeepsPromise")) continue;
      const after = this.#after(withPromise(state), step);
      if (after === null) return false;
      index = Math.min(index, promiseIn(after, server));
    }
    this.state = withPromise(this.state);
    return true;
  }

  /** The value of a rule in the present state. */
  holds(rule: string, ...args: Value[]): boolean {
    return this.#operators()[rule]?.(this.state, ...args) === true;
  }

  /** Whether a leader may commit an index once it has acknowledged it to itself. */
  couldCommit(server: number, index: number): boolean {
    const own = { action: "Acknowledge", server, message: null, args: [server, index] };
    const promised = this.#after(this.state, own);
    if (promised === null) return false;
    const step = { action: "CountAck", server, message: sentIn(promised), args: [] };
    return this.#operators().MayCommit?.(this.#after(promised, step), server, index) === true;
  }

  /** Takes a step, and returns the message that it sends. @throws LineFails if it is not allowed */
  requireStep(step: SpecStep): Message | null {
    const after = this.#after(this.state, step);
    if (after !== null) return this.#moveTo(after, step);
    const again = () => this.#after(this.state, step);
    const anyway = this.allowed.takeAnyway(this.#spec, step, again);
    return this.#moveTo(anyway.after, { ...step, waived: anyway.waived });
  }

  /**
   * Makes the result of a step the present state, and records the step. Returns the message that it
   * sent.
   */
  #moveTo(after: State, step: SpecStep): Message | null {
    // A step Claim… leaves `messages` unchanged. It then still has what an earlier step sent.
    const sent = after.messages === this.state.messages ? null : sentIn(after);
    if (TRUNCATING_ACTIONS.has(step.action)) {
      const earlier = this.#truncations.get(step.server)?.slice(1 - MAX_TRUNCATIONS) ?? [];
      this.#truncations.set(step.server, [...earlier, { ...this.now, step }]);
    }
    this.state = after;
    this.#time++;
    // A literal is much faster than a spread, and this runs for every step.
    const { action, server, message, args, waived } = step;
    this.steps?.push({ action, server, message, args, waived, sent, time: this.#time });
    return sent;
  }

  /**
   * Evaluates a step in a state, without taking it. Null if it is not enabled. The compiled
   * action writes into `#next`, and calls `#keep` if it is enabled.
   */
  #after(now: State, { action, server, message, args }: SpecStep): State | null {
    const take = this.#operators()[nameOperator(action)];
    if (take === undefined) throw new RangeError(`SafeSteps has no action ${action}`);
    this.#result = null;
    if (message === null) take(now, this.#next, server, ...args, this.#keep);
    else take(now, this.#next, server, message.value, ...args, this.#keep);
    return this.#result;
  }

  /**
   * The compiled definitions. Other executions share them, so this first sets the constants of this
   * one.
   */
  #operators(): OperatorsByName {
    constants.dialect = this.dialect;
    constants.start = this.start;
    return this.#spec.operators as OperatorsByName;
  }
}

/** In SafeSteps, `messages` has only what the last step sent. Null if that sent nothing. */
function sentIn({ messages }: State): Message | null {
  const value = (messages as SetValue).list()[0];
  return value === undefined ? null : new Message(value);
}

function shownIn({ shown }: State, server: number): Value {
  return (shown as FunctionValue).values[server - 1] as Value;
}

function promiseIn({ promised }: State, server: number): number {
  return (promised as FunctionValue).values[server - 1] as number;
}
