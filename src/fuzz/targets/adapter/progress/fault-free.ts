/** Runs an adapter's cluster without faults: every message arrives, and every clock is right. */

import { Random, scatter } from "../../../../support/random.ts";
import { serverIndexOf } from "../../../moves/cluster.ts";
import type { Move } from "../../../moves/move.ts";
import { electionTicksOf } from "../protocol/offers.ts";
import type { AdapterHost } from "../world/host.ts";
import { RejectionLoops } from "../world/rejection-loops.ts";
import type { AdapterWorld, Packet } from "../world/world.ts";
import { groupByLink, orderArrivals } from "./delivery-order.ts";
import { ElectionWatch } from "./needless-elections.ts";

/** The time between two heartbeats or ticks. A message takes one unit of time. */
export const HEARTBEAT = 8;
/** For an adapter without ticks: the shortest election timeout, in heartbeats. */
const ELECTION_HEARTBEATS = 4;
/**
 * A removed server's clock runs for this many election timeouts, then pauses for as many, and so
 * on.
 */
const REMOVED_SERVER_PAUSE = 3;
/** In a storm, a link carries so many messages in one unit of time. */
const LINK_CAPACITY = 4;

/** The one fault that a closing phase may keep up. The other servers must not suffer from it. */
export interface LastingFault {
  /** The servers whose writes do not end. */
  readonly stalled?: readonly AdapterHost[];
  readonly isLost?: (packet: Packet) => boolean;
}

/**
 * The network and the clocks of a phase without faults. Messages that are in flight at its start
 * are dropped. So its result depends only on the moves before it, and those can be shrunk.
 *
 * Each `step` is one unit of time. For example, the timer of s1 elapses in one step. Its
 * RequestVote messages arrive in the next, and the votes in the step after that.
 *
 * A storm is a phase with more deliveries than its limit, as when each reply causes two new
 * requests. The links then drop most messages, so that time still passes.
 */
export class FaultFreeRun {
  now = 0;
  /**
   * When a member's election timer last elapsed. With ticks: when a member last acted as a
   * candidate.
   */
  lastElectionAt = 0;
  /** When the servers had sent so many messages that the links began to drop some; null before. */
  stormSince: number | null = null;
  /** How many messages have arrived. */
  deliveries = 0;
  /** The longest election timeout. */
  readonly electionTimeout: number;
  /** The servers that take part: those that are up, without the removed ones that were stopped. */
  running: readonly AdapterHost[] = [];
  /** The running servers that are members or may become members. */
  members: readonly AdapterHost[] = [];
  fault: LastingFault | null = null;
  readonly #world: AdapterWorld;
  readonly #random: Random;
  /** Apart from `#random`, so that the order of delivery changes no timer. */
  readonly #forOrder: Random;
  readonly #maxCalls: number;
  readonly #elections: ElectionWatch;
  readonly #rejectionLoops: RejectionLoops;
  /** When a link last dropped a message. */
  #lastDropAt = 0;
  /** Whether no message arrived in this unit of time. */
  #isSilent = false;
  /** The writes and applies in this unit of time. */
  #work = 0;
  /** The server whose clock runs at half speed while no server leads. */
  readonly #slow: AdapterHost | undefined;
  /** By server: when its timer elapses, and whether it led when the timer was set. */
  readonly #timers: { at: number; leads: boolean }[];

  constructor(world: AdapterWorld, maxCalls: number) {
    const { offers, hosts } = world;
    this.#world = world;
    this.#maxCalls = maxCalls;
    this.#random = new Random(world.seed);
    this.#forOrder = new Random(scatter(world.seed, 1));
    this.electionTimeout =
      2 * HEARTBEAT * (offers.ticks ? electionTicksOf(offers) : ELECTION_HEARTBEATS);
    this.#timers = hosts.map((host) => this.#newTimer(host));
    this.#elections = new ElectionWatch(world, {
      toHandle: 2 * HEARTBEAT,
      toReach: this.electionTimeout / 2,
    });
    this.#rejectionLoops = new RejectionLoops(world.records);
    world.takeSent();
    world.timerResets.clear();
    this.#chooseServers();
    // The others may need the longest log, so a slow clock is worst there. A lease forbids it.
    if (offers.slowClock && offers.reads !== "lease" && world.seed % 2 === 0)
      this.#slow = this.members.toSorted((a, b) => b.state.lastIndex - a.state.lastIndex)[0];
  }

  /** The server with a slow clock, if there is one now. */
  get slow(): AdapterHost | undefined {
    return this.#slow && this.leader === undefined ? this.#slow : undefined;
  }

  /** The leader of the latest term. */
  get leader(): AdapterHost | undefined {
    let leader: AdapterHost | undefined;
    for (const host of this.running) {
      if (host.leads && host.state.term > (leader?.state.term ?? -1)) leader = host;
    }
    return leader;
  }

  /** Whether a server's writes or applies never end, so that no time can pass. */
  get isOverworked(): boolean {
    return this.#work > this.#maxCalls;
  }

  /** Whether no message is under way, or the links have carried all for an election timeout. */
  get isCalm(): boolean {
    return this.#isSilent || this.now - this.#lastDropAt > this.electionTimeout;
  }

  /** Makes the moves that the caller has queued, and lets one unit of time pass. */
  async step(): Promise<void> {
    const world = this.#world;
    const movesBefore = world.records.length;
    this.now++;
    this.#work = 0;
    for (const packet of orderArrivals(this.#arrivals(), world.order, this.#forOrder)) {
      if (this.fault?.isLost?.(packet)) continue;
      const isRunning = this.running.some(
        ({ serverIndex }) => serverIndex === serverIndexOf(packet.to),
      );
      if (isRunning && world.deliver(packet)) this.deliveries++;
    }
    // Each flush is a wait for the adapter. Unlike a timer, a tick does not depend on the deliveries.
    if (!world.isIdle && !world.offers.ticks) await this.#flush();
    for (const host of this.running) {
      const move = this.#timerMove(host);
      if (move !== null) world.apply(move);
    }
    // A stalled server's state machine may wait for its disk, so it gets only one call at a time.
    for (const { serverIndex: server } of this.fault?.stalled ?? [])
      world.apply({ type: "apply", server });
    if (!world.isIdle) await this.#flush();
    // Writes and applies take no time, and one may cause the next. `isOverworked` ends the loop.
    while (this.#queueAllWork()) await this.#flush();
    if (world.parameters.firstVoters > 0 && world.records.length > movesBefore)
      this.#chooseServers();
  }

  /**
   * The messages that arrive now. In a storm, each link drops most of them, as a real one would. So
   * time still passes, and the storm can end.
   */
  #arrivals(): readonly Packet[] {
    const sent = this.#world.takeSent();
    this.#isSilent = sent.length === 0;
    if (this.stormSince === null && this.deliveries + sent.length <= this.#maxCalls)
      return this.#rejectionLoops.merge(sent);
    this.stormSince ??= this.now;
    return groupByLink(sent).flatMap((link) => {
      if (link.length > LINK_CAPACITY) this.#lastDropAt = this.now;
      // The newest message always arrives, and each other one has the same chance.
      const kept = new Set([link.length - 1]);
      while (kept.size < Math.min(LINK_CAPACITY, link.length))
        kept.add(this.#random.below(link.length));
      return link.filter((_, position) => kept.has(position));
    });
  }

  /** @returns whether any server had pending work */
  #queueAllWork(): boolean {
    let hasWork = false;
    for (const host of this.running) {
      if (!this.fault?.stalled?.includes(host) && this.#queueWork(host)) hasWork = true;
    }
    return hasWork;
  }

  /** Queues the pending writes, or else the pending applies. @returns whether there were any */
  #queueWork({ serverIndex: server, pendingWrites, pendingApplies }: AdapterHost): boolean {
    if (pendingWrites + pendingApplies === 0 || this.#world.violation || this.isOverworked)
      return false;
    const type = pendingWrites > 0 ? "flush" : "apply";
    // `apply` lowers the host's count at once, and returns false when none is left.
    while (!this.isOverworked && this.#world.apply({ type, server })) this.#work++;
    return true;
  }

  /** The move of a server whose timer has elapsed, or null. It sets the next timer. */
  #timerMove(host: AdapterHost): Move | null {
    const server = host.serverIndex;
    if (this.now < (this.#timers[server]?.at ?? 0)) return null;
    this.#timers[server] = this.#newTimer(host);
    // A removed server's elections disturb the members, so its clock must pause. But the members
    // may need that server, so its clock must also run.
    const isPaused = Math.floor(this.now / (REMOVED_SERVER_PAUSE * this.electionTimeout)) % 2 === 1;
    if (isPaused && !this.members.includes(host)) return null;
    // The slow clock skips every other heartbeat interval, so it runs at half speed.
    if (host === this.slow && Math.floor(this.now / HEARTBEAT) % 2 === 1) return null;
    if (this.#world.offers.ticks) return { type: "tick", server };
    // LeadersStay reads this time. With ticks the adapter has the timer, and `#flush` sets the
    // time.
    if (!host.leads && this.#expectsHeartbeats(host)) this.lastElectionAt = this.now;
    return { type: host.leads ? "heartbeat" : "timeout", server, held: false };
  }

  /**
   * A leader need not send to a server outside the committed members, so its elections prove
   * nothing. A witness begins none.
   */
  #expectsHeartbeats({ id, isWitness }: AdapterHost): boolean {
    return !isWitness && this.#world.members.committed.members.includes(id);
  }

  /**
   * Makes the queued moves. A server's timer is set again if a move has reset it, or has changed
   * whether the server leads.
   */
  #flush(): Promise<void> {
    const world = this.#world;
    return world.flush((record) => {
      const { host } = record;
      const server = host.serverIndex;
      if (this.stormSince === null && this.fault === null)
        this.#elections.observe(record, this.leader, this.now);

      // A reset is about the election timer, so it must not delay a leader's heartbeat.
      const isReset = world.timerResets.take(host) && !host.leads;
      if (world.offers.ticks) {
        if (host.state.role === "Candidate" && this.#expectsHeartbeats(host))
          this.lastElectionAt = this.now;
      } else if (isReset || host.leads !== this.#timers[server]?.leads) {
        this.#timers[server] = this.#newTimer(host);
      }
    });
  }

  #newTimer({ leads }: AdapterHost): { at: number; leads: boolean } {
    const random = this.#random;
    if (this.#world.offers.ticks) {
      // Most ticks come together, which saves waits. Some come late, so that servers with equal
      // timeouts do not split the vote for ever.
      const nextBeat = this.now - (this.now % HEARTBEAT) + HEARTBEAT;
      return { at: nextBeat + (random.happens(250) ? HEARTBEAT / 2 : 0), leads };
    }
    const timeout = random.between(this.electionTimeout / 2, this.electionTimeout);
    return { at: this.now + (leads ? HEARTBEAT : timeout), leads };
  }

  /** As an operator would, this stops the removed servers once every member has applied the change. */
  #chooseServers(): void {
    const { hosts, members } = this.#world;
    const up = hosts.filter(({ isUp }) => isUp);
    this.members = members.possibleMembers(up);
    const allKnowTheChange = this.members.every(
      (host) => !this.#expectsHeartbeats(host) || members.isUpToDate(host),
    );
    this.running = allKnowTheChange ? this.members : up;
  }
}
