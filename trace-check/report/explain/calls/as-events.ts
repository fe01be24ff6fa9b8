/**
 * Converts each call to one event, for diagrams and for the search for causes. These events are
 * never checked.
 */
import {
  TRACE_FORMAT,
  type TraceAction,
  type TraceEvent,
  VARIABLES,
} from "../../../../src/trace/format.ts";
import { messageData } from "../../../diagnosis/call-json.ts";
import { CLIENT_DIAGNOSERS } from "../../../diagnosis/clients.ts";
import type { LoadedTrace } from "../../../read/files/traces.ts";
import type { Call, LoggedMessage, LoggedState } from "../../../read/handlers/call.ts";
import { isSameMessage } from "../../../read/handlers/same-message.ts";
import type { CallChecker, Failure } from "../../../search/calls/checker.ts";
import type { CheckedCall } from "../../../search/calls/history.ts";
import type { Cluster } from "../../../search/safe-raft/cluster.ts";
import type { Fault } from "../../../search/safe-raft/faults.ts";
import { loggedLastIndex } from "../../../search/safe-raft/logs.ts";
import type { ServerView } from "../../../search/safe-raft/state.ts";
import { callText } from "./call-text.ts";
import { causesOfAnswer } from "./client-causes.ts";

/** A call, without the state of the spec. */
type ShownCall = Omit<CheckedCall, "after">;

/** The action of the paper that a failure belongs to; undefined if the failure shows none. */
function actionOfFault(fault: Fault): TraceAction | undefined {
  if (fault.kind === "notSent") return undefined;
  if (fault.kind === "notEnabled") return ACTIONS[fault.step.action];
  return ACTIONS[fault.kind === "violated" ? fault.violation.property : fault.name];
}

/** The action of the paper for a step that is not enabled, or for a field that differs. */
const ACTIONS: Readonly<Record<string, TraceAction>> = {
  Lead: "BecomeLeader",
  Commit: "AdvanceCommitIndex",
  SendEntries: "SendAppendEntries",
  SendSnapshot: "SendInstallSnapshot",
  ChangeConfiguration: "ChangeConfiguration",
  ApplyMore: "Apply",
  AppliedInOrder: "Apply",
  AnswerRead: "AnswerRead",
  AnswerCommand: "ClientRequest",
  Carry: "ClientRequest",
  Refuse: "ClientRequest",
};

/** A label for a call that the coverage gives no action. The first that fits is taken. */
function actionOf({ call, lastLogged, kept }: ShownCall): TraceAction {
  const { isRestart, received, sent, state } = call;
  if (isRestart) return "Restart";
  if (received !== null && received.type !== "PreVote") return `Handle${received.type}`;
  if (call.asked?.some(({ command }) => command === null)) return "ReadRequest";
  if ((loggedLastIndex(state) ?? 0) > kept || call.asked?.length) return "ClientRequest";
  if (sent.some(({ type }) => type === "AppendEntriesRequest")) return "SendAppendEntries";
  if (sent.some(({ type }) => type === "InstallSnapshotRequest")) return "SendInstallSnapshot";
  if ((state.commitIndex ?? 0) > (lastLogged.commitIndex ?? 0)) return "AdvanceCommitIndex";
  if (call.answered?.length) return "AnswerRead";
  return (state.snapshotIndex ?? 0) > (lastLogged.snapshotIndex ?? 0) ? "CompactLog" : "Timeout";
}

/**
 * The call that failed, in the form of one that passed. Its steps were not all taken, so its log is
 * compared here.
 */
function failedCall(
  { cluster, calls }: CallChecker,
  { call, server, before, fault }: Failure,
): CheckedCall {
  const { lastIndex } = before;
  const action = actionOfFault(fault);
  const kept = Math.min(lastIndex, unchangedUpTo(cluster, before, call.state));
  const after = cluster.spec.state;
  return {
    call,
    number: calls,
    seq: server.calls,
    action,
    lastLogged: server.lastLogged,
    lastIndex,
    kept,
    after,
  };
}

/**
 * The index before the first entry in which a line differs from the server's log; else the end of
 * the logged log.
 */
function unchangedUpTo({ commands }: Cluster, before: ServerView, state: LoggedState): number {
  const { from = 1, entries = [] } = state.log ?? {};
  // A log from index 0 has overwritten its placeholder, so nothing is unchanged.
  if (from === 0 && entries.length > 0) return 0;
  for (const [position, entry] of entries.entries()) {
    const index = from + position;
    if (index > before.lastIndex || !commands.shows(before.entryAt(index), entry, "log"))
      return index - 1;
  }
  return loggedLastIndex(state) ?? before.lastIndex;
}

/** One event for each call. A receipt gets the id of the last sent message that looks the same. */
function eventsOf(calls: readonly ShownCall[]): readonly TraceEvent[] {
  const routes = new Map<string, { readonly id: string; readonly message: LoggedMessage }[]>();
  const routeOf = ({ type, from, to, term }: LoggedMessage) => {
    const key = `${type} ${from} ${to} ${term}`;
    if (!routes.has(key)) routes.set(key, []);
    return routes.get(key) ?? [];
  };
  return calls.map((checked) => {
    const { call, seq, action = actionOf(checked) } = checked;
    const { server, received } = call;
    const sending =
      received && routeOf(received).findLast((it) => isSameMessage(it.message, received));
    const sent = call.sent.map((message, position) => {
      const id = `${server}:${seq}:${position + 1}`;
      routeOf(message).push({ id, message });
      return { ...messageData(message), id };
    });
    const receipt = sending && { received: sending.id };
    // A line may lack fields that an event of steps must have. These events are only drawn.
    return {
      server,
      seq,
      action,
      ...receipt,
      sent,
      changed: changesOf(checked),
    } as unknown as TraceEvent;
  });
}

const HEADER = {
  format: TRACE_FORMAT,
  version: 1,
  implementation: { name: "by handler", version: "1" },
} as const;

/** One call of which the earlier ones are not known. @param seq its number at its server */
export function asLoneEvent(
  name: string,
  servers: readonly string[],
  call: Call,
  seq: number,
): LoadedTrace {
  const { line, state, server } = call;
  const end = loggedLastIndex(state) ?? 0;
  const shown = { call, number: line, seq, action: undefined, lastLogged: {} };
  const events = eventsOf([{ ...shown, lastIndex: end, kept: end }]);
  const header = { ...HEADER, servers: [...new Set([...servers, server])], variables: VARIABLES };
  const summaries = [`${server} logged values that contradict other lines`];
  return { trace: { name, header, events, summaries, causes: [] }, locationOf: () => call };
}

/** The calls that the checker has kept, followed by the one that failed. */
export function asEvents(checker: CallChecker): LoadedTrace {
  const calls = [
    ...checker.history,
    ...(checker.failure ? [failedCall(checker, checker.failure)] : []),
  ];
  const events = eventsOf(calls);
  const servers = checker.cluster.servers.map((server) => server.name);
  const hasMatches = calls.some(({ call }) => call.state.matchIndex !== undefined);
  // For a listed variable, `causesOf` looks for an event that has it in `changed`. For any other
  // variable, it goes by the actions that may write it. `changesOf` never writes votesGranted, and
  // writes matchIndex only if the lines show it. Listing them would hide the votes and the
  // acknowledgements that led to a failure. nextIndex is listed and never written: no rule for
  // calls reads it, so a change of it is no cause.
  const variables = VARIABLES.filter(
    (it) => it !== "votesGranted" && (it !== "matchIndex" || hasMatches),
  );
  const header = { ...HEADER, servers, variables };
  const { subject } = checker.clients;
  const fault = checker.failure?.fault;
  const isClientFault =
    subject !== null && fault?.kind === "notEnabled" && fault.guard.name in CLIENT_DIAGNOSERS;
  // Undefined leaves the search for causes to `causesOf`.
  const causes = isClientFault
    ? causesOfAnswer(
        subject,
        calls.map(({ call }) => call),
        events,
      )
    : undefined;
  const before = calls.map(({ lastLogged }) => lastLogged);
  const summaries = calls.map(callText);
  const trace = { name: checker.name, header, events, summaries, causes, before };
  return { trace, locationOf: (event) => (calls[event] as CheckedCall).call };
}

/** The scalar variables of a server, with their values before the first call. */
export const INITIAL_VALUES = {
  currentTerm: 0,
  votedFor: null,
  role: "Follower",
  commitIndex: 0,
  lastApplied: 0,
  snapshotIndex: 0,
};

/**
 * The field `changed` of a call's event: what differs from the lines before it. New entries have
 * only their terms. If you add a variable here, see that `asEvents` lists it in the header.
 */
function changesOf({ call: { state }, lastLogged, kept, lastIndex }: ShownCall): object {
  const changed: Record<string, unknown> = {};
  for (const name of Object.keys(INITIAL_VALUES) as (keyof typeof INITIAL_VALUES)[]) {
    const value = state[name];
    if (value !== undefined && value !== (lastLogged[name] ?? INITIAL_VALUES[name]))
      changed[name] = value;
  }
  const matches = [...(state.matchIndex ?? [])].filter(
    ([peer, index]) => index !== (lastLogged.matchIndex?.get(peer) ?? 0),
  );
  if (matches.length > 0) changed.matchIndex = Object.fromEntries(matches);
  // The log has changed if the call removed entries, or if it ends after those that it kept.
  if (kept < Math.max(lastIndex, loggedLastIndex(state) ?? 0)) {
    // The line may repeat old entries, or begin behind a snapshot. If it has no `log`, "…" is
    // shown.
    const from = Math.max(kept + 1, state.log?.from ?? 0);
    const added = state.log?.entries.slice(from - state.log.from);
    changed.log = [from, added?.map(({ term }) => ({ term })) ?? "…"];
  }
  return changed;
}
