/** Which steps of the spec make up a call: what follows of itself on what came in. */

import { isDeepStrictEqual } from "node:util";
import { MESSAGE } from "../../src/protocol/index.ts";
import type { TraceEntry, TraceMessage } from "../../src/trace/format.ts";
import type { LoggedEntry, LoggedMessage, LoggedState } from "./call.ts";
import { unknownCommand } from "./differences.ts";
import type { Sent } from "./mail.ts";
import type { TakenSteps } from "./taken-steps.ts";

/** Takes the steps of the call; false where the spec does not allow one. */
export function takeCall(steps: TakenSteps, received: Sent | null): boolean {
  if (steps.call.isRestart && !restart(steps)) return false;
  if (received !== null && !handle(steps, received)) return false;
  return follow(steps);
}

function restart(steps: TakenSteps): boolean {
  const { server } = steps.call;
  const isDone = steps.step({ server, action: "Restart" }) !== null;
  const event = steps.events.at(-1);
  if (event === undefined) return isDone;
  const from = steps.cluster.number("snapshotIndex", server) + 1;
  event.changed = {
    ...event.changed,
    currentTerm: steps.cluster.number("currentTerm", server),
    votedFor: steps.cluster.votedFor(server),
    log: [from, steps.cluster.entriesFrom(server, from)],
    ...(from === 1 ? {} : { snapshotIndex: from - 1 }),
  };
  return isDone;
}

/** Takes the step that handles a message. */
export function handle(steps: TakenSteps, received: Sent): boolean {
  const { server } = steps.call;
  const action = MESSAGE[received.message.type].handler;
  const nextIndex = nextIndexAfter(steps, received);
  const step = { server, action, received: received.value, ...(nextIndex && { nextIndex }) };
  return steps.step(step, received.id) !== null;
}

/** What follows of itself, as far as the state and the messages that were logged say so. */
function follow(steps: TakenSteps): boolean {
  const { server, sent, state, isRestart } = steps.call;
  const cluster = steps.cluster;
  const term = () => cluster.number("currentTerm", server);
  const role = () => cluster.own("role", server);
  // A larger term after a restart was recovered, unless the server is a candidate in it.
  const mayBegin = !isRestart || state.role === "Candidate";
  const begins = mayBegin && (state.currentTerm ?? 0) > term();
  const asks = sent.some((each) => each.type === "RequestVoteRequest" && each.term > term());
  if (begins || asks) {
    // A leader without a majority may have stepped down since.
    const led = !steps.isExact && role() === "Leader";
    if (led && !steps.take({ server, action: "StepDown" })) return false;
    if (!steps.take({ server, action: "Timeout" })) return false;
  }
  const requests = sent
    .filter(({ type }) => type === "AppendEntriesRequest" || type === "InstallSnapshotRequest")
    .sort((a, b) => (a.leaderCommit ?? 0) - (b.leaderCommit ?? 0));
  const leads = state.role === "Leader" || requests.some((each) => each.term === term());
  if (leads && role() !== "Leader" && !steps.hasSteppedDown(server)) {
    if (!steps.take({ server, action: "BecomeLeader" })) return false;
  }
  for (const request of requests) if (!send(steps, request)) return false;
  return append(steps) && advance(steps, state);
}

function send(steps: TakenSteps, request: LoggedMessage): boolean {
  const { server } = steps.call;
  const { to } = request;
  if (request.type === "InstallSnapshotRequest") {
    const message = { type: "InstallSnapshotRequest", to } as TraceMessage;
    return steps.take({ server, action: "SendInstallSnapshot", request: message });
  }
  const cluster = steps.cluster;
  const { entries = [], prevLogIndex = cluster.lastIndex(server) - entries.length } = request;
  for (let index = cluster.lastIndex(server) + 1; index <= prevLogIndex + entries.length; index++) {
    if (!appendEntry(steps, entries[index - prevLogIndex - 1] ?? loggedAt(steps, index)))
      return false;
  }
  const { leaderCommit = 0 } = request;
  if (leaderCommit > cluster.number("commitIndex", server)) {
    const step = { server, action: "AdvanceCommitIndex", index: leaderCommit } as const;
    if (!steps.take(step)) return false;
  }
  const match = cluster.byPeer("matchIndex", server, to);
  const message = {
    type: "AppendEntriesRequest",
    to,
    prevLogIndex,
    entries,
  } as unknown as TraceMessage;
  const nextIndex = choice(steps, to, match, prevLogIndex + entries.length + 1);
  return steps.take({ server, action: "SendAppendEntries", request: message, nextIndex });
}

/** Appends what the log has now and had not before. */
export function append(steps: TakenSteps): boolean {
  const { server, state } = steps.call;
  const { log, lastLogIndex } = state;
  const last = log === undefined ? (lastLogIndex ?? 0) : log.from + log.entries.length - 1;
  const cluster = steps.cluster;
  if (cluster.own("role", server) !== "Leader" && steps.events.length > 0) return true;
  for (let index = cluster.lastIndex(server) + 1; index <= last; index++) {
    if (!appendEntry(steps, loggedAt(steps, index))) return false;
  }
  return true;
}

function appendEntry(steps: TakenSteps, entry: LoggedEntry | undefined): boolean {
  const { server } = steps.call;
  const { command, configuration } = entry ?? {};
  if (command && configuration !== undefined) {
    return steps.take({ server, action: "ChangeConfiguration", command, configuration });
  }
  if (command === null) return steps.take({ server, action: "AppendNoOp" });
  const index = steps.cluster.lastIndex(server) + 1;
  const term = steps.cluster.number("currentTerm", server);
  const named = command ?? unknownCommand(index, term);
  return steps.take({ server, action: "ClientRequest", command: named });
}

function loggedAt(steps: TakenSteps, index: number): LoggedEntry | undefined {
  const { log } = steps.call.state;
  return log === undefined ? undefined : log.entries[index - log.from];
}

function advance(
  steps: TakenSteps,
  { commitIndex = 0, lastApplied = 0, snapshotIndex = 0 }: LoggedState,
): boolean {
  const { server } = steps.call;
  const has = (variable: string) => steps.cluster.number(variable, server);
  const leads = steps.cluster.own("role", server) === "Leader";
  if (leads && commitIndex > has("commitIndex")) {
    if (!steps.take({ server, action: "AdvanceCommitIndex", index: commitIndex })) return false;
  }
  if (lastApplied > has("lastApplied")) {
    if (!apply(steps, lastApplied)) return false;
  }
  if (snapshotIndex > has("snapshotIndex")) {
    if (!steps.take({ server, action: "CompactLog", index: snapshotIndex })) return false;
  }
  return true;
}

function apply(steps: TakenSteps, index: number): boolean {
  const { server, applied } = steps.call;
  const from = steps.cluster.number("lastApplied", server) + 1;
  const event = steps.step({ server, action: "Apply", index });
  if (event === null || applied === undefined) return event !== null;
  const entries = steps.cluster.entriesFrom(server, from).slice(0, index - from + 1);
  event.applied = commandsApplied(entries, applied);
  const commands = entries.map(({ command }) => command);
  steps.cluster.isSettled &&= isDeepStrictEqual(event.applied, commands);
  return true;
}

/** The nextIndex for the sender of a response to entries, where this server leads. */
function nextIndexAfter(steps: TakenSteps, { message }: Sent): Record<string, number> | undefined {
  const { server } = steps.call;
  const cluster = steps.cluster;
  if (message.type !== "AppendEntriesResponse" || cluster.own("role", server) !== "Leader") {
    return undefined;
  }
  const match = cluster.byPeer("matchIndex", server, message.from);
  const { matchIndex = 0 } = message as unknown as LoggedMessage;
  return choice(steps, message.from, Math.max(match, matchIndex), 0);
}

/** What was logged, else what it is already, else what comes next; the first that is allowed. */
function choice(
  steps: TakenSteps,
  peer: string,
  match: number,
  next: number,
): Record<string, number> {
  const { server, state } = steps.call;
  const last = steps.cluster.lastIndex(server);
  const isAllowed = (index: number | undefined): index is number =>
    index !== undefined && index > match && index <= last + 1;
  const current = steps.cluster.byPeer("nextIndex", server, peer);
  const choices = [state.nextIndex?.[peer], Math.max(current, next), current];
  return { [peer]: choices.find(isAllowed) ?? match + 1 };
}

/**
 * The commands as an Apply has them, one for each index.
 *
 * @param entries those that were to be applied, by the spec
 * @param applied what was; a state machine need not be told of empty entries
 */
function commandsApplied(
  entries: readonly TraceEntry[],
  applied: readonly LoggedEntry[],
): readonly (string | null)[] {
  const left = applied.map(({ command = null }) => command);
  const commands = entries.flatMap(({ command }) => {
    if (command === null && left[0] !== null) return [null];
    const [next] = left.splice(0, 1);
    return next === undefined ? [] : [next];
  });
  return [...commands, ...left];
}
