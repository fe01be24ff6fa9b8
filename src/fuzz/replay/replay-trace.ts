/** Replays the events of a trace in the core, and compares what they logged. */

import type { Action, Rules } from "../../core/index.ts";
import { isObject } from "../../support/unknown.ts";
import type {
  TraceEntry,
  TraceEvent,
  TraceHeader,
  TraceLogChange,
  TraceVariable,
} from "../../trace/format.ts";
import {
  LOGGED_VARIABLES,
  type MessageContent,
  ROLE_OF,
  VARIABLE,
} from "../../trace/protocol/index.ts";
import { type Difference, ReplayCluster, type StepDivergence } from "./cluster.ts";
import { ConfigurationCommands } from "./configuration-commands.ts";
import { parametersOf, type ReplayDivergence, type Replayed } from "./report.ts";
import { isSame, type TracedState } from "./server-state.ts";
import type { ReplayStep } from "./take-step.ts";
import { stepOfEvent } from "./take-step.ts";

/** The location of an event in a trace file. */
export interface EventLocation {
  readonly file: string;
  readonly line: number;
}

export interface TraceReplayOptions {
  /** The core's rules: Raft's own, or with one removed. */
  readonly rules: Rules;
  /** The variables that each server logs, if they differ; by default the header's. */
  readonly loggedBy?: ReadonlyMap<string, readonly TraceVariable[]>;
}

/** The replay of one trace. Pass it the events in order. */
export class TraceReplay {
  readonly #header: TraceHeader;
  readonly #options: TraceReplayOptions;
  readonly #cluster: ReplayCluster;
  readonly #actions: Action[] = [];
  readonly #messages = new Map<string, MessageContent>();
  readonly #commands = new ConfigurationCommands();
  #divergence: ReplayDivergence | null = null;

  constructor(header: TraceHeader, options: TraceReplayOptions) {
    this.#header = header;
    this.#options = options;
    this.#cluster = new ReplayCluster(header.servers, options.rules, header.voters);
  }

  /** Replays the next event. After a divergence, further events are ignored. */
  take(logged: TraceEvent, location: EventLocation): void {
    if (this.#divergence !== null) return;
    const event = this.#commands.inCore(logged);
    this.#actions.push(event.action);
    const received = event.received === undefined ? null : this.#messages.get(event.received);
    if (received === undefined) {
      const differences = [{ name: "received", recorded: event.received, core: null }];
      this.#diverge(event, location, {}, { kind: "notSent", differences });
      return;
    }
    const step = { ...stepOfEvent(event), received };
    const divergence = this.#takeStep(event, step);
    if (divergence !== null) this.#diverge(event, location, parametersOf(step), divergence);
  }

  result(): Replayed {
    return { kind: "trace", actions: this.#actions, divergence: this.#divergence };
  }

  #takeStep(event: TraceEvent, step: ReplayStep): StepDivergence | null {
    const before = this.#cluster.stateOf(event.server);
    const sent = (event.sent ?? []).map(({ id, ...content }) => {
      this.#messages.set(id, content);
      return content;
    });
    return this.#cluster.take(step, {
      sent,
      nextIndexOf: (server, peer) =>
        this.#variablesOf(server).includes("nextIndex")
          ? (event.changed?.nextIndex?.[peer] ?? before.nextIndex[peer] ?? null)
          : null,
      differences: () => this.#differences(event, before),
    });
  }

  #differences(event: TraceEvent, before: TracedState): readonly Difference[] {
    const { server } = event;
    const core = this.#cluster.stateOf(server);
    const logged = loggedState(event, before, core);
    const peers = this.#cluster.peersOf(server);
    return this.#variablesOf(server).flatMap((name) => {
      if (!hasMeaning(name, core)) return [];
      const [recorded, own] = VARIABLE[name].isByPeer
        ? [only(peers, logged[name]), only(peers, core[name])]
        : [logged[name], core[name]];
      return isSame(recorded, own) ? [] : [{ name: `${name}[${server}]`, recorded, core: own }];
    });
  }

  #variablesOf(server: string): readonly TraceVariable[] {
    return this.#options.loggedBy?.get(server) ?? this.#header.variables;
  }

  #diverge(
    { seq, server, action }: TraceEvent,
    location: EventLocation,
    parameters: Readonly<Record<string, unknown>>,
    divergence: StepDivergence,
  ): void {
    this.#divergence = {
      file: location.file,
      line: location.line,
      behaviour: null,
      step: seq,
      server,
      action,
      parameters,
      ...divergence,
    };
  }
}

/**
 * Applies the event's changes to the previous state. A peer that joins in this step has no logged
 * values yet, so it starts with those of the core.
 */
function loggedState(
  { changed = {} }: TraceEvent,
  before: TracedState,
  core: TracedState,
): TracedState {
  const values = LOGGED_VARIABLES.map((name) => {
    if (name === "log") {
      return [
        name,
        loggedEntries(before, changed.log, changed.snapshotIndex ?? before.snapshotIndex),
      ];
    }
    const { domain, isByPeer } = VARIABLE[name];
    if (isByPeer) {
      return [name, { ...byPeer(core[name]), ...byPeer(before[name]), ...byPeer(changed[name]) }];
    }
    // Null is a value, as in `votedFor`, so `??` would be wrong here.
    const value = changed[name] === undefined ? before[name] : changed[name];
    // A set of servers may be logged in any order, and `stateOf` sorts those of the core.
    return [name, domain === "servers" && Array.isArray(value) ? value.toSorted() : value];
  });
  return Object.fromEntries(values);
}

/** The values of these peers only. */
function only(peers: readonly string[], values: unknown): unknown {
  return Object.fromEntries(peers.map((peer) => [peer, byPeer(values)[peer]]));
}

/** The values of a variable that has one for each peer. Empty if the variable was not logged. */
function byPeer(variable: unknown): Readonly<Record<string, unknown>> {
  return isObject(variable) ? variable : {};
}

/** The log after the change, without the entries that the snapshot includes. */
function loggedEntries(
  { log, snapshotIndex }: TracedState,
  change: TraceLogChange | undefined,
  included: number,
): readonly TraceEntry[] {
  const [from, entries] = change ?? [snapshotIndex + log.length + 1, []];
  const kept = log.slice(
    Math.max(0, included - snapshotIndex),
    Math.max(0, from - 1 - snapshotIndex),
  );
  return [...kept, ...entries.slice(Math.max(0, included - (from - 1)))];
}

/** A trace need not log the variables that are reset when a role ends. */
function hasMeaning(name: TraceVariable, { role }: TracedState): boolean {
  return ROLE_OF[name] === null || ROLE_OF[name] === role;
}
