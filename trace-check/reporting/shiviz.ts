/**
 * A trace as a log for ShiViz, which draws space-time diagrams (Beschastnikh and others, "Debugging
 * Distributed Systems", CACM 59(8), 2016): a line of what happened, and before it the server with its
 * vector clock (Fidge, Mattern), by which ShiViz orders events.
 */
import { describeEvent } from "../explaining/event-text.ts";
import type { Verdict } from "../judging/engine.ts";
import type { TraceToCheck } from "../reading/traces.ts";

/** What to give ShiViz as the pattern of an event, and as that between executions. */
export const SHIVIZ_EVENT = "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)";
export const SHIVIZ_EXECUTION = "^=== (?<trace>.*) ===$";

type Clock = Record<string, number>;

/** One execution: a heading, then two lines an event, up to the divergence where there is one. */
export function* shivizLines(trace: TraceToCheck, verdict: Verdict): Generator<string> {
  yield `=== ${trace.name} ===`;
  const clocks = new Map<string, Clock>();
  const sent = new Map<string, Clock>();
  for (const [place, event] of trace.events.slice(0, verdict.eventsChecked).entries()) {
    const clock = { ...clocks.get(event.server) };
    for (const [server, count] of Object.entries(sent.get(event.received ?? "") ?? {}))
      clock[server] = Math.max(clock[server] ?? 0, count);
    clock[event.server] = (clock[event.server] ?? 0) + 1;
    clocks.set(event.server, clock);
    for (const { id } of event.sent ?? []) sent.set(id, clock);
    const mark =
      place === verdict.divergence?.event ? `DIVERGES (${verdict.divergence.kind})  ` : "";
    yield `${event.server} ${JSON.stringify(clock)}`;
    yield `${mark}${describeEvent(event)}`;
  }
}
