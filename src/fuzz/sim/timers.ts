import { Clock } from "./clock.ts";
import type { EventQueue } from "./event-queue.ts";
import type { FaultCounts } from "./faults.ts";
import type { Happening } from "./happening.ts";
import type { SimulationParameters } from "./parameters.ts";
import type { Random } from "./random.ts";

/** The longest that a message and its answer take where nothing goes wrong. */
export function roundTripOf(parameters: SimulationParameters): number {
  const { delayMin, delaySpread, persistDelay, proposalDelay, slowness } = parameters;
  return 2 * (delayMin + delaySpread + persistDelay + proposalDelay + 2 * slowness + 1);
}

/**
 * The servers' timers, each by the server's own clock: a leader's for heartbeats, everybody
 * else's for elections. Timeouts are drawn anew each time (§5.2).
 */
export class Timers {
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #faults: FaultCounts;
  readonly #queue: EventQueue<Happening>;
  readonly #clocks: readonly Clock[];
  /** Servers that led when their timer was last set. */
  readonly #leads: boolean[];
  /** By server that leads: when its election timeout elapses. */
  readonly #leaderDeadlines: number[];
  #electionTimeout: number;
  #electionSpread: number;
  #heartbeatEvery: number;

  constructor(
    parameters: SimulationParameters,
    random: Random,
    faults: FaultCounts,
    queue: EventQueue<Happening>,
  ) {
    this.#parameters = parameters;
    this.#random = random;
    this.#faults = faults;
    this.#queue = queue;
    this.#electionTimeout = parameters.electionTimeout;
    this.#electionSpread = parameters.electionSpread;
    this.#heartbeatEvery = parameters.heartbeatEvery;
    this.#clocks = Array.from({ length: parameters.servers }, () => new Clock(this.#drawRate()));
    this.#leads = this.#clocks.map(() => false);
    this.#leaderDeadlines = this.#clocks.map(() => 0);
    for (let place = 0; place < parameters.servers; place++) this.startElection(place);
  }

  /**
   * From now on clocks are right, and an election timeout is an order of magnitude longer
   * than a message takes, without which there may be no leader (§5.6). A heartbeat is heard
   * before the next one is sent, and a leader sends several in an election timeout: else it would
   * step down, since it hears nobody who was not asked.
   */
  heal(): void {
    for (const clock of this.#clocks) clock.repair();
    const roundTrip = roundTripOf(this.#parameters);
    this.#heartbeatEvery = Math.max(this.#heartbeatEvery, roundTrip);
    const least = Math.max(10 * roundTrip, 3 * this.#heartbeatEvery);
    this.#electionTimeout = Math.max(this.#electionTimeout, least);
    this.#electionSpread = this.#electionTimeout;
  }

  /** The least that a server waits for a leader, and a leader for its followers. */
  get electionTimeout(): number {
    return this.#electionTimeout;
  }

  get heartbeatEvery(): number {
    return this.#heartbeatEvery;
  }

  /** The longest that a server waits for a leader. */
  get longestElectionTimeout(): number {
    return this.#electionTimeout + this.#electionSpread;
  }

  startElection(place: number): void {
    this.#set(place, this.#electionTimeout + this.#random.below(this.#electionSpread + 1));
  }

  startHeartbeat(place: number): void {
    this.#set(place, this.#heartbeatEvery);
  }

  /** A server that won or lost its lead, or heard of a leader, starts its timer anew. */
  follow(place: number, leads: boolean, isReset: boolean): void {
    const isNew = leads !== this.#leads[place];
    if (!isNew && !isReset) return;
    this.#leads[place] = leads;
    if (isNew || leads) this.#startLeaderDeadline(place);
    if (!leads) this.startElection(place);
    else if (isNew) this.startHeartbeat(place);
  }

  /** Whether the election timeout of a leader has elapsed, which then begins anew. */
  isLeaderDue(place: number): boolean {
    const isDue = this.#queue.now >= (this.#leaderDeadlines[place] ?? 0);
    if (isDue) this.#startLeaderDeadline(place);
    return isDue;
  }

  /** A server starts again, as a follower. */
  restart(place: number): void {
    this.#leads[place] = false;
    this.startElection(place);
  }

  stop(place: number): void {
    this.#clocks[place]?.stopTimer();
  }

  /** Looks at a timer. @returns whether it has elapsed */
  hasElapsed(place: number, at: number): boolean {
    const clock = this.#clocks[place];
    if (clock === undefined || clock.lookAt !== at) return false;
    clock.lookAt = Number.POSITIVE_INFINITY;
    if (clock.deadline <= this.#queue.now) return true;
    this.#planLook(place, clock);
    return false;
  }

  /** A server's clock jumps, forward or back, by up to two election timeouts. */
  jump(place: number): void {
    const clock = this.#clocks[place];
    if (clock === undefined) return;
    const reach = 2 * this.#parameters.electionTimeout;
    this.#faults.clockJump++;
    clock.jump(this.#queue.now, this.#random.between(-reach, reach));
    this.#planEarlierLook(place, clock);
  }

  #startLeaderDeadline(place: number): void {
    this.#leaderDeadlines[place] = this.#queue.now + this.#electionTimeout;
  }

  #set(place: number, ticks: number): void {
    const clock = this.#clocks[place];
    if (clock === undefined) return;
    clock.setTimer(this.#queue.now, ticks);
    this.#planEarlierLook(place, clock);
  }

  /** A look that comes too early finds the later deadline by itself. */
  #planEarlierLook(place: number, clock: Clock): void {
    if (clock.lookAt > clock.deadline) this.#planLook(place, clock);
  }

  #planLook(place: number, clock: Clock): void {
    const at = clock.deadline;
    if (at === Number.POSITIVE_INFINITY) return;
    clock.lookAt = at;
    this.#queue.schedule(at - this.#queue.now, { type: "timer", place, at });
  }

  #drawRate(): number {
    const { clockDrift } = this.#parameters;
    const rate = this.#random.between(1000 - clockDrift, 1000 + clockDrift);
    if (rate > 1000) this.#faults.fastClock++;
    if (rate < 1000) this.#faults.slowClock++;
    return rate;
  }
}
