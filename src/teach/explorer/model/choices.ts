/** The steps to choose from: every action of the spec with its parameters, possible or not. */

import { commandOf, configurationIn, type ServerId } from "../../../core/index.ts";
import type { TraceEvent, TraceMessage } from "../../../trace/format.ts";
import { MESSAGE } from "../../../trace/protocol/index.ts";
import { type Frame, obstacle } from "./frame.ts";
import { configurationOf, nextConfigurations } from "./members.ts";
import { type Choice, choice, forgottenBySpec } from "./move.ts";
import { envelopeOf } from "./network.ts";
import type { SpecSide } from "./spec-side.ts";
import { type ClusterView, type ViewedServer, viewOf } from "./view.ts";

/** A step that the user may choose. */
export interface Option {
  readonly choice: Choice;
  /** The event of the step, with its parameters but without its results. */
  readonly event: TraceEvent;
  readonly message: TraceMessage | null;
  /** Whether the spec allows it. A forgotten rule is not applied. */
  readonly isAllowed: boolean;
  /** What blocks it even if the spec allows it, such as a partition or a server that is down. */
  readonly obstacle: string | null;
}

/**
 * All steps, server by server. Of the many possible sends, only the most useful ones are listed.
 */
export function optionsOf(frame: Frame, spec: SpecSide): readonly Option[] {
  const view = viewOf(frame.state, spec.servers, spec.names);
  return choicesAt(frame, spec, view).map((each) => optionOf(frame, spec, view, each));
}

/** Every action with its parameters, whether or not it is possible. */
export function choicesAt(frame: Frame, spec: SpecSide, view: ClusterView): readonly Choice[] {
  const receipts = frame.network.inFlight.map(({ message }) =>
    choice(MESSAGE[message.type].handler, message.to, { received: message.id }),
  );
  const own = [...view.servers].flatMap(([server, state]) => ownChoices(server, state, view));
  return [...receipts, ...own, ...memberChanges(spec, view)];
}

export function optionOf(frame: Frame, spec: SpecSide, view: ClusterView, chosen: Choice): Option {
  const message = envelopeOf(frame.network, chosen.received)?.message ?? null;
  const rule = forgottenBySpec(frame.forgotten);
  const event = eventOfChoice(chosen, view);
  const isAllowed =
    frame.step?.divergence == null && spec.step(frame.state, event, message, rule) !== null;
  return { choice: chosen, event, message, isAllowed, obstacle: obstacle(frame, chosen) };
}

function ownChoices(server: ServerId, state: ViewedServer, view: ClusterView): readonly Choice[] {
  const { commitIndex, lastApplied, snapshotIndex, role } = state;
  const peers = [...view.servers.keys()].filter((peer) => peer !== server);
  const length = state.log.length;
  // With no later index, one impossible choice is listed, so that the page can explain it.
  const indexesAfter = (reached: number): readonly number[] => {
    if (length <= reached) return [Math.max(1, length)];
    return Array.from({ length: length - reached }, (_, i) => reached + i + 1);
  };
  return [
    choice("Timeout", server),
    choice("BecomeLeader", server),
    choice("ClientRequest", server, { command: nextCommand(view) }),
    choice("AppendNoOp", server),
    ...peers.flatMap((peer) => sendChoices(server, state, peer)),
    ...indexesAfter(commitIndex).map((index) => choice("AdvanceCommitIndex", server, { index })),
    ...indexesAfter(lastApplied).map((index) => choice("Apply", server, { index })),
    choice("Restart", server),
    ...(lastApplied > snapshotIndex ? [choice("CompactLog", server, { index: lastApplied })] : []),
    ...(role === "Leader" ? leaderChoices(server, state, peers) : []),
  ];
}

/** The changes of members that each leader can choose. */
function memberChanges({ servers, voters }: SpecSide, view: ClusterView): readonly Choice[] {
  if (voters === null) return [];
  const leaders = [...view.servers].filter(([, { role }]) => role === "Leader");
  return leaders.flatMap(([leader]) =>
    nextConfigurations(configurationOf(view, leader, voters), servers).map((next) =>
      choice("ChangeConfiguration", leader, { command: commandOf(next) }),
    ),
  );
}

/** A leader sends its snapshot, reads once it has committed something, hands over, or steps down. */
function leaderChoices(
  server: ServerId,
  { snapshotIndex, commitIndex, round, reads }: ViewedServer,
  peers: readonly ServerId[],
): readonly Choice[] {
  const toPeers = (action: Choice["action"]) =>
    peers.map((peer) => choice(action, server, { peer }));
  const reading = [
    choice("ReadRequest", server, { round: round + 1, index: commitIndex }),
    choice("ConfirmLeadership", server),
    ...reads.map((read) => choice("AnswerRead", server, read)),
  ];
  return [
    ...(snapshotIndex > 0 ? toPeers("SendInstallSnapshot") : []),
    ...(commitIndex > 0 ? reading : []),
    ...toPeers("SendTimeoutNow"),
    choice("StepDown", server),
  ];
}

/**
 * The sends to offer: what the peer lacks by nextIndex, and a heartbeat. If some of those entries
 * are compacted, that send is listed too, so that the page can explain it.
 */
function sendChoices(server: ServerId, state: ViewedServer, peer: ServerId): readonly Choice[] {
  const { log, role, snapshotIndex } = state;
  const prevByNextIndex = Math.min((state.nextIndex[peer] ?? 1) - 1, log.length);
  const prevAfterSnapshot = Math.max(prevByNextIndex, snapshotIndex);
  const send = (prevLogIndex: number, count: number): Choice =>
    choice("SendAppendEntries", server, { slice: { peer, prevLogIndex, count } });
  if (role !== "Leader") return [send(prevAfterSnapshot, 0)];
  return [
    ...(prevByNextIndex < snapshotIndex
      ? [send(prevByNextIndex, log.length - prevByNextIndex)]
      : []),
    ...(prevAfterSnapshot < log.length
      ? [send(prevAfterSnapshot, log.length - prevAfterSnapshot)]
      : []),
    send(prevAfterSnapshot, 0),
  ];
}

/** x1, x2, ...: the first that no log holds. */
export function nextCommand(view: ClusterView): string {
  const known = new Set(
    [...view.servers.values()].flatMap(({ log }) => log.map(({ command }) => command)),
  );
  for (const entry of view.committed) known.add(entry.command);
  let number = 1;
  while (known.has(`x${number}`)) number++;
  return `x${number}`;
}

/**
 * The event for a choice, with its parameters but without its results. It only asks the spec
 * whether the step is possible, so its `seq` and the id of its message are placeholders.
 */
export function eventOfChoice(chosen: Choice, view: ClusterView): TraceEvent {
  const { action, server, command, index, received, slice, round, peer } = chosen;
  const to = slice?.peer ?? peer;
  const configuration = configurationIn(command);
  // A choice has null or 0 for a parameter that its action lacks. An event leaves the field out.
  return {
    server,
    seq: 1,
    action,
    ...(command === null ? {} : { command }),
    ...(configuration === null ? {} : { configuration }),
    ...(index === 0 ? {} : { index }),
    ...(received === null ? {} : { received }),
    ...(round === 0 ? {} : { round }),
    ...(to === null ? {} : { sent: [messageTo(to, chosen, view)] }),
  };
}

/** The message of a send. The spec reads the parameters of such an action from its message. */
function messageTo(to: ServerId, chosen: Choice, view: ClusterView): TraceMessage {
  const { action, server, slice } = chosen;
  const {
    currentTerm = 0,
    snapshotIndex = 0,
    commitIndex = 0,
    log = [],
  } = view.servers.get(server) ?? {};
  const header = { id: `${server}:1:1`, from: server, to, term: currentTerm };
  if (action === "SendTimeoutNow") return { ...header, type: "TimeoutNow" };
  const index = slice?.prevLogIndex ?? snapshotIndex;
  const term = log[index - 1]?.term ?? 0;
  if (slice === null) {
    return {
      ...header,
      type: "InstallSnapshotRequest",
      lastIncludedIndex: index,
      lastIncludedTerm: term,
    };
  }
  // The spec takes `count` from the number of entries, so a slice past the end of the log is filled
  // up.
  const filler = { term: 1, command: null };
  return {
    ...header,
    type: "AppendEntriesRequest",
    prevLogIndex: index,
    prevLogTerm: term,
    entries: Array.from({ length: slice.count }, (_, i) => log[index + i] ?? filler),
    leaderCommit: commitIndex,
  };
}
