import { performance } from "node:perf_hooks";
import type { Server, ServerId } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";

/** The time in milliseconds. `lockstep bench elections` gives a simulated one. */
export interface Clock {
  now(): number;
}

/**
 * When this server last heard from each peer, by the clock. The core keeps a record of its own, by
 * which a leader without a majority steps down.
 */
export class HeardPeers {
  readonly #core: Server;
  readonly #milliseconds: number;
  readonly #clock: Clock;
  readonly #heardAt = new Map<ServerId, number>();

  /** @param milliseconds a peer that has been silent for longer does not count */
  constructor(core: Server, milliseconds: number, clock: Clock = performance) {
    this.#clock = clock;
    this.#core = core;
    this.#milliseconds = milliseconds;
  }

  note(peer: ServerId): void {
    this.#heardAt.set(peer, this.#clock.now());
  }

  /** Whether the peer was heard recently. */
  hears(peer: ServerId, milliseconds = this.#milliseconds): boolean {
    return (this.#heardAt.get(peer) ?? Number.NEGATIVE_INFINITY) > this.#clock.now() - milliseconds;
  }

  /** Whether this server and the peers that it hears are a majority of each set of voters. */
  get areMajority(): boolean {
    const core = this.#core;
    return hasMajority(core, (voter) => voter === core.id || this.hears(voter));
  }
}
