import {
  type Configuration,
  createServer,
  type Index,
  type Message,
  type Rules,
  raftRules,
  restart,
  type Server,
  type ServerId,
  type ServerOptions,
  takeOutput,
} from "../../core/index.ts";
import type { MessageContent } from "../../trace/protocol/index.ts";
import { isSame, messageKey, stateOf, storedOf, type TracedState } from "./server-state.ts";
import { messageOf, type ReplayStep, takeStep } from "./take-step.ts";

/** One difference between the core and the recording. */
export interface Difference {
  /** `role[s1]`, `sent`, or the name of an action that the core cannot take. */
  readonly name: string;
  /** In the behavior or the trace. */
  readonly recorded: unknown;
  /** In the core. */
  readonly core: unknown;
}

/** How the core diverges from a recorded step, in the terms of `lockstep check`. */
export interface StepDivergence {
  readonly kind: "notSent" | "notEnabled" | "mismatch";
  readonly differences: readonly Difference[];
}

/** The recorded effects of a step. */
export interface Recorded {
  /** The messages that it sent, in any order. */
  readonly sent: readonly MessageContent[];
  /** The nextIndex that the leader chose for the peer; null if it is not recorded. */
  nextIndexOf(server: ServerId, peer: ServerId): Index | null;
  /** The recorded variables that differ from those of the core after the step. */
  differences(): readonly Difference[];
}

/** Runs the core's servers through the steps of one execution. */
export class ReplayCluster {
  readonly #servers: readonly ServerId[];
  readonly #voters: readonly ServerId[];
  readonly #rules: Rules;
  readonly #running = new Map<ServerId, Server>();
  readonly #states = new Map<ServerId, TracedState>();
  /** The sent messages. The value is a snapshot's configuration, which traces do not have. */
  readonly #sent = new Map<string, Configuration | null>();

  /**
   * @param rules the core's rules: Raft's own, or with one removed
   * @param voters the first voters; the other servers may join
   */
  constructor(
    servers: readonly ServerId[],
    rules: Rules = raftRules,
    voters: readonly ServerId[] = servers,
  ) {
    this.#servers = servers;
    this.#voters = voters;
    this.#rules = rules;
    for (const id of servers) this.#keep(createServer(this.#optionsOf(id)));
  }

  #optionsOf(id: ServerId): ServerOptions {
    return { id, servers: this.#voters, joins: !this.#voters.includes(id), rules: this.#rules };
  }

  /** The other members, as far as the server knows. */
  peersOf(id: ServerId): readonly ServerId[] {
    return this.#running.get(id)?.peers ?? [];
  }

  /** The state of a server after its last step. Throws a RangeError for an unknown server. */
  stateOf(id: ServerId): TracedState {
    const state = this.#states.get(id);
    if (state === undefined) throw new RangeError(`no server ${id}`);
    return state;
  }

  /** Takes the step, and compares its result. Returns null if the core agrees. */
  take(step: ReplayStep, recorded: Recorded): StepDivergence | null {
    const { received } = step;
    // Undefined if nobody sent the message. Null if there is none, or it has no configuration.
    const configuration = received === null ? null : this.#sent.get(messageKey(received));
    if (configuration === undefined) {
      return {
        kind: "notSent",
        differences: [{ name: "received", recorded: received, core: null }],
      };
    }
    const server = this.#running.get(step.server);
    if (server === undefined) return notEnabled(step, `there is no server ${step.server}`);
    // These two need the server as it is before the step, which changes it in place.
    const peer = peerWithChoice(server, step);
    const read = step.action === "ReadRequest" ? readDifference(server, step) : [];
    const after =
      step.action === "Restart" ? restart(this.#optionsOf(server.id), storedOf(server)) : server;
    const whyNotEnabled =
      step.action === "Restart" ? null : takeStep(server, step, configuration, this.#servers);
    if (whyNotEnabled !== null) return notEnabled(step, whyNotEnabled);
    // This may set nextIndex, so it comes before `#keep` copies the state.
    const choice = peer === null ? null : chooseNextIndex(after, peer, recorded);
    const { messages } = takeOutput(after);
    this.#keep(after);
    for (const message of messages) {
      this.#sent.set(messageKey(message), configurationOf(message));
    }
    if (choice?.kind === "notEnabled") return choice;
    const differences = [
      ...(choice?.differences ?? []),
      ...read,
      ...sentDifference(recorded.sent, messages),
      ...recorded.differences(),
    ];
    return differences.length === 0 ? null : { kind: "mismatch", differences };
  }

  #keep(server: Server): void {
    this.#running.set(server.id, server);
    this.#states.set(server.id, stateOf(server));
  }
}

function configurationOf(message: Message): Configuration | null {
  return message.type === "InstallSnapshotRequest" ? (message.configuration ?? null) : null;
}

function notEnabled(step: ReplayStep, why: string): StepDivergence {
  return {
    kind: "notEnabled",
    differences: [{ name: step.action, recorded: "taken", core: `not possible: ${why}` }],
  };
}

/** Compares the round and the index of a new read in the trace with those in the core. */
function readDifference(server: Server, { round, index }: ReplayStep): readonly Difference[] {
  const core = {
    round: server.rules.roundOfRead(server),
    index: server.rules.indexOfRead(server),
  };
  const recorded = { round, index };
  return isSame(recorded, core) ? [] : [{ name: "read", recorded, core }];
}

/** The peer whose nextIndex the spec lets the leader choose in this step. */
function peerWithChoice(
  server: Server,
  { action, slice, peer, received }: ReplayStep,
): ServerId | null {
  if (action === "SendAppendEntries") return slice?.peer ?? null;
  if (action === "SendInstallSnapshot") return peer;
  if (received?.type !== "AppendEntriesResponse" || server.role !== "Leader") return null;
  const message = messageOf(received);
  if (message.type !== "AppendEntriesResponse") return null;
  // A response of a later term deposes the leader, and one of an earlier term is ignored.
  const isHandled =
    !server.rules.termIsLarger(server, message) &&
    server.rules.responseIsOfThisTerm(server, message);
  return isHandled ? message.from : null;
}

/**
 * nextIndex is only a guess: the spec allows every value above matchIndex, up to one past the log's
 * end. The core's value must be in that range. The replay then continues with the recorded value.
 * With a rule removed, matchIndex may be past the log's end. Then any value is accepted.
 */
function chooseNextIndex(
  server: Server,
  peer: ServerId,
  recorded: Recorded,
): StepDivergence | null {
  const match = server.matchIndex.get(peer) ?? 0;
  const { lastIndex } = server.log;
  const isAllowed = (next: Index): boolean =>
    match > lastIndex || (next > match && next <= lastIndex + 1);
  const own = server.nextIndex.get(peer) ?? 1;
  const chosen = recorded.nextIndexOf(server.id, peer);
  const differences = [{ name: `nextIndex[${server.id}][${peer}]`, recorded: chosen, core: own }];
  // A wrong value of the core is a mismatch. A wrong recorded one is a step that the spec forbids.
  if (!isAllowed(own)) return { kind: "mismatch", differences };
  if (chosen === null) return null;
  if (!isAllowed(chosen)) return { kind: "notEnabled", differences };
  server.nextIndex.set(peer, chosen);
  return null;
}

function sentDifference(
  recorded: readonly MessageContent[],
  sent: readonly MessageContent[],
): readonly Difference[] {
  const keys = [recorded, sent].map((messages) => [...new Set(messages.map(messageKey))].sort());
  if (isSame(keys[0], keys[1])) return [];
  return [{ name: "sent", recorded, core: sent.map(withoutId) }];
}

function withoutId(message: MessageContent & { readonly id?: string }): unknown {
  const { id: _id, ...content } = message;
  return content;
}
