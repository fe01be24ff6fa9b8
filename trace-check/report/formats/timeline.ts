/** The events that led to a divergence, laid out in space and time. */
import type { TraceEvent } from "../../../src/trace/format.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { causesOf } from "../explain/causes.ts";
import { summaryAt } from "../explain/event-text.ts";

/** One event of the picture: a row of its own, in the column of its server. */
export interface Dot {
  /** From 0, in the order of time. */
  readonly row: number;
  /** From 0, in the order of the header. */
  readonly column: number;
  readonly event: TraceEvent;
  /** What happened, in a sentence. */
  readonly text: string;
  /** Its position in the trace, from 0. */
  readonly position: number;
  /** The term of its server after the event. Null if the header's variables do not include it. */
  readonly term: number | null;
  /** The role of its server after the event. */
  readonly role: string;
}

/** In a chaos test: a fault of the plan, or a note of the user. */
export interface Remark {
  /** It stands above this row. */
  readonly row: number;
  readonly kind: "fault" | "note";
  readonly text: string;
}

export interface Timeline {
  readonly remarks?: readonly Remark[];
  /** Only those that have an event in the picture. */
  readonly servers: readonly string[];
  /** All servers of the header. */
  readonly cluster: readonly string[];
  readonly dots: readonly Dot[];
  /** The row of the event that fails. */
  readonly failing: number;
  /** The messages that were sent and received in the picture. */
  readonly arrows: readonly { readonly from: Dot; readonly to: Dot; readonly type: string }[];
}

/** How many events a picture shows at most: the nearest causes. */
const MAX_DOTS = 24;

/** The diverging event and its causes, each with the term and role of its server. */
export function timelineOf(trace: TraceToCheck, divergence: number): Timeline {
  const { variables } = trace.header;
  const causes = trace.causes ?? causesOf(trace.events, divergence, MAX_DOTS - 1, variables);
  const positions = [...causes, divergence];
  // A rule for messages may rest on a later line, and that order may be the very cause.
  if (trace.isWire) positions.sort((a, b) => a - b);
  const drawn = new Set(positions.map((position) => trace.events[position]?.server));
  const servers = trace.header.servers.filter((server) => drawn.has(server));
  const dots = positions.map((position, row): Dot => {
    const event = trace.events[position] as TraceEvent;
    const { currentTerm, role } = standingAfter(trace, position);
    const term = variables.includes("currentTerm") ? currentTerm : null;
    const column = servers.indexOf(event.server);
    const text = summaryAt(trace, position);
    return { row, column, event, text, position, term, role };
  });
  const arrows = dots.flatMap((to) =>
    dots.slice(0, to.row).flatMap((from) => {
      const message = from.event.sent?.find(({ id }) => id === to.event.received);
      return message === undefined ? [] : { from, type: message.type, to };
    }),
  );
  const failing = positions.indexOf(divergence);
  return { servers, cluster: trace.header.servers, dots, arrows, failing };
}

/** The term and role of an event's server after that event. */
function standingAfter({ header, events, before }: TraceToCheck, position: number) {
  const { server, changed } = events[position] as TraceEvent;
  // An event logs only what it changes. So a value comes from the latest event that has it.
  const latestChangesWith = (name: "currentTerm" | "role") =>
    events.findLast(
      (it, at) => at <= position && it.server === server && it.changed?.[name] !== undefined,
    )?.changed;
  // A handler trace has the state before each call, because its earlier calls may not be among the
  // events.
  const lastLogged = before?.[position];
  const currentTerm =
    changed?.currentTerm ??
    lastLogged?.currentTerm ??
    latestChangesWith("currentTerm")?.currentTerm ??
    header.initial?.[server]?.currentTerm ??
    0;
  const role = changed?.role ?? lastLogged?.role ?? latestChangesWith("role")?.role ?? "Follower";
  return { currentTerm, role };
}
