/** A walk that takes one step at random after the other. */
import { canCompactLog, type Server, type ServerId } from "../../../../core/index.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import { type Choice, choice } from "../move.ts";
import { answerOf, applyOf, commitOf, missingFrom, readOf, Walk } from "./walk.ts";

/** A kind of step: its weight, and how to choose a step of that kind. */
interface Kind {
  readonly weight: number;
  readonly pick: () => Choice | TraceMessage | null;
}

export class RandomWalk extends Walk {
  /** Runs until the walk is over, or too few steps are possible. */
  run(): void {
    const kinds = this.#allKinds();
    for (let tries = 0; tries < 8 * this.parameters.steps && !this.isOver; tries++) {
      this.take(this.#plan(kinds));
    }
  }

  #plan(kinds: readonly Kind[]): Choice | TraceMessage | null {
    let left = this.random.below(kinds.reduce((sum, { weight }) => sum + weight, 0));
    try {
      for (const { weight, pick } of kinds) {
        left -= weight;
        if (left < 0) return pick();
      }
    } catch (error) {
      // Without the rule, a predicate of the core may read an entry that does not exist.
      if (!(error instanceof RangeError)) throw error;
    }
    return null;
  }

  #allKinds(): readonly Kind[] {
    const parameters = this.parameters;
    const kinds: readonly Kind[] = [
      { weight: parameters.timeout, pick: () => this.#timeout() },
      { weight: parameters.deliver, pick: () => this.#deliver(this.mail.fresh) },
      { weight: parameters.deliverLate, pick: () => this.#deliver(this.mail.late) },
      { weight: parameters.deliverAgain, pick: () => this.#deliver(this.mail.delivered) },
      { weight: parameters.request, pick: () => this.#request() },
      { weight: parameters.send, pick: () => this.#send() },
      { weight: parameters.commit, pick: () => this.#commit() },
      { weight: parameters.apply, pick: () => applyOf(this.#anyServer()) },
      { weight: parameters.restart, pick: () => choice("Restart", this.#anyServer().id) },
      { weight: parameters.compact, pick: () => this.#compact() },
      { weight: parameters.installSnapshot, pick: () => this.#installSnapshot() },
      { weight: parameters.read, pick: () => this.#read() },
      { weight: parameters.confirm, pick: () => this.#confirm() },
      { weight: parameters.answer, pick: () => this.#answer() },
    ];
    return kinds.filter(({ weight }) => weight > 0);
  }

  #anyServer(): Server {
    return this.random.pick(this.trial.running);
  }

  /** A random leader, usually that of the newest term. */
  #leader(): Server | null {
    const { leaders } = this.trial;
    if (leaders.length === 0) return null;
    const any = this.random.pick(leaders);
    if (this.random.happens(300)) return any;
    return leaders.reduce((best, each) => (each.currentTerm > best.currentTerm ? each : best), any);
  }

  #timeout(): Choice | null {
    const { id, role, currentTerm, rules } = this.#anyServer();
    const server = this.trial.server(id);
    if (role === "Leader" || rules.termOfElection(server) > this.highestTerm) return null;
    // Timeouts are rare while an election or a leader has messages in flight.
    const isBusy = this.mail.fresh.some(({ term }) => term >= currentTerm);
    if (isBusy && this.random.happens(this.parameters.skipsTimeout)) return null;
    return choice("Timeout", id);
  }

  #deliver(messages: TraceMessage[]): TraceMessage | null {
    if (messages.length === 0) return null;
    const message = this.random.pick(messages);
    if (messages === this.mail.fresh && this.#isOutOfDate(message)) {
      this.mail.delay(message);
      return null;
    }
    return message;
  }

  /** Whether a correct server would ignore the message. */
  #isOutOfDate({ type, term, to }: TraceMessage): boolean {
    const { role, currentTerm } = this.trial.server(to);
    if (term < currentTerm) return true;
    if (term > currentTerm) return false;
    if (type === "RequestVoteResponse") return role !== "Candidate";
    return type.endsWith("Response") && role !== "Leader";
  }

  #request(): Choice | null {
    const leader = this.#leader();
    const server = leader !== null && this.random.happens(800) ? leader : this.#anyServer();
    if (!server.rules.takesCommands(server) || server.currentTerm === 0) return null;
    return this.requestTo(server);
  }

  #send(): Choice | null {
    const leader = this.#leader();
    if (leader === null || leader.peers.length === 0) return null;
    const { log, id, currentTerm } = leader;
    const peer = this.random.pick(leader.peers);
    if (!this.mail.isConnected(id, peer, currentTerm) && !this.random.happens(100)) return null;
    const { prevLogIndex, count } = this.#slice(leader, peer);
    if (count === 0 && (log.lastIndex === 0 || this.random.happens(600))) return null;
    return choice("SendAppendEntries", id, { slice: { peer, prevLogIndex, count } });
  }

  #slice(leader: Server, peer: ServerId) {
    const { sendsMissing, sendsWhole } = this.parameters;
    const { log, snapshotIndex } = leader;
    const { lastIndex } = log;
    if (this.random.happens(sendsMissing)) {
      const prevLogIndex = missingFrom(leader, peer);
      return { prevLogIndex, count: lastIndex - prevLogIndex };
    }
    if (this.random.happens(sendsWhole)) {
      return { prevLogIndex: snapshotIndex, count: lastIndex - snapshotIndex };
    }
    const prevLogIndex = this.random.between(snapshotIndex, lastIndex);
    return { prevLogIndex, count: this.random.between(0, lastIndex - prevLogIndex) };
  }

  #commit(): Choice | null {
    const leader = this.#leader();
    return leader && commitOf(leader);
  }

  #compact(): Choice | null {
    const server = this.#anyServer();
    const { snapshotIndex, log } = server;
    if (log.lastIndex <= snapshotIndex) return null;
    const index = this.random.between(snapshotIndex + 1, log.lastIndex);
    if (!canCompactLog(server, index)) return null;
    return choice("CompactLog", server.id, { index });
  }

  #installSnapshot(): Choice | null {
    const leader = this.#leader();
    if (leader === null || leader.snapshotIndex === 0 || leader.peers.length === 0) return null;
    const peer = this.random.pick(leader.peers);
    return choice("SendInstallSnapshot", leader.id, { peer });
  }

  #read(): Choice | null {
    const leader = this.#leader();
    return leader === null || leader.reads.length > 1 ? null : readOf(leader);
  }

  #confirm(): Choice | null {
    const leader = this.#leader();
    if (leader === null || leader.round > 3) return null;
    return choice("ConfirmLeadership", leader.id);
  }

  #answer(): Choice | null {
    const leaders = this.trial.running.filter(({ reads }) => reads.length > 0);
    return leaders.length === 0 ? null : answerOf(this.random.pick(leaders));
  }
}
