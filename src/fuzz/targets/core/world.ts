import {
  type Action,
  canCompactLog,
  changeMembers,
  compactLog,
  createServer,
  type Entry,
  electionTimeout,
  heartbeat,
  leaderTimeout,
  type Message,
  type Rules,
  raftRules,
  receive,
  type Server,
  type ServerId,
  type Snapshot,
  type Term,
  transferLeadership,
} from "../../../core/index.ts";
import { noActions, type TraceEvent } from "../../../trace/format.ts";
import { serverIndexOf, serverNames } from "../../moves/cluster.ts";
import { isOnlyFor } from "../../moves/kinds.ts";
import type { Move } from "../../moves/move.ts";
import { SentMessages } from "../../moves/network.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import { Verdict, type Violation } from "../../moves/violation.ts";
import { Clients } from "./clients.ts";
import { Execution } from "./execution.ts";
import { Host } from "./host.ts";
import { type Input, OwnSteps } from "./oracles/hypotheses.ts";
import { Invariants } from "./oracles/invariants.ts";
import { checkMessageFields } from "./oracles/message-fields.ts";
import { checkOutput } from "./oracles/output.ts";
import { Service } from "./oracles/service.ts";
import { type Reception, RequestHandler } from "./request-handler.ts";
import type { StepRecord } from "./step-record.ts";

export interface WorldOptions {
  readonly parameters: SimulationParameters;
  readonly rules?: Rules;
  /** Gets the events of all servers in one order. Without it, nothing is traced. */
  readonly trace?: ((event: TraceEvent) => void) | undefined;
  /** Whether every message sent is kept, so that moves can name it. */
  readonly keepsMessages?: boolean;
}

/**
 * A simulated cluster with its clients. It has no time and no randomness: only moves change it, so
 * the same moves give the same world. Each step is persisted, traced and checked by the invariants.
 * Only then are its messages sent and its clients answered.
 */
export class World {
  readonly hosts: readonly Host[];
  readonly clients: Clients;
  readonly invariants: Invariants;
  readonly execution: Execution;
  readonly messages: SentMessages<Message> | null;
  /** The messages sent and the clients answered since the caller last took them. */
  sent: Message[] = [];
  answered: number[] = [];
  /** Where the core has thrown. Empty unless that is the violation. */
  stack = "";
  /** The number of persisted steps. A crash cannot undo these. */
  steps = 0;
  /** Of those, how many of each action. */
  readonly actions: Record<Action, number> = noActions();
  /** By server: whether a step has reset its election timer. The reader clears the flag. */
  readonly timerReset: boolean[];
  /**
   * Whether executing entries is a separate move. Otherwise they are executed when they are
   * persisted.
   */
  readonly #executesLater: boolean;
  readonly #service = new Service();
  readonly #requests: RequestHandler;
  /** Null where the theorem of availability does not apply: with other rules, or changing members. */
  readonly #ownSteps: OwnSteps | null;
  readonly #verdict = new Verdict();
  readonly #trace: ((event: TraceEvent) => void) | null;

  constructor(options: WorldOptions) {
    const { parameters } = options;
    const servers = serverNames(parameters.servers);
    const membersChange = parameters.firstVoters > 0;
    const voters = membersChange ? servers.slice(0, parameters.firstVoters) : servers;
    this.#trace = options.trace ?? null;
    this.messages = options.keepsMessages === true ? new SentMessages(parameters.servers) : null;
    this.hosts = servers.map(
      (id, serverIndex) =>
        new Host(
          {
            serverIndex,
            server: {
              id,
              servers: voters,
              joins: !voters.includes(id),
              rules: options.rules ?? raftRules,
              maxEntriesPerRequest: parameters.maxEntriesPerRequest,
              maxRequestsInFlight: parameters.maxRequestsInFlight,
              appendsNoOp: parameters.appendsNoOp,
              maxEntriesPerApply: parameters.maxEntriesPerApply,
            },
            cluster: servers,
            maxSessions: parameters.maxSessions,
            isTraced: this.#trace !== null,
            entriesOf: (snapshot) => this.#entriesOf(snapshot),
          },
          createServer,
        ),
    );
    this.timerReset = servers.map(() => false);
    this.clients = new Clients(parameters.clients, parameters);
    this.#requests = new RequestHandler(this.clients, this.#service, (found) =>
      this.#failIf(found),
    );
    this.execution = new Execution({
      clients: this.clients,
      onAnswer: (client) => this.answered.push(client),
      onViolation: (violation) => this.fail(violation),
    });
    this.#executesLater = parameters.executionDelay > 0;
    const isRaft = !membersChange && (options.rules ?? raftRules) === raftRules;
    this.#ownSteps = isRaft ? new OwnSteps(servers) : null;
    const logs = this.hosts.map((host) => host.disk.log);
    this.invariants = new Invariants(servers, logs, undefined, membersChange ? voters : null);
  }

  /** The first violation. After it, no move is possible. */
  get violation(): Violation | null {
    return this.#verdict.violation;
  }

  /**
   * Makes a move.
   *
   * @returns false if it is not possible, or the server ignores it. An `ask` that no server takes
   * still begins its clients' requests
   */
  apply(move: Move): boolean {
    if (isOnlyFor("adapter", move)) return false;
    switch (move.type) {
      case "timeout":
        return this.timeout(move.server, move.held);
      case "heartbeat":
        return this.heartbeat(move.server, move.held);
      case "deliver": {
        const message = this.messages?.find(move.from, move.to, move.message, move.age) ?? null;
        return message !== null && this.deliver(message, move.held);
      }
      case "ask":
        return this.ask(move.clients, move.server, move.held).type === "taken";
      case "compact":
        return this.compact(move.server, move.held);
      case "change":
        return this.change(move.server, move.voters, move.learners, move.held);
      case "handover":
        return this.handOver(move.server, move.to, move.held);
      case "answer":
        return this.violation === null && this.clients.receive(move.client);
      case "persist":
        return this.persist(move.server);
      case "execute":
        return this.execute(move.server, move.entries);
      case "crash":
        return this.crash(move.server, move.survive);
      case "restart":
        return this.restart(move.server);
    }
  }

  /**
   * A leader's timeout counts as made even without a step: it ends a transfer, and clears `heard`.
   */
  timeout(serverIndex: number, held: boolean): boolean {
    const server = this.#running(serverIndex);
    if (server === null) return false;
    if (server.role !== "Leader")
      return this.#callCore(serverIndex, held, () => electionTimeout(server), "timeout");
    this.#callCore(serverIndex, held, () => leaderTimeout(server));
    return true;
  }

  heartbeat(serverIndex: number, held: boolean): boolean {
    const server = this.#running(serverIndex);
    if (server === null || server.role !== "Leader") return false;
    return this.#callCore(serverIndex, held, () => heartbeat(server), "heartbeat");
  }

  /** A message arrives; whether it has arrived before makes no difference. */
  deliver(message: Message, held: boolean): boolean {
    const serverIndex = serverIndexOf(message.to);
    const server = this.#running(serverIndex);
    if (server === null) return false;
    return this.#callCore(serverIndex, held, () => receive(server, message), message.type);
  }

  /** Clients send their current requests to a server, which proposes them together. */
  ask(clients: readonly number[], serverIndex: number, held: boolean): Reception {
    // A client begins its request even if no server hears it.
    const requests = clients.map((client) => this.clients.ask(client));
    const host = this.hosts[serverIndex];
    const server = this.#running(serverIndex);
    if (host === undefined || server === null) return { type: "unheard" };
    // During a transfer, a leader takes no request, and names its successor.
    if (!server.rules.takesCommands(server) || server.successor !== null) {
      const leader = server.successor ?? server.knownLeader;
      this.#failIf(this.#service.checkRedirect(server, this.#leaderOf(server.currentTerm)));
      return { type: "redirected", leader: leader === null ? null : serverIndexOf(leader) };
    }
    const batch = this.#requests.sort(host, server, clients, requests);
    if (batch.commands.length + batch.readers.length === 0) return { type: "unheard" };
    this.#callCore(serverIndex, held, () => this.#requests.submit(host, server, batch));
    return { type: "taken" };
  }

  /** The server compacts its log up to what its state machine has executed. */
  compact(serverIndex: number, held: boolean): boolean {
    const host = this.hosts[serverIndex];
    const server = this.#running(serverIndex);
    if (host === undefined || server === null) return false;
    const { lastIndex } = server.log;
    // A snapshot can cover only executed entries. Only a forgotten MayCompact allows more.
    const coversWholeLog =
      host.executed === server.lastApplied && server.rules.mayCompact(server, lastIndex);
    const index = coversWholeLog ? lastIndex : host.executed;
    if (!canCompactLog(server, index)) return false;
    const data = [...host.machine.snapshot()].join("");
    this.execution.checkRestored(host);
    return this.#callCore(serverIndex, held, () => compactLog(server, index, data));
  }

  /** Asks a server to change the members. It does so if it leads and no change is in progress. */
  change(
    serverIndex: number,
    voters: readonly number[],
    learners: readonly number[],
    held: boolean,
  ): boolean {
    const server = this.#running(serverIndex);
    if (server === null) return false;
    const named = (indexes: readonly number[]) =>
      indexes.flatMap((each) => this.hosts[each]?.id ?? []);
    const members = { voters: named(voters), learners: named(learners) };
    return this.#callCore(serverIndex, held, () => changeMembers(server, members));
  }

  /** Asks a server to hand over. It does so if it leads and the other server is a voter. */
  handOver(serverIndex: number, to: number, held: boolean): boolean {
    const server = this.#running(serverIndex);
    const successor = this.hosts[to]?.id;
    if (server === null || successor === undefined) return false;
    let hasBegun = false;
    this.#callCore(serverIndex, held, () => {
      hasBegun = transferLeadership(server, successor);
    });
    return hasBegun;
  }

  /**
   * Persists a server's pending steps. Then their messages, applies and reads take effect.
   *
   * @returns whether the move was possible, also if a step then violated an invariant
   */
  persist(serverIndex: number): boolean {
    const host = this.hosts[serverIndex];
    const server = this.#running(serverIndex);
    if (host === undefined || server === null || host.pending.length === 0) return false;
    const { pending } = host;
    // Taken before the loop writes the disk. `checkOutput` needs the state before these steps.
    const before = host.disk.head;
    host.pending = [];
    for (const record of pending) {
      if (!this.#makeDurable(host, record)) return true;
    }
    const output = host.takeStoredOutput(server);
    this.#failIf(checkOutput(host.id, before, pending, output));
    if (output.snapshotInstalled && output.snapshot !== null) {
      host.install(output.snapshot.lastIncludedIndex, output.snapshot.data);
      this.execution.checkRestored(host);
    }
    for (const message of output.messages) {
      this.sent.push(message);
      this.messages?.add(message);
    }
    host.releaseEntries(server);
    for (const read of output.answeredReads) host.confirmed.set(read, host.applied);
    for (const read of output.droppedReads) host.readers.delete(read);
    if (!this.#executesLater) this.execution.execute(host, server, Infinity);
    return true;
  }

  /** The server's state machine executes at most so many waiting entries. */
  execute(serverIndex: number, entries: number): boolean {
    const host = this.hosts[serverIndex];
    const server = this.#running(serverIndex);
    if (host === undefined || server === null || !host.isBehind) return false;
    // The next entry is no longer in the log. The state machine must wait until the snapshot is
    // durable.
    if (server.snapshotIndex > host.executed) return false;
    this.execution.execute(host, server, entries);
    return true;
  }

  /** The server is killed; of its pending steps the first `survive` reach the disk. */
  crash(serverIndex: number, survive: number): boolean {
    const host = this.hosts[serverIndex];
    if (host === undefined || this.#running(serverIndex) === null) return false;
    for (const record of host.pending.slice(0, survive)) {
      if (!this.#makeDurable(host, record)) return true;
    }
    host.crash();
    return true;
  }

  /** The server starts again from its disk; one that is up is killed first. */
  restart(serverIndex: number): boolean {
    const host = this.hosts[serverIndex];
    if (host === undefined || this.violation !== null) return false;
    this.crash(serverIndex, 0);
    const held = false;
    return this.#callCore(serverIndex, held, () => {
      host.restart();
      this.execution.checkRestored(host);
    });
  }

  /** Takes the messages sent since the last call. */
  takeSent(): readonly Message[] {
    const { sent } = this;
    if (sent.length > 0) this.sent = [];
    return sent;
  }

  /** Takes the clients that were answered since the last call. */
  takeAnswered(): readonly number[] {
    const { answered } = this;
    if (answered.length > 0) this.answered = [];
    return answered;
  }

  #leaderOf(term: Term): ServerId | undefined {
    const serverIndex = this.invariants.leaderOf(term);
    return serverIndex === undefined ? undefined : this.hosts[serverIndex]?.id;
  }

  #failIf(violation: Violation | null): void {
    if (violation !== null) this.fail(violation);
  }

  /** Reports a violation that an oracle has found. */
  fail(violation: Violation): void {
    this.#verdict.fail(violation.property, violation.explanation);
  }

  /** Null if the server is down. After a violation it is null for all, so no move is possible. */
  #running(serverIndex: number): Server | null {
    return this.violation === null ? (this.hosts[serverIndex]?.server ?? null) : null;
  }

  /**
   * Calls the core. Its steps are persisted at once, unless they are held for a group commit.
   *
   * @param input the timer or the message behind the call, if a hypothesis of `OwnSteps` is about
   * it
   * @returns whether the call took a step or caused a violation
   */
  #callCore(serverIndex: number, held: boolean, step: () => unknown, input?: Input): boolean {
    const host = this.hosts[serverIndex];
    if (host === undefined) return false;
    const before = host.pending.length;
    try {
      step();
    } catch (error) {
      this.persist(serverIndex);
      if (this.violation === null && error instanceof Error) this.stack = error.stack ?? "";
      // Only the first violation is kept. So a wrong step before the throw is reported in its
      // place.
      this.#verdict.fail("CoreNeverThrows", error instanceof Error ? error.message : String(error));
      return true;
    }
    const { server, pending } = host;
    const broken = server && this.#ownSteps?.check(server, input, pending.slice(before));
    if (broken) {
      // A step that is not safe is the worse fault, so the invariants come first.
      this.persist(serverIndex);
      this.fail(broken);
      return true;
    }
    if (pending.length === before) return false;
    if (server?.output.electionTimerReset === true) {
      this.timerReset[serverIndex] = true;
      server.output.electionTimerReset = false;
    }
    if (!held) this.persist(serverIndex);
    return true;
  }

  /**
   * Writes a step to the disk, traces it and checks it. The invariants read the disk, so it comes
   * first. The trace also gets a step that breaks one, unless its format cannot hold that step.
   *
   * @returns false if the step breaks an invariant
   */
  #makeDurable(host: Host, record: StepRecord): boolean {
    host.disk.write(record);
    this.steps++;
    this.actions[record.action]++;
    if (record.action === "AdvanceCommitIndex") {
      this.#service.recordCommit(host.serverIndex, record.currentTerm);
    }
    const undeclared = checkMessageFields(record);
    if (record.event !== null && undeclared === null) {
      host.countTraced();
      this.#trace?.(record.event);
    }
    const violation = undeclared ?? this.invariants.check(record);
    if (violation === null) return true;
    this.fail(violation);
    return false;
  }

  /**
   * The entries that a snapshot covers. They are committed, because its creator had applied them.
   */
  #entriesOf({ lastIncludedIndex }: Snapshot): readonly Entry[] {
    return this.invariants.committed.slice(0, lastIncludedIndex).map(({ entry }) => entry);
  }
}
