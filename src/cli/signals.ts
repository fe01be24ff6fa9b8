/** What commands do at Ctrl-C and SIGTERM. */

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** Resolves at the first signal to stop; a second one ends the process at once. */
export function stopSignal(): Promise<null> {
  return new Promise((resolve) => {
    for (const signal of SIGNALS) {
      // Remove the default handler, which exits.
      process.removeAllListeners(signal);
      process.once(signal, () => resolve(null));
    }
  });
}

/** Lets a signal end a run early, so that the run can still be checked. */
export interface Interruption {
  /** Aborted by the first signal. */
  readonly signal: AbortSignal;
  /** Restores the earlier handlers of the signals. */
  end(): void;
}

/**
 * The first signal only asks the run to end. The earlier handlers are then restored, so a second
 * one ends the process.
 *
 * @param onInterrupt is called at the first signal
 */
export function interruption(onInterrupt: () => void): Interruption {
  const controller = new AbortController();
  const before = SIGNALS.map((signal) => [signal, process.listeners(signal)] as const);
  const end = () => {
    for (const [signal, listeners] of before) {
      process.removeListener(signal, interrupt);
      for (const listener of listeners) {
        if (!process.listeners(signal).includes(listener)) process.on(signal, listener);
      }
    }
  };
  const interrupt = () => {
    end();
    onInterrupt();
    controller.abort();
  };
  for (const signal of SIGNALS) {
    process.removeAllListeners(signal);
    process.on(signal, interrupt);
  }
  return { signal: controller.signal, end };
}
