/**
 * Replays recorded steps in both spec and code: a counterexample of TLC, or the result of a search.
 */

import { messageKey } from "../../../fuzz/replay/server-state.ts";
import type { TraceEvent, TraceMessage } from "../../../trace/format.ts";
import type { Choice, Planned } from "./move.ts";
import { stepsOf } from "./path.ts";
import { choiceOf, type RecordedPath } from "./recorded.ts";
import { frameOf, goTo, makeMove, newSession, type Session } from "./session.ts";

/** Takes the steps of events from the beginning, with a rule forgotten or with none. */
export function replayEvents(
  session: Session,
  events: readonly TraceEvent[],
  rule: string | null,
): Session | string {
  const begun =
    rule === null
      ? session
      : makeMove(session, { kind: "forget", forgotten: { rule, where: "both" } });
  if (typeof begun === "string") return begun;
  const sent = new Map<string, TraceMessage>();
  const steps = events.map((event): Planned => {
    for (const message of event.sent ?? []) sent.set(message.id, message);
    const message = event.received === undefined ? null : (sent.get(event.received) ?? null);
    return { choice: choiceOf(event), message };
  });
  return replaySteps(begun, steps);
}

/**
 * Replays a recorded trace with the page's own servers, and goes to the same step.
 *
 * @returns null if the trace diverges, or if its servers are not named s1, s2, ...
 */
export function replayRecorded({ trace, divergesAt }: RecordedPath, step: number): Session | null {
  const { header, events } = trace;
  const { servers, voters } = header;
  const fresh = newSession(servers.length, voters?.length);
  const isAlike =
    servers.join() === fresh.spec.servers.join() && voters?.join() === fresh.spec.voters?.join();
  if (divergesAt !== null || !isAlike) return null;
  const session = replayEvents(fresh, events, null);
  if (typeof session === "string" || session.path.divergesAt !== null) return null;
  // The replay adds moves that duplicate messages, so the position of a step may be larger than its
  // number.
  return goTo(session, stepsOf(session.path, 1, session.position)[step - 1]?.position ?? 0);
}

/**
 * Takes steps in order, or says which one cannot be taken. If a message is received again later, it
 * is duplicated first.
 */
export function replaySteps(session: Session, steps: readonly Planned[]): Session | string {
  const keys = steps.map(({ message }) => (message === null ? null : messageKey(message)));
  let now: Session | string = session;
  for (const [position, { choice, message }] of steps.entries()) {
    const key = keys[position] ?? null;
    if (message === null || key === null) {
      now = makeMove(now, { kind: "step", choice });
    } else {
      const isNeededLater = keys.includes(key, position + 1);
      now = receive(now, choice, key, isNeededLater) ?? `the message ${key} is not there`;
    }
    if (typeof now === "string") return now;
  }
  return now;
}

/**
 * Delivers a message. If it is the last copy and is needed later, it is duplicated first.
 *
 * @returns the session after that; the reason if a move is not enabled; null if no such message is
 * under way
 */
function receive(
  session: Session,
  choice: Choice,
  key: string,
  isNeededLater: boolean,
): Session | string | null {
  const alike = frameOf(session).network.inFlight.filter(
    (envelope) => messageKey(envelope.message) === key,
  );
  const [envelope] = alike;
  if (envelope === undefined) return null;
  const { id } = envelope.message;
  const isLast = alike.length === 1 && envelope.copies === 1;
  const kept =
    isNeededLater && isLast ? makeMove(session, { kind: "duplicate", message: id }) : session;
  if (typeof kept === "string") return kept;
  return makeMove(kept, { kind: "step", choice: { ...choice, received: id } });
}
