/** What may be wrong with the logging and not with the server. */

import { setOf } from "../../src/engine/runtime.ts";
import type { State } from "../../src/engine/spec.ts";
import { withArticle } from "../../src/trace/counted.ts";
import type { TraceAction, TraceEvent, TraceMessage } from "../../src/trace/format.ts";
import type { Divergence, Value } from "../judging/engine.ts";
import type { ServerState } from "../judging/plain-values.ts";
import type { LoggingMistake, TraceToCheck } from "../reading/traces.ts";
import { renameAction } from "./as-action.ts";
import type { Scene } from "./diagnose.ts";
import { valueBefore } from "./expected-behavior.ts";
import { joined, list } from "./text.ts";

/** Its sender, the sender's event, and its place among what that sent. */
const MESSAGE_ID = /^(.*):(\d+):\d+$/;

/** What follows of itself on another step, and is logged as one of its own (spec/TRACE.md). */
const FOLLOWING: readonly TraceAction[] = [
  "BecomeLeader",
  "AppendNoOp",
  "AdvanceCommitIndex",
  "Apply",
  "CompactLog",
  "SendAppendEntries",
];

/** An event of more steps than these is not recognised. */
const MOST_STEPS = 3;

/** The actions, the one that the event names first; empty where it is not several of them. */
function stepsInOne(scene: Scene, event: TraceEvent): readonly TraceAction[] {
  const { walk, before, events, place } = scene;
  if (before === null) return [];
  const named = events.as(place, event);
  const after = walk.after({ ...before, sent: setOf([]) }, named);
  if (after === null) return [];
  const { index: _, command: __, ...rest } = event;
  const following = (state: State, taken: readonly TraceAction[]): readonly TraceAction[] => {
    if (taken.length >= MOST_STEPS) return [];
    const next = FOLLOWING.filter((action) => !taken.includes(action)).flatMap((action) => {
      const step = renameAction(rest, action, undefined);
      const reached = step && walk.after(state, events.as(place, step.event));
      return reached === null ? [] : [{ reached, actions: [...taken, action] }];
    });
    const whole = next.find(({ reached }) => walk.isAsLogged(before, reached, named));
    if (whole !== undefined) return whole.actions;
    for (const { reached, actions } of next) {
      const found = following(reached, actions);
      if (found.length > 0) return found;
    }
    return [];
  };
  return following(after, [event.action]);
}

/**
 * What may be wrong with the logging and not with the server: a change that is not logged, messages
 * that are left out, an id that is not that of a message.
 */
export function loggingHints(
  divergence: Divergence,
  scene: Scene,
  state: ServerState | null,
): readonly string[] {
  const { events, header } = scene.trace;
  const event = events[divergence.event] as TraceEvent;
  const { findings } = divergence;
  const isMerged = header.execution !== undefined;
  const lost = isMerged ? hintOfLostEnd(divergence, event, events) : [];
  switch (divergence.kind) {
    case "mismatch":
      return [
        ...findings.flatMap(({ name, expected }) => hintOf(name, expected, event, state)),
        ...mergedStepsHint(stepsInOne(scene, event)),
      ];
    case "notSent":
      return [hintOfId(event.received ?? "", divergence.event, events, isMerged), ...lost];
    case "notEnabled":
      return [...findings.flatMap(({ name }) => hintOfGuard(name, event, state)), ...lost];
    case "violated":
      return [];
  }
}

/** Where a message was received under the id that another one of the same broadcast has. */
export function idOfBroadcast(
  { kind, findings, event: place }: Divergence,
  { events }: TraceToCheck,
): LoggingMistake | null {
  if (kind !== "notEnabled" || !findings.some(({ name }) => name === "to")) return null;
  const { received, server } = events[place] as TraceEvent;
  const isIt = ({ id }: TraceMessage) => id === received;
  const broadcast = events.findLast(({ sent }, at) => at < place && sent?.some(isIt))?.sent ?? [];
  const its = broadcast.find(isIt);
  const own = broadcast.find(({ to, type }) => to === server && type === its?.type);
  if (its === undefined || own === undefined) return null;
  return {
    what: `The message to ${server} has the id of the one to ${its.to}, ${its.id}.`,
    remedy: `Log each message of a broadcast with an id of its own, and receive it under that: here ${own.id}.`,
  };
}

/** Of an event that is several steps in one. */
function mergedStepsHint(actions: readonly TraceAction[]): readonly string[] {
  if (actions.length === 0) return [];
  return [
    `The event is several steps of the spec in one: ${joined(actions, "and then")}. Each is logged as an ` +
      "event of its own (spec/TRACE.md, The actions).",
  ];
}

function hintOf(
  name: string,
  expected: Value,
  event: TraceEvent,
  state: ServerState | null,
): readonly string[] {
  if (name === "sent") {
    if ((event.sent ?? []).length > 0 || list(expected).length === 0) return [];
    return [
      "The event logs no message in sent. A message is logged also where it got lost on its way.",
    ];
  }
  // What was applied is no variable: the event has it as a field of its own.
  if (name === "applied") return [];
  const logged: unknown = Reflect.get(event.changed ?? {}, name);
  if (logged === undefined) return [notLogged(name)];
  const former = valueBefore(name, state);
  if (logged !== former || former === expected) return [];
  return [
    `The event logs ${name} as it was before the step. What changed is logged as it is after the step.`,
  ];
}

function hintOfGuard(
  name: string,
  event: TraceEvent,
  state: ServerState | null,
): readonly string[] {
  if (name === "NextIndexChoices" && event.changed?.nextIndex === undefined) {
    return [notLogged("nextIndex")];
  }
  const isOver =
    name === "index" &&
    state !== null &&
    event.action === "Apply" &&
    (event.index ?? 0) <= state.lastApplied;
  if (!isOver) return [];
  return [
    `Did ${event.server} restart here? It had applied up to index ${state.lastApplied} before. A server that begins anew after a crash logs a Restart first.`,
  ];
}

function notLogged(name: string): string {
  return (
    `The event logs no change of ${name}, which means that there was none. If the server changed it, the ` +
    "logger leaves it out; if the logger cannot see it, take it off the header's variables."
  );
}

/**
 * Of a message that is not there, or is another than what was received, where its sender came back
 * before: a loss of power takes the end of a trace, and the numbers of what is gone are used again.
 */
function hintOfLostEnd(
  { kind, findings }: Divergence,
  { received = "" }: TraceEvent,
  events: readonly TraceEvent[],
): readonly string[] {
  const isOtherMessage = findings.some(({ name }) => name === "type" || name === "to");
  if (kind !== "notSent" && !isOtherMessage) return [];
  const [, sender] = MESSAGE_ID.exec(received) ?? [];
  const restart = events.findLast(
    ({ server, action }) => server === sender && action === "Restart",
  );
  if (restart === undefined) return [];
  return [
    `${sender} came back from a crash (#${restart.seq}). If its machine lost power then, and not only ` +
      "its process was killed, its file may lack what it had sent last, and has used the ids of that " +
      "again: then the trace is at fault, and not the code (spec/TRACE.md, Crashes).",
  ];
}

/** Where the id that was never sent before is, or what comes nearest to it. */
function hintOfId(
  id: string,
  place: number,
  events: readonly TraceEvent[],
  isMerged: boolean,
): string {
  const later = events.slice(place).find(({ sent }) => sent?.some((message) => message.id === id));
  if (later !== undefined) {
    const sending = `${id} is sent by ${later.server} #${later.seq}`;
    return isMerged
      ? `${sending}, which itself needs steps that come after this receipt: a file lacks steps whose messages have left, as after a crash (spec/TRACE.md, Crashes).`
      : `${sending}, later in the trace: the order of the events is not that of the steps.`;
  }
  const [, server, seq] = MESSAGE_ID.exec(id) ?? [];
  const sender = events.find((event) => event.server === server && event.seq === Number(seq));
  if (sender === undefined) return `There is no event ${server} #${seq} that could have sent it.`;
  const ids = (sender.sent ?? []).map((message) => message.id);
  return ids.length === 0
    ? `${server} #${seq}, ${withArticle(sender.action)}, sent nothing. Every message is logged by the event that sends it, heartbeats too.`
    : `${server} #${seq}, ${withArticle(sender.action)}, sent only ${ids.join(", ")}.`;
}
