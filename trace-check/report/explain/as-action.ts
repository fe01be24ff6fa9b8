/** Rewrites an event as another action, to test whether it was only logged under the wrong name. */

import type { TraceAction, TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import { ACTION, EVENT_FIELDS, messageToPeer } from "../../../src/trace/protocol/index.ts";
import type { EventDifference } from "./differences.ts";
import { oneLine } from "./text.ts";

/** The fields of an event that hold the parameters of an action. */
const PARAMETERS = ["received", "command", "index", "round"] as const;

/**
 * Returns the event as another action, and the fields that this action does not have. Returns null
 * if the event lacks a parameter of that action.
 *
 * @param received the message that the event received, if one was sent
 */
export function renameAction(event: TraceEvent, action: TraceAction, received?: TraceMessage) {
  const { command: _, index: __, round: ___, received: id, ...rest } = event;
  const { changed = {}, sent } = event;
  const { receives, writes } = ACTION[action];
  const message = messageToPeer(action);
  // The action must handle the message that the event received, and send the one that it sent.
  if ((receives && receives !== received?.type) || (message && sent?.[0]?.type !== message))
    return null;
  // A restart shows what it found on disk. Without that, every event would match a restart.
  const isRecovery = "currentTerm" in changed || "votedFor" in changed || "log" in changed;
  if (action === "Restart" && (!isRecovery || id !== undefined)) return null;
  // An event of another action has no command or index. They are taken from its changes.
  const reached: unknown = Reflect.get(changed, writes[0] ?? "");
  const command = changed.log?.[1].at(-1)?.command ?? undefined;
  // `event` comes last, so its own command and index win.
  const reported: object = {
    command,
    index: typeof reached === "number" ? reached : undefined,
    ...event,
  };
  const own = Object.keys(EVENT_FIELDS[action]).map((name) => [name, Reflect.get(reported, name)]);
  if (own.some(([, value]) => value === undefined)) return null;
  const renamed: TraceEvent = { ...rest, ...Object.fromEntries(own), action };
  const surplus = PARAMETERS.filter((name) => name in event && !(name in renamed)).map(
    (name): EventDifference => {
      const text = `The event has ${name} ${oneLine(String(event[name]))}, but ${action} has no ${name}.`;
      return { name, part: "", text, weight: 1 };
    },
  );
  return { event: renamed, surplus };
}

/**
 * Counts the details that an event reports: its parameters, its changes and the fields of its
 * messages.
 */
export function countDetails(event: TraceEvent): number {
  const fields = (event.sent ?? []).flatMap(({ id: _, ...message }) => Object.keys(message));
  const parameters = PARAMETERS.filter((name) => name in event);
  return parameters.length + Object.keys(event.changed ?? {}).length + fields.length;
}
