import type { Message, Rules } from "../../core/index.ts";
import type { TraceEvent } from "../../trace/format.ts";
import { type CalmCounts, noCalm } from "./calm-counts.ts";
import { ClientBehaviour } from "./client-behaviour.ts";
import { serverIndexOf } from "./cluster.ts";
import { Crashes } from "./crashes.ts";
import { Disturbances } from "./disturbances.ts";
import { endless } from "./endless.ts";
import { EventQueue } from "./event-queue.ts";
import { type FaultCounts, noFaults } from "./faults.ts";
import type { Happening } from "./happening.ts";
import type { Move } from "./moves.ts";
import type { SimulationParameters } from "./parameters.ts";
import { Random } from "./random.ts";
import { roundTripOf, Timers } from "./timers.ts";
import { Transport } from "./transport.ts";
import { World } from "./world.ts";

export interface RunOptions {
  readonly parameters: SimulationParameters;
  readonly seed: number;
  readonly rules?: Rules | undefined;
  readonly trace?: ((event: TraceEvent) => void) | undefined;
  /** Asked before each happening: true ends the run where it is. */
  readonly isStopped?: (() => boolean) | undefined;
  /** Takes every move made, so that the run can be repeated without the seed. */
  readonly record?: ((move: Move) => void) | undefined;
}

/**
 * What happens in a run: messages, timers, requests. The longest run has a tenth of it. Servers that
 * send ever more messages let the time stand still, so that no deadline ends the run.
 */
const MOST_HAPPENINGS = 200_000;
const MOST_A_STEP = 200;

/** The first of them may be to what the client asked for before the faults healed. */
const ANSWERS_AFTER_HEALING = 2;

/**
 * One execution from its dials and a seed: virtual time, and chance at every turn, decide
 * which move of the world comes next. The same dials and seed give the same moves.
 *
 * First comes a safety phase with all the faults that the dials ask for; then `heal` ends
 * them, and the run goes on for as long as whoever drives it calls `step`.
 */
export class SeededRun {
  readonly world: World;
  readonly faults: FaultCounts = noFaults();
  /** Counted since the run began, or since `beginCalm`. */
  calm: CalmCounts = noCalm();
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #queue = new EventQueue<Happening>();
  readonly #transport: Transport;
  readonly #timers: Timers;
  readonly #clients: ClientBehaviour;
  readonly #record: ((move: Move) => void) | null;
  readonly #isStopped: () => boolean;
  readonly #crashes: Crashes;
  readonly #disturbances: Disturbances;
  readonly #isPersistPlanned: boolean[];
  readonly #isExecutionPlanned: boolean[];
  #happenings = 0;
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
      make: (move) => this.#make(move),
      onCrash: (place) => {
        this.#timers.stop(place);
        this.#clients.takeGathered(place);
      },
      onRestart: (place) => this.#timers.restart(place),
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
      make: (move) => this.#make(move),
      holds: (place) => this.#holds(place),
      follow: (place, held) => this.#follow(place, held),
    });
  }

  /** Whether whoever looks on has seen enough. */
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

  /** Lets the next thing happen. @returns false where nothing is left, or all stands still */
  step(): boolean {
    if (this.isStopped) return false;
    const happening = this.#queue.take();
    if (happening === null || this.world.violation !== null) return false;
    if (++this.#happenings > MOST_HAPPENINGS + MOST_A_STEP * this.#parameters.steps) {
      this.world.fail(
        endless(`after ${this.#happenings} happenings the servers still do not rest`),
      );
      return false;
    }
    this.#happen(happening);
    return true;
  }

  /**
   * Ends all faults: links and clocks are right from now on, messages arrive, and all servers
   * are up but a minority that stays down.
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
    this.world.takeSent();
    this.world.takeAnswered();
    this.heal();
    for (const { place, pending } of this.world.hosts) {
      if (pending.length > 0) this.#planPersist(place);
      this.#takeOutput(place);
    }
  }

  /** Whether messages pass between two servers, in both directions. */
  areLinked(one: number, other: number): boolean {
    return this.#transport.areLinked(one, other);
  }

  get heartbeatEvery(): number {
    return this.#timers.heartbeatEvery;
  }

  /** The longest that a message and its answer take where nothing goes wrong. */
  get roundTrip(): number {
    return roundTripOf(this.#parameters);
  }

  /** The longest that an operation of a leader takes then, also with a slow disk or state machine. */
  get answerTime(): number {
    const { slowDisk, executionDelay } = this.#parameters;
    return this.roundTrip + 2 * slowDisk + executionDelay;
  }

  /**
   * From now on messages keep their order as well, and each client asks for one thing more, of
   * whichever server that is up.
   *
   * @returns how many messages are under way, or are sent once a disk has what they tell of
   */
  beginCalm(): number {
    this.calm = noCalm();
    this.#clients.askOnceMore(this.world.hosts.filter((host) => host.server !== null));
    const waiting = this.world.hosts.flatMap(({ pending }) => pending.flatMap(({ sent }) => sent));
    return this.#transport.beginCalm() + waiting.length;
  }

  /** Whether every client has been answered as often as it was to be since the faults healed. */
  areClientsServed(): boolean {
    return this.#clients.areServed();
  }

  #happen(happening: Happening): void {
    switch (happening.type) {
      case "deliver":
        this.#arrive(happening.message, happening.order);
        break;
      case "timer":
        if (this.#timers.hasElapsed(happening.place, happening.at)) this.#elapse(happening.place);
        break;
      case "persist":
        this.#persist(happening.place);
        break;
      case "execute":
        this.#execute(happening.place);
        break;
      case "ask":
        this.#clients.gather(happening.client, happening.place);
        break;
      case "propose":
        this.#propose(happening.place);
        break;
      case "impatience":
        this.#clients.askAgain(happening.client, happening.attempt);
        break;
      case "answer":
        this.#answer(happening.client);
        break;
      case "restart":
        this.#crashes.restart(happening.place);
        break;
      case "healPartition":
        this.#transport.healPartition();
        break;
      default:
        this.#disturbances.happen(happening.type);
    }
  }

  #make(move: Move): boolean {
    this.#record?.(move);
    return this.world.apply(move);
  }

  // What comes to servers

  #arrive(message: Message, order: number): void {
    if (!this.#transport.getsThrough(message, order)) return;
    if (this.#transport.isLate(order)) this.calm.late++;
    const from = serverIndexOf(message.from);
    const to = serverIndexOf(message.to);
    const age = this.#record === null ? 0 : (this.world.messages?.ageOf(message) ?? 0);
    const held = this.#holds(to);
    this.#record?.({ type: "deliver", from, to, message: message.type, age, held });
    if (this.world.deliver(message, held)) this.#follow(to, held);
  }

  #elapse(place: number): void {
    const server = this.world.hosts[place]?.server ?? null;
    if (server === null) return;
    const held = this.#holds(place);
    const leads = server.role === "Leader";
    if (leads) this.#timers.startHeartbeat(place);
    else this.#timers.startElection(place);
    const type = !leads || this.#timers.isLeaderDue(place) ? "timeout" : "heartbeat";
    this.#record?.({ type, server: place, held });
    if (leads) this.calm.heartbeats++;
    else this.calm.elections++;
    if (this.world[type](place, held)) this.#follow(place, held);
  }

  #propose(place: number): void {
    const clients = this.#clients.takeGathered(place);
    if (clients.length === 0) return;
    const held = this.#holds(place);
    this.#record?.({ type: "ask", clients, server: place, held });
    const reception = this.world.ask(clients, place, held);
    if (reception.type === "taken") {
      this.calm.operations += clients.length;
      this.#follow(place, held);
    }
    if (reception.type === "redirected" && reception.leader !== null) {
      for (const client of clients) this.#clients.redirect(client, reception.leader);
    }
  }

  #answer(client: number): void {
    if (this.#make({ type: "answer", client })) this.#clients.goOn(client);
  }

  // What follows of it

  /** Whether the server's next step waits for a group, or for a crash. */
  #holds(place: number): boolean {
    return this.#persistDelayOf(place) > 0 || this.#crashes.isDoomed(place);
  }

  #persistDelayOf(place: number): number {
    const { persistDelay, slowDisk } = this.#parameters;
    return place === 0 ? persistDelay + slowDisk : persistDelay;
  }

  /** What follows of a step: messages, answers, timers, or a crash that was waiting. */
  #follow(place: number, held: boolean): void {
    if (this.#crashes.isDoomed(place)) {
      this.#crashes.crash(place);
      return;
    }
    if (held) this.#planPersist(place);
    this.#takeOutput(place);
  }

  /** Sends and plans what a server's steps ask for. */
  #takeOutput(place: number): void {
    this.#takeEffects();
    this.#followTimer(place);
    this.#planExecution(place);
    this.#compact(place);
  }

  /** A server that has applied enough since its last snapshot takes one. */
  #compact(place: number): void {
    const { compactEvery } = this.#parameters;
    const host = this.world.hosts[place];
    const server = host?.server ?? null;
    if (compactEvery === 0 || host === undefined || server === null) return;
    if (host.executed - server.snapshotIndex < compactEvery) return;
    const held = this.#holds(place);
    if (!this.#make({ type: "compact", server: place, held })) return;
    if (held) this.#planPersist(place);
  }

  #takeEffects(): void {
    for (const message of this.world.takeSent()) {
      if (this.world.hosts[serverIndexOf(message.to)]?.server !== null) this.calm.messages++;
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

  #planPersist(place: number): void {
    if (this.#isPersistPlanned[place] === true) return;
    this.#isPersistPlanned[place] = true;
    const delay = this.#random.between(1, Math.max(1, this.#persistDelayOf(place)));
    this.#queue.schedule(delay, { type: "persist", place });
  }

  #persist(place: number): void {
    this.#isPersistPlanned[place] = false;
    const pending = this.world.hosts[place]?.pending.length ?? 0;
    if (!this.#make({ type: "persist", server: place })) return;
    if (pending > 1) this.faults.groupCommit++;
    this.#takeOutput(place);
  }

  /** The state machine gets a turn, where it does not execute all at once. */
  #planExecution(place: number): void {
    const { executionDelay } = this.#parameters;
    if (executionDelay === 0 || this.#isExecutionPlanned[place] === true) return;
    if (this.world.hosts[place]?.isBehind !== true) return;
    this.#isExecutionPlanned[place] = true;
    this.#queue.schedule(this.#random.between(1, executionDelay), { type: "execute", place });
  }

  #execute(place: number): void {
    this.#isExecutionPlanned[place] = false;
    const host = this.world.hosts[place];
    if (host === undefined || !host.isBehind) return;
    const behind = host.applied - host.executed;
    const entries = this.#isHealed ? behind + 1 : this.#random.between(1, behind + 1);
    if (!this.#make({ type: "execute", server: place, entries })) return;
    this.#takeEffects();
    this.#planExecution(place);
    this.#compact(place);
  }

  /** A server that won or lost its lead, or heard of a leader, starts its timer anew. */
  #followTimer(place: number): void {
    const server = this.world.hosts[place]?.server ?? null;
    if (server === null) return;
    const isReset = this.world.timerReset[place] === true;
    if (isReset) this.world.timerReset[place] = false;
    this.#timers.follow(place, server.role === "Leader", isReset);
  }
}
