/**
 * Runs the compiled `spec/traces/TraceRaft.tla` on a trace, one event at a time. It checks in the
 * same order as the spec's `Step`, so that the verdict and the findings equal those of TLC.
 */
import { build } from "../../../src/tla/engine/generated/trace-raft.ts";
import { equal, field, fieldName, Len, setOf } from "../../../src/tla/engine/runtime.ts";
import {
  ALTERNATIVE,
  type CompiledSpec,
  type Constants,
  type State,
} from "../../../src/tla/engine/spec.ts";
import { UnorderedSet } from "../../../src/tla/engine/unordered-set.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { type Names, NIL } from "../../read/steps/names.ts";
import { EngineError } from "./engine.ts";
import { initialVariables } from "./initial-state.ts";
import { plainRows } from "./plain-values.ts";
import type { Rejection } from "./verdict.ts";

/** The operators that the compiled spec exports. See TARGETS in tools/spec-generator/targets.ts. */
export interface Operators {
  ProtocolInit(state: State, then: () => void): void;
  Take(now: State, after: State, event: Value, server: Value, then: () => void): void;
  Differences(now: State, after: State, event: Value, server: Value): Value;
  RuleAnswers(now: State, after: State, event: Value, server: Value): Value;
  Broken(now: State, after: State, server: Value): Value;
  Guards(now: State, event: Value, server: Value): Value;
  Decisions(now: State, event: Value, server: Value): Value;
}

export interface SpecOptions {
  /**
   * Evaluates every property in full on every step. This is slower, and must give the same result.
   */
  readonly wholeProperties?: boolean;
  /** Rules to remove. ForgottenXxx of spec/models/ForgottenRules.tla replaces the rule Xxx. */
  readonly forgotten?: readonly string[];
}

/** What a walk needs from a trace, besides its events. */
export type TraceToWalk = Pick<TraceToCheck, "name" | "header" | "loggedBy">;

/** What LoggedVariables of `spec/traces/TraceData.tla` has for a server. */
export function loggedNames({ header, loggedBy }: TraceToWalk, server: string): readonly string[] {
  const names = loggedBy?.get(server) ?? header.variables;
  return header.goesByApplied === true ? [...names, "appliedConfiguration"] : names;
}

/** The initial state reads no event, so any value will do. */
const NO_EVENT: Value = false;

const NOT_SENT = fieldName("notSent");
const SERVER = fieldName("server");

/**
 * All traces share one compiled spec, so that V8 optimises it once. This holds its current input.
 */
const current: { event: Value; logged: Map<Value, Value> } = { event: NO_EVENT, logged: new Map() };
const SUPPLIED = {
  EventAt: () => current.event,
  LoggedVariables: (_trace: Value, server: Value) => current.logged.get(server) ?? setOf([]),
};
let shared: { readonly spec: CompiledSpec; constants: Constants } | undefined;

/**
 * The spec with the constants of a trace. Its events are records of `spec/traces/TraceData.tla`.
 */
export class TraceWalk {
  readonly spec: CompiledSpec;
  /** By server, the set of the variables that are compared. */
  readonly logged = new Map<Value, Value>();
  readonly #trace: TraceToWalk;
  readonly #names: Names;
  readonly #constants: Constants;

  constructor(trace: TraceToWalk, names: Names, { forgotten = [], ...options }: SpecOptions = {}) {
    const { servers, voters } = trace.header;
    const set = (some: readonly string[]) => setOf(some.map((server) => names.server(server)));
    this.#trace = trace;
    this.#names = names;
    for (const server of servers)
      this.logged.set(names.server(server), setOf([...loggedNames(trace, server)]));
    const constants = new Map<string, Value>([
      ["Server", set(servers)],
      ["InitialVoters", set(voters ?? servers)],
      ["MembersChange", voters !== undefined],
      ["Nil", NIL],
      ["NoOp", 0],
      ["WholeProperties", options.wholeProperties ?? false],
      [ALTERNATIVE, forgotten.join(" ")],
    ]);
    this.#constants = constants;
    if (forgotten.length === 0) {
      shared ??= { spec: build(constants, SUPPLIED), constants };
      this.spec = shared.spec;
    } else {
      this.spec = build(constants, SUPPLIED);
    }
  }

  /**
   * Selects an event of this trace, and returns the spec's operators for it. Walks share the spec,
   * so the operators are valid only until the next call of `on` on any walk.
   */
  on(event: Value): Operators {
    if (this.spec === shared?.spec && shared.constants !== this.#constants) {
      shared.constants = this.#constants;
      this.spec.configure(this.#constants);
    }
    current.event = event;
    current.logged = this.logged;
    return this.spec.operators as unknown as Operators;
  }

  /** The state before the first event: the spec's Init, with the header's initial states. */
  initial(): State {
    const { ProtocolInit } = this.on(NO_EVENT);
    const state = this.#outcome((next, then) => ProtocolInit(next, then)) as State;
    const initialValues = initialVariables(this.#trace.header, this.#names);
    const messages = UnorderedSet.empty();
    return Object.assign(state, initialValues, {
      trace: 1,
      position: 0,
      messages,
      sent: setOf([]),
    });
  }

  /** The state after an event, or why the spec rejects the event. */
  step(now: State, event: Value): { readonly after: State } | Rejection {
    if (field(event, NOT_SENT) === true) return rejection("NOT_SENT");
    const spec = this.on(event);
    const server = field(event, SERVER);
    const after = this.take(now, event);
    if (after === null) return rejection("NOT_ENABLED", spec.Guards(now, event, server));
    const differences = spec.Differences(now, after, event, server);
    if (Len(differences) > 0)
      return rejection("MISMATCH", differences, spec.Decisions(now, event, server));
    const broken = spec.Broken(now, after, server);
    return Len(broken) > 0 ? rejection("VIOLATED", broken) : { after };
  }

  /** The state after the event's action. Null if the action is not enabled. */
  take(now: State, event: Value): State | null {
    const { Take } = this.on(event);
    const after = this.#outcome((next, then) => Take(now, next, event, field(event, SERVER), then));
    if (after !== null) after.position = Number(now.position) + 1;
    return after;
  }

  /**
   * Runs a compiled action, which calls `then` for each state that it can make. Null if it makes
   * none.
   *
   * @throws EngineError if they differ
   */
  #outcome(action: (next: State, then: () => void) => void): State | null {
    const { spec } = this;
    const next = spec.blank();
    let result = null as State | null;
    const differs = (name: string) => !equal(next[name] as Value, result?.[name] as Value);
    action(next, () => {
      // A guard with two true disjuncts makes the same state twice.
      if (result === null) result = spec.copy(next);
      else if (spec.variables.some(differs))
        throw new EngineError(`a step of ${this.#trace.name} has several outcomes by the spec`);
    });
    return result;
  }
}

function rejection(kind: string, findings?: Value, decisions?: Value): Rejection {
  const rowsOf = (value?: Value) => (value === undefined ? [] : plainRows(value));
  return { kind, findings: rowsOf(findings), decisions: rowsOf(decisions) };
}
