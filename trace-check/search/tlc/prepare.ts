/** Converts traces for TLC: the records of the compiled spec, written in TLA+. */
import { setOf, tuple } from "../../../src/tla/engine/runtime.ts";
import { show } from "../../../src/tla/engine/show.ts";
import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { EVENT_FIELDS } from "../../read/steps/event-records.ts";
import { Events } from "../../read/steps/events.ts";
import { Names, NIL } from "../../read/steps/names.ts";
import { requireEvents, type SafeRun, STEP_FIELDS } from "../steps/engine.ts";
import { initialVariables } from "../steps/initial-state.ts";
import { loggedNames } from "../steps/walk.ts";

/** A trace in the terms of `spec/traces/TraceData.tla`. */
export interface PreparedTrace {
  readonly name: string;
  /** The module that checks it, the configuration of all its traces, and the fields of an event. */
  readonly spec: readonly [module: string, configuration: string, fields: readonly string[]];
  /** All traces in one run of TLC must have the same constants. */
  readonly constants: string;
  /** Rules of SafeRaft that are false in some of its steps, and that `--allow` names. */
  readonly waived?: readonly string[];
  /** The record of what each server logs, and of what the trace begins with. */
  readonly header: string;
  /** Each event as the sequence of its fields. */
  readonly events: readonly string[];
}

const recordOf = (fields: readonly (readonly [string, Value])[]) =>
  `[${fields.map(([name, value]) => `${name} |-> ${show(value)}`).join(", ")}]`;

/**
 * Writes a step trace in TLA+, with the constants of its cluster.
 *
 * @throws EngineError for a trace without events
 */
export function prepare(trace: TraceToCheck): PreparedTrace & { readonly names: Names } {
  const { name, header, events } = requireEvents(trace);
  const { servers, voters } = header;
  const names = new Names(servers);
  const records = new Events(events, names);
  const initial = initialVariables(header, names);
  const logged = servers.map((server) => {
    const own = [
      ...loggedNames(trace, server),
      ...(voters?.includes(server) ? ["firstVoter"] : []),
    ];
    return [names.server(server), setOf(own)] as const;
  });
  // Constants are literals, because TLC would evaluate an operator again at each use.
  const all = `{${logged.map(([server]) => show(server))}}`;
  // Each trace has voters of its own, which FirstConfiguration finds.
  const change = voters ? "TRUE InitialConfiguration <- FirstConfiguration" : "FALSE";
  return {
    name,
    names,
    spec: ["TraceRaft", "TraceRaft.cfg", EVENT_FIELDS],
    constants: `Server = ${all} InitialVoters = ${all} Nil = "${NIL}" NoOp = 0 WholeProperties = FALSE MembersChange = ${change}`,
    header: `[logged |-> ${recordOf(logged)}, initial |-> <<${initial ? recordOf(Object.entries(initial)) : ""}>>]`,
    events: events.map((_, position) =>
      show(tuple((records.at(position) as FunctionValue).values)),
    ),
  };
}

/** A behavior of SafeRaft in the same form: its steps are the events. */
export function prepareRun({ name, servers, header, steps, waived }: SafeRun): PreparedTrace {
  // Each trace has its own dialect and start, so the two constants only have to be valid.
  const others =
    "Dialect <- AnyDialect Start <- EmptyStart DialectOf <- TraceDialect StartOf <- TraceStart";
  const all = Array.from({ length: servers }, (_, position) => position + 1);
  return {
    name,
    waived,
    spec: ["TraceSafeRaft", "SafeSteps.cfg", STEP_FIELDS],
    constants: `Server = {${all}} Nil = 0 Command = {} ${others}`,
    header: `[initial |-> <<${show(header)}>>]`,
    events: steps.map((step) => show(tuple(step))),
  };
}

/** Groups traces into runs of TLC. The limits bound its memory. A larger trace gets its own run. */
export function batches<Trace extends PreparedTrace>(
  traces: readonly Trace[],
  limits: { events: number; bytes: number },
) {
  const all: Trace[][] = [];
  let events = 0;
  let bytes = 0;
  for (const trace of traces.toSorted((a, b) => a.constants.localeCompare(b.constants))) {
    const size = trace.events.reduce((sum, { length }) => sum + length, 0);
    const isFull = events + trace.events.length > limits.events || bytes + size > limits.bytes;
    if (isFull || all.at(-1)?.[0]?.constants !== trace.constants) {
      all.push([]);
      events = 0;
      bytes = 0;
    }
    all.at(-1)?.push(trace);
    events += trace.events.length;
    bytes += size;
  }
  return all;
}
