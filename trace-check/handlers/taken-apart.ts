/**
 * A trace of steps in which an event has also what follows of itself on its step: the events are
 * taken apart as calls of handlers are.
 */

import { ACTION } from "../../src/protocol/index.ts";
import type {
  TraceAction,
  TraceChanges,
  TraceEvent,
  TraceVariable,
} from "../../src/trace/format.ts";
import { isSeveralSteps } from "../../src/trace/lint-steps.ts";
import { judge } from "../judging/compiled-engine.ts";
import { EngineError } from "../judging/engine.ts";
import type { LoadedTrace, LoggingMistake, Place, TraceToCheck } from "../reading/traces.ts";
import type { Call, LoggedLog, LoggedMessage, LoggedState } from "./call.ts";
import { asLogged } from "./differences.ts";
import { mistakeIn, type WrittenCall } from "./mistakes.ts";
import { CallSteps } from "./steps.ts";

/** Without these a call does not tell its steps. */
const NEEDED: readonly TraceVariable[] = ["currentTerm", "role", "log"];

/** The variables whose value tells how far an action went. */
const REACHED: Readonly<Partial<Record<TraceAction, "commitIndex" | "lastApplied">>> = {
  AdvanceCommitIndex: "commitIndex",
  Apply: "lastApplied",
};

/** The trace with its events taken apart; null where that is not what makes it diverge. */
export function takenApart(loaded: LoadedTrace): LoadedTrace | null {
  const { trace } = loaded;
  const { variables } = trace.header;
  if (!trace.events.some(isSeveralSteps)) return null;
  if (!NEEDED.every((name) => variables.includes(name)) || trace.events.some(isOfReads))
    return null;
  const place = divergingPlace(trace);
  if (place === null || !isSeveralSteps(trace.events[place] as TraceEvent)) return null;
  const steps = new CallSteps(trace.header, true);
  const calls = new EventCalls(trace);
  const events: TraceEvent[] = [];
  const places: Place[] = [];
  let mistake: LoggingMistake | null = null;
  let isWhole = true;
  for (const [at, event] of trace.events.entries()) {
    const call = calls.next(event);
    const fitting = steps.fitting(call);
    if (fitting === null) {
      const next = nextCall(loaded, at, calls);
      mistake = mistakeIn(steps, { call, place: loaded.placeOf(at) }, next);
    }
    const taken = fitting ?? steps.diverging(call);
    // The step that an event names is one of them, whatever follows on it.
    if (!taken.some(({ action }) => action === event.action)) return null;
    const written = { ...loaded.placeOf(at), seq: event.seq };
    for (const step of taken) {
      events.push(step);
      places.push(written);
    }
    isWhole = fitting !== null;
    if (!isWhole) break;
  }
  const placeOf = (event: number) => places[event] as Place;
  const apart = { ...trace, events: asLogged(events, variables) };
  // What no steps fit has to diverge: where it does not do so apart, it does as it was logged.
  if (!isWhole && divergingPlace(apart) === null) return null;
  return { trace: apart, placeOf, mistake };
}

/** The next call of the server that the event at a place is of. */
function nextCall(
  { trace, placeOf }: LoadedTrace,
  at: number,
  calls: EventCalls,
): WrittenCall | null {
  const { server } = trace.events[at] as TraceEvent;
  for (let place = at + 1; place < trace.events.length; place++) {
    const event = trace.events[place] as TraceEvent;
    const call = calls.next(event);
    if (event.server === server) return { call, place: placeOf(place) };
  }
  return null;
}

function isOfReads({ action }: TraceEvent): boolean {
  return ACTION[action].module === "RaftReads";
}

function divergingPlace(trace: TraceToCheck): number | null {
  try {
    return judge(trace).divergence?.event ?? null;
  } catch (error) {
    if (error instanceof EngineError) return null;
    throw error;
  }
}

/** Events as calls: what is not logged of a variable is what it was before. */
class EventCalls {
  readonly #trace: TraceToCheck;
  readonly #messages = new Map<string, LoggedMessage>();
  readonly #states = new Map<string, LoggedState>();

  constructor(trace: TraceToCheck) {
    this.#trace = trace;
  }

  next(event: TraceEvent): Call {
    const { server, action, received, sent = [] } = event;
    const messages = sent as readonly LoggedMessage[];
    for (const message of messages) this.#messages.set(message.id ?? "", message);
    const state = this.#stateAfter(event);
    this.#states.set(server, { ...state, log: unchangedLog(state.log) });
    return {
      server,
      isRestart: action === "Restart",
      isInitial: false,
      received: received === undefined ? null : (this.#messages.get(received) ?? null),
      sent: messages,
      state,
      ...(event.applied === undefined
        ? {}
        : { applied: event.applied.map((command) => ({ term: 0, command })) }),
    };
  }

  #stateAfter({ server, action, index, changed = {} }: TraceEvent): LoggedState {
    const before =
      action === "Restart" ? restartedAt(changed) : (this.#states.get(server) ?? INITIAL);
    const { log, nextIndex, matchIndex, round: _, confirmedRound: __, ...values } = changed;
    const reached = REACHED[action];
    const leads = before.role === "Leader" && (values.role ?? "Leader") === "Leader";
    const all: LoggedState = {
      ...before,
      ...values,
      ...(reached === undefined || index === undefined ? {} : { [reached]: index }),
      log: log === undefined ? (before.log ?? NO_LOG) : { from: log[0], entries: log[1] },
      nextIndex: { ...(leads ? before.nextIndex : {}), ...nextIndex },
      matchIndex: { ...(leads ? before.matchIndex : this.#noMatches(server)), ...matchIndex },
    };
    const logged = this.#trace.loggedBy?.get(server) ?? this.#trace.header.variables;
    const names = new Set<string>([...logged, reached ?? ""]);
    return Object.fromEntries(Object.entries(all).filter(([name]) => names.has(name)));
  }

  #noMatches(server: string): Readonly<Record<string, number>> {
    const peers = this.#trace.header.servers.filter((each) => each !== server);
    return Object.fromEntries(peers.map((peer) => [peer, 0]));
  }
}

const NO_LOG: LoggedLog = { from: 1, entries: [] };

const INITIAL: LoggedState = {
  currentTerm: 0,
  votedFor: null,
  role: "Follower",
  log: NO_LOG,
  commitIndex: 0,
  lastApplied: 0,
  snapshotIndex: 0,
};

/** What a snapshot includes is committed and applied; the rest is not known to be any more. */
function restartedAt({ snapshotIndex = 0 }: TraceChanges): LoggedState {
  return { ...INITIAL, commitIndex: snapshotIndex, lastApplied: snapshotIndex, snapshotIndex };
}

/** That nothing follows what is there. */
function unchangedLog({ from, entries }: LoggedLog = NO_LOG): LoggedLog {
  return { from: from + entries.length, entries: [] };
}
