/** A busy follower executes its entries at this interval. */
const INTERVAL_MILLISECONDS = 20;

/** With more entries than this at once, the work is in large pieces already. */
const FEW_ENTRIES = 64;

/**
 * Lets a busy follower execute many entries together. No client waits for a follower's state
 * machine, but on a shared machine the leader waits for the CPU that it uses. An idle follower, or
 * one that is behind, executes at once.
 */
export class FollowerPace {
  readonly #onDue: () => void;
  #timer: NodeJS.Timeout | null = null;

  /** @param onDue called when the pause has ended */
  constructor(onDue: () => void) {
    this.#onDue = onDue;
  }

  get isPaused(): boolean {
    return this.#timer !== null;
  }

  /** The state machine has just caught up, by executing this many entries. */
  noteCaughtUp(entries: number): void {
    if (entries === 0 || entries > FEW_ENTRIES) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      this.#onDue();
    }, INTERVAL_MILLISECONDS);
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }
}
