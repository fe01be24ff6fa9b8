import * as core from "../../core/index.ts";
import { withArticle } from "../../support/counted.ts";
import type { TraceEvent } from "../../trace/format.ts";
import {
  ACTION,
  MESSAGE,
  type MessageContent,
  messageToPeer,
  type ParameterName,
} from "../../trace/protocol/index.ts";

/** One step of one server: an action of the spec with its parameters. */
export interface ReplayStep {
  readonly action: core.Action;
  readonly server: core.ServerId;
  /** The message that a Handle... action handles. */
  readonly received: MessageContent | null;
  /** The command of a ClientRequest or a ChangeConfiguration. */
  readonly command: core.Command | null;
  /** The index of an AdvanceCommitIndex, an Apply, a CompactLog or a read; 0 in the others. */
  readonly index: core.Index;
  /** The round of a read; 0 in the other actions. */
  readonly round: core.Round;
  /** What a SendAppendEntries sends. */
  readonly slice: Slice | null;
  /** The receiver of the message, for any other action that has a peer. */
  readonly peer: core.ServerId | null;
}

export interface Slice {
  readonly peer: core.ServerId;
  readonly prevLogIndex: core.Index;
  readonly count: number;
}

/** The step of an event, without the message that it handles. */
export function stepOfEvent(event: TraceEvent): Omit<ReplayStep, "received"> {
  const { action, server, command = null, index = 0, round = 0, sent } = event;
  const first = messageToPeer(action) === null ? undefined : sent?.[0];
  const slice =
    first?.type === "AppendEntriesRequest"
      ? { peer: first.to, prevLogIndex: first.prevLogIndex, count: first.entries.length }
      : null;
  const peer = slice === null ? (first?.to ?? null) : null;
  return { action, server, command, index, round, slice, peer };
}

/** The core has a function for each action, with the same name. A Restart makes a new server. */
type FunctionName = Uncapitalize<Exclude<core.Action, "Restart">>;
type TakesStep = (server: core.Server, ...operands: never[]) => unknown;
const FUNCTIONS: Readonly<Record<FunctionName, TakesStep>> = core;

/**
 * Takes a step other than Restart, by calling the core's function for its action.
 *
 * @param configuration the latest one in the snapshot that the step receives; null for none
 * @param servers all servers of the cluster. The spec lets a leader send to each, member or not.
 * @returns null if the core takes the step; otherwise the reason why it does not
 */
export function takeStep(
  server: core.Server,
  step: ReplayStep,
  configuration: core.Configuration | null = null,
  servers: readonly core.ServerId[] = [],
): string | null {
  const { action } = step;
  if (action === "Restart") {
    throw new RangeError("a Restart makes a new server: the cluster takes it");
  }
  const why = parameterFault(server, step, servers);
  if (why !== null) return why;
  const operands = ACTION[action].parameters.map((name) => {
    return operandOf(name, server, step, configuration);
  });
  if (action === "CompactLog") operands.push(UNKNOWN_DATA);
  const name = `${action.charAt(0).toLowerCase()}${action.slice(1)}` as FunctionName;
  try {
    FUNCTIONS[name](server, ...(operands as never[]));
    return null;
  } catch (error) {
    if (error instanceof core.ActionNotEnabled) return error.message;
    throw error;
  }
}

/** The value of a parameter of the spec in this step. */
function operandOf(
  name: ParameterName,
  server: core.Server,
  step: ReplayStep,
  configuration: core.Configuration | null,
): unknown {
  switch (name) {
    case "m":
      return step.received === null ? null : messageOf(step.received, configuration);
    case "p":
      return step.slice?.peer ?? step.peer;
    case "read":
      return readOf(server, step);
    case "command":
    case "index":
      return step[name];
    case "next":
      return core.configurationIn(step.command);
    case "prevLogIndex":
    case "count":
      return step.slice?.[name];
  }
}

function readOf({ reads }: core.Server, { round, index }: ReplayStep): core.Read | undefined {
  return reads.find((read) => read.round === round && read.index === index);
}

/** Why the step's parameters do not fit its action; null if they do. */
function parameterFault(
  server: core.Server,
  step: ReplayStep,
  servers: readonly core.ServerId[],
): string | null {
  const { action, received, command, slice, round, index } = step;
  const { parameters, receives } = ACTION[action];
  if (received === null && receives !== null)
    return `${action} handles a message, and there is none`;
  if (received !== null && received.to !== server.id) return `the message is for ${received.to}`;
  if (received !== null && MESSAGE[received.type].handler !== action) {
    return `the message is ${withArticle(received.type)}`;
  }
  if (parameters.includes("command") && command === null)
    return `${withArticle(action)} has a command`;
  if (parameters.includes("next") && core.configurationIn(command) === null) {
    return `${withArticle(action)} has a configuration`;
  }
  if (action === "ClientRequest" && core.isOfMembers(command)) {
    return "the core keeps such commands for changes of the members";
  }
  const peer = slice?.peer ?? step.peer;
  if (parameters.includes("p")) {
    // The spec lets a leader send to any server of the cluster, also to one that is not a member.
    const isKnown = peer !== null && (server.matchIndex.has(peer) || servers.includes(peer));
    if (!isKnown || peer === server.id) return `${peer} is not a peer of ${server.id}`;
  }
  if (slice !== null && slice.prevLogIndex + slice.count > server.log.lastIndex) {
    return `its log ends at ${server.log.lastIndex}, before ${slice.prevLogIndex} + ${slice.count}`;
  }
  if (parameters.includes("read") && readOf(server, step) === undefined) {
    return `no read waits for round ${round} and index ${index}`;
  }
  return null;
}

/** Behaviors and traces do not have the data of a snapshot. */
const UNKNOWN_DATA = "";

/** Builds a message of the core. `configuration` is used only for a snapshot. */
export function messageOf(
  content: MessageContent,
  configuration: core.Configuration | null = null,
): core.Message {
  if (content.type !== "InstallSnapshotRequest") return { ...content, id: "" };
  const message = { ...content, id: "", data: UNKNOWN_DATA };
  return configuration === null ? message : { ...message, configuration };
}
