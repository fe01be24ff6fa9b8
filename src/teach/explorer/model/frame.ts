/**
 * One moment of an execution: the states of spec and code, the network, and the step that led
 * there. ../README.md explains moves, frames and paths.
 */

import type { Divergence, TraceToCheck } from "../../../../trace-check/browser.ts";
import type { Message, ServerId } from "../../../core/index.ts";
import { Random } from "../../../support/random.ts";
import { EvaluationError } from "../../../tla/engine/errors.ts";
import type { State } from "../../../tla/engine/spec.ts";
import type { TraceEvent, TraceMessage } from "../../../trace/format.ts";
import { type Cluster, createCluster, eventOf, type RuleCall, takeInCore } from "./core-side.ts";
import type { Choice, Forgotten, Move } from "./move.ts";
import { forgottenBySpec } from "./move.ts";
import {
  afterFault,
  afterStep,
  EMPTY_NETWORK,
  envelopeOf,
  isCut,
  type Network,
  withDown,
} from "./network.ts";
import type { SpecSide } from "./spec-side.ts";
import { evaluationFailure } from "./spec-side.ts";
import type { ClusterView } from "./view.ts";

/** The shortest and the longest election timeout, in steps. */
const TIMEOUT_RANGE = [14, 28] as const;

/** A step that the implementation took. The spec took it too, unless they diverge. */
export interface TakenStep {
  readonly event: TraceEvent;
  readonly received: TraceMessage | null;
  /** What the rules of the implementation answered; null in a recorded trace. */
  readonly calls: readonly RuleCall[] | null;
  readonly divergence: Divergence | null;
  /** The recorded trace, if it diverges at this step; otherwise null. */
  readonly trace: TraceToCheck | null;
}

/** An election timer, in steps: how many have passed, and after how many it elapses. */
export interface Timer {
  readonly waited: number;
  readonly timeout: number;
}

export interface Frame {
  /** What to draw in place of `state`. Only a handler trace has it. */
  readonly view?: ClusterView;
  /** The spec's state. If the spec has no result for the step, it is the state before. */
  readonly state: State;
  /** The servers of the implementation; null in a recorded trace. */
  readonly cluster: Cluster | null;
  readonly network: Network;
  readonly timers: ReadonlyMap<ServerId, Timer>;
  /** By server, the `seq` of its last step. Message ids contain it. */
  readonly seqs: ReadonlyMap<ServerId, number>;
  readonly forgotten: Forgotten | null;
  /** The move that led here; null in the first moment. */
  readonly move: Move | null;
  /** Null in the first moment, and after a move that is not an action of the spec. */
  readonly step: TakenStep | null;
  /** The properties that this step violates. */
  readonly broken: readonly string[];
}

export function firstFrame(servers: readonly ServerId[], spec: SpecSide): Frame {
  return {
    state: spec.initial(),
    cluster: createCluster(servers, spec.voters ?? servers),
    network: EMPTY_NETWORK,
    timers: new Map(servers.map((server, serverIndex) => [server, newTimer(serverIndex, 0)])),
    seqs: new Map(servers.map((server) => [server, 0])),
    forgotten: null,
    move: null,
    step: null,
    broken: [],
  };
}

/** The moment after a move, or a sentence that says why the move cannot be made. */
export function nextFrame(frame: Frame, move: Move, spec: SpecSide): Frame | string {
  if (frame.step?.divergence) return "the spec and the code have diverged: go back to continue";
  const { network } = frame;
  const withoutStep = { ...frame, move, step: null, broken: [] };
  switch (move.kind) {
    case "step":
      return takeStep(frame, move.choice, spec);
    case "drop":
    case "duplicate":
    case "hold":
    case "release":
      if (envelopeOf(network, move.message) === undefined) {
        return `the message ${move.message} is not on its way`;
      }
      return { ...withoutStep, network: afterFault(network, move.kind, move.message) };
    case "crash":
      if (network.down.has(move.server)) return `${move.server} is down already`;
      return { ...withoutStep, network: withDown(network, move.server, true) };
    case "partition":
      return { ...withoutStep, network: { ...network, groups: move.groups } };
    case "heal":
      return { ...withoutStep, network: { ...network, groups: null } };
    case "forget": {
      const forgotten = forgottenBy(spec, move.forgotten);
      return { ...withoutStep, move: { ...move, forgotten }, forgotten };
    }
  }
}

/** Who really forgets a rule: the code alone, if the spec cannot. */
function forgottenBy(spec: SpecSide, forgotten: Forgotten | null): Forgotten | null {
  if (forgotten === null || whySpecKeeps(forgotten.rule, spec) === null) return forgotten;
  return { ...forgotten, where: "code" };
}

/** Why the spec cannot forget a rule, so that only the code does; null if it can. */
export function whySpecKeeps(rule: string, { voters }: SpecSide): string | null {
  if (rule === "NextIndexChoices") {
    return "The spec takes nextIndex from each step, and only checks it by this rule.";
  }
  if (rule === "IsMajority" && voters !== null) {
    return "Where the members change, the spec asks VoterSets, CountsPeer and CountsItself instead.";
  }
  return null;
}

/** What blocks a step even if the spec allows it; null if nothing does. */
export function obstacle(frame: Frame, choice: Choice): string | null {
  const { action, server, received } = choice;
  const { network, cluster } = frame;
  if (network.down.has(server) && action !== "Restart") return `${server} is down`;
  const to = choice.slice?.peer ?? choice.peer;
  // The spec lets a leader send to any server. The code has a matchIndex only for members.
  if (to !== null && cluster?.get(server)?.matchIndex.has(to) === false) {
    return `${server} does not count ${to} among the members`;
  }
  if (received === null) return null;
  const envelope = envelopeOf(network, received);
  if (envelope === undefined) return `the message ${received} is not on its way`;
  if (isCut(network, envelope.message.from, server)) return "a partition keeps it";
  return envelope.isHeld ? "it is held back" : null;
}

/** The frame after a step, or a sentence that says why the step cannot be taken. */
function takeStep(frame: Frame, choice: Choice, spec: SpecSide): Frame | string {
  const { cluster, forgotten } = frame;
  if (cluster === null) return "a recorded trace is only looked at";
  const why = obstacle(frame, choice);
  if (why !== null) return why;
  const received = envelopeOf(frame.network, choice.received)?.message ?? null;
  const before = cluster.get(choice.server);
  if (before === undefined) return `there is no server ${choice.server}`;
  const taken = takeInCore(cluster, { ...choice, received }, forgotten?.rule ?? null);
  if (typeof taken === "string") return taken;
  // The code has taken the step. It is now logged as an event, and checked against the spec.
  const seq = (frame.seqs.get(choice.server) ?? 0) + 1;
  const event = eventOf(spec.servers, before, taken, received as Message | null, seq);
  const checked = check(spec, frame, event, received);
  const timers = ticked(frame.timers);
  if (taken.resetsTimer) timers.set(before.id, newTimer(spec.servers.indexOf(before.id), seq));
  return {
    // If the spec has no state after the step, its old one stays while the code moves on.
    state: checked.after ?? frame.state,
    cluster: new Map(cluster).set(choice.server, taken.server),
    network: afterStep(
      choice.action === "Restart" ? withDown(frame.network, choice.server, false) : frame.network,
      choice.received,
      event.sent ?? [],
    ),
    timers,
    seqs: new Map(frame.seqs).set(choice.server, seq),
    forgotten,
    move: { kind: "step", choice },
    step: { event, received, calls: taken.calls, divergence: checked.divergence, trace: null },
    broken: checked.broken,
  };
}

/**
 * The spec's verdict on a step of the code. If the spec cannot be evaluated, that is a divergence.
 */
function check(spec: SpecSide, frame: Frame, event: TraceEvent, received: TraceMessage | null) {
  try {
    return spec.check(frame.state, event, received, forgottenBySpec(frame.forgotten));
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return { after: null, divergence: evaluationFailure(event, 0, error.message), broken: [] };
  }
}

/** The timeout depends only on the server and its step, so that a link shows the same timers. */
function newTimer(serverIndex: number, seq: number): Timer {
  return { waited: 0, timeout: new Random(8 * seq + serverIndex).between(...TIMEOUT_RANGE) };
}

/** Every step advances the timers of all servers. */
function ticked(timers: Frame["timers"]): Map<ServerId, Timer> {
  return new Map([...timers].map(([id, timer]) => [id, { ...timer, waited: timer.waited + 1 }]));
}
