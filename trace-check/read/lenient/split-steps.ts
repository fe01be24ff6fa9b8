/**
 * One logged event may include the steps that follow automatically, such as becoming leader after
 * the last vote. This file splits such an event into steps, in the order of spec/TRACE.md. Raft.tla
 * then checks each step.
 */

import type { TraceChanges, TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import { initialLastIndex } from "../../../src/trace/initial.ts";
import { isSeveralSteps } from "../../../src/trace/lint-steps.ts";
import { ACTION } from "../../../src/trace/protocol/index.ts";
import { senderOf } from "../files/merge.ts";
import type { LoadedTrace, LoggingMistake, TraceToCheck } from "../files/traces.ts";

type StepOfEvent = Omit<TraceEvent, "server" | "seq">;

/** Returns one event for each step. `origins` has the position of the logged event for each. */
export function splitSteps({ header, events }: TraceToCheck) {
  const origins: number[] = [];
  // By server: the end of its log and its logged values, before the next event.
  const known = new Map<string, { readonly lastIndex: number; readonly values: TraceChanges }>();
  const parts = events.flatMap((event, origin) => {
    const { server, action, changed = {} } = event;
    const initial = header.initial?.[server];
    const { lastIndex = initial ? initialLastIndex(initial) : 0, values } = known.get(server) ?? {};
    const own = isSeveralSteps(event) ? partsOf(event, lastIndex, values ?? {}) : [event];
    known.set(server, {
      lastIndex: changed.log ? changed.log[0] - 1 + changed.log[1].length : lastIndex,
      // A restart resets variables that the event need not list, so the earlier values are dropped.
      values: { ...(action !== "Restart" && values), ...changed },
    });
    origins.push(...own.map(() => origin));
    return own.map((part) => ({ ...part, server, seq: event.seq }));
  });
  return { events: renumbered(parts), origins };
}

/** Makes a valid trace from some events: assigns new sequence numbers and message ids. */
export function renumbered(events: readonly TraceEvent[]): readonly TraceEvent[] {
  const counts = new Map<string, number>();
  const ids = new Map<string, string>();
  const taken = new Set<string>();
  return events.map((event) => {
    const seq = (counts.get(event.server) ?? 0) + 1;
    counts.set(event.server, seq);
    // A message that nobody sent must not get the id of a real one.
    const unsent = taken.has(event.received ?? "") ? `${event.server}:0:1` : event.received;
    const received = ids.get(event.received ?? "") ?? unsent;
    const sent = event.sent?.map((message, position) => {
      const id = `${event.server}:${seq}:${position + 1}`;
      ids.set(message.id, id);
      taken.add(id);
      return { ...message, id };
    });
    return { ...event, seq, ...(received && { received }), ...(sent && { sent }) };
  });
}

/**
 * Splits one event into its steps.
 *
 * @param lastIndex the end of the server's log before the event
 * @param values the server's variables, as earlier events showed them
 */
function partsOf(
  event: TraceEvent,
  lastIndex: number,
  values: TraceChanges,
): readonly StepOfEvent[] {
  const { action, sent = [], applied, ...fields } = event;
  const { commitIndex = 0 } = event.changed ?? {};
  const splitter = new EventSplitter(event, lastIndex, values);
  const { requests } = splitter;
  const parts = [...splitter.election(), ...splitter.appends()];
  const commits = splitter.advance("commitIndex", "AdvanceCommitIndex");
  // An Apply needs the commit before it. For other actions, the commit follows.
  const before = action === "Apply" ? commits.splice(0) : [];
  const send = (request: TraceMessage) => splitter.send(request);
  // A request with an older leaderCommit was sent before the commit, and the others after it.
  parts.push(
    ...requests.filter((each) => each.leaderCommit < commitIndex).map(send),
    ...commits,
    ...requests.filter((each) => each.leaderCommit >= commitIndex).map(send),
    ...splitter.advance("lastApplied", "Apply"),
    ...splitter.advance("snapshotIndex", "CompactLog"),
  );
  const others = sent.filter((each) => !requests.some((request) => request === each));
  // The calls above have moved their changes out of `splitter.left`.
  const named = { ...fields, action, sent: others, changed: splitter.left };
  const all = action === "SendAppendEntries" ? [...parts, named] : [...before, named, ...parts];
  return all.map((part) => (part.action === "Apply" && applied ? { ...part, applied } : part));
}

/**
 * Moves the changes of an event to the further steps that made them. Each public method returns
 * such steps. All but `send` also remove their changes from `left`, so call each of those once.
 */
class EventSplitter {
  /** The changes that are left for the action that the event names. */
  readonly left: Record<string, unknown>;
  /** The requests with entries that need a step of their own. */
  readonly requests: readonly Extract<TraceMessage, { type: "AppendEntriesRequest" }>[];
  readonly #event: TraceEvent;
  readonly #changed: TraceChanges;
  readonly #lastIndex: number;
  readonly #before: TraceChanges;
  readonly #isElected: boolean;

  constructor(event: TraceEvent, lastIndex: number, before: TraceChanges) {
    const { action, sent = [], changed = {} } = event;
    this.#event = event;
    this.#changed = changed;
    this.#lastIndex = lastIndex;
    this.#before = before;
    this.#isElected = changed.role === "Leader" && before.role !== "Leader";
    this.requests =
      action === "SendAppendEntries" ? [] : sent.filter((it) => it.type === "AppendEntriesRequest");
    this.left = { ...changed };
    if (changed.nextIndex !== undefined) this.left.nextIndex = this.#nextIndexBeforeSending();
  }

  /** BecomeLeader, if the server was elected in an event with another name. */
  election(): StepOfEvent[] {
    const { action, server, received } = this.#event;
    if (!this.#isElected || action === "BecomeLeader") return [];
    const changed = this.#move("role", "nextIndex", "matchIndex");
    if (action === "Timeout") this.left.role = "Candidate";
    // A leader has no votesGranted, so the event does not show the last vote.
    const votes = received ? [...(this.#before.votesGranted ?? []), senderOf(received)] : [server];
    if (!this.#changed.votesGranted?.length) this.left.votesGranted = [...new Set(votes)];
    return [{ action: "BecomeLeader", changed }];
  }

  /** One step for each new entry, if the named action writes no log. */
  appends(): StepOfEvent[] {
    const { log } = this.#changed;
    if (log === undefined || !this.#isOfAnotherAction("log")) return [];
    const [from, entries] = log;
    if (from + entries.length <= this.#lastIndex + 1) return [];
    this.#move("log");
    return entries.flatMap(({ command }, position): StepOfEvent[] => {
      if (from + position <= this.#lastIndex) return [];
      const changed = { log: [from, entries.slice(0, position + 1)] as const };
      return [
        command === null
          ? { action: "AppendNoOp", changed }
          : { action: "ClientRequest", command, changed },
      ];
    });
  }

  /** The step that raises an index, if it has grown and the named action does not write it. */
  advance(
    name: "commitIndex" | "lastApplied" | "snapshotIndex",
    action: StepOfEvent["action"],
  ): StepOfEvent[] {
    const index = this.#changed[name] ?? 0;
    const moves = this.#isOfAnotherAction(name) && index > (this.#before[name] ?? 0);
    return moves ? [{ action, index, changed: this.#move(name) }] : [];
  }

  send(message: TraceMessage): StepOfEvent {
    const index = this.#changed.nextIndex?.[message.to];
    const changed = index === undefined ? {} : { nextIndex: { [message.to]: index } };
    return { action: "SendAppendEntries", sent: [message], changed };
  }

  /**
   * Sending a request may change nextIndex. The step before the send must keep the earlier value.
   */
  #nextIndexBeforeSending(): Record<string, number> {
    const peers = Object.entries(this.#changed.nextIndex ?? {}).flatMap(([peer, index]) => {
      const request = this.requests.find(({ to }) => to === peer);
      if (request === undefined) return [[peer, index]];
      // BecomeLeader sets nextIndex just past the log as it was before this event.
      if (this.#isElected) return [[peer, this.#lastIndex + 1]];
      // A reply of this peer has moved nextIndex to where the request begins. For any other peer,
      // only the send has changed it.
      return this.#event.received?.startsWith(`${peer}:`) ? [[peer, request.prevLogIndex + 1]] : [];
    });
    return Object.fromEntries(peers);
  }

  /** Whether the event changes a variable that its named action does not write. */
  #isOfAnotherAction(name: keyof TraceChanges): boolean {
    return name in this.left && !ACTION[this.#event.action].writes.includes(name);
  }

  /** Removes these variables from `left`, and returns them. */
  #move(...names: readonly string[]): TraceChanges {
    const moved = names.filter((name) => name in this.left).map((name) => [name, this.left[name]]);
    for (const name of names) delete this.left[name];
    return Object.fromEntries(moved);
  }
}

/**
 * Matches a diverging event with the patterns of two logging mistakes. Null if neither fits.
 *
 * @param position in the trace as it was logged, before its events were split
 */
export function mistakeAt(
  { trace, locationOf }: LoadedTrace,
  position: number,
): LoggingMistake | null {
  const { events } = trace;
  const { server, action, changed = {} } = events[position] as TraceEvent;
  const next = events.findIndex((event, at) => at > position && event.server === server);
  const request = events
    .flatMap(({ sent = [] }) => sent)
    .find(({ id }) => id === events[next]?.received);
  // -1 is below every commitIndex. It stands for a next event that receives no such request.
  const leaderCommit = request?.type === "AppendEntriesRequest" ? request.leaderCommit : -1;
  const isCommittedByNext =
    changed.commitIndex !== undefined && changed.commitIndex <= leaderCommit;
  if (action === "Apply" && isCommittedByNext) {
    const { line } = locationOf(next);
    const what = `It was logged too early. It shows what the server did on line ${line}, which comes after it.`;
    return [what, `Log it after line ${line}.`];
  }
  const earlier = events.slice(0, position).filter((event) => event.server === server);
  const applied = earlier.flatMap((event) => event.changed?.lastApplied ?? []).at(-1);
  // lastApplied has gone back only if an earlier event showed it above 0.
  if (action === "Restart" || changed.lastApplied !== 0 || !applied) return null;
  return [
    `Did ${server} restart here? Its lastApplied went back to 0.`,
    "If it did, log that: a Restart before this line. If not, it should never take back what it has applied.",
  ];
}
