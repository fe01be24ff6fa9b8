/** Which steps of the spec make up a call: what follows of itself on what came in. */

import { isDeepStrictEqual } from "node:util";
import { MESSAGE } from "../../src/protocol/index.ts";
import type { TraceEntry, TraceMessage } from "../../src/trace/format.ts";
import type { LoggedEntry, LoggedMessage, LoggedState } from "./call.ts";
import { unknownCommand } from "./differences.ts";
import type { Sent } from "./mail.ts";
import type { TakenSteps } from "./taken-steps.ts";

export class NextSteps {
  readonly #steps: TakenSteps;

  constructor(steps: TakenSteps) {
    this.#steps = steps;
  }

  take(received: Sent | null): boolean {
    if (this.#steps.call.isRestart && !this.#restart()) return false;
    if (received !== null && !this.handle(received)) return false;
    return this.#follow();
  }

  #restart(): boolean {
    const { server } = this.#steps.call;
    const isDone = this.#steps.step({ server, action: "Restart" }) !== null;
    const event = this.#steps.events.at(-1);
    if (event === undefined) return isDone;
    const from = this.#steps.cluster.number("snapshotIndex", server) + 1;
    event.changed = {
      ...event.changed,
      currentTerm: this.#steps.cluster.number("currentTerm", server),
      votedFor: this.#steps.cluster.votedFor(server),
      log: [from, this.#steps.cluster.entriesFrom(server, from)],
      ...(from === 1 ? {} : { snapshotIndex: from - 1 }),
    };
    return isDone;
  }

  handle(received: Sent): boolean {
    const { server } = this.#steps.call;
    const action = MESSAGE[received.message.type].handler;
    const nextIndex = this.#nextIndexAfter(received);
    const step = { server, action, received: received.value, ...(nextIndex && { nextIndex }) };
    return this.#steps.step(step, received.id) !== null;
  }

  /** What follows of itself, as far as the state and the messages that were logged say so. */
  #follow(): boolean {
    const { server, sent, state, isRestart } = this.#steps.call;
    const cluster = this.#steps.cluster;
    const term = () => cluster.number("currentTerm", server);
    const role = () => cluster.own("role", server);
    // A larger term after a restart was recovered, unless the server is a candidate in it.
    const mayBegin = !isRestart || state.role === "Candidate";
    const begins = mayBegin && (state.currentTerm ?? 0) > term();
    const asks = sent.some((each) => each.type === "RequestVoteRequest" && each.term > term());
    if (begins || asks) {
      // A leader without a majority may have stepped down since.
      const led = !this.#steps.isExact && role() === "Leader";
      if (led && !this.#steps.take({ server, action: "StepDown" })) return false;
      if (!this.#steps.take({ server, action: "Timeout" })) return false;
    }
    const requests = sent
      .filter(({ type }) => type === "AppendEntriesRequest" || type === "InstallSnapshotRequest")
      .sort((a, b) => (a.leaderCommit ?? 0) - (b.leaderCommit ?? 0));
    const leads = state.role === "Leader" || requests.some((each) => each.term === term());
    if (leads && role() !== "Leader" && !this.#steps.hasSteppedDown(server)) {
      if (!this.#steps.take({ server, action: "BecomeLeader" })) return false;
    }
    for (const request of requests) if (!this.#send(request)) return false;
    return this.append() && this.#advance(state);
  }

  #send(request: LoggedMessage): boolean {
    const { server } = this.#steps.call;
    const { to } = request;
    if (request.type === "InstallSnapshotRequest") {
      const message = { type: "InstallSnapshotRequest", to } as TraceMessage;
      return this.#steps.take({ server, action: "SendInstallSnapshot", request: message });
    }
    const cluster = this.#steps.cluster;
    const { entries = [], prevLogIndex = cluster.lastIndex(server) - entries.length } = request;
    for (
      let index = cluster.lastIndex(server) + 1;
      index <= prevLogIndex + entries.length;
      index++
    ) {
      if (!this.#appendEntry(entries[index - prevLogIndex - 1] ?? this.#loggedAt(index)))
        return false;
    }
    const { leaderCommit = 0 } = request;
    if (leaderCommit > cluster.number("commitIndex", server)) {
      const step = { server, action: "AdvanceCommitIndex", index: leaderCommit } as const;
      if (!this.#steps.take(step)) return false;
    }
    const match = cluster.byPeer("matchIndex", server, to);
    const message = {
      type: "AppendEntriesRequest",
      to,
      prevLogIndex,
      entries,
    } as unknown as TraceMessage;
    const nextIndex = this.#choice(to, match, prevLogIndex + entries.length + 1);
    return this.#steps.take({ server, action: "SendAppendEntries", request: message, nextIndex });
  }

  /** Appends what the log has now and had not before. */
  append(): boolean {
    const { server, state } = this.#steps.call;
    const { log, lastLogIndex } = state;
    const last = log === undefined ? (lastLogIndex ?? 0) : log.from + log.entries.length - 1;
    const cluster = this.#steps.cluster;
    if (cluster.own("role", server) !== "Leader" && this.#steps.events.length > 0) return true;
    for (let index = cluster.lastIndex(server) + 1; index <= last; index++) {
      if (!this.#appendEntry(this.#loggedAt(index))) return false;
    }
    return true;
  }

  #appendEntry(entry: LoggedEntry | undefined): boolean {
    const { server } = this.#steps.call;
    const { command, configuration } = entry ?? {};
    if (command && configuration !== undefined) {
      return this.#steps.take({ server, action: "ChangeConfiguration", command, configuration });
    }
    if (command === null) return this.#steps.take({ server, action: "AppendNoOp" });
    const index = this.#steps.cluster.lastIndex(server) + 1;
    const term = this.#steps.cluster.number("currentTerm", server);
    const named = command ?? unknownCommand(index, term);
    return this.#steps.take({ server, action: "ClientRequest", command: named });
  }

  #loggedAt(index: number): LoggedEntry | undefined {
    const { log } = this.#steps.call.state;
    return log === undefined ? undefined : log.entries[index - log.from];
  }

  #advance({ commitIndex = 0, lastApplied = 0, snapshotIndex = 0 }: LoggedState): boolean {
    const { server } = this.#steps.call;
    const has = (variable: string) => this.#steps.cluster.number(variable, server);
    const leads = this.#steps.cluster.own("role", server) === "Leader";
    if (leads && commitIndex > has("commitIndex")) {
      if (!this.#steps.take({ server, action: "AdvanceCommitIndex", index: commitIndex }))
        return false;
    }
    if (lastApplied > has("lastApplied")) {
      if (!this.#apply(lastApplied)) return false;
    }
    if (snapshotIndex > has("snapshotIndex")) {
      if (!this.#steps.take({ server, action: "CompactLog", index: snapshotIndex })) return false;
    }
    return true;
  }

  #apply(index: number): boolean {
    const { server, applied } = this.#steps.call;
    const from = this.#steps.cluster.number("lastApplied", server) + 1;
    const event = this.#steps.step({ server, action: "Apply", index });
    if (event === null || applied === undefined) return event !== null;
    const entries = this.#steps.cluster.entriesFrom(server, from).slice(0, index - from + 1);
    event.applied = commandsApplied(entries, applied);
    const commands = entries.map(({ command }) => command);
    this.#steps.cluster.isSettled &&= isDeepStrictEqual(event.applied, commands);
    return true;
  }

  /** The nextIndex for the sender of a response to entries, where this server leads. */
  #nextIndexAfter({ message }: Sent): Readonly<Record<string, number>> | undefined {
    const { server } = this.#steps.call;
    const cluster = this.#steps.cluster;
    if (message.type !== "AppendEntriesResponse" || cluster.own("role", server) !== "Leader") {
      return undefined;
    }
    const match = cluster.byPeer("matchIndex", server, message.from);
    const { matchIndex = 0 } = message as unknown as LoggedMessage;
    return this.#choice(message.from, Math.max(match, matchIndex), 0);
  }

  /** What was logged, else what it is already, else what comes next; the first that is allowed. */
  #choice(peer: string, match: number, next: number): Readonly<Record<string, number>> {
    const { server, state } = this.#steps.call;
    const last = this.#steps.cluster.lastIndex(server);
    const isAllowed = (index: number | undefined): index is number =>
      index !== undefined && index > match && index <= last + 1;
    const current = this.#steps.cluster.byPeer("nextIndex", server, peer);
    const choices = [state.nextIndex?.[peer], Math.max(current, next), current];
    return { [peer]: choices.find(isAllowed) ?? match + 1 };
  }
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
