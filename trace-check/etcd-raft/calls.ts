/**
 * A trace of etcd's raft as calls of its handlers. Each line has the state of its server before or
 * within a step, so that what a call came to is on the server's next line. A message says how many
 * entries it has, and not which: they are those of the leader's log, which only grows in its term. A
 * snapshot is logged as all entries up to its end, which is what it means to Raft.
 */
import { FormFault } from "../../src/trace/error.ts";
import type { TraceConfiguration } from "../../src/trace/format.ts";
import {
  type Call,
  emptyCall,
  type LoggedEntry,
  type LoggedMessage,
  type LoggedState,
} from "../handlers/call.ts";
import type { WrittenCall } from "../handlers/mistakes.ts";
import type { Place } from "../reading/traces.ts";
import { configurationAfter, isSame } from "./configuration.ts";
import type { EtcdEvent, EtcdMessage } from "./event.ts";

/** An event, and where it is written. */
export interface WrittenEvent {
  readonly event: EtcdEvent;
  readonly place: Place;
}

/** Events that show what came of a step that others began, and are no step themselves. */
const WITHIN = /^(BecomeFollower|BecomeLeader|Commit|Send)/;
/** These have the state after they took effect, all others that of before. */
const AFTERWARDS = /^(InitState|Become)/;
const ROLES: Readonly<Record<string, LoggedState["role"]>> = {
  StateFollower: "Follower",
  StateCandidate: "Candidate",
  StateLeader: "Leader",
};

/** What is known of a server on the way. */
interface Server {
  log: LoggedEntry[];
  /** The indexes of the entries that change members, and how many of them it has applied. */
  lastApplied: number;
  /** It had this commit index on disk when it started: to Raft it is not known again yet. */
  recovered: number;
  /** The term that it has to Raft. */
  term: number;
  /**
   * A later one, which it learned by no message of Raft: the refusal of a pre-vote says it. To Raft it
   * learns it from the next message, or by its next election. Null where it knows none.
   */
  learned: number | null;
}

/** The calls of all servers, in the order of their first lines. Throws a FormFault. */
export class EtcdCalls {
  readonly calls: WrittenCall[] = [];
  readonly #voters: readonly string[];
  readonly #servers = new Map<string, Server>();
  /** By term the log of its leader. */
  readonly #logs = new Map<number, LoggedEntry[]>();
  /** What followers answered to requests below their commit index, which they did not look at. */
  readonly #unread = new Set<string>();
  readonly #answers = new Set<string>();
  /**
   * What servers answered to leaders of older terms, which looks like an acknowledgement of index 0; null
   * where the calls do not have it.
   */
  readonly #refusals = new Map<string, LoggedMessage | null>();

  /** @param voters who vote at first */
  constructor(voters: readonly string[]) {
    this.#voters = voters;
  }

  /** Takes the events of a step, and the next one of the same server. */
  take(step: readonly WrittenEvent[], next: EtcdEvent | null): void {
    const [{ event: first, place }] = step as [WrittenEvent];
    const events = step.map(({ event }) => event);
    const add = (call: Partial<Call>) =>
      this.calls.push({ call: { ...emptyCall(first.server), ...call }, place });
    if (first.name === "InitState") {
      this.#begin(events, next, add);
      return;
    }
    const server = this.#serverOf(first);
    if (first.name === "ApplyConfChange") {
      const index = indexOfChange(server);
      server.lastApplied = index;
      if (index > server.recovered) add({ state: { lastApplied: index } });
    }
    const appended = this.#appended(events, next, server);
    const message = this.#received(first, server);
    const isOlder = message !== null && message.term < (server.learned ?? 0);
    const received = isOlder ? null : message;
    const sent = events.flatMap((event) => this.#sent(event, first, received !== null));
    for (const term of missedElections(events, server)) add({ state: { currentTerm: term } });
    noteTerm(events, next, received, server);
    const restored = restoredTo(events);
    if (restored !== null) server.lastApplied = restored;
    const state = {
      ...(next === null || AFTERWARDS.test(next.name) ? {} : stateOf(next, server)),
      ...(restored === null ? {} : { lastApplied: restored }),
    };
    const from = server.log.length - appended.length + 1;
    if (appended.length > 0) delete (state as { lastLogIndex?: number }).lastLogIndex;
    if (next !== null && received !== null) this.#follow(first, next, server);
    add({
      received,
      sent,
      state: appended.length === 0 ? state : { ...state, log: { from, entries: appended } },
    });
  }

  #begin(
    events: readonly EtcdEvent[],
    next: EtcdEvent | null,
    add: (call: Partial<Call>) => void,
  ): void {
    const [{ server: name, term, vote, commit, lastIndex }] = events as [EtcdEvent];
    const before = this.#servers.get(name);
    if (before !== undefined) {
      Object.assign(before, { recovered: commit, term, learned: null });
      add({
        isRestart: true,
        state: { currentTerm: term, votedFor: vote, lastLogIndex: lastIndex },
      });
      return;
    }
    if (lastIndex > 0) {
      const remedy = "Trace every server from its first start on, with empty storage";
      throw new FormFault(
        "event.log",
        `server ${name} begins with a log that is not known`,
        remedy,
      );
    }
    const state = next ?? (events.at(-1) as EtcdEvent);
    // What a new cluster begins with: its members, an entry each.
    const log = events
      .filter(({ name, voters }) => name === "ApplyConfChange" && voters.length > 0)
      .map(({ voters }) => ({ term: state.term, command: `members ${voters.join(", ")}` }))
      .slice(0, state.lastIndex);
    const fresh = { lastApplied: 0, recovered: 0, term: state.term, learned: null };
    this.#servers.set(name, { log, ...fresh });
    if (log.length === 0) return;
    const commitIndex = state.commit;
    const begun = { currentTerm: state.term, log: { from: 1, entries: [...log] }, commitIndex };
    add({ isInitial: true, state: begun });
  }

  #serverOf({ server: name }: EtcdEvent): Server {
    const server = this.#servers.get(name);
    if (server !== undefined) return server;
    const remedy = "Begin the file with the first start of each server";
    throw new FormFault("event.nid", `server ${name} has no InitState before this line`, remedy);
  }

  /** The entries that a leader appended. */
  #appended(
    events: readonly EtcdEvent[],
    next: EtcdEvent | null,
    server: Server,
  ): readonly LoggedEntry[] {
    const entries: LoggedEntry[] = [];
    let configuration = latestConfiguration(server.log, this.#voters);
    const last = events.at(-1) as EtcdEvent;
    const { term } = last;
    const append = (entry: LoggedEntry) => {
      entries.push(entry);
      server.log.push(entry);
    };
    for (const event of events) {
      if (event.name === "BecomeLeader") this.#logs.set(term, server.log);
      if (event.name === "Replicate") {
        const isFirst = events.some(({ name }) => name === "BecomeLeader") && entries.length === 0;
        const command = isFirst ? null : `entry ${server.log.length + 1} of term ${term}`;
        append({ term, command });
      }
      if (event.name !== "ChangeConf") continue;
      const next = configurationAfter(configuration, event.changes);
      // etcd's raft takes a change that changes nothing: to Raft it is any command.
      if (isSame(next, configuration)) {
        append({ term, command: `members as before, entry ${server.log.length + 1}` });
        continue;
      }
      configuration = next;
      append({ term, command: commandOf(configuration), configuration });
    }
    // A joint configuration is left without an event of its own.
    const isLeft = configuration.newVoters.length > 0 && events[0]?.name === "ApplyConfChange";
    if (isLeft && (next?.lastIndex ?? 0) > server.log.length) {
      const alone = { ...configuration, voters: configuration.newVoters, newVoters: [] };
      append({ term, command: commandOf(alone), configuration: alone });
    }
    return entries;
  }

  #received({ name, message, commit, term }: EtcdEvent, server: Server): LoggedMessage | null {
    if (!name.startsWith("Receive") || message === null || message.from === message.to) return null;
    if (message.type === "MsgHeartbeatResp") return null;
    const isUnread =
      message.type === "MsgSnap"
        ? message.entries <= commit
        : message.type === "MsgApp" && message.index < commit;
    if (isUnread && message.term === term) {
      this.#unread.add(answerKey(message.to, message.from, message.term, commit));
      return null;
    }
    if (message.type === "MsgAppResp" && !message.reject) {
      const key = answerKey(message.from, message.to, message.term, message.index);
      const refusal = this.#refusals.get(key);
      if (refusal !== undefined) return refusal;
      if (!this.#answers.has(key) && this.#unread.has(key)) return null;
    }
    return this.#messageOf(message, server);
  }

  #sent(
    { name, message, commit, server, lastIndex }: EtcdEvent,
    { message: request }: EtcdEvent,
    isHandled: boolean,
  ): readonly LoggedMessage[] {
    if (!name.startsWith("Send") || message === null || message.from === message.to) return [];
    if (message.type === "MsgHeartbeatResp") return [];
    if (message.type === "MsgAppResp" && !message.reject) {
      const { from, to, term, index } = message;
      const key = answerKey(from, to, term, index);
      if (request !== null && request.term < term) {
        const prevLogIndex = request.type === "MsgHeartbeat" ? request.commit : request.index;
        const answer = { type: "AppendEntriesResponse", from, to, term, success: false } as const;
        const refusal = isHandled ? { ...answer, prevLogIndex, lastLogIndex: lastIndex } : null;
        this.#refusals.set(key, refusal);
        return refusal === null ? [] : [refusal];
      }
      if (!isHandled) return [];
      this.#answers.add(key);
    }
    const logged = this.#messageOf(message, this.#servers.get(server) as Server);
    const tellsCommit = message.type !== "MsgHeartbeat" && message.type !== "MsgSnap";
    return tellsCommit ? [logged] : [{ ...logged, leaderCommit: commit }];
  }

  #messageOf(message: EtcdMessage, { log }: Server): LoggedMessage {
    const { type, from, to, term, index, logTerm, commit, entries, reject } = message;
    const ends = { from, to, term };
    const leaderLog = this.#logs.get(term) ?? log;
    switch (type) {
      case "MsgVote":
        return { type: "RequestVoteRequest", ...ends, lastLogIndex: index, lastLogTerm: logTerm };
      case "MsgVoteResp":
        return { type: "RequestVoteResponse", ...ends, voteGranted: !reject };
      case "MsgApp":
        return {
          ...{ type: "AppendEntriesRequest", ...ends, prevLogIndex: index, prevLogTerm: logTerm },
          ...{ entries: leaderLog.slice(index, index + entries), leaderCommit: commit },
        };
      case "MsgSnap":
        return {
          ...{ type: "AppendEntriesRequest", ...ends, prevLogIndex: 0, prevLogTerm: 0 },
          entries: leaderLog.slice(0, entries),
        };
      // It commits up to an index at which the logs are known to be the same.
      case "MsgHeartbeat":
        return {
          ...{ type: "AppendEntriesRequest", ...ends, prevLogIndex: commit },
          ...{ prevLogTerm: leaderLog[commit - 1]?.term ?? 0, entries: [] },
        };
      default:
        return reject
          ? { type: "AppendEntriesResponse", ...ends, success: false, prevLogIndex: index }
          : { type: "AppendEntriesResponse", ...ends, success: true, matchIndex: index };
    }
  }

  /** The log of a follower once it has handled a request. */
  #follow({ message }: EtcdEvent, { lastIndex }: EtcdEvent, server: Server): void {
    if (message === null || !/^Msg(App|Snap)$/.test(message.type) || lastIndex === 0) return;
    const leaderLog = this.#logs.get(message.term) ?? [];
    const end = message.index + message.entries;
    if (lastIndex < end) return;
    server.log = [...leaderLog.slice(0, end), ...server.log.slice(end)].slice(0, lastIndex);
  }
}

/** The events of one server, each step for itself. */
export function endsStep(step: readonly WrittenEvent[], { name, message }: EtcdEvent): boolean {
  const last = step.at(-1)?.event;
  const first = step[0]?.event;
  if (last === undefined || first === undefined) return false;
  // What a new server applies before anything else is what it begins with.
  if (first.name === "InitState") return !/^(ApplyConfChange|BecomeFollower)$/.test(name);
  if (name === "ApplyConfChange") return !isSnapshot(last);
  if (name === "Replicate") return !/^(BecomeLeader|Replicate|ChangeConf)$/.test(last.name);
  if (message?.type === "MsgHeartbeat" && name.startsWith("Send")) {
    return last.message?.type !== "MsgHeartbeat" || !last.name.startsWith("Send");
  }
  return !WITHIN.test(name);
}

/** Whether a server was sent a snapshot; it then applies the members that are in it. */
function isSnapshot({ name, message }: EtcdEvent): boolean {
  return name.startsWith("Receive") && message?.type === "MsgSnap";
}

/** Elections that nobody heard of, by which a candidate has got to Raft to the term before its own. */
function missedElections(events: readonly EtcdEvent[], { term }: Server): readonly number[] {
  const candidate = events.find(({ name }) => name === "BecomeCandidate");
  const missed = candidate === undefined ? 0 : candidate.term - term - 1;
  return Array.from({ length: Math.max(0, missed) }, (_, at) => term + at + 1);
}

/** The term of a server after a step, and whether Raft knows how it came to it. */
function noteTerm(
  events: readonly EtcdEvent[],
  next: EtcdEvent | null,
  received: LoggedMessage | null,
  server: Server,
): void {
  const isShown = next !== null && !AFTERWARDS.test(next.name);
  const term = Math.max(events.at(-1)?.term ?? 0, isShown ? next.term : 0);
  const isKnown =
    events.some(({ name }) => name === "BecomeCandidate") || (received?.term ?? 0) >= term;
  if (isKnown) Object.assign(server, { term, learned: null });
  else if (term > server.term) server.learned = term;
}

/** The end of the snapshot that a step made the state of its server; null for none. */
function restoredTo(events: readonly EtcdEvent[]): number | null {
  const [first, ...others] = events as [EtcdEvent];
  if (!isSnapshot(first) || !others.some(({ name }) => name === "ApplyConfChange")) return null;
  return first.message?.entries ?? null;
}

function stateOf(event: EtcdEvent, { recovered, learned }: Server): LoggedState {
  const role = ROLES[event.role];
  return {
    lastLogIndex: event.lastIndex,
    ...(event.commit > recovered ? { commitIndex: event.commit } : {}),
    ...(learned === null ? { currentTerm: event.term, votedFor: event.vote } : {}),
    ...(learned !== null || role === undefined ? {} : { role }),
  };
}

/** The index of the next entry that changes members. */
function indexOfChange({ log, lastApplied }: Server): number {
  const isChange = ({ command }: LoggedEntry) => command?.startsWith("members ") === true;
  const place = log.findIndex((entry, at) => at >= lastApplied && isChange(entry));
  return place < 0 ? lastApplied : place + 1;
}

function latestConfiguration(
  log: readonly LoggedEntry[],
  voters: readonly string[],
): TraceConfiguration {
  const latest = log.findLast(({ configuration }) => configuration !== undefined);
  return latest?.configuration ?? { voters, newVoters: [], learners: [] };
}

function commandOf({ voters, newVoters, learners }: TraceConfiguration): string {
  const joint = newVoters.length === 0 ? "" : ` and ${newVoters.join(", ")}`;
  const learning = learners.length === 0 ? "" : `; learners ${learners.join(", ")}`;
  return `members ${voters.join(", ")}${joint}${learning}`;
}

function answerKey(from: string, to: string, term: number, index: number): string {
  return `${from} ${to} ${term} ${index}`;
}
