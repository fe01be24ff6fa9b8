/**
 * The steps of the spec that a call takes, as events of a trace. What a step comes to is computed by the
 * spec itself.
 */

import type { Value } from "../../src/engine/values.ts";
import { ACTION } from "../../src/protocol/index.ts";
import type { TraceAction, TraceEvent, TraceHeader, TraceMessage } from "../../src/trace/format.ts";
import { type Call, emptyCall } from "./call.ts";
import { differences } from "./differences.ts";
import { Mail, type Sent } from "./mail.ts";
import { type LoggedChanges, SpecCluster, type StepToTake } from "./spec-cluster.ts";

export type Event = { -readonly [Name in keyof TraceEvent]: TraceEvent[Name] } & {
  changed?: LoggedChanges;
};

export class TakenSteps {
  readonly cluster: SpecCluster;
  readonly mail = new Mail();
  /** Each call took effect at once: see CallSteps. */
  readonly isExact: boolean;
  /** Of the call that is being taken apart. */
  events: Event[] = [];
  call = emptyCall("");
  readonly #seqs = new Map<string, number>();
  /** Servers that act as followers though they have heard of no larger term and no leader. */
  readonly #steppedDown = new Set<string>();
  /** The log that the spec had for the server before the call. */
  #logBefore: Value | null = null;

  constructor(cluster: TraceHeader, isExact: boolean) {
    this.cluster = new SpecCluster(cluster);
    this.isExact = isExact;
  }

  begin(call: Call): void {
    this.call = call;
    this.events = [];
    this.#logBefore = this.cluster.own("log", call.server);
    this.mail.begin();
  }

  hasSteppedDown(server: string): boolean {
    return this.#steppedDown.has(server);
  }

  /** Takes back, when it is called, what the next call of a server did. */
  undoFor(server: string): () => void {
    const { state } = this.cluster;
    const seq = this.#seqs.get(server) ?? 0;
    const hasSteppedDown = this.#steppedDown.has(server);
    return () => {
      this.mail.undo();
      this.cluster.state = state;
      this.#seqs.set(server, seq);
      if (hasSteppedDown) this.#steppedDown.add(server);
      else this.#steppedDown.delete(server);
    };
  }

  /** What was logged of the server and is not as the spec has it. */
  differences(): LoggedChanges {
    const { server, state, received } = this.call;
    const role = this.cluster.own("role", server);
    if (state.role === role) this.#steppedDown.delete(server);
    else if (state.role === "Follower" && received === null && !this.isExact)
      this.#steppedDown.add(server);
    return differences(this.cluster, server, state, {
      isFollowerAnyway: this.#steppedDown.has(server),
      log: this.#logBefore,
    });
  }

  take(step: StepToTake): boolean {
    return this.step(step) !== null;
  }

  /** Takes a step and adds its event; null where the spec does not allow it. */
  step(step: StepToTake, receivedId?: string): Event | null {
    const { server } = step;
    const before = this.cluster.variablesOf(server);
    const messages = this.cluster.take(step);
    const { request, received: _value, nextIndex: _next, ...fields } = step;
    const event = this.add(
      { ...fields, ...(receivedId === undefined ? {} : { received: receivedId }) },
      messages ?? (request === undefined ? [] : [{ message: this.#whole(request), value: false }]),
    );
    if (messages === null) {
      event.changed = this.#changesOf(step.action);
      return null;
    }
    const changed = this.cluster.changesSince(server, before);
    if (Object.keys(changed).length > 0) event.changed = changed;
    return event;
  }

  /** What was logged of the variables that an action may change, where the spec has another value. */
  #changesOf(action: TraceAction): LoggedChanges {
    const { writes } = ACTION[action];
    const logged = Object.entries(this.differences());
    return Object.fromEntries(logged.filter(([name]) => writes.some((each) => each === name)));
  }

  /** A request that the spec did not let go, with all that a message needs. */
  #whole(request: TraceMessage): Omit<TraceMessage, "id"> {
    const { server } = this.call;
    const logged = this.call.sent.find(
      ({ to, type }) => to === request.to && type === request.type,
    );
    const { entries, id: _id, ...fields } = logged ?? { term: 0 };
    return {
      ...{ from: server, term: 0, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 },
      ...request,
      ...fields,
      entries: (entries ?? []).map((entry) => ({ command: null, ...entry })),
    } as unknown as Omit<TraceMessage, "id">;
  }

  add(
    fields: Omit<TraceEvent, "seq">,
    messages: readonly Pick<Sent, "message" | "value">[],
  ): Event {
    const seq = (this.#seqs.get(fields.server) ?? 0) + 1;
    this.#seqs.set(fields.server, seq);
    const event: Event = { seq, ...fields };
    this.events.push(event);
    if (messages.length === 0) return event;
    event.sent = messages.map(({ message, value }, place) => {
      const id = `${fields.server}:${seq}:${place + 1}`;
      if (value !== false) this.mail.add({ message, value, event, place, id });
      return { id, ...message } as TraceMessage;
    });
    return event;
  }
}
