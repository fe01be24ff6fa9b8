/**
 * Reads the lines of etcd-io/raft's tracer. It logs the number of entries in a log or a message,
 * and not their content. It logs a step before the step is stored, so a crash may undo the last
 * lines of a server.
 */

import { type Context, configurationOf, indexOf, votersOf } from "../entries.ts";
import { need, reject } from "../verdict.ts";
import {
  applyChanges,
  decodeEtcdEvent,
  type EtcdEvent,
  type EtcdMessage,
  translateMessage,
} from "./etcd-event.ts";
import { type Fields, isSame } from "./json.ts";
import type { Line } from "./read-line.ts";
import { type Message, readMessage } from "./read-message.ts";
import type { Reader } from "./reader.ts";

/** What the kernel remembers from a server's earlier lines, for its next one. */
interface Pending {
  /** The line with its initial state. */
  readonly initial: EtcdEvent;
  /** Up to this index, its skipped lines prove that its log matches its leader's. */
  matched: number;
  /** A line that receives a message logs the state before it. So the next line handles it. */
  received: Message | undefined;
  /** `undone`: lines are skipped, so a crash must follow. `restarting`: an InitState followed. */
  phase: "running" | "undone" | "restarting";
  /** The voters that it has applied, and those that its last ChangeConf leads to. */
  voters: readonly number[];
  announced: readonly number[] | undefined;
}

const START_EVENTS = ["InitState", "ApplyConfChange", "BecomeFollower"];

export class EtcdLines {
  readonly #pending = new Map<number, Pending>();
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Reads a line that the certificate places in the behavior. A server's first is its start. */
  read(value: Fields, line: number): Line {
    const { reader } = this.#context;
    const event = decodeEtcdEvent(value, line) ?? reject("the line is not an event of etcd's raft");
    const { name, logged, lastIndex: lastLogIndex } = event;
    const { nid, state, role, log, msg, conf, ...others } = logged;
    if (logged !== value) reader.leaveUnread("the fields around an event", { ...value, event: [] });
    reader.leaveUnread("the name and other fields of an event", others);
    const server = reader.server(event.server);
    const known = this.#pending.get(server);
    const pending = known ?? {
      initial: event,
      matched: 0,
      received: undefined,
      phase: "running",
      voters: [],
      announced: undefined,
    };
    this.#pending.set(server, pending);
    if (known === undefined)
      need(START_EVENTS.includes(name), "a server does not begin with its start");
    else
      need(
        name !== "InitState" && pending.phase !== "undone",
        "lines are skipped, and no crash follows them",
      );

    const isRestart = pending.phase === "restarting";
    const received = isRestart ? undefined : pending.received;
    if (isRestart) reader.leaveUnread("lines that a crash has undone", pending.received?.raw);
    const message = event.message ? readTraced(event.message, reader) : undefined;
    const sent = name.startsWith("Send") ? message : undefined;
    need((sent?.from ?? server) === server, "a message is sent in another server's name");
    need(
      sent?.kind !== "Ack" || (sent.index ?? 0) <= lastLogIndex,
      "a server acknowledges entries that it lacks",
    );
    pending.phase = "running";
    pending.matched = matchedBy(event);
    pending.received = sent === undefined ? message : undefined;
    reader.leaveUnread("the old voters of a joint phase", event.outgoing);
    pending.voters = reader.serverSet(event.incoming);
    if (name === "ChangeConf")
      pending.announced = reader.serverSet(applyChanges(event.incoming, event.changes));

    // The tracer logs a vote just before it is recorded.
    const vote = event.vote === null ? undefined : reader.server(event.vote);
    return {
      server,
      isInitial: known === undefined,
      isRestart,
      received: received === undefined ? [] : [received],
      sent: sent === undefined ? [] : [sent],
      state: {
        currentTerm: event.term,
        votedFor: vote ?? (sent?.kind === "Vote" ? sent.to : 0),
        role: event.role,
        commitIndex: event.commit,
        lastLogIndex,
      },
      asked: [],
      answered: [],
    };
  }

  /**
   * Leaves a line out. No line can receive what it sends, so nothing depends on it.
   *
   * @returns its server, unless its place among that server's lines does not matter
   */
  skip(value: Fields, line: number): number | undefined {
    const { reader } = this.#context;
    const event = decodeEtcdEvent(value, line);
    const server = event ? reader.server(event.server) : 0;
    const pending = event && (this.#pending.get(server) ?? reject("a server has no start"));
    if (!event || !pending || line < pending.initial.line) {
      if (event && pending) requireNothingLost(event, pending.initial);
      reader.leaveUnread("lines before a start, or of other loggers", value);
      return undefined;
    }
    reader.leaveUnread("lines that a crash has undone", value);
    pending.matched = Math.max(pending.matched, matchedBy(event));
    this.#requireNoDecision(server, event, pending.matched);
    if (event.name === "InitState") pending.phase = "restarting";
    else if (pending.phase !== "restarting") pending.phase = "undone";
    else need(event.name === "ApplyConfChange", "the first line after a restart is skipped");
    return server;
  }

  /** A crash undoes what was not stored. It excuses no election or commit without a quorum. */
  #requireNoDecision(server: number, { role, term, commit }: EtcdEvent, matched: number): void {
    const { spec } = this.#context;
    // A follower may learn of a commit, but only for entries that match its leader's.
    const learned = role === "Leader" ? 0 : Math.min(matched, spec.committed());
    const limit = Math.max(spec.of("commitIndex", server), learned);
    need(commit <= limit, "a skipped line shows a new commit");
    const leads =
      spec.of<string>("role", server) === "Leader" && term === spec.of("currentTerm", server);
    need(leads || role !== "Leader", "a skipped line shows a new leader");
  }

  /** Whether a leader logs a change to these voters: it announces it, or it ends a joint phase. */
  logsChangeTo(server: number, voters: readonly number[]): boolean {
    const pending = this.#pending.get(server);
    return isSame(voters, pending?.announced) || isSame(voters, pending?.voters);
  }

  /** A candidate or a leader must use a configuration that its log has committed in the spec. */
  compareVoters({ server, state }: Line, firstVoters: readonly number[]): void {
    const { spec, reader } = this.#context;
    const logged = this.#pending.get(server)?.voters;
    // After a restart, a follower applies the changes from before the trace once more.
    if (state.role === "Follower") {
      reader.leaveUnread("the voters of a follower", logged);
      return;
    }
    const commitIndex = spec.of("commitIndex", server);
    for (let index = commitIndex; index > 0;) {
      const configuration = configurationOf(spec.entry(server, index));
      const { voters, newVoters } = votersOf(configuration);
      if (isSame(logged, newVoters.length > 0 ? newVoters : voters)) return;
      if (index === commitIndex) reader.leaveUnread("voters that are not the latest", logged);
      index = indexOf(configuration) - 1;
    }
    need(isSame(logged, firstVoters), "the server goes by other voters than in the spec");
  }

  finish(): void {
    for (const { phase, received } of this.#pending.values()) {
      need(phase !== "undone", "lines are skipped, and no crash follows them");
      this.#context.reader.leaveUnread("a message that no line handles", received?.raw);
    }
  }
}

/** A line before a server's initial state must log nothing that this state lacks. */
function requireNothingLost(earlier: EtcdEvent, initial: EtcdEvent): void {
  const isStart = START_EVENTS.includes(earlier.name) && earlier.logged.role === "StateFollower";
  need(isStart, "a server acts before its start");
  need(
    (["term", "commit", "lastIndex"] as const).every((it) => earlier[it] <= initial[it]),
    "a server had more before its start than in it",
  );
}

/** The index up to which an event proves that a follower's log matches its leader's. */
function matchedBy({ name, message: msg }: EtcdEvent): number {
  if (msg === null || msg.reject === true) return 0;
  if (name.startsWith("Send")) return msg.type === "MsgAppResp" ? msg.index : 0;
  // A leader lowers the commit index of a heartbeat to what the follower has acknowledged.
  if (msg.type === "MsgHeartbeat") return msg.commit;
  return msg.type === "MsgSnap" ? msg.entries : 0;
}

/** Undefined for a message of a server to itself, which the spec does not need. */
function readTraced(logged: EtcdMessage, reader: Reader): Message | undefined {
  const server = reader.server(logged.from);
  if (server === reader.server(logged.to)) {
    reader.leaveUnread("messages to oneself", logged);
    return undefined;
  }
  const { message: canonical, count, ignored } = translateMessage(logged);
  reader.leaveIgnored(ignored);
  // The spec treats a heartbeat as an AppendEntries.
  if (logged.type.startsWith("MsgHeartbeat"))
    reader.leaveUnread("the type of a heartbeat", logged.type);
  const message = readMessage(canonical, { server, end: "from", isWire: false }, reader);
  return { ...message, count, raw: logged };
}
