/**
 * The states of a trace in the Informal Trace Format, which viewers of TLA+ traces read (Apalache,
 * ADR-015): every variable of the spec after every event, up to the divergence.
 */

import {
  type FunctionValue,
  LazyFunction,
  ModelValue,
  SetValue,
  type Value as SpecValue,
} from "../../src/engine/values.ts";
import { sceneAt, statesOf } from "../explaining/diagnose.ts";
import { describeEvent } from "../explaining/event-text.ts";
import type { Verdict } from "../judging/engine.ts";
import { type Names, NIL } from "../judging/names.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import { entryJson } from "../safety/commands.ts";
import type { CallJudge } from "../safety/judge.ts";
import { ServerView } from "../safety/state.ts";

/** Variables of the checker, and none of Raft. */
const OF_THE_CHECKER: ReadonlySet<string> = new Set(["trace", "position", "sent"]);

/** The command of an empty entry: the format has no null. */
const NO_OP = "NoOp";

/** A state's variables, and what led to it. */
type Shown = readonly [event: string | undefined, variables: readonly unknown[]];

/** The document, in pieces, since a long trace has many states. */
function* document(
  verdict: Verdict,
  vars: readonly string[],
  states: Iterable<Shown>,
): Generator<string> {
  const meta = {
    format: "ITF",
    "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
    source: verdict.trace,
    description: described(verdict),
  };
  yield `{"#meta":${JSON.stringify(meta)},"vars":${JSON.stringify(vars)},"states":[\n`;
  let index = 0;
  for (const [event, values] of states) {
    const variables = Object.fromEntries(vars.map((name, place) => [name, values[place]]));
    yield (index === 0 ? "" : ",\n") +
      JSON.stringify({ "#meta": { index: index++, event }, ...variables });
  }
  yield "\n]}\n";
}

/** Of a trace of steps: every variable of the spec. */
export function itfText(trace: TraceToCheck, verdict: Verdict): Generator<string> {
  const { names, walk } = sceneAt(trace, 0);
  const variables = walk.spec.variables.filter((name) => !OF_THE_CHECKER.has(name));
  function* states(): Generator<Shown> {
    let place = -1;
    for (const state of statesOf(walk, verdict.divergence?.event ?? verdict.eventsChecked)) {
      const event = trace.events[place++];
      yield [
        event ? describeEvent(event) : "Init",
        variables.map((name) => itfValue(state[name], names)),
      ];
    }
  }
  return document(verdict, variables, states());
}

/** Of a trace by handler: the servers' variables in SafeRaft after each call. */
export function itfOfCalls(
  trace: TraceToCheck,
  verdict: Verdict,
  { cluster, history }: CallJudge,
): Generator<string> {
  const integer = (value = 0) => ({ "#bigint": String(value) });
  const entryAt = (s: ServerView, index: number) => {
    const { term, ...content } = cluster.commands.logged(s.entryAt(index));
    return {
      term: integer(term),
      command: content.fields === undefined ? (content.command ?? "") : entryJson(content),
    };
  };
  const variables: Record<string, (s: ServerView) => unknown> = {
    currentTerm: (s) => integer(s.term),
    votedFor: (s) => cluster.nameOf(s.vote) ?? NIL,
    role: (s) => s.role,
    log: (s) => Array.from({ length: s.lastIndex }, (_, place) => entryAt(s, place + 1)),
    commitIndex: (s) => integer(s.commitIndex),
    lastApplied: (s) => integer(s.lastApplied),
    agreed: (s) => integer(s.agreed),
    promised: (s) => integer(s.promised),
  };
  function* states(): Generator<Shown> {
    for (const [place, { after: state }] of history.entries()) {
      const known = cluster.servers
        .map(({ id }) => new ServerView({ state }, id))
        .filter((s) => s.role !== undefined);
      const values = Object.values(variables).map((read) => ({
        "#map": known.map((s) => [cluster.nameOf(s.id), read(s)]),
      }));
      yield [trace.summaries?.[place], values];
    }
  }
  return document(verdict, Object.keys(variables), states());
}

function described({ divergence }: Verdict): string {
  if (divergence === null) return "Every event is a step of the spec.";
  const { server, seq, action, kind } = divergence;
  return `The event after the last state diverges: ${server} #${seq} ${action}, ${kind}.`;
}

/** A value of the spec; servers and commands by the names that the trace has for them. */
function itfValue(value: SpecValue | undefined, names: Names): unknown {
  if (value === undefined || value instanceof LazyFunction) return null;
  if (typeof value === "number") return { "#bigint": String(value) };
  if (typeof value === "boolean") return value;
  if (typeof value === "string") return value === NIL ? NIL : (names.serverNamed(value) ?? value);
  if (value instanceof ModelValue) return value.name;
  if (value instanceof SetValue)
    return { "#set": value.list().map((each) => itfValue(each, names)) };
  return itfFunction(value, names);
}

/** A function on servers as a map, a record as an object. */
function itfFunction(value: FunctionValue, names: Names): unknown {
  const [domain, values] = [value.domain, value.list()];
  if (domain.kind === "tuple") return values.map((each) => itfValue(each, names));
  const fields = values.map((each, place) => {
    const key = String(domain.key(place));
    const isCommand = key === "command" && typeof each === "number";
    return [
      key,
      isCommand ? (names.commandNumbered(each) ?? NO_OP) : itfValue(each, names),
    ] as const;
  });
  const servers = fields.map(([key]) => names.serverNamed(key));
  if (!servers.every((server) => server !== undefined)) return Object.fromEntries(fields);
  return { "#map": fields.map(([, each], place) => [servers[place], each]) };
}
