import { performance } from "node:perf_hooks";
import type { Timing } from "../settings/options.ts";

/** A timer that fires this late shows that the whole process was paused, including its input. */
const PAUSE_MS = 50;

/**
 * The election timeout (§5.2). It is reset thousands of times a second, so a reset only moves the
 * deadline. The system's timer is set again when it fires.
 */
export class ElectionTimer {
  readonly #electionTimeoutMs: number;
  readonly #elapsed: () => void;
  #deadline = 0;
  #timer: NodeJS.Timeout | null = null;
  /** The deadline for which the system's timer was set. `#deadline` may have moved since. */
  #timerAt = 0;

  constructor(timing: Timing, elapsed: () => void) {
    this.#electionTimeoutMs = timing.electionTimeoutMs;
    this.#elapsed = elapsed;
  }

  /** Restarts the timer with a new random timeout. */
  reset(): void {
    this.#deadline = performance.now() + this.#electionTimeoutMs * (1 + Math.random());
    if (this.#timer === null) this.#arm();
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #arm(): void {
    this.#timerAt = this.#deadline;
    const delay = Math.max(1, this.#deadline - performance.now());
    this.#timer = setTimeout(() => this.#due(), delay);
  }

  #due(): void {
    this.#timer = null;
    const now = performance.now();
    if (now < this.#deadline) {
      this.#arm();
      return;
    }
    // After a pause, the process first reads its waiting messages: the leader may be alive.
    const wasPaused = now - this.#timerAt > PAUSE_MS;
    this.reset();
    if (!wasPaused) this.#elapsed();
  }
}
