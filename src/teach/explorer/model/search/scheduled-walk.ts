/** Lets the fuzzer's scheduler continue a walk. Each of its moves becomes steps of the specification. */

import {
  applicableIndex,
  canAnswerRead,
  canBecomeLeader,
  canCompactLog,
  canRead,
  committableIndex,
  type Server,
  type ServerId,
} from "../../../../core/index.ts";
import { serverIndexOf } from "../../../../fuzz/moves/cluster.ts";
import { isOfCore, type MoveType } from "../../../../fuzz/moves/kinds.ts";
import type { Move } from "../../../../fuzz/moves/move.ts";
import type { ScheduledCluster, ServerView } from "../../../../fuzz/moves/scheduler/cluster.ts";
import { Scheduler } from "../../../../fuzz/moves/scheduler/scheduler.ts";
import { storedSwitches } from "../../../../fuzz/moves/scheduler/switches.ts";
import type { Random } from "../../../../support/random.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import { ACTION, RULE, type RuleName } from "../../../../trace/protocol/index.ts";
import { type Choice, choice } from "../move.ts";
import type { Walk } from "./walk.ts";

/**
 * How many moves the scheduler adds for three servers. One number is drawn. More servers get more.
 */
const NEW_MOVES = [15, 30, 50, 80];

/** Adds steps to a walk. Snapshots and reads are tried only for their own rules. */
export function continueWalk(walk: Walk, rule: RuleName, random: Random): void {
  const cluster = new WalkCluster(walk, rule, random);
  cluster.scheduler.addMoves(random.pick(NEW_MOVES) * Math.max(1, walk.trial.running.length - 2));
  try {
    while (!walk.isOver && cluster.scheduler.round());
  } catch (error) {
    // Without the rule, a predicate of the core may read an entry that does not exist.
    if (!(error instanceof RangeError)) throw error;
  }
}

/**
 * A trial as the scheduler sees a cluster. The scheduler chooses coarse moves, such as a timeout or
 * a delivery. This class adds the steps that a real server would take by itself, at random.
 */
class WalkCluster implements ScheduledCluster<TraceMessage> {
  readonly hasReads: boolean;
  readonly has = (type: MoveType) => (type === "read" ? this.hasReads : isOfCore(type));
  readonly electionTicks = 0;
  readonly hasLateWrites = false;
  readonly hasLateApplies = true;
  readonly scheduler: Scheduler<TraceMessage>;
  readonly #walk: Walk;
  readonly #random: Random;
  /** In thousandths: how often a leader sends to a peer when it could, and sends just what that lacks. */
  readonly #sendRate: number;
  readonly #exactRate: number;
  /**
   * The servers that crashed in this walk. The spec has no step for a crash, so the trial does not
   * know them.
   */
  readonly #crashed = new Set<ServerId>();
  /** What the steps of the current move have sent. `#endMove` gives it to the scheduler. */
  #sent: TraceMessage[] = [];

  constructor(walk: Walk, rule: RuleName, random: Random) {
    const { module } = RULE[rule];
    const { running } = walk.trial;
    this.#walk = walk;
    this.#random = random;
    this.#sendRate = random.pick([300, 600, 900]);
    this.#exactRate = random.pick([200, 600, 900]);
    this.hasReads = module === "RaftReads";
    const switches = storedSwitches({
      hasCrashes: ACTION.Restart.rules.includes(rule) || random.happens(400),
      hasPartitions: true,
      hasTransfers: false,
      hasMemberChanges: false,
    });
    const parameters = {
      ...switches,
      clients: 1,
      servers: running.length,
      compactEvery: module === "RaftSnapshots" ? 1 : 0,
    };
    this.scheduler = new Scheduler(this, parameters, random.next());
    for (const [server, { id }] of running.entries()) {
      const sent = [...walk.inFlight].filter(({ from }) => from === id);
      this.scheduler.observe({ server, move: null, sent });
    }
  }

  view(index: number): ServerView {
    const server = this.#walk.trial.running[index] as Server;
    return {
      isUp: !this.#crashed.has(server.id) && !this.#walk.trial.down.has(server.id),
      role: server.role,
      term: server.currentTerm,
      lastIndex: server.log.lastIndex,
      commitIndex: server.commitIndex,
      applied: server.lastApplied,
      snapshotIndex: server.snapshotIndex,
      pendingWrites: 0,
      pendingApplies: indexToApply(server) > server.lastApplied ? 1 : 0,
      voters: this.#walk.trial.start.servers,
      learners: [],
      membership: "voter",
      change: "none",
      unappliedChanges: 0,
    };
  }

  makeMove(move: Move): boolean {
    if (!("server" in move)) return false;
    const server = this.#walk.trial.running[move.server] as Server;
    // A server that is down can only restart, and one that is up cannot.
    if (this.view(move.server).isUp === (move.type === "restart")) return false;
    this.#takeStepsOf(move, server);
    this.#endMove(move, server.id);
    return true;
  }

  deliver(message: TraceMessage): boolean {
    const { type, from, to } = message;
    if (this.#crashed.has(to) || !this.#take(choice(`Handle${type}`, to), message)) return false;
    const server = this.#walk.trial.server(to);
    // A real server acts at once: a candidate with a majority begins to lead, and a leader sends
    // again after a rejection.
    if (server.role === "Candidate" && canBecomeLeader(server)) {
      this.#take(choice("BecomeLeader", to));
      this.#takeCommands(server, this.#random.below(3));
      this.#repeatOldResponses(server);
    }
    if (message.type === "AppendEntriesResponse" && !message.success) this.#replicate(server, from);
    const link = { from: serverIndexOf(from), to: serverIndexOf(to) };
    this.#endMove({ type: "deliver", ...link, message: type, age: 0, held: false }, to, message);
    return true;
  }

  fieldsOf(message: TraceMessage): object {
    return message;
  }

  #takeStepsOf(move: Move, server: Server): void {
    const { id, rules, log, snapshotIndex } = server;
    // A move whose condition is false takes no step. The exception is a leader's timeout, which
    // becomes a heartbeat.
    if (move.type === "crash") this.#crashed.add(id);
    else if (move.type === "restart") {
      this.#crashed.delete(id);
      this.#take(choice("Restart", id));
    } else if (move.type === "ask") this.#takeCommands(server, 1);
    else if (move.type === "apply")
      this.#take(choice("Apply", id, { index: indexToApply(server) }));
    else if (move.type === "compact" && log.lastIndex > snapshotIndex) {
      const index = this.#random.between(snapshotIndex + 1, log.lastIndex);
      if (canCompactLog(server, index)) this.#take(choice("CompactLog", id, { index }));
    } else if (move.type === "read" && canRead(server)) {
      const read = { round: rules.roundOfRead(server), index: rules.indexOfRead(server) };
      this.#take(choice("ReadRequest", id, read));
      this.#confirm(server);
    } else if (move.type === "timeout" && server.role !== "Leader")
      this.#take(choice("Timeout", id));
    else if (move.type === "timeout" || move.type === "heartbeat") {
      for (const peer of server.peers) this.#replicate(server, peer);
      if (this.hasReads) this.#confirm(server);
    }
  }

  #takeCommands(server: Server, count: number): void {
    // The rule is asked and not the role, since it may be the forgotten one. A follower then takes
    // commands too, but not in term 0, which no entry may have.
    if (count === 0 || !server.rules.takesCommands(server) || server.currentTerm === 0) return;
    // The number of steps so far makes each command unique.
    for (let left = count; left > 0; left--)
      this.#take(choice("ClientRequest", server.id, { command: `c${this.#walk.steps.length}` }));
    for (const peer of server.peers) this.#replicate(server, peer);
  }

  /** A server that leads again may get the responses of its earlier terms, late or a second time. */
  #repeatOldResponses({ id, currentTerm }: Server): void {
    const isOld = ({ to, type, term }: TraceMessage) =>
      to === id && term < currentTerm && /^(Append|Confirm).*Response$/.test(type);
    for (const message of this.#walk.messages.filter(isOld)) {
      if (this.#random.happens(400)) this.#take(choice(`Handle${message.type}`, id), message);
    }
  }

  #confirm({ id, role }: Server): void {
    if (role === "Leader" && this.#random.happens(500)) this.#take(choice("ConfirmLeadership", id));
  }

  /** The specification lets a leader send any part of its log, or its snapshot. */
  #replicate({ id, role, log, snapshotIndex, nextIndex }: Server, peer: ServerId): void {
    const random = this.#random;
    if (role !== "Leader" || !random.happens(this.#sendRate)) return;
    if (snapshotIndex > 0 && random.happens(400)) {
      this.#take(choice("SendInstallSnapshot", id, { peer }));
      return;
    }
    const { lastIndex } = log;
    // An exact send has all entries from nextIndex on, within what the log still has. Any other
    // send begins at a random place, and may end early. Rates are in thousandths.
    let prevLogIndex = Math.max(Math.min((nextIndex.get(peer) ?? 1) - 1, lastIndex), snapshotIndex);
    const isExact = random.happens(this.#exactRate);
    if (!isExact)
      prevLogIndex = random.pick([snapshotIndex, random.between(snapshotIndex, lastIndex)]);
    const rest = lastIndex - prevLogIndex;
    const count = isExact || random.happens(500) ? rest : random.between(0, rest);
    this.#take(choice("SendAppendEntries", id, { slice: { peer, prevLogIndex, count } }));
  }

  /** A server commits and answers what it can. Then the scheduler learns of the move. */
  #endMove(move: Move, id: ServerId, received?: TraceMessage): void {
    const server = this.#walk.trial.server(id);
    if (server.role === "Leader" && !this.#crashed.has(id)) {
      const index = committableIndex(server);
      if (index > 0) this.#take(choice("AdvanceCommitIndex", id, { index }));
    }
    const read = server.reads.find((each) => canAnswerRead(server, each));
    if (read !== undefined) this.#take(choice("AnswerRead", id, read));
    const sent = this.#sent;
    this.#sent = [];
    this.scheduler.observe({ server: serverIndexOf(id), move, received, sent });
  }

  #take(step: Choice, message: TraceMessage | null = null): boolean {
    const sent = this.#walk.take(step, message);
    this.#sent.push(...(sent ?? []));
    return sent !== null;
  }
}

function indexToApply(server: Server): number {
  return Math.min(applicableIndex(server), server.log.lastIndex);
}
