/**
 * Finds the calls that led to a wrong answer: those of the request, and those of the server's last
 * reply.
 */
import type { TraceEvent } from "../../../../src/trace/format.ts";
import type { Call } from "../../../read/handlers/call.ts";
import type { Subject } from "../../../search/safe-clients/clients.ts";

/** A reply, the call that sent it, and the call that sent the request for it. */
const CALLS_OF_A_REPLY = 3;

/**
 * The positions of those calls, in order.
 *
 * @param calls the last one has failed
 * @param events the same calls as events
 */
export function causesOfAnswer(
  { request, basis }: Subject,
  calls: readonly Call[],
  events: readonly TraceEvent[],
): readonly number[] {
  const last = calls.length - 1;
  const lines = [request?.asked, request?.rejection, basis?.leader];
  const positions = lines.map((at) =>
    calls.findIndex(({ file, line }) => file === at?.file && line === at.line),
  );
  const { server } = calls[last] as Call;
  let position = events.findLastIndex((it) => it.server === server && it.received !== undefined);
  for (let count = 0; count < CALLS_OF_A_REPLY && position >= 0; count++) {
    positions.push(position);
    const { received } = events[position] as TraceEvent;
    position = events.findIndex(({ sent }) => sent?.some(({ id }) => id === received));
  }
  return [...new Set(positions)].filter((each) => each >= 0 && each < last).sort((a, b) => a - b);
}
