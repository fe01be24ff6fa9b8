import type { Random } from "../../../support/random.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import { Clock } from "./clock.ts";
import type { EventQueue } from "./event-queue.ts";
import type { ScheduledEvent } from "./scheduled-event.ts";

/** The longest round trip without faults. */
export function roundTripOf(parameters: SimulationParameters): number {
  const { delayMin, delaySpread, persistDelay, proposalDelay, slowness } = parameters;
  return 2 * (delayMin + delaySpread + persistDelay + proposalDelay + 2 * slowness + 1);
}

/**
 * The servers' timers. Each runs on its server's own clock. A leader has a heartbeat timer, and the
 * others have election timers. Each election timeout is drawn again (§5.2).
 */
export class Timers {
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #faults: FaultCounts;
  readonly #queue: EventQueue<ScheduledEvent>;
  readonly #clocks: readonly Clock[];
  /** Servers that led when their timer was last set. */
  readonly #leads: boolean[];
  /** By server that leads: when its election timeout elapses. */
  readonly #leaderDeadlines: number[];
  /** The shortest election timeout. A leader waits as long for its followers. */
  #electionTimeout: number;
  #electionSpread: number;
  #heartbeatEvery: number;

  constructor(
    parameters: SimulationParameters,
    random: Random,
    faults: FaultCounts,
    queue: EventQueue<ScheduledEvent>,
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
    for (let serverIndex = 0; serverIndex < parameters.servers; serverIndex++)
      this.startElection(serverIndex);
  }

  /**
   * From now on clocks are right, and the timing allows progress (§5.6). An election timeout is ten
   * round trips or more. A heartbeat is answered before the next is sent. Several heartbeats fit in
   * an election timeout, or a leader would step down for lack of responses.
   */
  heal(): void {
    for (const clock of this.#clocks) clock.repair();
    const roundTrip = roundTripOf(this.#parameters);
    this.#heartbeatEvery = Math.max(this.#heartbeatEvery, roundTrip);
    const minTimeout = Math.max(10 * roundTrip, 3 * this.#heartbeatEvery);
    this.#electionTimeout = Math.max(this.#electionTimeout, minTimeout);
    this.#electionSpread = this.#electionTimeout;
  }

  get heartbeatEvery(): number {
    return this.#heartbeatEvery;
  }

  /** The longest that a server waits for a leader. */
  get longestElectionTimeout(): number {
    return this.#electionTimeout + this.#electionSpread;
  }

  startElection(serverIndex: number): void {
    this.#set(serverIndex, this.#electionTimeout + this.#random.below(this.#electionSpread + 1));
  }

  startHeartbeat(serverIndex: number): void {
    this.#set(serverIndex, this.#heartbeatEvery);
  }

  /**
   * Call it after a server's steps. A change of role starts the timer of the new role.
   *
   * @param isReset whether the core has reset its election timer. That does not move a heartbeat
   */
  update(serverIndex: number, leads: boolean, isReset: boolean): void {
    const hasChangedRole = leads !== this.#leads[serverIndex];
    if (!hasChangedRole && !isReset) return;
    this.#leads[serverIndex] = leads;
    // A leader's election timeout is only a deadline, which `isLeaderDue` reads at each heartbeat.
    if (hasChangedRole || leads) this.#startLeaderDeadline(serverIndex);
    if (!leads) this.startElection(serverIndex);
    else if (hasChangedRole) this.startHeartbeat(serverIndex);
  }

  /** Whether a leader's election timeout has elapsed. If so, it restarts. */
  isLeaderDue(serverIndex: number): boolean {
    const isDue = this.#queue.now >= (this.#leaderDeadlines[serverIndex] ?? 0);
    if (isDue) this.#startLeaderDeadline(serverIndex);
    return isDue;
  }

  /** A server starts again, as a follower. */
  restart(serverIndex: number): void {
    this.#leads[serverIndex] = false;
    this.startElection(serverIndex);
  }

  stop(serverIndex: number): void {
    this.#clocks[serverIndex]?.stopTimer();
  }

  /**
   * Handles the check that was planned for the tick `at`. Events cannot be cancelled, so a check
   * that an earlier one has replaced does nothing.
   *
   * @returns whether the timer has elapsed
   */
  hasElapsed(serverIndex: number, at: number): boolean {
    const clock = this.#clocks[serverIndex];
    if (clock === undefined || clock.checkAt !== at) return false;
    clock.checkAt = Number.POSITIVE_INFINITY;
    if (clock.deadline <= this.#queue.now) return true;
    this.#planCheck(serverIndex, clock);
    return false;
  }

  /** A server's clock jumps, forward or back, by up to two election timeouts. */
  jump(serverIndex: number): void {
    const clock = this.#clocks[serverIndex];
    if (clock === undefined) return;
    const maxJump = 2 * this.#parameters.electionTimeout;
    this.#faults.clockJump++;
    clock.jump(this.#queue.now, this.#random.between(-maxJump, maxJump));
    this.#planEarlierCheck(serverIndex, clock);
  }

  #startLeaderDeadline(serverIndex: number): void {
    this.#leaderDeadlines[serverIndex] = this.#queue.now + this.#electionTimeout;
  }

  #set(serverIndex: number, ticks: number): void {
    const clock = this.#clocks[serverIndex];
    if (clock === undefined) return;
    clock.setTimer(this.#queue.now, ticks);
    this.#planEarlierCheck(serverIndex, clock);
  }

  /** A later deadline needs no new check: the planned one finds it, and plans the next. */
  #planEarlierCheck(serverIndex: number, clock: Clock): void {
    if (clock.checkAt > clock.deadline) this.#planCheck(serverIndex, clock);
  }

  #planCheck(serverIndex: number, clock: Clock): void {
    const at = clock.deadline;
    if (at === Number.POSITIVE_INFINITY) return;
    clock.checkAt = at;
    this.#queue.schedule(at - this.#queue.now, { type: "timer", serverIndex, at });
  }

  #drawRate(): number {
    const { clockDrift } = this.#parameters;
    const rate = this.#random.between(1000 - clockDrift, 1000 + clockDrift);
    if (rate > 1000) this.#faults.fastClock++;
    if (rate < 1000) this.#faults.slowClock++;
    return rate;
  }
}
