import type { Message, Rules } from "../../../core/index.ts";
import { Random } from "../../../support/random.ts";
import type { TraceEvent } from "../../../trace/format.ts";
import { serverIndexOf } from "../../moves/cluster.ts";
import { type FaultCounts, noFaults } from "../../moves/faults.ts";
import type { Move } from "../../moves/move.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import { ClientBehaviour } from "./client-behaviour.ts";
import { Crashes } from "./crashes.ts";
import { Disturbances } from "./disturbances.ts";
import { endless } from "./endless.ts";
import { EventQueue } from "./event-queue.ts";
import type { ScheduledEvent } from "./scheduled-event.ts";
import { emptySteadyStateCounts, type SteadyStateCounts } from "./steady-state-counts.ts";
import { roundTripOf, Timers } from "./timers.ts";
import { Transport } from "./transport.ts";
import { World } from "./world.ts";

export interface RunOptions {
  readonly parameters: SimulationParameters;
  readonly seed: number;
  readonly rules?: Rules | undefined;
  readonly trace?: ((event: TraceEvent) => void) | undefined;
  /** Is called before each event. True ends the run. */
  readonly isStopped?: (() => boolean) | undefined;
  /** Gets every move, so that the run can be repeated without the seed. */
  readonly record?: ((move: Move) => void) | undefined;
}

/**
 * A run with more scheduled events is endless; the longest correct one has a tenth of them. A
 * deadline would not do, because a flood of messages keeps virtual time from advancing.
 */
const MAX_EVENTS = 200_000;
const MAX_EVENTS_PER_STEP = 200;

/** The first answer may be for a request from before the faults healed. */
const ANSWERS_AFTER_HEALING = 2;

/**
 * One execution in virtual time. Its parameters and its seed decide all moves of the world.
 *
 * It begins with a safety phase, which has the faults that the parameters ask for. `heal` ends
 * them. The run continues for as long as the caller calls `step`.
 */
export class SeededRun {
  readonly world: World;
  readonly faults: FaultCounts = noFaults();
  /** Counted since the run began, or since `beginSteadyState`. */
  steadyState: SteadyStateCounts = emptySteadyStateCounts();
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #queue = new EventQueue<ScheduledEvent>();
  readonly #transport: Transport;
  readonly #timers: Timers;
  readonly #clients: ClientBehaviour;
  readonly #record: ((move: Move) => void) | null;
  readonly #isStopped: () => boolean;
  readonly #crashes: Crashes;
  readonly #disturbances: Disturbances;
  readonly #isPersistPlanned: boolean[];
  readonly #isExecutionPlanned: boolean[];
  #eventCount = 0;
  #isHealed = false;

  /** A run of our own core. */
  static ofCore(options: RunOptions): SeededRun {
    const { parameters, trace, rules, record } = options;
    const world = { parameters, trace, keepsMessages: record !== undefined };
    return new SeededRun(options, new World(rules === undefined ? world : { ...world, rules }));
  }

  constructor(options: RunOptions, world: World) {
    const { parameters } = options;
    const { faults } = this;
    const random = new Random(options.seed);
    const queue = this.#queue;
    this.#parameters = parameters;
    this.#random = random;
    this.#record = options.record ?? null;
    this.#isStopped = options.isStopped ?? (() => false);
    this.world = world;
    const transport = new Transport(parameters, random, faults, queue);
    this.#transport = transport;
    this.#timers = new Timers(parameters, random, faults, queue);
    this.#clients = new ClientBehaviour(parameters, random, faults, queue, () =>
      transport.drawDelay(),
    );
    this.#crashes = new Crashes({
      parameters,
      random,
      world: this.world,
      faults,
      queue,
      makeMove: (move) => this.#makeMove(move),
      onCrash: (serverIndex) => {
        this.#timers.stop(serverIndex);
        this.#clients.takeGathered(serverIndex);
      },
      onRestart: (serverIndex) => this.#timers.restart(serverIndex),
    });
    this.#isPersistPlanned = this.world.hosts.map(() => false);
    this.#isExecutionPlanned = this.world.hosts.map(() => false);
    this.#disturbances = new Disturbances({
      parameters,
      random,
      world: this.world,
      faults,
      queue,
      transport,
      timers: this.#timers,
      crashes: this.#crashes,
      makeMove: (move) => this.#makeMove(move),
      holdsSteps: (serverIndex) => this.#holdsSteps(serverIndex),
      afterStep: (serverIndex, held) => this.#afterStep(serverIndex, held),
    });
  }

  /** Whether the caller has ended the run. */
  get isStopped(): boolean {
    return this.#isStopped();
  }

  /** The tick of virtual time. */
  get now(): number {
    return this.#queue.now;
  }

  /** The longest that a server waits for a leader. */
  get longestElectionTimeout(): number {
    return this.#timers.longestElectionTimeout;
  }

  /** Handles the next event. @returns false if there is none, or if the run has ended */
  step(): boolean {
    if (this.isStopped) return false;
    const event = this.#queue.take();
    if (event === null || this.world.violation !== null) return false;
    if (++this.#eventCount > MAX_EVENTS + MAX_EVENTS_PER_STEP * this.#parameters.steps) {
      this.world.fail(
        endless(`after ${this.#eventCount} scheduled events the servers still do not rest`),
      );
      return false;
    }
    this.#handle(event);
    return true;
  }

  /**
   * Ends the faults. Links and clocks work from now on, and all servers are up except a minority
   * that stays down.
   */
  heal(): void {
    this.#isHealed = true;
    this.#disturbances.heal();
    this.#transport.heal();
    this.#timers.heal();
    this.#clients.heal(this.answerTime, ANSWERS_AFTER_HEALING);
    this.#crashes.heal();
  }

  /** Like `heal`, in a world whose moves so far were not made by this run. */
  takeOverAndHeal(): void {
    // The messages and the answers of the earlier moves are lost.
    this.world.takeSent();
    this.world.takeAnswered();
    this.heal();
    for (const { serverIndex, pending } of this.world.hosts) {
      if (pending.length > 0) this.#planPersist(serverIndex);
      this.#takeOutput(serverIndex);
    }
  }

  /** Whether messages pass between two servers, in both directions. */
  areLinked(one: number, other: number): boolean {
    return this.#transport.areLinked(one, other);
  }

  get heartbeatEvery(): number {
    return this.#timers.heartbeatEvery;
  }

  /**
   * The longest time for a leader's operation without faults, including a slow disk or state
   * machine.
   */
  get answerTime(): number {
    const { slowDisk, executionDelay } = this.#parameters;
    return roundTripOf(this.#parameters) + 2 * slowDisk + executionDelay;
  }

  /**
   * Begins the steady state. Messages keep their order, and each client sends one more request.
   *
   * @returns how many messages are in flight, or wait for a disk write
   */
  beginSteadyState(): number {
    this.steadyState = emptySteadyStateCounts();
    this.#clients.askOnceMore(this.world.hosts.filter((host) => host.server !== null));
    const waiting = this.world.hosts.flatMap(({ pending }) => pending.flatMap(({ sent }) => sent));
    return this.#transport.beginSteadyState() + waiting.length;
  }

  /** Whether every client has had the answers that it needs since the faults healed. */
  areClientsServed(): boolean {
    return this.#clients.areServed();
  }

  #handle(event: ScheduledEvent): void {
    switch (event.type) {
      case "deliver":
        this.#arrive(event.message, event.order);
        break;
      case "timer":
        if (this.#timers.hasElapsed(event.serverIndex, event.at)) this.#onTimer(event.serverIndex);
        break;
      case "persist":
        this.#persist(event.serverIndex);
        break;
      case "execute":
        this.#execute(event.serverIndex);
        break;
      case "ask":
        this.#clients.gather(event.client, event.serverIndex);
        break;
      case "propose":
        this.#propose(event.serverIndex);
        break;
      case "clientTimeout":
        this.#clients.retry(event.client, event.attempt);
        break;
      case "answer":
        this.#answer(event.client);
        break;
      case "restart":
        this.#crashes.restart(event.serverIndex);
        break;
      case "healPartition":
        this.#transport.healPartition();
        break;
      default:
        this.#disturbances.trigger(event.type);
    }
  }

  #makeMove(move: Move): boolean {
    this.#record?.(move);
    return this.world.apply(move);
  }

  // Inputs of servers

  /** A message arrives, unless a partition cuts its link. */
  #arrive(message: Message, order: number): void {
    if (!this.#transport.getsThrough(message, order)) return;
    if (this.#transport.isLate(order)) this.steadyState.late++;
    const from = serverIndexOf(message.from);
    const to = serverIndexOf(message.to);
    // Only a recorded move needs the age, and finding it takes time.
    const age = this.#record === null ? 0 : (this.world.messages?.ageOf(message) ?? 0);
    const held = this.#holdsSteps(to);
    this.#record?.({ type: "deliver", from, to, message: message.type, age, held });
    if (this.world.deliver(message, held)) this.#afterStep(to, held);
  }

  /**
   * A server's timer has elapsed, and is set again. A leader has only its heartbeat timer. So its
   * election timeout is checked at each heartbeat, and replaces that heartbeat if it is due.
   */
  #onTimer(serverIndex: number): void {
    const server = this.world.hosts[serverIndex]?.server ?? null;
    if (server === null) return;
    const held = this.#holdsSteps(serverIndex);
    const leads = server.role === "Leader";
    if (leads) this.#timers.startHeartbeat(serverIndex);
    else this.#timers.startElection(serverIndex);
    const type = !leads || this.#timers.isLeaderDue(serverIndex) ? "timeout" : "heartbeat";
    this.#record?.({ type, server: serverIndex, held });
    if (leads) this.steadyState.heartbeats++;
    else this.steadyState.elections++;
    if (this.world[type](serverIndex, held)) this.#afterStep(serverIndex, held);
  }

  #propose(serverIndex: number): void {
    const clients = this.#clients.takeGathered(serverIndex);
    if (clients.length === 0) return;
    const held = this.#holdsSteps(serverIndex);
    this.#record?.({ type: "ask", clients, server: serverIndex, held });
    // Not through `#makeMove`, which does not return where the clients are redirected to.
    const reception = this.world.ask(clients, serverIndex, held);
    if (reception.type === "taken") {
      this.steadyState.operations += clients.length;
      this.#afterStep(serverIndex, held);
    }
    if (reception.type === "redirected" && reception.leader !== null) {
      for (const client of clients) this.#clients.redirect(client, reception.leader);
    }
  }

  #answer(client: number): void {
    if (this.#makeMove({ type: "answer", client })) this.#clients.onAnswered(client);
  }

  // Effects of steps

  /** Whether the server's next step waits for a group, or for a crash. */
  #holdsSteps(serverIndex: number): boolean {
    return this.#persistDelayOf(serverIndex) > 0 || this.#crashes.crashesInNextStep(serverIndex);
  }

  #persistDelayOf(serverIndex: number): number {
    const { persistDelay, slowDisk } = this.#parameters;
    return serverIndex === 0 ? persistDelay + slowDisk : persistDelay;
  }

  /** Handles the effects of a step: messages, answers and timers, or a planned crash. */
  #afterStep(serverIndex: number, held: boolean): void {
    if (this.#crashes.crashesInNextStep(serverIndex)) {
      this.#crashes.crash(serverIndex);
      return;
    }
    if (held) this.#planPersist(serverIndex);
    this.#takeOutput(serverIndex);
  }

  /** Sends and plans what a server's steps ask for. */
  #takeOutput(serverIndex: number): void {
    this.#takeEffects();
    this.#updateTimer(serverIndex);
    this.#planExecution(serverIndex);
    this.#compact(serverIndex);
  }

  /** A server that has applied enough since its last snapshot takes one. */
  #compact(serverIndex: number): void {
    const { compactEvery } = this.#parameters;
    const host = this.world.hosts[serverIndex];
    const server = host?.server ?? null;
    if (compactEvery === 0 || host === undefined || server === null) return;
    if (host.executed - server.snapshotIndex < compactEvery) return;
    const held = this.#holdsSteps(serverIndex);
    if (!this.#makeMove({ type: "compact", server: serverIndex, held })) return;
    if (held) this.#planPersist(serverIndex);
  }

  /** Gives the messages and the answers of the last move to the network. */
  #takeEffects(): void {
    for (const message of this.world.takeSent()) {
      // The count of the steady state leaves out messages to a server that is down.
      if (this.world.hosts[serverIndexOf(message.to)]?.server !== null) this.steadyState.messages++;
      this.#transport.send(message);
    }
    for (const client of this.world.takeAnswered()) {
      if (!this.#isHealed && this.#random.happens(this.#parameters.answerLossRate)) {
        this.faults.answerLost++;
        continue;
      }
      this.#queue.schedule(this.#transport.drawDelay(), { type: "answer", client });
    }
  }

  /** Plans one write for all steps that the server takes until then. */
  #planPersist(serverIndex: number): void {
    if (this.#isPersistPlanned[serverIndex] === true) return;
    this.#isPersistPlanned[serverIndex] = true;
    const delay = this.#random.between(1, Math.max(1, this.#persistDelayOf(serverIndex)));
    this.#queue.schedule(delay, { type: "persist", serverIndex });
  }

  #persist(serverIndex: number): void {
    this.#isPersistPlanned[serverIndex] = false;
    const pending = this.world.hosts[serverIndex]?.pending.length ?? 0;
    if (!this.#makeMove({ type: "persist", server: serverIndex })) return;
    if (pending > 1) this.faults.groupCommit++;
    this.#takeOutput(serverIndex);
  }

  /** If execution is delayed, schedules the state machine's next turn. */
  #planExecution(serverIndex: number): void {
    const { executionDelay } = this.#parameters;
    if (executionDelay === 0 || this.#isExecutionPlanned[serverIndex] === true) return;
    if (this.world.hosts[serverIndex]?.isBehind !== true) return;
    this.#isExecutionPlanned[serverIndex] = true;
    this.#queue.schedule(this.#random.between(1, executionDelay), { type: "execute", serverIndex });
  }

  /**
   * The state machine executes some of its waiting entries, and after the faults all of them. The
   * move also answers the reads that are due.
   */
  #execute(serverIndex: number): void {
    this.#isExecutionPlanned[serverIndex] = false;
    const host = this.world.hosts[serverIndex];
    if (host === undefined || !host.isBehind) return;
    const behind = host.applied - host.executed;
    // `behind` is 0 if only reads wait, and a move must name at least one entry.
    const entries = this.#isHealed ? behind + 1 : this.#random.between(1, behind + 1);
    if (!this.#makeMove({ type: "execute", server: serverIndex, entries })) return;
    this.#takeEffects();
    this.#planExecution(serverIndex);
    this.#compact(serverIndex);
  }

  /** Restarts a server's timer if it became leader, stepped down, or heard from a leader. */
  #updateTimer(serverIndex: number): void {
    const server = this.world.hosts[serverIndex]?.server ?? null;
    if (server === null) return;
    const isReset = this.world.timerReset[serverIndex] === true;
    if (isReset) this.world.timerReset[serverIndex] = false;
    this.#timers.update(serverIndex, server.role === "Leader", isReset);
  }
}
