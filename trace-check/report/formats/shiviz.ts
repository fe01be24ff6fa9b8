/**
 * Writes a trace as a log for ShiViz, which draws space-time diagrams (Beschastnikh and others,
 * "Debugging Distributed Systems", CACM 59(8), 2016). Each event has two lines: the server with its
 * vector clock (Fidge, Mattern), and what happened. ShiViz orders the events by the clocks.
 */

import type { TraceToCheck } from "../../read/files/traces.ts";
import type { Verdict } from "../../search/steps/engine.ts";
import { describeEvent } from "../explain/event-text.ts";
import { printable } from "./result.ts";

/** The patterns to enter in ShiViz: one for an event, and one for the line between executions. */
export const SHIVIZ_EVENT = "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)";
export const SHIVIZ_EXECUTION = "^=== (?<trace>.*) ===$";

type ClockByName = Record<string, number>;

/**
 * One execution: a heading, then two lines for each event, up to the divergence if there is one.
 */
export function* shivizLines(trace: TraceToCheck, verdict: Verdict): Generator<string> {
  yield `=== ${printable(trace.name)} ===`;
  const clocks = new Map<string, ClockByName>();
  const sent = new Map<string, ClockByName>();
  for (const [position, event] of trace.events.slice(0, verdict.eventsChecked).entries()) {
    // ShiViz ends a host's name at a blank, and finds a clock by its braces.
    const host = event.server.replace(/[\s{}]/g, encodeURIComponent);
    // A copy, because the messages that this server has sent share its earlier clocks.
    const clock = { ...clocks.get(host) };
    for (const [server, count] of Object.entries(sent.get(event.received ?? "") ?? {}))
      clock[server] = Math.max(clock[server] ?? 0, count);
    clock[host] = (clock[host] ?? 0) + 1;
    clocks.set(host, clock);
    for (const { id } of event.sent ?? []) sent.set(id, clock);
    const mark =
      position === verdict.divergence?.event ? `DIVERGES (${verdict.divergence.kind})  ` : "";
    yield `${host} ${JSON.stringify(clock)}`;
    const summary = trace.isWire ? trace.summaries?.[position] : undefined;
    // A newline in an id or a command would begin another event.
    yield printable(`${mark}${summary ?? describeEvent(event)}`);
  }
}
