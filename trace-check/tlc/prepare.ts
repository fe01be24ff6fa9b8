/** Traces as TLC gets them: the records of the compiled spec, written out. */
import { FunctionValue, SetValue, type Value } from "../../src/engine/values.ts";
import { EngineError, type SafeRun } from "../judging/engine.ts";
import { Events } from "../judging/events.ts";
import { initialVariables } from "../judging/initial-state.ts";
import { loggedNames } from "../judging/logged-names.ts";
import { Names } from "../judging/names.ts";
import type { TraceToCheck } from "../reading/traces.ts";

/**
 * A value as `spec/TraceData.tla` describes it: an array is a sequence, an object a record,
 * `{set: [...]}` a set. Strings need no quoting: they are the words of Raft and "s1", "s2", ...
 */
export type PreparedValue =
  | string
  | number
  | boolean
  | readonly PreparedValue[]
  | { readonly [field: string]: PreparedValue };

/** A trace in the terms of `spec/TraceRaft.tla`. */
export interface PreparedTrace {
  readonly name: string;
  /** How many servers the cluster has: s1 up to this one. */
  readonly clusterSize: number;
  readonly membersChange: boolean;
  /** What LoggedVariables says, for s1, s2, ... */
  readonly logged: readonly (readonly string[])[];
  /** The variables with which it begins, by their names; null where it begins with nothing. */
  readonly initial: PreparedValue | null;
  /** Each event's values, in the order of EVENT_FIELDS. */
  readonly events: readonly (readonly PreparedValue[])[];
  /** How many bytes the events are as JSON. */
  readonly bytes: number;
  readonly names: Names;
}

/** @throws EngineError for a trace without events: nothing would be checked */
export function prepare(trace: TraceToCheck): PreparedTrace {
  if (trace.events.length === 0) {
    throw new EngineError(`${trace.name} has no events, so that there is nothing to check`);
  }
  const { servers, voters } = trace.header;
  const names = new Names(servers);
  const records = new Events(trace.events, names);
  const events = trace.events.map((_, place) => {
    const event = records.at(place);
    return event instanceof FunctionValue ? event.values.map(prepared) : [];
  });
  const initial = initialVariables(trace.header, names);
  return {
    name: trace.name,
    clusterSize: servers.length,
    membersChange: voters !== undefined,
    logged: servers.map((server) => [
      ...loggedNames(trace, server),
      ...(voters?.includes(server) === true ? ["firstVoter"] : []),
    ]),
    initial:
      initial &&
      Object.fromEntries(
        Object.entries(initial).map(([name, value]) => [name, prepared(value as Value)]),
      ),
    events,
    bytes: events.reduce((sum, event) => sum + JSON.stringify(event).length, 0),
    names,
  };
}

/** A run of SafeRaft in the same form: its steps are the events. */
export function prepareRun({ name, servers, header, steps }: SafeRun): PreparedTrace {
  return {
    name,
    clusterSize: servers,
    membersChange: false,
    logged: [[]],
    initial: prepared(header),
    events: steps.map((step) => step.map(prepared)),
    bytes: 50 * steps.length,
    names: new Names([]),
  };
}

function prepared(value: Value): PreparedValue {
  if (typeof value !== "object") return value;
  if (value instanceof SetValue) return { set: value.list().map(prepared) };
  if (!(value instanceof FunctionValue)) throw new RangeError("no value of a trace");
  const { domain, values } = value;
  if (domain.kind === "tuple") return values.map(prepared);
  return Object.fromEntries(values.map((each, i) => [String(domain.key(i)), prepared(each)]));
}
