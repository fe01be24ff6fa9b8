/**
 * The steps of a call, held against what was logged of it. Where they differ, the events can be made to
 * say what was logged, so that the check finds the difference and explains it.
 */
import { ACTION, ACTIONS, ROLE_OF } from "../../src/protocol/index.ts";
import type { TraceAction, TraceChanges, TraceMessage } from "../../src/trace/format.ts";
import type { LoggedMessage } from "./call.ts";
import { type Sent, says } from "./mail.ts";
import type { Event, TakenSteps } from "./taken-steps.ts";

/** Whether the server is now, and has sent, what was logged. */
export function isAsLogged(steps: TakenSteps): boolean {
  for (const message of steps.call.sent) {
    const found = sentAs(steps, message);
    if (found === null) return false;
    if (message.id !== undefined) steps.mail.name(message.id, found);
  }
  return Object.keys(steps.differences()).length === 0;
}

/** Makes the events say what was logged, where the spec has something else. */
export function sayWhatWasLogged(steps: TakenSteps): void {
  const different = steps.differences();
  if (different.votedFor !== undefined) refuseVote(steps);
  for (const message of steps.call.sent) {
    if (sentAs(steps, message) === null) sendInstead(steps, message);
  }
  for (const name of Object.keys(different) as (keyof TraceChanges)[]) {
    const event = changerOf(steps, name);
    event.changed = { ...event.changed, [name]: different[name] };
  }
}

/** A server that logs no answer to a candidate, and another vote, did not grant its vote. */
function refuseVote(steps: TakenSteps): void {
  const { received, sent } = steps.call;
  if (received?.type !== "RequestVoteRequest" || sent.length > 0) return;
  for (const event of steps.events) {
    if (event.sent === undefined) continue;
    event.sent = event.sent.map((message) =>
      message.type === "RequestVoteResponse" ? { ...message, voteGranted: false } : message,
    );
  }
}

/**
 * The message of the spec that was logged as this one: of this call, or, where the call sends none
 * of the kind, an earlier one, which may leave late.
 */
function sentAs(steps: TakenSteps, logged: LoggedMessage): Sent | null {
  const own = sendersOf(steps, logged);
  if (own.length === 0) return steps.isExact ? null : steps.mail.find(logged);
  const isOwn = own.some(({ sent = [] }) =>
    sent.some((each) => isOfKind(each, logged) && says(each, logged)),
  );
  return isOwn ? steps.mail.find(logged) : null;
}

/** The events of this call that send such a message to the same server. */
function sendersOf(steps: TakenSteps, logged: LoggedMessage): readonly Event[] {
  return steps.events.filter(({ sent }) => sent?.some((each) => isOfKind(each, logged)));
}

function changerOf(steps: TakenSteps, name: keyof TraceChanges): Event {
  const changers = steps.events.filter(({ changed }) => changed?.[name] !== undefined);
  const handled = steps.events.find(({ received }) => received !== undefined);
  const event = changers.at(-1) ?? handled ?? steps.events.at(-1);
  if (event !== undefined) return event;
  const { server, state } = steps.call;
  const action =
    name === "role" && state.role === "Leader" ? "BecomeLeader" : actionThatChanges(name);
  const index = { commitIndex: state.commitIndex, lastApplied: state.lastApplied }[name as string];
  return steps.add({ server, action, ...(index === undefined ? {} : { index }) }, []);
}

/** Puts a message that the spec did not send in the place of the one that it did. */
function sendInstead(steps: TakenSteps, logged: LoggedMessage): void {
  const { entries, id: _id, ...fields } = logged;
  const own = sendersOf(steps, logged)[0];
  const instead = own === undefined ? steps.mail.newest(logged) : null;
  const ownPlace = own?.sent?.findIndex((each) => isOfKind(each, logged)) ?? 0;
  const its = {
    ...(own?.sent?.[ownPlace] ?? instead?.message),
    ...fields,
    ...(entries === undefined
      ? {}
      : { entries: entries.map((entry) => ({ command: null, ...entry })) }),
  };
  const event =
    own ?? (instead?.event as Event | undefined) ?? steps.events.at(-1) ?? changerOf(steps, "role");
  const sent = [...(event.sent ?? [])];
  const place = own === undefined ? (instead?.place ?? sent.length) : ownPlace;
  sent[place] = {
    ...its,
    id: `${event.server}:${event.seq}:${place + 1}`,
  } as unknown as TraceMessage;
  event.sent = sent;
}

/** What could have changed a variable, where no step of the call did: the step that changes least. */
function actionThatChanges(name: keyof TraceChanges): TraceAction {
  const steps = ACTIONS.filter((action) => {
    const { receives, parameters, writes } = ACTION[action];
    if (receives !== null || parameters.includes("p") || action === "Restart") return false;
    // What a leader knows is changed while it leads, and not as it begins to.
    return writes.includes(name) && !(ROLE_OF[name] === "Leader" && writes.includes("role"));
  });
  const [least] = steps.sort((a, b) => ACTION[a].writes.length - ACTION[b].writes.length);
  return least ?? "AdvanceCommitIndex";
}

function isOfKind(message: TraceMessage, logged: LoggedMessage): boolean {
  return message.type === logged.type && message.to === logged.to;
}
