/** Converts a behavior that TLC printed to the trace that an implementation would log for it. */
import { parseState, showValue } from "../../tla/engine/printed-value.ts";
import { RAFT_VARIABLES, type TraceEvent } from "../../trace/format.ts";
import { ACTION } from "../../trace/protocol/index.ts";
import { createRecorder, type TracedMessage, type TracedServer } from "../../trace/recorder.ts";
import { type HeaderFields, traceText } from "../../trace/writer.ts";
import { BehaviourReader, type BehaviourState } from "./behaviours.ts";
import { ReplayInputError } from "./inputs.ts";
import { messageKey, SERVER_VARIABLES, type ServerState } from "./server-state.ts";

/** A state as TLC prints it, in `/\ variable = value` lines. */
export interface StateText {
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

/**
 * The text of a trace, with one event for each step.
 *
 * @param name the behavior's name, for error messages
 * @throws ReplayInputError if the states do not name the steps of Raft that led to them
 */
export function behaviourTrace(
  name: string,
  printed: readonly StateText[],
  header: Omit<HeaderFields, "servers" | "variables">,
): string {
  const reader = new BehaviourReader();
  const states = printed.map(({ number, text }) => {
    const values = [...parseState(text)].map(([each, value]) => [each, showValue(value)] as const);
    return reader.state(name, { number, line: 0, variables: new Map(values) });
  });
  const other = states.find(({ step }) => step !== null && ACTION[step.action].module !== "Raft");
  if (other !== undefined) {
    throw new ReplayInputError(
      name,
      0,
      `state ${other.number}: ${other.step?.action} is not an action of Raft.tla`,
    );
  }
  const { servers = [] } = states[0] ?? {};
  return traceText({ servers, variables: RAFT_VARIABLES, ...header }, eventsOf(states));
}

/** The state of one server. */
function stateOf({ variables }: BehaviourState, server: string): ServerState {
  const state = SERVER_VARIABLES.map((name) => [name, variables[name].get(server)]);
  return Object.fromEntries(state);
}

/** The events of a behavior, one for each step. A receipt refers to the latest equal message. */
function eventsOf(states: readonly BehaviourState[]): readonly TraceEvent[] {
  const [initial] = states;
  if (initial === undefined) return [];
  const { servers } = initial;
  const events: TraceEvent[] = [];
  const recorder = createRecorder({ servers, write: (event) => void events.push(event) });
  const ids = new Map<string, string>();
  let before = initial;
  for (const state of states.slice(1)) {
    const { step } = state;
    if (step === null) continue;
    const { server } = step;
    const after = stateOf(state, server);
    // `recorder.observe` writes the ids into these objects.
    const sent = state.sent.map((content): TracedMessage => ({ id: "", ...content }));
    const id = step.received === null ? undefined : ids.get(messageKey(step.received));
    recorder.observe(tracedServer(server, after), {
      action: step.action,
      received: step.received === null ? null : { id: id ?? "" },
      sent,
      logChangedFrom: firstChange(stateOf(before, server), after),
      command: step.command,
      index: step.index,
    });
    for (const message of sent) ids.set(messageKey(message), message.id);
    before = state;
  }
  return events;
}

function tracedServer(id: string, state: ServerState): TracedServer {
  return {
    ...state,
    id,
    log: {
      lastIndex: state.log.length,
      slice: (first, last) => state.log.slice(first - 1, last),
    },
    votesGranted: new Set(state.votesGranted),
    nextIndex: new Map(Object.entries(state.nextIndex)),
    matchIndex: new Map(Object.entries(state.matchIndex)),
  };
}

/** The first index at which the logs differ; 0 if they are equal. */
function firstChange({ log: before }: ServerState, { log: after }: ServerState): number {
  for (let offset = 0; offset < Math.max(before.length, after.length); offset++) {
    const [old, now] = [before[offset], after[offset]];
    if (old?.term !== now?.term || old?.command !== now?.command) return offset + 1;
  }
  return 0;
}
