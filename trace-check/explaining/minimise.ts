/**
 * The fewest events of a trace that still diverge in the same way: a causally closed subset of them,
 * or for each server its first events, with the send of every receipt among them, so that what is
 * left is a trace again.
 */
import { type TraceEvent, VARIABLES } from "../../src/trace/format.ts";
import { judge } from "../judging/compiled-engine.ts";
import type { Divergence } from "../judging/engine.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import { endsWith, sliceOf } from "./slice.ts";

type Events = readonly TraceEvent[];

/**
 * @param divergence the first of the trace, by whichever engine
 * @returns a trace with the same header for all servers, whose last event diverges; the events
 * up to the divergence where the compiled spec does not find it again
 */
export function minimise(trace: TraceToCheck, divergence: Divergence): TraceToCheck {
  const prefix = shortestPrefix(trace, divergence);
  const slice = sliceOf(inOneFile(trace), divergence);
  return slice !== null && slice.events.length < prefix.events.length ? slice : prefix;
}

/** For each server its first events, as few as still diverge. */
function shortestPrefix(trace: TraceToCheck, divergence: Divergence): TraceToCheck {
  const all = trace.events.slice(0, divergence.event + 1);
  const diverges = (events: Events) =>
    // The diverging event itself may not fall with what it depends on.
    events.at(-1) === all.at(-1) &&
    endsWith(judge(inOneFile({ ...trace, events })).divergence, events.length, divergence);
  const past = causalPast(all);
  let events = diverges(past) ? past : all;
  for (const server of trace.header.servers) {
    if (server === divergence.server) continue;
    const own = () => events.filter((event) => event.server === server);
    // By halves of what is left to cut.
    for (let cut = own().length; cut > 0; ) {
      const first = own().at(-cut);
      const shorter = first && without(events, first);
      if (shorter !== undefined && diverges(shorter)) events = shorter;
      else cut = Math.floor(cut / 2);
    }
  }
  return inOneFile({ ...trace, events });
}

/** What can have led to the last event: its server's events, and those before sends to them. */
function causalPast(events: Events): Events {
  const servers = new Set([events.at(-1)?.server]);
  const receipts = new Set<string | undefined>();
  const past = events.toReversed().filter(({ server, received, sent }) => {
    if (!servers.has(server) && !sent?.some(({ id }) => receipts.has(id))) return false;
    servers.add(server);
    receipts.add(received);
    return true;
  });
  return past.reverse();
}

/** The events without one, and without all that it can have led to. */
function without(events: Events, first: TraceEvent): Events {
  const ended = new Set<string>();
  const unsent = new Set<string | undefined>();
  return events.filter((event) => {
    if (event !== first && !ended.has(event.server) && !unsent.has(event.received)) return true;
    ended.add(event.server);
    for (const { id } of event.sent ?? []) unsent.add(id);
    return false;
  });
}

/** The trace with one header for all servers: it lists what every one of them logs. */
function inOneFile(trace: TraceToCheck): TraceToCheck {
  const { server: _, execution: __, ...header } = trace.header;
  const { loggedBy } = trace;
  if (loggedBy === undefined) return { ...trace, header };
  const logs = [...loggedBy.values()];
  const variables = VARIABLES.filter((name) => logs.every((logged) => logged.includes(name)));
  return {
    name: trace.name,
    header: { ...header, variables },
    events: asLogged(trace.events, variables),
  };
}

/** Events that say no more of their servers than the trace logs. */
function asLogged(events: Events, variables: readonly string[]): Events {
  return events.map(({ changed = {}, ...rest }) => {
    const logged = Object.entries(changed).filter(([name]) => variables.includes(name));
    return logged.length === 0 ? rest : { ...rest, changed: Object.fromEntries(logged) };
  });
}
