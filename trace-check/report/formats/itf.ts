/**
 * The states of a trace in the Informal Trace Format, which viewers of TLA+ traces read (Apalache,
 * ADR-015): every variable of the spec after every event, up to the divergence.
 */
import { LazyFunction, ModelValue, SetValue, type Value } from "../../../src/tla/engine/values.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { entryJson } from "../../read/handlers/entries.ts";
import { type Names, NIL } from "../../read/steps/names.ts";
import type { CallChecker } from "../../search/calls/checker.ts";
import { ServerView } from "../../search/safe-raft/state.ts";
import type { Verdict } from "../../search/steps/engine.ts";
import { watchOf } from "../../search/steps/watch.ts";
import { describeEvent } from "../explain/event-text.ts";

/** Variables that belong to the checker, and not to Raft. */
const CHECKER_VARIABLES = ["trace", "position", "sent"];
/** The variables of SafeRaft that are written for a handler trace. */
const HANDLER_VARIABLES =
  "currentTerm votedFor role log commitIndex lastApplied agreed promised".split(" ");

/** What led to a state, and the values of its variables. */
type States = Generator<readonly [event: string | undefined, values: readonly unknown[]]>;

const integer = (value = 0) => ({ "#bigint": String(value) });

/**
 * Yields the document in pieces, because a long trace has many states.
 *
 * @param calls the checker, for a handler trace
 */
export function* itfText(trace: TraceToCheck, { divergence }: Verdict, calls?: CallChecker) {
  const [vars, states] = statesOf(trace, divergence?.event, calls);
  const meta = {
    format: "ITF",
    "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
    source: trace.name,
    description: divergence
      ? `The event after the last state diverges: ${divergence.server} #${divergence.seq} ${divergence.action}, ${divergence.kind}.`
      : "Every event is a step of the spec.",
  };
  yield `{"#meta":${JSON.stringify(meta)},"vars":${JSON.stringify(vars)},"states":[\n`;
  let index = 0;
  for (const [event, values] of states) {
    const variables = Object.fromEntries(vars.map((name, position) => [name, values[position]]));
    yield (index === 0 ? "" : ",\n") + JSON.stringify({ "#meta": { index, event }, ...variables });
    index++;
  }
  yield "\n]}\n";
}

/**
 * The variables and the states of a trace. They differ by its format.
 *
 * @param diverging the position of the event that diverges
 */
function statesOf(
  trace: TraceToCheck,
  diverging: number | undefined,
  calls: CallChecker | undefined,
): readonly [vars: readonly string[], States] {
  if (trace.isWire) return [["last"], afterMessages(trace, diverging)];
  if (calls !== undefined) return [HANDLER_VARIABLES, afterCalls(trace, calls)];
  const { variables } = watchOf(trace).walk.spec;
  const vars = variables.filter((name) => !CHECKER_VARIABLES.includes(name));
  return [vars, afterSteps(trace, vars)];
}

/** A wire trace shows no variable of Raft. Its one variable has what each server logged last. */
function* afterMessages({ header, events, summaries = [] }: TraceToCheck, end?: number): States {
  const last = new Map(header.servers.map((server) => [server, ""]));
  yield ["Init", [{ "#map": [...last] }]];
  for (const [position, { server }] of events.slice(0, end).entries()) {
    last.set(server, summaries[position] ?? "");
    yield [summaries[position], [{ "#map": [...last] }]];
  }
}

/**
 * The states of Raft.tla, by a second run of the compiled spec. It ends before the event that
 * diverges.
 */
function* afterSteps(trace: TraceToCheck, vars: readonly string[]): States {
  const watch = watchOf(trace);
  const values = () => vars.map((name) => itfValue(watch.now[name], watch.names));
  yield ["Init", values()];
  for (const event of trace.events) if (watch.take(event)) yield [describeEvent(event), values()];
}

/**
 * The state of SafeRaft after each call. The values of a server are in the order of
 * HANDLER_VARIABLES.
 */
function* afterCalls({ summaries }: TraceToCheck, { cluster, history }: CallChecker): States {
  const entryAt = (server: ServerView, index: number) => {
    const { term, ...own } = cluster.commands.logged(server.entryAt(index));
    return { term: integer(term), command: own.fields ? entryJson(own) : (own.command ?? "") };
  };
  const valuesOf = (server: ServerView) => [
    integer(server.term),
    cluster.nameOf(server.vote) ?? NIL,
    server.role,
    Array.from({ length: server.lastIndex }, (_, position) => entryAt(server, position + 1)),
    ...[server.commitIndex, server.lastApplied, server.agreed, server.promised].map(integer),
  ];
  for (const [position, { after: state }] of history.entries()) {
    const views = cluster.servers.map(({ id }) => new ServerView({ state }, id));
    const all = views
      .filter((server) => server.role !== undefined)
      .map((server) => ({ name: cluster.nameOf(server.id), values: valuesOf(server) }));
    const mapOf = (column: number) => all.map(({ name, values }) => [name, values[column]]);
    yield [
      summaries?.[position],
      HANDLER_VARIABLES.map((_, column) => ({ "#map": mapOf(column) })),
    ];
  }
}

/** Servers and commands have the names of the trace. A function on servers is a map. */
function itfValue(value: Value | undefined, names: Names): unknown {
  if (value === undefined || value instanceof LazyFunction) return null;
  if (typeof value === "number") return integer(value);
  if (typeof value !== "object") return names.serverNamed(String(value)) ?? value;
  if (value instanceof ModelValue) return value.name;
  const values = value.list().map((each) => itfValue(each, names));
  if (value instanceof SetValue) return { "#set": values };
  // The rest are functions: a sequence, a function on servers, or a record.
  if (value.domain.kind === "tuple") return values;
  const keys = value.domain.keys().map(String);
  if (keys.every((key) => names.serverNamed(key)))
    return { "#map": keys.map((key, position) => [names.serverNamed(key), values[position]]) };
  const fields = Object.fromEntries(keys.map((key, position) => [key, values[position]]));
  // The format has no null for the command of an empty entry.
  const command = value.list()[keys.indexOf("command")];
  if (typeof command === "number") fields.command = names.commandNumbered(command) ?? "NoOp";
  return fields;
}
