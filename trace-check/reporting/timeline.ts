/** The events that led to a divergence, laid out in space and time. */
import type { TraceEvent } from "../../src/trace/format.ts";
import { causesOf } from "../explaining/causes.ts";
import { summaryAt } from "../explaining/event-text.ts";
import type { TraceToCheck } from "../reading/traces.ts";

/** One event of the picture: a row of its own, in the column of its server. */
export interface Dot {
  /** From 0, in the order of time. */
  readonly row: number;
  /** From 0, in the order of the header. */
  readonly column: number;
  readonly event: TraceEvent;
  /** What happened, in a sentence. */
  readonly text: string;
  /** Its place in the trace, from 0. */
  readonly place: number;
  /** The term of its server after it, where the trace shows it; null before any was logged. */
  readonly term: number | null;
  readonly role: string;
}

/** A message that was received in the picture. */
export interface Arrow {
  readonly from: Dot;
  readonly to: Dot;
  readonly type: string;
}

export interface Timeline {
  readonly servers: readonly string[];
  readonly dots: readonly Dot[];
  readonly arrows: readonly Arrow[];
}

/** How many events a picture shows at most: the nearest causes. */
const MOST_DOTS = 24;

/** The diverging event and what led to it, with what became of terms and roles on the way. */
export function timelineOf(trace: TraceToCheck, divergence: number): Timeline {
  const { servers, variables } = trace.header;
  const known = new Map<string, { readonly term: number; readonly role: string }>();
  const places = new Set([
    ...causesOf(trace.events, divergence, MOST_DOTS - 1, variables),
    divergence,
  ]);
  const dots: Dot[] = [];
  for (const [place, event] of trace.events.slice(0, divergence + 1).entries()) {
    const before = known.get(event.server) ?? { term: 0, role: "Follower" };
    const { currentTerm = before.term, role = before.role } = event.changed ?? {};
    known.set(event.server, { term: currentTerm, role });
    if (!places.has(place)) continue;
    const column = servers.indexOf(event.server);
    const term = variables.includes("currentTerm") ? currentTerm : null;
    dots.push({
      row: dots.length,
      column,
      event,
      text: summaryAt(trace, place),
      place,
      term,
      role,
    });
  }
  return { servers, dots, arrows: arrowsBetween(dots) };
}

function arrowsBetween(dots: readonly Dot[]): readonly Arrow[] {
  const senders = new Map<string, { readonly from: Dot; readonly type: string }>();
  const arrows: Arrow[] = [];
  for (const dot of dots) {
    const sender = senders.get(dot.event.received ?? "");
    if (sender !== undefined) arrows.push({ ...sender, to: dot });
    for (const { id, type } of dot.event.sent ?? []) senders.set(id, { from: dot, type });
  }
  return arrows;
}
