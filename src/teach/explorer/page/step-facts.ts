/** Collects what the panels show about a step, from both spec and code. */

import type { Server } from "../../../core/index.ts";
import { createServer, Log } from "../../../core/index.ts";
import { stateOf, type TracedState } from "../../../fuzz/replay/server-state.ts";
import { LOGGED_VARIABLES, VARIABLE } from "../../../trace/protocol/index.ts";
import { type RuleCall, takeInCore } from "../model/core-side.ts";
import { type Asked, type Explained, explainAction } from "../model/explain.ts";
import type { Frame, TakenStep } from "../model/frame.ts";
import type { Forgotten } from "../model/move.ts";
import { forgottenBySpec } from "../model/move.ts";
import { choiceOf } from "../model/recorded.ts";
import type { Session } from "../model/session.ts";
import { tracedOf, type ViewedServer } from "../model/view.ts";
import { viewAt } from "./store.ts";
import { definitions } from "./texts.ts";
import { rulesAgainst } from "./why-not.ts";

export interface StepFacts {
  readonly step: TakenStep;
  readonly explained: Explained | null;
  readonly before: TracedState;
  readonly after: TracedState;
  /** The implementation's next state, or a sentence that says why the step is not enabled. */
  readonly core: TracedState | string;
  readonly calls: readonly RuleCall[];
  /** What was forgotten when the step was taken. */
  readonly forgotten: Forgotten | null;
  /** The rules that forbid the step. */
  readonly against: ReadonlySet<string>;
}

/**
 * The facts of the step that led to the current position; null if the last move was not an action.
 */
export function factsOf(session: Session, frame: Frame): StepFacts | null {
  const { step } = frame;
  if (step === null || session.position === 0) return null;
  const previous = session.path.at(session.position - 1);
  const { server } = step.event;
  const viewed = viewAt(session, previous).servers.get(server);
  const viewedAfter = viewAt(session, frame).servers.get(server);
  if (viewed === undefined || viewedAfter === undefined) return null;
  const before = tracedOf(viewed);
  const after = tracedOf(viewedAfter);
  const explained = withLosses(
    explainAction(askedOf(session, previous, frame), step.event, step.received),
    { mayLoseMessages: session.spec.voters !== null && step.divergence === null },
  );
  const { forgotten } = previous;
  const facts = {
    step,
    explained,
    forgotten,
    against: rulesAgainst(step, forgotten?.rule ?? null),
  };
  const running = frame.cluster?.get(server);
  if (running !== undefined) {
    const core = stateOf(running);
    return {
      ...facts,
      before: amongPeers(before, core),
      after: amongPeers(after, core),
      core,
      calls: step.calls ?? [],
    };
  }
  // A recorded trace has no servers of the code. So one is built from the state before, and takes
  // the step.
  const again = takeInCore(
    new Map([[server, serverOf(server, session.spec.servers, viewed)]]),
    { ...choiceOf(step.event), received: step.received },
    null,
  );
  const core = typeof again === "string" ? again : stateOf(again.server);
  const calls = typeof again === "string" ? [] : again.calls;
  return { ...facts, before, after, core, calls };
}

/**
 * If the members can change, the spec sends to every server, and messages to non-members are
 * dropped. Without a divergence, only that can make an effect false. So it is marked as true.
 */
function withLosses(
  explained: Explained | null,
  { mayLoseMessages }: { readonly mayLoseMessages: boolean },
): Explained | null {
  if (explained === null || !mayLoseMessages) return explained;
  const marks = explained.marks.map((mark) =>
    mark.kind === "effect" && mark.truth === false ? { ...mark, truth: true, note: "" } : mark,
  );
  return { ...explained, marks };
}

/**
 * Limits the variables by peer to the peers that the code's server knows. If the members can
 * change, the spec has a value for every server.
 */
function amongPeers(state: TracedState, core: TracedState): TracedState {
  const variables = LOGGED_VARIABLES.map((name) => {
    if (!VARIABLE[name].isByPeer) return [name, state[name]];
    const known = Object.keys(core[name] ?? {});
    const all = Object.entries(state[name] ?? {});
    return [name, Object.fromEntries(all.filter(([peer]) => known.includes(peer)))];
  });
  return Object.fromEntries(variables) as TracedState;
}

/** The input for explaining a step. For a recorded trace, it restores the dropped messages. */
export function askedOf(session: Session, previous: Frame, frame: Frame): Asked {
  const asked = { ...askedAt(session, previous), ...withMessages(session, previous, frame) };
  return frame.step?.divergence ? { ...asked, after: null } : asked;
}

/** The input for explaining a step that is not taken. */
export function askedAt({ spec }: Session, { state, forgotten }: Frame): Asked {
  return { spec, definitions, forgotten: forgottenBySpec(forgotten), now: state, after: null };
}

function withMessages({ spec }: Session, previous: Frame, frame: Frame) {
  const { step } = frame;
  if (frame.cluster !== null || step === null) return { now: previous.state, after: frame.state };
  return spec.withMessages(previous.state, frame.state, step.received, step.event.sent ?? []);
}

/** A server of the implementation, in a state from a trace. */
function serverOf(id: string, servers: readonly string[], state: ViewedServer): Server {
  const { log, snapshotIndex, reads } = state;
  const variables = LOGGED_VARIABLES.map((name) => {
    const { domain, isByPeer } = VARIABLE[name];
    if (isByPeer) return [name, new Map(Object.entries(state[name] ?? {}))];
    return [name, domain === "servers" ? new Set(state.votesGranted) : state[name]];
  });
  return {
    ...createServer({ id, servers }),
    ...Object.fromEntries(variables),
    log: new Log(log.slice(snapshotIndex), snapshotIndex, log[snapshotIndex - 1]?.term ?? 0),
    // Traces do not have the contents of a snapshot.
    snapshotData: snapshotIndex > 0 ? "" : null,
    reads: [...reads],
  };
}
