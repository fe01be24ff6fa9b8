/**
 * Each line of etcd's tracer as a call, so that the state in each is compared. A line that receives
 * a message has the state before it, so the message goes to the server's next line. The tracer says
 * how many entries a message or a log has, and not which.
 */

import { withCommas } from "../../../src/support/counted.ts";
import { FormatError } from "../../../src/trace/error.ts";
import {
  type EtcdEvent,
  type EtcdMessage,
  translateMessage,
} from "../../kernel/read/etcd-event.ts";
import type { Call, LoggedEntry, LoggedMessage, LoggedState } from "../handlers/call.ts";
import { MAX_UNLOGGED_ENTRIES } from "../handlers/call.ts";
import { configurationAfter } from "./configuration.ts";
import type { Incarnation } from "./crashes.ts";
import type { Survey } from "./survey.ts";

const UNKNOWN: LoggedEntry = {};

/** What a server's earlier lines leave to its next one. */
interface Pending {
  /** The message of its last line. The next line has the state after that message. */
  received: LoggedMessage | null;
  /** The entries that the server is about to append. */
  announced: LoggedEntry[];
  lastIndex: number;
  /** Its restarts so far. This is also the position of its present incarnation. */
  restarts: number;
}

export class EtcdCalls {
  /** How many lines were rolled back by a crash. */
  lostLines = 0;
  readonly #file: string;
  readonly #survey: Survey;
  readonly #pending = new Map<string, Pending>();

  constructor(file: string, survey: Survey) {
    this.#file = file;
    this.#survey = survey;
  }

  /**
   * Converts a line to a call. Returns null for a line that is part of a start, or that a crash
   * rolled back.
   *
   * @throws FormatError
   */
  take(event: EtcdEvent): Call | null {
    const { name, server, line, lastIndex } = event;
    const surveyed = this.#survey.servers.get(server);
    // The file may have grown since the first pass.
    if (surveyed === undefined || line > surveyed.last.line) return null;
    const { start, incarnations, crash } = surveyed;
    if (line <= start.line) return line === start.line ? this.#initial(event) : null;
    const pending = this.#pending.get(server) as Pending;
    const incarnation = incarnations[pending.restarts] as Incarnation;
    const isRestart = line === incarnation.restart;
    // The line of the restart comes after the end of the crashed incarnation, and must stay.
    // `crash` is set only if the trace ends before a restart has logged what the disk had.
    if (!isRestart && line > Math.min(incarnation.end, crash?.line ?? line)) {
      if (name !== "InitState" && name !== "ApplyConfChange") this.lostLines++;
      return null;
    }
    const state: LoggedState = {
      currentTerm: event.term,
      votedFor: event.vote,
      role: event.role,
      commitIndex: event.commit,
      lastLogIndex: lastIndex,
      log: appendedEntries(event, pending),
    };
    const logged = this.#messageIn(event, incarnation);
    const received = isRestart ? null : pending.received;
    const sent = logged !== null && name.startsWith("Send") ? [logged] : [];
    // raft traces a vote just before it records it. The next line must have it.
    if (sent[0]?.voteGranted === true) state.votedFor ??= sent[0].to;
    pending.received = name.startsWith("Receive") ? logged : null;
    if (isRestart) pending.restarts++;
    this.#announce(event, pending);
    return { file: this.#file, line, server, isRestart, isInitial: false, received, sent, state };
  }

  /** Remembers the entry that a line announces. The next line with a longer log has appended it. */
  #announce({ name, line, lastIndex, incoming, changes }: EtcdEvent, pending: Pending): void {
    if (lastIndex !== pending.lastIndex || name !== "Replicate") pending.announced = [];
    pending.lastIndex = lastIndex;
    if (name === "Replicate" || this.#survey.withoutEffect.has(line))
      pending.announced.push(UNKNOWN);
    else if (name === "ChangeConf")
      pending.announced.push({ configuration: configurationAfter(incoming, changes) });
  }

  /**
   * The message of a line. Null if it has none, if it goes to its sender, or if a crash has undone
   * it.
   */
  #messageIn({ name, line, message }: EtcdEvent, incarnation: Incarnation): LoggedMessage | null {
    if (message === null || message.from === message.to) return null;
    const { deliveries } = this.#survey;
    // A send is lost if its acknowledgement waited for a disk write that never finished.
    // A heartbeat's reply leaves before the write. Its receipt is dropped if a crash has rolled
    // back the line that sent it.
    const isLost = name.startsWith("Send")
      ? message.type === "MsgAppResp" &&
        line > incarnation.stored &&
        !deliveries.wasReceived(message, incarnation)
      : message.type === "MsgHeartbeatResp" && deliveries.isRolledBack(message);
    return isLost ? null : readMessage(message);
  }

  /**
   * The initial state of a server. Its entries are given as a snapshot, because their terms are not
   * traced. A server begins with nothing, with the entries of a bootstrap, or with a snapshot.
   */
  #initial({ name, server, line, term, vote, commit, lastIndex }: EtcdEvent): Call {
    if (!/^(InitState|ApplyConfChange|BecomeFollower)$/.test(name)) {
      const problem = `server ${server} has no InitState before this line`;
      throw new FormatError(
        "event.nid",
        problem,
        "Begin the file with the first start of each server",
      );
    }
    if (lastIndex !== commit) {
      const problem = `server ${server} begins with entries that are not committed, and their terms are not known`;
      throw new FormatError("event.log", problem, "Trace every server from its first start on");
    }
    this.#pending.set(server, { received: null, announced: [], lastIndex, restarts: 0 });
    const state = {
      currentTerm: term,
      votedFor: vote,
      commitIndex: commit,
      log: { from: commit + 1, entries: [] },
      snapshotIndex: commit,
      snapshotTerm: this.#survey.startTerms.get(commit) ?? 1,
    };
    const nothing = { isRestart: false, received: null, sent: [] };
    return { ...nothing, file: this.#file, line, server, isInitial: true, state };
  }
}

/**
 * The entries that a leader has just appended, with the configuration of each that changes the
 * voters. Undefined if there are none, or if the earlier lines have not announced them all.
 */
function appendedEntries(event: EtcdEvent, { announced, lastIndex }: Pending): LoggedState["log"] {
  const added = event.lastIndex - lastIndex;
  if (event.role !== "Leader" || added <= 0) return undefined;
  // No line announces the entry that ends a joint phase.
  const leaves = event.outgoing.length > 0 && added === announced.length + 1;
  const entries = leaves
    ? [...announced, { configuration: configurationAfter(event.incoming, []) }]
    : announced;
  return entries.length === added ? { from: lastIndex + 1, entries } : undefined;
}

/** @throws FormatError */
function readMessage(logged: EtcdMessage): LoggedMessage {
  const { message, count } = translateMessage(logged);
  // raft panics before it sends an empty snapshot, so this tracer has the index elsewhere.
  if (logged.type === "MsgSnap" && logged.entries === 0) {
    const remedy = "Log the snapshot's last index in entries, as the unchanged tracer does";
    throw new FormatError("event.msg.entries", "this snapshot ends at index 0", remedy);
  }
  if ((count ?? 0) > MAX_UNLOGGED_ENTRIES) {
    const problem = `a message may have at most ${withCommas(MAX_UNLOGGED_ENTRIES)} entries`;
    throw new FormatError("msg.entries", problem, "Lower MaxSizePerMsg");
  }
  const own: Record<string, unknown> = message;
  if (count !== undefined) own.entries = new Array(count).fill(UNKNOWN);
  if (own.success === false) own.matchIndex = undefined;
  return own as unknown as LoggedMessage;
}
