/**
 * SafeClients, compiled. Its steps read the state of SafeRaft, and change only their own variables.
 */

import { tuple } from "../../../src/tla/engine/runtime.ts";
import type { CompiledSpec, State } from "../../../src/tla/engine/spec.ts";
import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";
import { compile, constants, NO_MEMBERS } from "../../kernel/spec.ts";
import type { Cluster } from "../safe-raft/cluster.ts";
import type { OperatorsByName } from "../safe-raft/spec.ts";

/** A vector clock: for each server, how many of its statuses are known. A missing number is 0. */
export type Clock = readonly number[];

export interface ClientStep {
  readonly action: string;
  readonly server: number;
  /** The parameters after the server. */
  readonly operands: readonly Value[];
  /**
   * The parameters for TLC, if they differ. TLC looks up reads and statuses in its complete sets.
   */
  readonly args?: readonly Value[];
  /** For a certificate: the statuses that the answer to a read rests on. */
  readonly evidence?: readonly (readonly [server: number, time: number])[];
  readonly members?: Partial<Record<keyof typeof NO_MEMBERS, Value>>;
}

export class ClientSpec {
  readonly #cluster: Cluster;
  /** `#now` sets it at the first step. So a trace without clients never builds it. */
  #spec!: CompiledSpec;
  #clock = tuple([]) as FunctionValue;
  #answeredUpTo: Value = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  clockOf(server: number): Clock {
    return ((this.#clock.values[server - 1] as FunctionValue | undefined)?.values ?? []) as Clock;
  }

  /** A clock as a value of the spec. Servers may have joined since it was made. */
  clockValue(clock: Clock): Value {
    return tuple(this.#cluster.servers.map((_, serverIndex) => clock[serverIndex] ?? 0));
  }

  /** Takes a step if the spec allows it. */
  tryStep(step: ClientStep): boolean {
    const after = this.#after(step);
    if (after !== null) this.#moveTo(after, step);
    return after !== null;
  }

  /**
   * Takes a step. The sets of the returned state hold what the step added.
   *
   * @throws LineFails if the spec does not allow it
   */
  requireStep(step: ClientStep): State {
    const after = this.#after(step);
    if (after !== null) return this.#moveTo(after, step);
    const again = () => this.#after(step);
    const anyway = this.#cluster.allowed.takeAnyway(this.#spec, recorded(step), again);
    return this.#moveTo(anyway.after, step, anyway.waived);
  }

  /** Evaluates a rule. The field `action` has the name of the rule. */
  holds(rule: ClientStep): boolean {
    const now = this.#now(rule);
    return this.#operator(rule.action)(now, rule.server, ...rule.operands) === true;
  }

  /** Call it only after a step. @param size 0 for a majority */
  isQuorum(servers: Value, configuration: Value, size: number): boolean {
    return this.#operator("IsQuorum")(servers, configuration, size) === true;
  }

  /** Keeps the variables that later steps read, and records the step for TLC. */
  #moveTo(after: State, step: ClientStep, waived: readonly string[] = []): State {
    const { spec } = this.#cluster;
    this.#clock = after.clock as FunctionValue;
    this.#answeredUpTo = after.answeredUpTo as Value;
    const { action, server, operands, args = operands, evidence } = step;
    const { time } = spec.now;
    spec.steps?.push({ action, server, message: null, args, waived, sent: null, time, evidence });
    return after;
  }

  /** Evaluates a step, without taking it. Null if it is not enabled. */
  #after(step: ClientStep): State | null {
    const now = this.#now(step);
    const next = this.#spec.blank();
    let result: State | null = null;
    this.#operator(step.action)(now, next, step.server, ...step.operands, () => {
      result = this.#spec.copy(next);
    });
    return result;
  }

  /**
   * The state in which a step is evaluated: that of SafeRaft, the clocks, and the step's own
   * members. It also builds the spec again if a server has joined.
   */
  #now({ members }: ClientStep): State {
    const { servers, spec } = this.#cluster;
    if (this.#clock.values.length < servers.length) {
      this.#spec = compile("SafeClients", servers.length);
      this.#clock = tuple(
        servers.map(({ id }) => this.clockValue(this.clockOf(id))),
      ) as FunctionValue;
    }
    constants.dialect = spec.dialect;
    constants.start = spec.start;
    const now = Object.assign(this.#spec.copy(spec.state), NO_MEMBERS, members) as State;
    now.clock = this.#clock;
    now.answeredUpTo = this.#answeredUpTo;
    return now;
  }

  /** A compiled definition by its name. */
  #operator(name: string) {
    const operator = (this.#spec.operators as OperatorsByName)[name];
    if (operator === undefined) throw new RangeError(`SafeClients has no definition ${name}`);
    return operator;
  }
}

function recorded({ action, server, operands, args = operands }: ClientStep) {
  return { action, server, message: null, args };
}
