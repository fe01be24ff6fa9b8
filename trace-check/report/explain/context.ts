/** The state of the compiled spec just before the event that is explained. */
import { EvaluationError } from "../../../src/tla/engine/errors.ts";
import type { TraceEvent } from "../../../src/trace/format.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { decodeEvent, eventRecord } from "../../read/steps/event-records.ts";
import { serverState } from "../../search/steps/plain-values.ts";
import { TraceWalk } from "../../search/steps/walk.ts";
import { watchOf } from "../../search/steps/watch.ts";
import { receivedBy } from "./event-text.ts";

export type StepContext = NonNullable<ReturnType<typeof contextAt>>;

/** Returns null if the compiled spec rejects an earlier event. */
export function contextAt(trace: TraceToCheck, position: number) {
  const watch = watchOf(trace);
  if (!trace.events.slice(0, position).every((event) => watch.take(event))) return null;
  const { names, walk, now: before, network } = watch;
  const event = trace.events[position] as TraceEvent;
  const decoded = watch.decode(event);
  const messages = network.take(decoded);
  const record = eventRecord(decoded, messages);
  return {
    trace,
    position,
    event,
    names,
    walk,
    before,
    received: receivedBy(trace.events, position),
    /** The event's server before the event. */
    state: serverState(before, event.server, names),
    server: names.server(event.server),
    /**
     * Converts the event to a record of the spec. It also takes another event with the same
     * messages.
     */
    recordOf: (other = event) =>
      other === event ? record : eventRecord(decodeEvent(names, other), messages),
    /** A spec without these rules. */
    walkWithout: (forgotten: readonly string[]) => new TraceWalk(trace, names, { forgotten }),
  };
}

/**
 * Returns null if the evaluation fails. Without a rule, or after a false guard, the spec may read a
 * value that does not exist.
 */
export function ifDefined<Result>(evaluate: () => Result): Result | null {
  try {
    return evaluate();
  } catch (error) {
    if (error instanceof EvaluationError) return null;
    throw error;
  }
}
