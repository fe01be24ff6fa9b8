/** The time of a run. It is real, or simulated. */

/** Milliseconds. */
export interface Clock {
  now(): number;
  /** @returns a function that cancels the call */
  after(milliseconds: number, call: () => void): () => void;
}

export const REAL_CLOCK: Clock = {
  now: () => performance.now(),
  after: (milliseconds, call) => {
    const timer = setTimeout(call, milliseconds);
    return () => clearTimeout(timer);
  },
};

/** The timers of one run. After `stop`, none fires and no `sleep` ends. */
export class Timers {
  readonly #clock: Clock;
  readonly #began: number;
  readonly #pending = new Set<() => void>();
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#began = clock.now();
  }

  /** The milliseconds since the run began. */
  get now(): number {
    return this.#clock.now() - this.#began;
  }

  after(milliseconds: number, call: () => void): void {
    if (this.#isStopped) return;
    const cancel = this.#clock.after(milliseconds, () => {
      this.#pending.delete(cancel);
      call();
    });
    this.#pending.add(cancel);
  }

  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.after(milliseconds, resolve));
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#pending) cancel();
  }
}
