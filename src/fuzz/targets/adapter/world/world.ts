import { serverIndexOf } from "../../../moves/cluster.ts";
import { isOnlyFor } from "../../../moves/kinds.ts";
import type { Move } from "../../../moves/move.ts";
import type { SimulationParameters } from "../../../moves/parameters.ts";
import type { ClosingPhase } from "../../../moves/schedule.ts";
import { AnswerReader } from "../protocol/answer-reader.ts";
import { electionTicksOf, offersMove } from "../protocol/offers.ts";
import { AdapterError, type AnyRequest, withContext, writeExactly } from "../protocol/protocol.ts";
import { type CallResult, Calls } from "./calls.ts";
import { IGNORES_FAILED_WRITE } from "./checks/skips.ts";
import { ClusterRecord } from "./cluster-record.ts";
import type { AdapterHost } from "./host.ts";
import { type MoveRecord, newRecord, type Packet } from "./move-record.ts";
import type { ClientRequest } from "./requests.ts";
import type { Subject } from "./subject.ts";

export type { MoveRecord, Packet, Subject };

/**
 * A cluster whose servers run behind an adapter. The scheduler is synchronous, so a move is only
 * queued. `flush` then calls the adapter and checks each answer.
 *
 * A world lasts for one run. For example, `apply({ type: "timeout", server: 0, held: false })`
 * queues a call for s1. Only after `flush` does `hosts[0]` have the new state, and `takeSent` the
 * messages.
 */
export class AdapterWorld extends ClusterRecord {
  /** How many moves there were when the last phase without faults began; null before the first. */
  healedAt: number | null = null;
  /** The kind of that phase, if it is the closing one. */
  closingPhase: ClosingPhase | null = null;
  /** The fault that such a phase keeps up, as a sentence; null if it has none. */
  lastingFault: string | null = null;
  /** Why progress could not be demanded in this run; null if it could. */
  progressExcuse: string | null = null;
  /** Each election against a working leader in a phase without faults, in words. */
  readonly needlessElections: string[] = [];
  /** Is called after each move. */
  onMove: ((record: MoveRecord) => void) | null = null;
  readonly #subject: Subject;
  readonly #queue: MoveRecord[] = [];
  readonly #answers = new AnswerReader();
  /** By server: how often its clock has ticked. */
  readonly #clocks: number[];

  constructor(subject: Subject, parameters: SimulationParameters, seed: number) {
    super(subject, parameters, seed);
    this.#subject = subject;
    this.#clocks = this.hosts.map(() => 0);
    for (const host of this.hosts) this.#queue.push(newRecord(null, host, this.#startCall(host)));
  }

  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  /**
   * Whether `apply` would make this move: the adapter offers it, and the server's state allows it.
   * Any other move is skipped without an error, so that a schedule stays valid when the shrinker
   * removes moves.
   */
  isPossible(move: Move): boolean {
    // An adapter's answer reaches its client at once, so this move changes nothing.
    if (move.type === "answer") return true;
    if (move.type === "deliver") {
      const isSent = this.messages.find(move.from, move.to, move.message, move.age) !== null;
      return isSent && this.hosts[move.to]?.isUp === true;
    }
    const { offers } = this;
    if (isOnlyFor("core", move) || !offersMove(offers, move.type)) return false;
    const host = this.hosts[move.server];
    if (host === undefined || (!host.isUp && move.type !== "restart")) return false;
    switch (move.type) {
      case "timeout":
      case "ask":
      case "tick":
        return true;
      case "heartbeat":
        return host.leads;
      case "flush":
        return host.pendingWrites > 0;
      case "apply":
        return host.pendingApplies > 0;
      case "read":
        return !move.again || this.requests.lastReadOf(move.client) !== undefined;
      case "compact":
        // A Raft may ignore the request. It is asked again only after it has applied more.
        return host.applied > Math.max(host.snapshotAskedAt, host.state.snapshotIndex);
      case "change":
        return host.leads;
      case "handover":
        if (!host.leads) return offers.handoverAnywhere === true;
        return move.to !== host.serverIndex;
      case "failStorage":
        return this.hasDisk && !this.skips.has(IGNORES_FAILED_WRITE);
      case "crash":
      case "stop":
      case "restart":
        return this.hasDisk;
    }
  }

  /** Queues a move. @returns whether it is possible */
  apply(move: Move): boolean {
    if (move.type === "answer") return true;
    if (move.type === "deliver") {
      const packet = this.messages.find(move.from, move.to, move.message, move.age);
      return packet !== null && this.deliver(packet);
    }
    const host = this.hosts[move.server];
    if (host === undefined || isOnlyFor("core", move) || !this.isPossible(move)) return false;
    const server = host.id;
    const names = (indexes: readonly number[]) =>
      this.servers.filter((_, index) => indexes.includes(index));
    const queue = (call: AnyRequest | null) =>
      this.#queue.push(
        newRecord("held" in move && move.held ? { ...move, held: false } : move, host, call),
      );
    switch (move.type) {
      case "timeout":
        // With leases the ticks are single moves, so that `#tick` keeps the clocks together.
        // Otherwise `Calls` repeats the one tick of a timeout.
        if (host.leads) this.apply({ ...move, type: "heartbeat" });
        else if (this.offers.reads === "lease") this.#tick(host, electionTicksOf(this.offers));
        else queue({ do: this.offers.ticks ? "tick" : "timeout", server });
        break;
      case "heartbeat":
      case "tick":
        if (this.offers.ticks) this.#tick(host, 1);
        else queue({ do: "heartbeat", server });
        break;
      case "flush":
      case "apply":
        // Counted now, so that no more are queued than are pending.
        if (move.type === "flush") host.pendingWrites--;
        else host.pendingApplies--;
        queue({ do: move.type, server });
        break;
      case "failStorage":
        queue({ do: move.type, server });
        break;
      case "ask":
        for (const client of move.clients) this.propose(host, client);
        break;
      case "read":
        this.read(move.client, host, move.again);
        break;
      case "compact":
        host.snapshotAskedAt = host.applied;
        queue({ do: "snapshot", server });
        break;
      case "change":
        queue({
          do: "change",
          server,
          voters: names(move.voters),
          learners: names(move.learners),
          ...(this.offers.answersChanges && { id: this.changes.newId() }),
        });
        break;
      case "handover":
        queue({ do: "handover", server, to: `s${move.to + 1}` });
        break;
      case "stop":
        // It stays up until its answer, whose messages still leave.
        queue({ do: "stop", server });
        break;
      case "crash":
      case "restart":
        host.isUp = move.type === "restart";
        // A server that was down must not get the ticks that it has missed.
        this.#clocks[host.serverIndex] = Math.max(...this.#clocks);
        queue(host.isUp ? this.#startCall(host) : null);
        break;
      default:
        return move satisfies never;
    }
    return true;
  }

  /** Queues the arrival of a message. @returns whether its receiver is up */
  deliver(received: Packet): boolean {
    const host = this.hosts[serverIndexOf(received.to)];
    if (!host?.isUp) return false;
    const call = { do: "receive", server: host.id, message: received.content } as const;
    this.#queue.push(newRecord(this.messages.deliveryOf(received), host, call, { received }));
    return true;
  }

  /** Queues a new command for a server that is up. */
  propose(host: AdapterHost, client = 0): ClientRequest {
    const chosen = this.extraChecker?.clients?.commandOf(client);
    const asked = this.requests.newCommand(chosen?.command);
    const id = this.offers.answers && { id: asked.id };
    const clients = [chosen?.client ?? 0];
    const move = { type: "ask", clients, server: host.serverIndex, held: false } as const;
    const call = {
      do: "propose",
      server: host.id,
      command: asked.command ?? "",
      ...id,
    } as const;
    this.#queue.push(newRecord(move, host, call, { asked }));
    return asked;
  }

  /** Queues a read for a server that is up. */
  read(client: number, host: AdapterHost, again = false): ClientRequest {
    const repeated = again ? this.requests.lastReadOf(client) : undefined;
    const asked = repeated ?? this.requests.newRead(client);
    const move = { type: "read", client, server: host.serverIndex, again } as const;
    this.#queue.push(
      newRecord(move, host, { do: "read", server: host.id, id: asked.id }, { asked }),
    );
    return asked;
  }

  /** Makes the queued moves, up to the first violation. `onAnswer` may queue more. */
  async flush(onAnswer?: (record: MoveRecord) => void): Promise<void> {
    const { adapter, keepsOutput } = this.#subject;
    const calls = new Calls(this.#subject, this.#queue);
    while (this.violation === null) {
      const record = this.#queue.shift();
      if (record === undefined) return;
      this.beginMove(record);
      try {
        // An answer that came with an earlier batch needs no `await`.
        const ready = calls.takeReady(record);
        if (ready === null) await calls.make(record, (line) => this.#take(record, line));
        else this.#take(record, ready);
      } catch (error) {
        if (!(error instanceof AdapterError)) throw error;
        const { property, message } = error;
        const call = writeExactly(record.call);
        // Without a property, the adapter has broken the protocol, and there is no verdict. With
        // one, such as NeverHangs, the run has failed.
        if (property === null)
          throw await withContext(error, adapter, call, this.#describePosition(record));
        this.fail({ property, explanation: message });
      }
      if (record.call !== null && (keepsOutput || this.violation !== null))
        record.output = await adapter.takeOutput();
      if (record.hasStopped) this.#stop(record.host);
      this.onMove?.(record);
      onAnswer?.(record);
    }
  }

  #take(record: MoveRecord, line: string): CallResult {
    const hasActed = this.takeAnswer(record, this.#answers.read(line));
    if (this.violation !== null || record.hasStopped) return "ended";
    return hasActed ? "acted" : "idle";
  }

  /** A server that stops is down, as after a crash. The moves that wait for it are not made. */
  #stop(host: AdapterHost): void {
    host.isUp = false;
    host.pendingWrites = 0;
    host.pendingApplies = 0;
    const others = this.#queue.filter((record) => record.host !== host);
    // In place, because `Calls` holds this array.
    this.#queue.splice(0, this.#queue.length, ...others);
  }

  /**
   * Queues ticks. A lease assumes that clocks agree. So with leases, no clock gets ahead by more
   * than one tick.
   */
  #tick(host: AdapterHost, count: number): void {
    const queue = (each: AdapterHost) => {
      this.#clocks[each.serverIndex] = this.#clockOf(each) + 1;
      const call = { do: "tick", server: each.id } as const;
      this.#queue.push(newRecord({ type: "tick", server: each.serverIndex }, each, call));
    };
    for (let tick = 0; tick < count; tick++) {
      for (const other of this.offers.reads === "lease" ? this.hosts : []) {
        if (other.isUp && this.#clockOf(other) < this.#clockOf(host)) queue(other);
      }
      queue(host);
    }
  }

  #clockOf({ serverIndex }: AdapterHost): number {
    return this.#clocks[serverIndex] ?? 0;
  }

  #describePosition({ move }: MoveRecord): string {
    if (move === null) return `the start of seed ${this.seed}`;
    return `move ${this.records.length - this.hosts.length} of seed ${this.seed}`;
  }

  #startCall({ id, disk }: AdapterHost): AnyRequest {
    const { members, seed } = this.offers;
    const offered = {
      ...(members && { voters: this.firstVoters }),
      ...(seed && { seed: this.seed }),
    };
    return { do: "start", server: id, servers: this.servers, disk, ...offered };
  }
}
