/**
 * Takes the calls of handlers apart into steps of the spec, one call after the other. Where no steps fit
 * a call, its events say what was logged, and one of them diverges.
 */
import { MESSAGE } from "../../src/protocol/index.ts";
import type { TraceEvent, TraceHeader } from "../../src/trace/format.ts";
import { isAsLogged, sayWhatWasLogged } from "./as-logged.ts";
import { type Call, emptyCall, type LoggedMessage } from "./call.ts";
import { isWhole, matchIndexOf, type Sent } from "./mail.ts";
import { append, handle, takeCall } from "./next-steps.ts";
import { TakenSteps } from "./taken-steps.ts";

/** Of so many messages that a logged one may be each is tried. */
const MOST_MEANT = 64;

export class CallSteps {
  readonly #steps: TakenSteps;

  /**
   * @param isExact each call is one that took effect at once: none dropped what it received, sent an
   * earlier answer, or acted as a follower though the spec has another role
   */
  constructor(cluster: TraceHeader, isExact = false) {
    this.#steps = new TakenSteps(cluster, isExact);
  }

  /**
   * The steps that make up a call; null where there are none yet. What a call received may still have
   * to be sent.
   */
  fitting(call: Call): readonly TraceEvent[] | null {
    const { received } = call;
    const sent =
      received === null ? [null] : this.#steps.mail.findAll(received).slice(0, MOST_MEANT);
    for (const each of sent) if (this.#attempt(call, each)) return this.#steps.events;
    for (const each of sent) if (this.#attemptUnlogged(call, each)) return this.#steps.events;
    // The message may have been dropped unread: then the call did what it did without it.
    const mayBeDropped = !this.#steps.isExact && sent.length > 0 && mayHaveDropped(call);
    const isDropped = mayBeDropped && this.#attempt(call, null);
    return isDropped ? this.#steps.events : null;
  }

  /** Whether steps fit a call, which is not taken. */
  wouldFit(call: Call): boolean {
    const undo = this.#steps.undoFor(call.server);
    const fits = this.fitting(call) !== null;
    if (fits) undo();
    return fits;
  }

  /** Whether steps fit a call once its server has become a follower of itself, which is not logged. */
  wouldFitFollower(call: Call): boolean {
    const undo = this.#steps.undoFor(call.server);
    const stepsDown: Call = { ...emptyCall(call.server), state: { role: "Follower" } };
    const fits = this.fitting(stepsDown) !== null && this.wouldFit(call);
    undo();
    return fits;
  }

  /** Whether all steps kept all properties, so that no engine needs to look at them again. */
  get areSettled(): boolean {
    return this.#steps.cluster.isSettled;
  }

  /** Up to which index a server has applied, by the spec. */
  lastAppliedOf(server: string): number {
    return this.#steps.cluster.number("lastApplied", server);
  }

  /** Whether a server has sent what a call received; true where it received nothing. */
  wasSent({ received }: Call): boolean {
    return received === null || this.#steps.mail.find(received) !== null;
  }

  /** Whether a call can fit later, once more messages are sent. */
  mayFitLater(call: Call): boolean {
    const { received, isRestart } = call;
    if (received === null) return isRestart;
    return !isWhole(received) || !this.wasSent(call);
  }

  /** A number that changes with every message that a call may have received. */
  mailFor({ server, received, isRestart }: Call): number {
    if (received === null) return isRestart ? this.#steps.mail.countTo(server) : 0;
    return this.#steps.mail.countOf(received);
  }

  /** The steps of a call that no steps fit, as near to what was logged as there are: one diverges. */
  diverging(call: Call): readonly TraceEvent[] {
    const sent = call.received === null ? null : this.#likeliest(call.received, call);
    this.#steps.begin(call);
    if (call.received !== null && sent === null) {
      const { server, received } = call;
      const action = MESSAGE[received.type].handler;
      this.#steps.add({ server, action, received: `${received.from}:0:0` }, []);
    } else if (takeCall(this.#steps, sent)) sayWhatWasLogged(this.#steps);
    return this.#steps.events;
  }

  /** The message that a call received: of several acknowledgements the one that it says it counted. */
  #likeliest(received: LoggedMessage, { state }: Call): Sent | null {
    const counted = state.matchIndex?.[received.from];
    const all = this.#steps.mail.findAll(received);
    return all.find(({ message }) => matchIndexOf(message) === counted) ?? all[0] ?? null;
  }

  /** Takes the steps of a call, and takes them back where they do not give what was logged. */
  #attempt(call: Call, received: Sent | null, unlogged = () => true): boolean {
    const undo = this.#steps.undoFor(call.server);
    this.#steps.begin(call);
    if (unlogged() && takeCall(this.#steps, received) && isAsLogged(this.#steps)) return true;
    undo();
    return false;
  }

  /**
   * A process may be killed once a step is durable and before it is logged: what it recovers is then
   * what one more call has made.
   */
  #attemptUnlogged(call: Call, received: Sent | null): boolean {
    const { currentTerm } = call.state;
    if (!call.isRestart || this.#steps.isExact || currentTerm === undefined) return false;
    const unheard = this.#steps.mail.allTo(call.server, currentTerm).slice(0, MOST_MEANT);
    const begins = currentTerm > this.#steps.cluster.number("currentTerm", call.server);
    const unlogged: readonly (() => boolean)[] = [
      () => begins && this.#steps.take({ server: call.server, action: "Timeout" }),
      () => append(this.#steps),
      ...unheard.map((sent) => () => handle(this.#steps, sent)),
    ];
    return unlogged.some((take) => this.#attempt(call, received, take));
  }
}

/** Whether a call may have dropped what it received: it did not answer. */
function mayHaveDropped({ received, sent }: Call): boolean {
  return (
    received !== null &&
    !sent.some(({ type, to }) => type.endsWith("Response") && to === received.from)
  );
}
