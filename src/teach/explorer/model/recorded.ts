/** A recorded step trace, checked against the spec, as a path. */

import {
  type Divergence,
  divergenceOf,
  Events,
  type TraceToCheck,
  TraceWalk,
} from "../../../../trace-check/browser.ts";
import { commandOf } from "../../../core/index.ts";
import { stepOfEvent } from "../../../fuzz/replay/take-step.ts";
import { EvaluationError } from "../../../tla/engine/errors.ts";
import { apply } from "../../../tla/engine/runtime.ts";
import type { State } from "../../../tla/engine/spec.ts";
import type { Value } from "../../../tla/engine/values.ts";
import type { TraceEvent, TraceMessage } from "../../../trace/format.ts";
import type { Frame, TakenStep } from "./frame.ts";
import { type Choice, choice } from "./move.ts";
import type { Envelope, Network } from "./network.ts";
import { Path } from "./path.ts";
import { evaluationFailure, SpecSide } from "./spec-side.ts";

/** The parameters of an event's action. */
export function choiceOf(event: TraceEvent): Choice {
  const { action, server, received = null, configuration } = event;
  const chosen = choice(action, server, { ...stepOfEvent(event), received });
  return configuration === undefined ? chosen : { ...chosen, command: commandOf(configuration) };
}

const NEVER = -1;

/** The positions at which a message was sent, and last received. The latter may be `NEVER`. */
interface Flight {
  readonly message: TraceMessage;
  readonly sent: number;
  landed: number;
}

/** For how many steps a lost message is shown. */
const LOST_MESSAGE_STEPS = 6;

/** The path ends at a divergence, because the spec has no states for later events. */
export class RecordedPath extends Path {
  readonly trace: TraceToCheck;
  readonly spec: SpecSide;
  readonly length: number;
  readonly divergesAt: number | null;
  readonly violated = new Map<string, number>();
  /** By position. The step of a divergence has none, so its moment shows the state before it. */
  readonly #states: State[] = [];
  readonly #divergence: Divergence | null;
  readonly #flights: ReadonlyMap<string, Flight>;

  /** Checks the whole trace against the spec. */
  constructor(trace: TraceToCheck) {
    super();
    this.trace = trace;
    this.spec = new SpecSide(trace.header.servers, trace.header.voters);
    this.#divergence = this.#check();
    this.divergesAt = this.#divergence === null ? null : this.#states.length;
    this.length = this.#states.length + (this.#divergence === null ? 0 : 1);
    this.#flights = flightsOf(trace.events);
  }

  /** How many events come after the one at which the trace diverges. */
  get eventsLeftOut(): number {
    return this.trace.events.length - (this.length - 1);
  }

  at(position: number): Frame {
    const state = this.#states[Math.min(position, this.#states.length - 1)];
    if (state === undefined || position < 0 || position >= this.length) {
      throw new RangeError(`there is no moment ${position}`);
    }
    const step = this.stepAt(position);
    return {
      state,
      cluster: null,
      network: networkAt(this.#flights, position, this.trace.events.length),
      timers: new Map(),
      seqs: new Map(),
      forgotten: null,
      move: step === null ? null : { kind: "step", choice: choiceOf(step.event) },
      step,
      broken: [...this.violated.keys()].filter((name) => this.violated.get(name) === position),
    };
  }

  stepAt(position: number): TakenStep | null {
    // Position 0 is the initial state, and position n is the state after the nth event.
    const event = position === 0 ? undefined : this.trace.events[position - 1];
    if (event === undefined) return null;
    const received =
      event.received === undefined ? null : (this.#flights.get(event.received)?.message ?? null);
    const divergence = position === this.divergesAt ? this.#divergence : null;
    const trace = divergence === null ? null : this.trace;
    return { event, received, calls: null, divergence, trace };
  }

  termAt(position: number, server: string): number {
    const state = this.#states[Math.min(position, this.#states.length - 1)];
    return Number(apply(state?.currentTerm as Value, this.spec.names.server(server)));
  }

  /**
   * Fills `#states` and `violated`, and returns the divergence. It works like the trace checker,
   * but continues after a violated property. Only the first violating step is recorded, since later
   * ones begin in a wrong state.
   */
  #check(): Divergence | null {
    const { trace, spec, violated } = this;
    const events = new Events(trace.events, spec.names);
    const walk = new TraceWalk(trace, spec.names);
    this.#states.push(walk.initial());
    for (const [position, event] of trace.events.entries()) {
      const now = this.#states[position] as State;
      const step = stepOf(walk, now, events.at(position));
      // A text is an error of the evaluation. A step with a `kind` was rejected, and one without it
      // is valid.
      if (typeof step === "string") return evaluationFailure(event, position, step);
      if ("kind" in step && step.kind !== "VIOLATED")
        return divergenceOf(step, event, position, spec.names);
      // The checker gives no state after a violation, so the spec takes that step again.
      const after = "kind" in step ? spec.afterRecorded(now, events.at(position)) : step.after;
      if (after === null) break;
      if ("kind" in step && violated.size === 0) {
        for (const [name] of step.findings) violated.set(String(name), position + 1);
      }
      this.#states.push(after);
    }
    return null;
  }
}

/** The messages in flight at a position, in a trace of so many steps. */
export function networkAt(
  flights: ReadonlyMap<string, Flight>,
  position: number,
  steps: number,
): Network {
  const inFlight: Envelope[] = [];
  for (const { message, sent, landed } of flights.values()) {
    // The flights are in the order of their sending.
    if (sent > position) break;
    const isInFlight = landed !== NEVER ? landed > position : position - sent < LOST_MESSAGE_STEPS;
    // What is sent shortly before a trace ends had no time to arrive.
    const isLost = landed === NEVER && sent + LOST_MESSAGE_STEPS <= steps;
    if (isInFlight) inFlight.push({ message, copies: 1, isHeld: false, isLost });
  }
  return { inFlight, down: new Set(), groups: null };
}

/** The messages of a trace, by their ids. */
export function flightsOf(events: readonly TraceEvent[]): ReadonlyMap<string, Flight> {
  const flights = new Map<string, Flight>();
  for (const [i, event] of events.entries()) {
    const flight = event.received === undefined ? undefined : flights.get(event.received);
    if (flight !== undefined) flight.landed = i + 1;
    for (const message of event.sent ?? []) {
      flights.set(message.id, { message, sent: i + 1, landed: NEVER });
    }
  }
  return flights;
}

/**
 * The checker's result: the next state, a failure with its `kind`, or the text of an evaluation
 * error.
 */
function stepOf(walk: TraceWalk, now: State, event: Value) {
  try {
    return walk.step(now, event);
  } catch (error) {
    if (error instanceof EvaluationError) return error.message;
    throw error;
  }
}
