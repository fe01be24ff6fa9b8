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
  takeOutput,
  transferLeadership,
} from "../../core/index.ts";
import { noActions, type TraceEvent } from "../../trace/format.ts";
import { Clients } from "./clients.ts";
import { serverIndexOf, serverNames } from "./cluster.ts";
import { Execution } from "./execution.ts";
import { Host } from "./host.ts";
import type { Move } from "./moves.ts";
import { SentMessages } from "./network.ts";
import { type Input, OwnSteps } from "./oracles/hypotheses.ts";
import { Invariants } from "./oracles/invariants.ts";
import { checkOutput } from "./oracles/output.ts";
import { Service } from "./oracles/service.ts";
import { Verdict, type Violation } from "./oracles/violation.ts";
import type { SimulationParameters } from "./parameters.ts";
import { type Reception, RequestHandler } from "./request-handler.ts";
import type { StepRecord } from "./step-record.ts";

export interface WorldOptions {
  readonly parameters: SimulationParameters;
  readonly rules?: Rules;
  /** Takes the events of the trace, in one order of all servers; absent: nothing is traced. */
  readonly trace?: ((event: TraceEvent) => void) | undefined;
  /** Whether every message sent is kept, so that moves can name it. */
  readonly keepsMessages?: boolean;
}

/**
 * A simulated cluster with its clients, without time and without chance: it changes by moves
 * alone, and the same moves give the same world. Every step of a server is persisted, then
 * checked by the invariants, then traced; only then are its messages sent and its clients
 * answered.
 */
export class World {
  readonly hosts: readonly Host[];
  readonly clients: Clients;
  readonly invariants: Invariants;
  readonly execution: Execution;
  readonly messages: SentMessages<Message> | null;
  /** Messages sent and clients answered since whoever drives the world last took them. */
  sent: Message[] = [];
  answered: number[] = [];
  /** Steps persisted so far: actions of the spec that were taken for good. */
  steps = 0;
  /** Of those, how many of each action. */
  readonly actions: Record<Action, number> = noActions();
  /** Servers whose election timer starts anew since it was last looked at. */
  readonly timerReset: boolean[];
  /** Whether executing is a move of its own, and not part of what makes its entries durable. */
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
      (id, place) =>
        new Host(
          {
            place,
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

  /** The first thing that must never be; after it nothing moves any more. */
  get violation(): Violation | null {
    return this.#verdict.violation;
  }

  /** Makes a move. @returns false where it does not apply, and then nothing has changed */
  apply(move: Move): boolean {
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
      default:
        return false; // a move that only an adapter has
    }
  }

  timeout(place: number, held: boolean): boolean {
    const server = this.#running(place);
    if (server === null) return false;
    if (server.role !== "Leader")
      return this.#drive(place, held, () => electionTimeout(server), "timeout");
    this.#drive(place, held, () => leaderTimeout(server));
    return true;
  }

  heartbeat(place: number, held: boolean): boolean {
    const server = this.#running(place);
    if (server === null || server.role !== "Leader") return false;
    return this.#drive(place, held, () => heartbeat(server), "heartbeat");
  }

  /** A message arrives; whether it has arrived before makes no difference. */
  deliver(message: Message, held: boolean): boolean {
    const place = serverIndexOf(message.to);
    const server = this.#running(place);
    if (server === null) return false;
    return this.#drive(place, held, () => receive(server, message), message.type);
  }

  /** Clients ask a server for what they want now, all in one proposal. */
  ask(clients: readonly number[], place: number, held: boolean): Reception {
    const requests = clients.map((client) => this.clients.ask(client));
    const host = this.hosts[place];
    const server = this.#running(place);
    if (host === undefined || server === null) return { type: "unheard" };
    if (!server.rules.takesCommands(server) || server.successor !== null) {
      const leader = server.successor ?? server.knownLeader;
      this.#failIf(this.#service.namesLeader(server, this.#leaderOf(server.currentTerm)));
      return { type: "redirected", leader: leader === null ? null : serverIndexOf(leader) };
    }
    const batch = this.#requests.sort(host, server, clients, requests);
    if (batch.commands.length + batch.readers.length === 0) return { type: "unheard" };
    this.#drive(place, held, () => this.#requests.submit(host, server, batch));
    return { type: "taken" };
  }

  /** The server compacts its log up to what its state machine has executed. */
  compact(place: number, held: boolean): boolean {
    const host = this.hosts[place];
    const server = this.#running(place);
    if (host === undefined || server === null) return false;
    const { lastIndex } = server.log;
    // What is applied and not executed yet, no snapshot of the state machine holds.
    const isAhead =
      host.executed === server.lastApplied && server.rules.mayCompact(server, lastIndex);
    const index = isAhead ? lastIndex : host.executed;
    if (!canCompactLog(server, index)) return false;
    const data = [...host.machine.snapshot()].join("");
    this.execution.checkRestored(host);
    return this.#drive(place, held, () => compactLog(server, index, data));
  }

  /** The server is asked to change the members; it does so where it leads and nothing is under way. */
  change(
    place: number,
    voters: readonly number[],
    learners: readonly number[],
    held: boolean,
  ): boolean {
    const server = this.#running(place);
    if (server === null) return false;
    const named = (places: readonly number[]) =>
      places.flatMap((each) => this.hosts[each]?.id ?? []);
    const members = { voters: named(voters), learners: named(learners) };
    return this.#drive(place, held, () => changeMembers(server, members));
  }

  /** The server is asked to hand over; it does so where it leads and the other one votes. */
  handOver(place: number, to: number, held: boolean): boolean {
    const server = this.#running(place);
    const successor = this.hosts[to]?.id;
    if (server === null || successor === undefined) return false;
    let isBegun = false;
    this.#drive(place, held, () => {
      isBegun = transferLeadership(server, successor);
    });
    return isBegun;
  }

  /** What the server has done since it last persisted becomes durable, and takes effect. */
  persist(place: number): boolean {
    const host = this.hosts[place];
    const server = this.#running(place);
    if (host === undefined || server === null || host.pending.length === 0) return false;
    const { pending } = host;
    const before = host.disk.head;
    host.pending = [];
    for (const record of pending) {
      if (!this.#makeDurable(host, record)) return true;
    }
    const output = takeOutput(server);
    this.#failIf(checkOutput(host.id, before, pending, output));
    if (output.snapshotInstalled && output.snapshot !== null) {
      host.install(output.snapshot.lastIncludedIndex, output.snapshot.data);
      this.execution.checkRestored(host);
    }
    for (const message of output.messages) {
      this.sent.push(message);
      this.messages?.add(message);
    }
    host.applied = server.lastApplied;
    for (const read of output.answeredReads) host.confirmed.set(read, host.applied);
    for (const read of output.droppedReads) host.readers.delete(read);
    if (!this.#executesLater) this.execution.execute(host, server, Infinity);
    return true;
  }

  /** The server's state machine executes so many entries at the most of those that wait for it. */
  execute(place: number, entries: number): boolean {
    const host = this.hosts[place];
    const server = this.#running(place);
    if (host === undefined || server === null || !host.isBehind) return false;
    // What it would execute next is gone from the log: it waits for the snapshot to be durable.
    if (server.snapshotIndex > host.executed) return false;
    this.execution.execute(host, server, entries);
    return true;
  }

  /** The server is killed; of its pending steps the first `survive` reach the disk. */
  crash(place: number, survive: number): boolean {
    const host = this.hosts[place];
    if (host === undefined || this.#running(place) === null) return false;
    for (const record of host.pending.slice(0, survive)) {
      if (!this.#makeDurable(host, record)) return true;
    }
    host.crash();
    return true;
  }

  /** The server starts again from its disk; one that is up is killed first. */
  restart(place: number): boolean {
    const host = this.hosts[place];
    if (host === undefined || this.violation !== null) return false;
    this.crash(place, 0);
    return this.#drive(place, false, () => {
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
    const place = this.invariants.leaderOf(term);
    return place === undefined ? undefined : this.hosts[place]?.id;
  }

  #failIf(violation: Violation | null): void {
    if (violation !== null) this.fail(violation);
  }

  /** Reports what an oracle outside of the world has seen. */
  fail(violation: Violation): void {
    this.#verdict.fail(violation.property, violation.explanation);
  }

  #running(place: number): Server | null {
    return this.violation === null ? (this.hosts[place]?.server ?? null) : null;
  }

  /** Lets the core take its steps; unless they are held for a group, they are persisted now. */
  #drive(place: number, held: boolean, step: () => unknown, input?: Input): boolean {
    const host = this.hosts[place];
    if (host === undefined) return false;
    const before = host.pending.length;
    try {
      step();
    } catch (error) {
      this.persist(place);
      this.#verdict.fail("CoreNeverThrows", error instanceof Error ? error.message : String(error));
      return true;
    }
    const { server, pending } = host;
    const broken = server && this.#ownSteps?.check(server, input, pending.slice(before));
    if (broken) {
      // A step that is not safe is the worse fault, so the invariants come first.
      this.persist(place);
      this.fail(broken);
      return true;
    }
    if (pending.length === before) return false;
    if (server?.output.electionTimerReset === true) {
      this.timerReset[place] = true;
      server.output.electionTimerReset = false;
    }
    if (!held) this.persist(place);
    return true;
  }

  /** @returns false where the step breaks an invariant */
  #makeDurable(host: Host, record: StepRecord): boolean {
    host.disk.write(record);
    this.steps++;
    this.actions[record.action]++;
    if (record.action === "AdvanceCommitIndex") {
      this.#service.hasCommitted(host.place, record.currentTerm);
    }
    if (record.event !== null) {
      host.countTraced();
      this.#trace?.(record.event);
    }
    const violation = this.invariants.check(record);
    if (violation === null) return true;
    this.fail(violation);
    return false;
  }

  /** The entries that made a snapshot: whoever took it had applied them. */
  #entriesOf({ lastIncludedIndex }: Snapshot): readonly Entry[] {
    return this.invariants.committed.slice(0, lastIncludedIndex).map(({ entry }) => entry);
  }
}
