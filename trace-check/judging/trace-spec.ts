/** `spec/traces/TraceRaft.tla`, compiled, with the constants of a cluster. */
import { EvaluationError } from "../../src/engine/errors.ts";
import { build } from "../../src/engine/generated/trace-raft.ts";
import { setOf } from "../../src/engine/runtime.ts";
import {
  ALTERNATIVE,
  type CompiledSpec,
  type Constants,
  type State,
} from "../../src/engine/spec.ts";
import type { Value as SpecValue } from "../../src/engine/values.ts";
import { NIL } from "./names.ts";

/** A function of `spec/TraceDiagnosis.tla` that the compiler exports. */
type Evaluate = (now: State, after: State, event: SpecValue, server: SpecValue) => SpecValue;

/** What the compiled spec has by name; see TARGETS in src/compiler/targets.ts. */
interface Operators {
  readonly ProtocolInit: (state: State, then: () => void) => void;
  readonly Take: (
    now: State,
    after: State,
    event: SpecValue,
    server: SpecValue,
    then: () => void,
  ) => void;
  readonly Differences: Evaluate;
  readonly Broken: (now: State, after: State, server: SpecValue) => SpecValue;
  readonly Guards: (now: State, event: SpecValue, server: SpecValue) => SpecValue;
  readonly Decisions: (now: State, event: SpecValue, server: SpecValue) => SpecValue;
  readonly RuleAnswers: Evaluate;
}

export interface SpecOptions {
  /** Evaluate every property in full on every step, which is slower and must be the same. */
  readonly wholeProperties?: boolean;
  /** Rules of the spec that are forgotten: ForgottenXxx of spec/models/ForgottenRules.tla stands for each. */
  readonly forgotten?: readonly string[];
}

/** The variables that each server logs: sets of the spec, by the spec's name of the server. */
export type LoggedVariables = ReadonlyMap<SpecValue, SpecValue>;

const NOTHING_LOGGED: LoggedVariables = new Map();

/** A cluster, by the spec's names of its servers. */
export interface Cluster {
  readonly servers: readonly string[];
  /** Who votes at first, where the members may change; null where they may not. */
  readonly voters: readonly string[] | null;
}

/** The constants of the spec for a cluster. */
export function constantsOf({ servers, voters }: Cluster, options: SpecOptions): Constants {
  return new Map<string, SpecValue>([
    ["Server", setOf(servers)],
    ["InitialVoters", setOf(voters ?? servers)],
    ["MembersChange", voters !== null],
    ["Nil", NIL],
    ["NoOp", 0],
    ["WholeProperties", options.wholeProperties ?? false],
    [ALTERNATIVE, options.forgotten?.join(" ") ?? ""],
  ]);
}

/** The compiled spec. Traces take turns at it, a step at a time. */
export class TraceSpec {
  readonly spec: CompiledSpec;
  readonly operators: Operators;
  #constants: Constants;
  #event: SpecValue = false;
  #logged = NOTHING_LOGGED;

  constructor(constants: Constants) {
    this.#constants = constants;
    this.spec = build(constants, {
      EventAt: () => this.#event,
      LoggedVariables: (_trace, server) => {
        const known = this.#logged.get(server);
        if (known === undefined) throw new EvaluationError(`There is no server ${server}.`);
        return known;
      },
    });
    this.operators = this.spec.operators as unknown as Operators;
  }

  /** Says what is evaluated next: the constants of the trace, the event, and what the trace logs. */
  turnTo(constants: Constants, event: SpecValue, logged: LoggedVariables): void {
    if (constants !== this.#constants) this.spec.configure(constants);
    this.#constants = constants;
    this.#event = event;
    this.#logged = logged;
  }
}

let shared: TraceSpec | null = null;

/** The spec that all traces share, so that V8 optimises it once; a new one if rules are forgotten. */
export function traceSpec(constants: Constants): TraceSpec {
  if (constants.get(ALTERNATIVE) !== "") return new TraceSpec(constants);
  shared ??= new TraceSpec(constants);
  return shared;
}
