/** Runs the compiled specification in the page, one step at a time. */

import {
  type Divergence,
  divergenceOf,
  Events,
  Names,
  NIL,
  plainRows,
  type Operators as TraceOperators,
} from "../../../../trace-check/browser.ts";
import { EvaluationError } from "../../../tla/engine/errors.ts";
import { ExplainedSpec, type Report } from "../../../tla/engine/explained.ts";
import { build as buildExplained, text } from "../../../tla/engine/generated/explained-raft.ts";
import { build } from "../../../tla/engine/generated/trace-raft.ts";
import {
  apply,
  changeable,
  EMPTY_SET,
  indexOf,
  replaced,
  setOf,
  tuple,
  union,
} from "../../../tla/engine/runtime.ts";
import {
  ALTERNATIVE,
  type CompiledSpec,
  type Foreign,
  type State,
} from "../../../tla/engine/spec.ts";
import type { Value } from "../../../tla/engine/values.ts";
import { type TraceEvent, type TraceMessage, VARIABLES } from "../../../trace/format.ts";
import { afterAsKeptBy, asKeptBy, withKept } from "./kept-members.ts";

type Rows = ReturnType<typeof plainRows>;

interface Operators extends TraceOperators {
  BrokenBesidesTypes(now: State, after: State): Value;
}

/** The spec's result for a step. */
export interface SpecStep {
  /** The next state; null if the spec does not allow the step. */
  readonly after: State | null;
  /**
   * Null if the event matches the spec. A violated property does not count as a divergence here.
   */
  readonly divergence: Divergence | null;
  /** The properties that the step violates. */
  readonly broken: readonly string[];
}

/** A step to be explained. */
export interface StepAsked {
  readonly now: State;
  /** Null where the spec has no such step. */
  readonly after: State | null;
  /** The rule that the spec forgets; null for none. */
  readonly forgotten: string | null;
}

/** Asks the compiled spec, for one cluster. */
export class SpecSide {
  readonly servers: readonly string[];
  readonly names: Names;
  /** The first voters; null if the members cannot change. */
  readonly voters: readonly string[] | null;
  /** Both maps are by the forgotten rule. The key "" stands for none. */
  readonly #specs = new Map<string, CompiledSpec>();
  readonly #explained = new Map<string, ExplainedSpec>();
  // The compiled spec reads these two through `#foreign`. Set both before it evaluates an action.
  #event: Value = false;
  #isLogged = false;
  readonly #foreign: Foreign = {
    EventAt: () => this.#event,
    LoggedVariables: () => (this.#isLogged ? ALL_VARIABLES : EMPTY_SET),
  };

  constructor(servers: readonly string[], voters: readonly string[] | null = null) {
    this.servers = servers;
    this.voters = voters;
    this.names = new Names(servers);
  }

  initial(): State {
    const spec = this.#spec(null);
    const state = spec.blank();
    const made: State[] = [];
    operatorsOf(spec).ProtocolInit(state, () => made.push({ ...state }));
    const [initial] = made;
    if (initial === undefined) throw new EvaluationError("The spec has no initial state.");
    return { ...initial, trace: 1, position: 0, sent: setOf([]) };
  }

  /** The state after an action with these parameters; null if the spec does not allow it. */
  step(
    now: State,
    event: TraceEvent,
    received: TraceMessage | null,
    forgotten: string | null,
  ): State | null {
    const known = asKeptBy(this.names.server(event.server), now, forgotten);
    try {
      return this.#take(this.#spec(forgotten), known, this.#valueOf(event, received), {
        isLogged: false,
      });
    } catch (error) {
      if (error instanceof EvaluationError) return null;
      throw error;
    }
  }

  /**
   * The state after a recorded event. Like the checker, it drops messages after their last receipt.
   */
  afterRecorded(now: State, value: Value): State | null {
    return this.#take(this.#spec(null), now, value, { isLogged: true });
  }

  /** Checks an event, and all values that it logged, against the spec. */
  check(
    before: State,
    event: TraceEvent,
    received: TraceMessage | null,
    forgotten: string | null,
  ): SpecStep {
    const spec = this.#spec(forgotten);
    const { Guards, Differences, Decisions } = operatorsOf(spec);
    const value = this.#valueOf(event, received);
    const server = this.names.server(event.server);
    const now = asKeptBy(server, before, forgotten);
    const after = this.#take(spec, now, value, { isLogged: true });
    if (after === null) {
      const guards = plainRows(Guards(now, value, server));
      return { after, divergence: this.#divergence("NOT_ENABLED", event, guards, []), broken: [] };
    }
    const differences = plainRows(Differences(now, after, value, server));
    if (differences.length > 0) {
      const decisions = plainRows(Decisions(now, value, server));
      const divergence = this.#divergence("MISMATCH", event, differences, decisions);
      return { after, divergence, broken: [] };
    }
    const whole = withKept(server, { now: before, after }, event.action === "Restart", forgotten);
    return { after: whole, divergence: null, broken: this.broken(before, whole, event.server) };
  }

  /**
   * The properties that a step violates. The checker stops at a violated type invariant. This also
   * evaluates the other properties.
   */
  broken(now: State, after: State, server: string): readonly string[] {
    const { Broken, BrokenBesidesTypes } = operatorsOf(this.#spec(null));
    const names = namesIn(Broken(now, after, this.names.server(server)));
    if (!names.some((name) => TYPE_INVARIANTS.has(name))) return names;
    try {
      return [...names, ...namesIn(BrokenBesidesTypes(now, after))];
    } catch (error) {
      if (error instanceof EvaluationError) return names;
      throw error;
    }
  }

  /** A message as the spec has it. */
  messageValue(message: TraceMessage): Value {
    // Only events can be converted. So the message goes into the receipt of any action, and is
    // taken out again.
    const action: TraceEvent["action"] = "HandleRequestVoteRequest";
    const event = { server: message.to, seq: 1, action, received: message.id };
    return apply(apply(this.#valueOf(event, message), "received"), 1);
  }

  /**
   * Adds the messages of a step to the states before and after it. The checker drops a message at
   * its last receipt, but the formulas of the action need it.
   */
  withMessages(
    now: State,
    after: State,
    received: TraceMessage | null,
    sent: readonly TraceMessage[],
  ): { readonly now: State; readonly after: State } {
    const before = union(
      now.messages ?? EMPTY_SET,
      setOf(received === null ? [] : [this.messageValue(received)]),
    );
    const added = setOf(sent.map((message) => this.messageValue(message)));
    return {
      now: { ...now, messages: before },
      after: { ...after, messages: union(before, added) },
    };
  }

  /**
   * Evaluates the formulas of an action on a step. Without a next state, it evaluates only the
   * guards.
   */
  reportStep(asked: StepAsked, event: TraceEvent, received: TraceMessage | null): Report {
    const { forgotten } = asked;
    const value = this.#valueOf(event, received);
    const server = this.names.server(event.server);
    const now = asKeptBy(server, asked.now, forgotten);
    const after =
      asked.after && afterAsKeptBy(server, { now: asked.now, after: asked.after }, forgotten);
    const next = after?.nextIndex;
    // The spec leaves nextIndex open, so take the chosen value from the next state.
    const chosen =
      next === undefined ? value : withField(value, "nextIndex", tuple([apply(next, server)]));
    this.#event = chosen;
    this.#isLogged = after !== null;
    return this.#report(forgotten, "Take", { now, after }, chosen, server);
  }

  /** Evaluates the formulas of a property on a step. Properties never forget a rule. */
  reportProperty(asked: StepAsked, name: string): Report {
    return this.#report(null, `Property_${name}`, asked);
  }

  #report(
    forgotten: string | null,
    name: string,
    { now, after }: Pick<StepAsked, "now" | "after">,
    ...operands: readonly Value[]
  ): Report {
    const key = forgotten ?? "";
    const spec = this.#explained.getOrInsertComputed(
      key,
      () => new ExplainedSpec(buildExplained, text, this.#constants(key), this.#foreign),
    );
    const evaluate = spec.operators[name] as ((...operands: unknown[]) => unknown) | undefined;
    return spec.report(() => evaluate?.(now, after ?? spec.blank(), ...operands));
  }

  #divergence(kind: string, event: TraceEvent, findings: Rows, decisions: Rows): Divergence {
    return divergenceOf({ kind, findings, decisions }, event, 0, this.names);
  }

  /**
   * The state after an event; null if the spec has no such step.
   *
   * @param isLogged whether the event counts as logging every variable, or none
   */
  #take(
    spec: CompiledSpec,
    now: State,
    event: Value,
    { isLogged }: { readonly isLogged: boolean },
  ): State | null {
    this.#event = event;
    this.#isLogged = isLogged;
    const next = spec.blank();
    let made: State | null = null;
    operatorsOf(spec).Take(now, next, event, apply(event, "server"), () => {
      made ??= { ...next, trace: 1, position: Number(now.position) + 1 };
    });
    return made;
  }

  #spec(forgotten: string | null): CompiledSpec {
    const name = forgotten ?? "";
    const spec = this.#specs.getOrInsertComputed(name, () =>
      build(this.#constants(name), this.#foreign),
    );
    return spec;
  }

  #constants(forgotten: string): ReadonlyMap<string, Value> {
    const named = (ids: readonly string[]) => setOf(ids.map((id) => this.names.server(id)));
    return new Map<string, Value>([
      ["Server", named(this.servers)],
      ["InitialVoters", named(this.voters ?? this.servers)],
      ["MembersChange", this.voters !== null],
      ["Nil", NIL],
      ["NoOp", 0],
      ["WholeProperties", true],
      [ALTERNATIVE, forgotten],
    ]);
  }

  /** The event as a record of the spec, in which no message is ever forgotten. */
  #valueOf(event: TraceEvent, received: TraceMessage | null): Value {
    // `Events` finds a received message among the sent ones, so a made-up event sends it first.
    const send: TraceEvent[] =
      received === null
        ? []
        : [{ server: received.from, seq: 0, action: "SendAppendEntries", sent: [received] }];
    const value = new Events([...send, event], this.names).at(send.length);
    // The user may duplicate any message. See SendAndForget in spec/traces/TraceOperators.tla.
    return withField(withField(value, "isLast", false), "kept", apply(value, "sent"));
  }
}

const ALL_VARIABLES = setOf([...VARIABLES]);

/** The type invariants. If one is violated, evaluating other properties may fail. */
const TYPE_INVARIANTS: ReadonlySet<string> = new Set(["TypeOK", "CommitIndexWithinLog"]);

function namesIn(rows: Value): readonly string[] {
  return plainRows(rows).map(([name]) => String(name));
}

function operatorsOf(spec: CompiledSpec): Operators {
  return spec.operators as unknown as Operators;
}

function withField(event: Value, name: string, to: Value): Value {
  const record = changeable(event);
  return replaced(record, indexOf(record, name), to);
}

/**
 * The divergence for an evaluation error. Without a rule, the spec may read an entry that does not
 * exist.
 */
export function evaluationFailure(
  event: TraceEvent,
  position: number,
  message: string,
): Divergence {
  const { server, seq, action } = event;
  const findings = [{ name: message, expected: null, actual: null }];
  return { kind: "notEnabled", event: position, server, seq, action, findings, decisions: [] };
}
