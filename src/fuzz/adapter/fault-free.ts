/** Runs an adapter's cluster without faults: every message arrives, and every clock is right. */
import { serverIndexOf } from "../sim/cluster.ts";
import type { Move } from "../sim/moves.ts";
import { Random } from "../sim/random.ts";
import type { AdapterHost } from "./host.ts";
import { electionTicksOf } from "./offers.ts";
import type { AdapterWorld } from "./world.ts";

/** The time between two heartbeats or ticks. In one unit of time, one message is delivered. */
export const HEARTBEAT = 8;
/** For an adapter without ticks: the shortest election timeout, in heartbeats. */
const ELECTION_HEARTBEATS = 4;
/**
 * A removed server's clock runs for this many election timeouts, then pauses for as many, and so
 * on.
 */
const REMOVED_SERVER_PAUSE = 3;

/**
 * A phase without faults. Messages that are in flight at its start are dropped. So its result
 * depends only on the moves before it, and those can be shrunk.
 */
export class FaultFreeRun {
  now = 0;
  /** When an election timer last elapsed. With ticks: when a server last began an election. */
  lastElectionAt = 0;
  /** The calls so far, without ticks. */
  calls = 0;
  /** The longest election timeout. */
  readonly electionTimeout: number;
  /** The servers that take part: those that are up, without the removed ones that were stopped. */
  running: readonly AdapterHost[] = [];
  /** The running servers that are members or may become members. */
  members: readonly AdapterHost[] = [];
  readonly #world: AdapterWorld;
  readonly #random: Random;
  readonly #maxCalls: number;
  /** By server: when its timer elapses, and whether it led when the timer was set. */
  readonly #timers: { at: number; leads: boolean }[];

  constructor(world: AdapterWorld, maxCalls: number) {
    const { offers, hosts } = world;
    this.#world = world;
    this.#maxCalls = maxCalls;
    this.#random = new Random(world.seed);
    this.electionTimeout =
      2 * HEARTBEAT * (offers.ticks ? electionTicksOf(offers) : ELECTION_HEARTBEATS);
    this.#timers = hosts.map((host) => this.#newTimer(host));
    world.takeSent();
    world.timerReset.fill(false);
    this.#chooseServers();
  }

  /** The leader of the latest term. */
  get leader(): AdapterHost | undefined {
    let leader: AdapterHost | undefined;
    for (const host of this.running) {
      if (host.leads && host.state.term > (leader?.state.term ?? -1)) leader = host;
    }
    return leader;
  }

  /** Whether the servers have sent so many messages that the run must end. */
  get isFlooded(): boolean {
    return this.calls > this.#maxCalls;
  }

  /** Makes the moves that the caller has queued, and lets one unit of time pass. */
  async step(): Promise<void> {
    const world = this.#world;
    const movesBefore = world.records.length;
    this.now++;
    for (const packet of world.takeSent()) {
      const isRunning = this.running.some(
        ({ serverIndex }) => serverIndex === serverIndexOf(packet.to),
      );
      if (isRunning && !this.isFlooded && world.deliver(packet)) this.calls++;
    }
    // Each flush is a wait for the adapter. Unlike a timer, a tick does not depend on the deliveries.
    if (!world.isIdle && !world.offers.ticks) await this.#flush();
    for (const host of this.running) {
      const move = this.#timerMove(host);
      if (move !== null) world.apply(move);
    }
    if (!world.isIdle) await this.#flush();
    while (this.#queueAllWork()) await this.#flush();
    if (world.parameters.firstVoters > 0 && world.records.length > movesBefore)
      this.#chooseServers();
  }

  /** @returns whether any server had pending work */
  #queueAllWork(): boolean {
    let hasWork = false;
    for (const host of this.running) {
      if (this.#queueWork(host)) hasWork = true;
    }
    return hasWork;
  }

  /** Queues the pending writes, or else the pending applies. @returns whether there were any */
  #queueWork({ serverIndex: server, pendingWrites, pendingApplies }: AdapterHost): boolean {
    if (pendingWrites + pendingApplies === 0 || this.#world.violation || this.isFlooded)
      return false;
    const type = pendingWrites > 0 ? "flush" : "apply";
    while (!this.isFlooded && this.#world.apply({ type, server })) this.calls++;
    return true;
  }

  #timerMove(host: AdapterHost): Move | null {
    const server = host.serverIndex;
    if (this.now < (this.#timers[server]?.at ?? 0)) return null;
    this.#timers[server] = this.#newTimer(host);
    // A removed server's elections disturb the members, so its clock must pause. But the members
    // may need that server, so its clock must also run.
    const isPaused = Math.floor(this.now / (REMOVED_SERVER_PAUSE * this.electionTimeout)) % 2 === 1;
    if (isPaused && !this.members.includes(host)) return null;
    if (this.#world.offers.ticks) return { type: "tick", server };
    if (!host.leads && this.#expectsHeartbeats(host)) this.lastElectionAt = this.now;
    return { type: host.leads ? "heartbeat" : "timeout", server, held: false };
  }

  #expectsHeartbeats({ id }: AdapterHost): boolean {
    return this.#world.members.committed.members.includes(id);
  }

  #flush(): Promise<void> {
    const world = this.#world;
    return world.flush((server) => {
      const host = world.hosts[server];
      if (host === undefined) return;
      const isReset = world.timerReset[server] === true && !host.leads;
      world.timerReset[server] = false;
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
