import { performance } from "node:perf_hooks";
import type { Timing } from "../settings/options.ts";

/** A timer that fires this late shows that the whole process was paused, including its input. */
const PAUSE_MS = 50;

/** After a pause, a living leader is heard within this many heartbeat intervals. */
const HEARTBEATS_AFTER_PAUSE = 2;

/**
 * The election timeout (§5.2). It is reset thousands of times a second, so a reset only moves the
 * deadline. The system's timer is set again when it fires.
 */
export class ElectionTimer {
  readonly #timing: Timing;
  readonly #elapsed: () => void;
  #deadline = 0;
  #timer: NodeJS.Timeout | null = null;
  /** The deadline for which the system's timer was set. `#deadline` may have moved since. */
  #timerAt = 0;
  /** A timeout is extended only once. In a busy program each timer is late. */
  #isExtended = false;

  constructor(timing: Timing, elapsed: () => void) {
    this.#timing = timing;
    this.#elapsed = elapsed;
  }

  /** Restarts the timer with a new random timeout. */
  reset(): void {
    this.#deadline = performance.now() + this.#timing.electionTimeoutMs * (1 + Math.random());
    this.#isExtended = false;
    if (this.#timer === null) this.#arm();
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #arm(): void {
    this.#timerAt = this.#deadline;
    const delay = Math.max(1, this.#deadline - performance.now());
    // Node runs timers before it reads its sockets. After a second pause, a heartbeat may wait there.
    const timer = setTimeout(() => setImmediate(() => this.#timer === timer && this.#due()), delay);
    this.#timer = timer;
  }

  #due(): void {
    this.#timer = null;
    const now = performance.now();
    const wasPaused = now - this.#timerAt > PAUSE_MS;
    if (now >= this.#deadline && wasPaused && !this.#isExtended) {
      // The leader may be alive, and may have been paused too.
      this.#isExtended = true;
      this.#deadline = now + HEARTBEATS_AFTER_PAUSE * this.#timing.heartbeatMs;
    }
    if (now < this.#deadline) {
      this.#arm();
      return;
    }

    this.reset();
    this.#elapsed();
  }
}
