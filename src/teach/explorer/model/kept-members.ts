/**
 * The spec without the rule ConfigurationOf, as in
 * spec/models/forgotten/MCMembershipForgetConfigurationOf.tla. A server then keeps a configuration
 * whose entry was erased. The spec has one set of configurations for the whole cluster. This module
 * tracks which of them each server knows.
 */
import {
  apply,
  difference,
  EMPTY_SET,
  enumerated,
  equal,
  setOf,
  union,
} from "../../../tla/engine/runtime.ts";
import type { State } from "../../../tla/engine/spec.ts";
import { FunctionValue, type Value } from "../../../tla/engine/values.ts";

const RULE = "ConfigurationOf";

/**
 * The state with only the configurations that a server knows. With the rule in force, it is
 * unchanged.
 */
export function asKeptBy(server: string, state: State, forgotten: string | null): State {
  if (forgotten !== RULE) return state;
  return { ...state, configurations: knownTo(server, state) };
}

/**
 * The state after such a server's step. It has all configurations again, and records those that the
 * server keeps.
 */
export function withKept(
  server: string,
  { now, after }: Readonly<Record<"now" | "after", State>>,
  isRestart: boolean,
  forgotten: string | null,
): State {
  if (forgotten !== RULE) return { ...after, [keptBy(server)]: undefined };
  const all = union(historyOf(now), historyOf(after));
  // An erased configuration is not persistent, so it does not survive a restart.
  const kept = isRestart ? EMPTY_SET : knownTo(server, now);
  const whole = { ...after, configurations: all, [keptBy(server)]: kept };
  return { ...whole, [keptBy(server)]: knownTo(server, whole) };
}

/**
 * The state after a step, with only the configurations that the server knew before or has just
 * added.
 */
export function afterAsKeptBy(
  server: string,
  { now, after }: Readonly<Record<"now" | "after", State>>,
  forgotten: string | null,
): State {
  if (forgotten !== RULE) return after;
  const added = difference(historyOf(after), historyOf(now));
  return { ...after, configurations: union(knownTo(server, now), added) };
}

/** The configurations in a server's log. If there are none, those that it has kept. */
function knownTo(server: string, state: State): Value {
  const log = apply(state.log as Value, server);
  const length = log instanceof FunctionValue ? log.domain.size : 0;
  const inLog = enumerated(historyOf(state)).filter((each) => {
    const index = apply(each, "index");
    return Number(index) <= length && equal(apply(log, index), apply(each, "entry"));
  });
  return inLog.length > 0 ? setOf(inLog) : (state[keptBy(server)] ?? EMPTY_SET);
}

function historyOf({ configurations = EMPTY_SET }: State): Value {
  return configurations;
}

/**
 * The name under which a state has what a server keeps. It is not a variable of the spec, so
 * `withKept` must write it after each of that server's steps.
 */
function keptBy(server: string): string {
  return `kept by ${server}`;
}
