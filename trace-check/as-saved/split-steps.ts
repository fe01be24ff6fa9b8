/**
 * An event may also have the steps that follow on its own, such as becoming leader after the last
 * vote. Its fields are dealt out to those steps, in the order of spec/TRACE.md. Raft.tla judges each.
 */

import { ACTION } from "../../src/protocol/index.ts";
import type {
  TraceChanges,
  TraceEvent,
  TraceMessage,
  TraceVariable,
} from "../../src/trace/format.ts";
import { isSeveralSteps } from "../../src/trace/lint-steps.ts";
import { senderOf } from "../reading/merge.ts";
import type { LoadedTrace, LoggingMistake, Place } from "../reading/traces.ts";

type Part = Omit<TraceEvent, "server" | "seq">;

/** What the events before have shown of a server. */
interface Known {
  seq: number;
  lastIndex: number;
  values: TraceChanges;
}

/** The trace with one event for each step. */
export function splitSteps({
  trace,
  placeOf,
}: LoadedTrace): LoadedTrace & { readonly origins: readonly number[] } {
  const events: TraceEvent[] = [];
  const origins: number[] = [];
  const ids = new Map<string, string>();
  const servers = new Map<string, Known>();
  trace.events.forEach((event, origin) => {
    const { server, changed = {} } = event;
    const [from, entries] = trace.header.initial?.[server]?.log ?? [1, []];
    const known = servers.get(server) ?? {
      seq: 0,
      lastIndex: from - 1 + entries.length,
      values: {},
    };
    servers.set(server, known);
    for (const part of isSeveralSteps(event) ? partsOf(event, known) : [event]) {
      const seq = ++known.seq;
      const sent = part.sent?.map((message, place) => {
        ids.set(message.id, `${server}:${seq}:${place + 1}`);
        return { ...message, id: `${server}:${seq}:${place + 1}` };
      });
      const received = part.received && (ids.get(part.received) ?? `${server}:0:1`);
      events.push({ ...part, server, seq, ...(sent && { sent }), ...(received && { received }) });
      origins.push(origin);
    }
    known.values = { ...(event.action === "Restart" ? {} : known.values), ...changed };
    if (changed.log !== undefined) known.lastIndex = changed.log[0] - 1 + changed.log[1].length;
  });
  const written = (place: number): Place => {
    const origin = origins[place] as number;
    return { ...placeOf(origin), seq: (trace.events[origin] as TraceEvent).seq };
  };
  return { trace: { ...trace, events }, placeOf: written, origins };
}

function partsOf(event: TraceEvent, { lastIndex, values }: Known): readonly Part[] {
  const { action, sent = [], applied, ...fields } = event;
  const own: Record<string, unknown> = { ...event.changed };
  const { role, log, nextIndex } = event.changed ?? {};
  const isForeign = (name: TraceVariable) =>
    own[name] !== undefined && !ACTION[action].writes.includes(name);
  const move = (...names: readonly TraceVariable[]): TraceChanges => {
    const moved = names.filter((name) => own[name] !== undefined).map((name) => [name, own[name]]);
    for (const name of names) delete own[name];
    return Object.fromEntries(moved);
  };
  const isRequest = ({ type }: TraceMessage) =>
    type === "AppendEntriesRequest" && action !== "SendAppendEntries";
  const requests = sent.filter(isRequest);
  const parts: Part[] = [];
  const isElected = role === "Leader" && values.role !== "Leader";
  if (nextIndex !== undefined) {
    // A request may move nextIndex. Until it is sent, nextIndex is where the step before left it.
    const peers = Object.entries(nextIndex).flatMap(([peer, index]) => {
      const request = requests.find(({ to }) => to === peer);
      if (request === undefined) return [[peer, index]];
      if (isElected) return [[peer, lastIndex + 1]];
      return event.received?.startsWith(`${peer}:`) && "prevLogIndex" in request
        ? [[peer, request.prevLogIndex + 1]]
        : [];
    });
    own.nextIndex = Object.fromEntries(peers);
  }
  if (isElected && action !== "BecomeLeader") {
    parts.push({ action: "BecomeLeader", changed: move("role", "nextIndex", "matchIndex") });
    if (action === "Timeout") own.role = "Candidate";
    // A leader has no votesGranted, so the event does not show the last vote.
    const votes =
      event.received === undefined
        ? [event.server]
        : [...(values.votesGranted ?? []), senderOf(event.received)];
    if (!event.changed?.votesGranted?.length) own.votesGranted = [...new Set(votes)];
  }
  if (log !== undefined && isForeign("log") && log[0] + log[1].length > lastIndex + 1) {
    move("log");
    for (let place = Math.max(0, lastIndex + 1 - log[0]); place < log[1].length; place++) {
      const command = log[1][place]?.command ?? null;
      const changed = { log: [log[0], log[1].slice(0, place + 1)] as const };
      parts.push(
        command === null
          ? { action: "AppendNoOp", changed }
          : { action: "ClientRequest", command, changed },
      );
    }
  }
  const sends = (messages: readonly TraceMessage[]) =>
    messages.map((message): Part => {
      const index = nextIndex?.[message.to];
      return {
        action: "SendAppendEntries",
        sent: [message],
        changed: index === undefined ? {} : { nextIndex: { [message.to]: index } },
      };
    });
  const isEarly = (message: TraceMessage) =>
    "leaderCommit" in message && message.leaderCommit < (event.changed?.commitIndex ?? 0);
  const advance = (
    name: "commitIndex" | "lastApplied" | "snapshotIndex",
    step: Part["action"],
  ): Part[] => {
    const index = own[name] as number;
    return isForeign(name) && index > (values[name] ?? 0)
      ? [{ action: step, index, changed: move(name) }]
      : [];
  };
  const commits = advance("commitIndex", "AdvanceCommitIndex");
  const before = action === "Apply" ? commits.splice(0) : [];
  parts.push(
    ...sends(requests.filter(isEarly)),
    ...commits,
    ...sends(requests.filter((each) => !isEarly(each))),
  );
  parts.push(...advance("lastApplied", "Apply"), ...advance("snapshotIndex", "CompactLog"));
  const named = { ...fields, action, sent: sent.filter((each) => !isRequest(each)), changed: own };
  const all = action === "SendAppendEntries" ? [...parts, named] : [...before, named, ...parts];
  return all.map((part) => (part.action === "Apply" && applied ? { ...part, applied } : part));
}

/** The mistake of a logger that explains why an event of several steps diverges; null for none. */
export function mistakeAt(
  { trace: { events }, placeOf }: LoadedTrace,
  place: number,
): LoggingMistake | null {
  const { server, action, changed = {} } = events[place] as TraceEvent;
  const next = events.findIndex((event, at) => at > place && event.server === server);
  const request = events
    .flatMap(({ sent = [] }) => sent)
    .find(({ id }) => id === events[next]?.received);
  const told = request?.type === "AppendEntriesRequest" ? request.leaderCommit : 0;
  if (action === "Apply" && changed.commitIndex !== undefined && changed.commitIndex <= told) {
    const { line } = placeOf(next);
    return {
      what: `It was logged too early. It shows what the server did on line ${line}, which comes after it.`,
      remedy: `Log it after line ${line}.`,
    };
  }
  const applied = events.findLast(
    (event, at) =>
      at < place && event.server === server && event.changed?.lastApplied !== undefined,
  );
  if (action === "Restart" || changed.lastApplied !== 0 || !applied?.changed?.lastApplied)
    return null;
  return {
    what: `Did ${server} restart here? Its lastApplied went back to 0.`,
    remedy:
      "If it did, log that: a Restart before this line. If not, it should never take back what it has applied.",
  };
}
