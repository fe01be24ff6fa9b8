/** Advice about mistakes in the logging of steps, which make a correct server look wrong. */
import { withArticle } from "../../../src/support/counted.ts";
import { joined } from "../../../src/support/text.ts";
import type { TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import { isSeveralSteps } from "../../../src/trace/lint-steps.ts";
import { fieldsOf } from "../../read/files/fields.ts";
import { senderOf } from "../../read/files/merge.ts";
import type { LoggingMistake, TraceToCheck } from "../../read/files/traces.ts";
import { splitSteps } from "../../read/lenient/split-steps.ts";
import type { Divergence, Finding } from "../../search/steps/engine.ts";
import { list, type ServerState } from "../../search/steps/plain-values.ts";
import { checkLoadedTrace } from "../../search/steps/watch.ts";

/** False if the advice does not apply. */
type Advice = string | false;

/** Looks for a change that is not logged, a message that is left out, or a wrong message id. */
export function loggingAdvice(
  { kind, findings, event: position }: Divergence,
  trace: TraceToCheck,
  state: ServerState | null,
): readonly string[] {
  const event = trace.events[position] as TraceEvent;
  const { server, action, index = 0, received = "" } = event;
  const has = (...names: string[]) => findings.some(({ name }) => names.includes(name));
  const isGuard = kind === "notEnabled";
  // If the state is not known, -1 is below every index, so no restart is suggested.
  const applied = state?.lastApplied ?? -1;
  const sender = senderOf(received);
  // A power loss can erase the end of a file. The lost sequence numbers are then used again.
  // So the received id names no message, or one of another type or to another server.
  const mayBeLost =
    trace.header.execution !== undefined && (kind === "notSent" || (isGuard && has("type", "to")));
  const restart = trace.events.findLast(
    (it) => mayBeLost && it.server === sender && it.action === "Restart",
  );
  return [
    ...(kind === "mismatch" ? findings.map((finding) => valueAdvice(finding, event, state)) : []),
    kind === "mismatch" && isSeveralSteps(event) && severalStepsAdvice(trace, position),
    kind === "notSent" && unsentIdAdvice(received, position, trace),
    isGuard &&
      action === "Apply" &&
      has("index") &&
      index <= applied &&
      `Did ${server} restart here? It had applied up to index ${applied} before. After a crash, a server should log a Restart first.`,
    isGuard && has("NextIndexChoices") && !event.changed?.nextIndex && notLogged("nextIndex"),
    restart !== undefined &&
      `${sender} came back from a crash (#${restart.seq}). If its machine lost power then, and not only its process was killed, its file may lack what it had sent last, and has used the ids of that again: then the trace is wrong, and not the code (spec/TRACE.md, Crashes).`,
  ].filter((advice) => advice !== false);
}

/** Detects a message that was received under the id of another message of the same broadcast. */
export function idOfBroadcast(
  { kind, findings, event: position }: Divergence,
  { events }: TraceToCheck,
): LoggingMistake | null {
  // The guard `to` is false if the received id names a message to another server.
  if (kind !== "notEnabled" || !findings.some(({ name }) => name === "to")) return null;
  const { received, server } = events[position] as TraceEvent;
  const hasReceivedId = ({ id }: TraceMessage) => id === received;
  const broadcast =
    events.findLast(({ sent }, at) => at < position && sent?.some(hasReceivedId))?.sent ?? [];
  const identified = broadcast.find(hasReceivedId);
  const own = broadcast.find(({ to, type }) => to === server && type === identified?.type);
  if (identified === undefined || own === undefined) return null;
  return [
    `The message to ${server} has the id of the one to ${identified.to}, ${identified.id}.`,
    `Log each message of a broadcast with an id of its own, and receive it under that: here ${own.id}.`,
  ];
}

/**
 * Advice if the event is valid when it is split into several steps. `lockstep check` splits such an
 * event. The explorer shows it as it is.
 */
function severalStepsAdvice(trace: TraceToCheck, position: number): Advice {
  const { events, origins } = splitSteps({ ...trace, events: trace.events.slice(0, position + 1) });
  const actions = events.slice(origins.indexOf(position)).map(({ action }) => action);
  if (actions.length < 2 || checkLoadedTrace({ ...trace, events }).divergence !== null)
    return false;
  return `The event is several steps of the spec in one: ${joined(actions, "and then")}. Each should be logged as an event of its own (spec/TRACE.md, The actions).`;
}

/** Advice if a differing value may be one that the logger left out, or logged too early. */
function valueAdvice(
  { name, expected }: Finding,
  { sent, changed }: TraceEvent,
  state: ServerState | null,
): Advice {
  if (name === "sent" && !sent?.length && list(expected).length > 0)
    return "The event logs no message in sent. The logger should log a message even if the network then loses it.";
  // These are fields of the event, and not variables.
  if (name === "sent" || name === "applied") return false;
  const logged: unknown = fieldsOf(changed)[name];
  if (logged === undefined) return notLogged(name);
  // The advice needs a logged value that is the old one, and is wrong. `!==` compares scalars only,
  // so a log never gets it.
  if (logged !== fieldsOf(state)[name] || logged === expected) return false;
  return `The event logs ${name} as it was before the step. The logger should write the value from after the step.`;
}

function notLogged(name: string): string {
  return `The event logs no change of ${name}, which means that there was none. If the server changed it, the logger leaves it out; if the logger cannot see it, take it off the header's variables.`;
}

/**
 * Explains an id that no earlier event sent: a later event sends it, or its event sent other ids.
 */
function unsentIdAdvice(id: string, position: number, { events, header }: TraceToCheck): string {
  const later = events
    .slice(position)
    .find(({ sent }) => sent?.some((message) => message.id === id));
  const sending = `${id} is sent by ${later?.server} #${later?.seq}`;
  // One file is checked in the order of its lines. The files of an execution are merged so that a
  // send comes first, and that fails only if servers wait for each other.
  if (later && header.execution === undefined)
    return `${sending}, later in the trace: the order of the events is not that of the steps.`;
  if (later)
    return `${sending}, which itself needs steps that come after this receipt: a file lacks steps whose messages have left, as after a crash (spec/TRACE.md, Crashes).`;
  // An id is `server:seq:k`, and the name of the server may contain colons.
  const [server, seq] = [senderOf(id), id.split(":").at(-2)];
  const sender = events.find((event) => event.server === server && event.seq === Number(seq));
  if (sender === undefined) return `There is no event ${server} #${seq} that could have sent it.`;
  const ids = sender.sent?.map((message) => message.id).join(", ");
  const nothing = "nothing. Every message is logged by the event that sends it, heartbeats too";
  return `${server} #${seq}, ${withArticle(sender.action)}, sent ${ids ? `only ${ids}` : nothing}.`;
}
