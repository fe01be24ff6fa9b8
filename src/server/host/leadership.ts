import type { Server, ServerId, Term } from "../../core/index.ts";
import type { ServerEvent } from "../running-server.ts";

/** The leader as this server knows it, which may be the server itself; null if it knows none. */
export function leaderOf(core: Server): ServerId | null {
  return core.role === "Leader" ? core.id : core.knownLeader;
}

/** Tracks the known leader and since when it leads. Notifies the program of changes. */
export class LeadershipWatch {
  readonly #core: Server;
  readonly #onEvent: (event: ServerEvent) => void;
  #leader: ServerId | null = null;
  #term: Term = 0;
  /** In milliseconds since 1970. */
  #since = Date.now();
  #hasLostMajority = false;
  #hasEnded = false;

  constructor(core: Server, onEvent: (event: ServerEvent) => void) {
    this.#core = core;
    this.#onEvent = onEvent;
  }

  /** The time at which the known leader last changed, to another one or to none. */
  get since(): string {
    return new Date(this.#since).toISOString();
  }

  /** Whether this server stepped down for lack of a majority, and has known no leader since. */
  get hasLostMajority(): boolean {
    return this.#hasLostMajority;
  }

  /** Called after the core has taken steps. */
  follow(): void {
    // The server may fail in the middle of a step.
    if (this.#hasEnded) return;
    const { id, currentTerm: term, configuration } = this.#core;
    const leader = leaderOf(this.#core);
    // The same leader in a new term is a change. A new term without a leader is not.
    if (leader === this.#leader && (leader === null || term === this.#term)) return;
    // In a later term, another server has deposed this one. In the same term, it gave up by itself.
    const hasSteppedDown = this.#leader === id && leader === null && term === this.#term;
    this.#leader = leader;
    this.#term = term;
    this.#since = Date.now();
    this.#onEvent({ type: "leader", leader, term });
    // A leader that was removed also steps down, but has not lost its majority.
    if (hasSteppedDown && configuration.voters.includes(id)) this.#noteMajority({ isHeard: false });
    if (leader !== null && this.#hasLostMajority) this.#noteMajority({ isHeard: true });
  }

  /** The server has stopped or failed. Its core takes no more steps, and still names a leader. */
  end(): void {
    this.#hasEnded = true;
    if (this.#leader === null) return;
    this.#leader = null;
    this.#since = Date.now();
    try {
      this.#onEvent({ type: "leader", leader: null, term: this.#core.currentTerm });
    } catch {
      // The server must still close its files.
    }
  }

  #noteMajority({ isHeard }: { isHeard: boolean }): void {
    this.#hasLostMajority = !isHeard;
    this.#onEvent({ type: "majority", isHeard });
  }
}
