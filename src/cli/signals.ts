/** What commands do at Ctrl-C and SIGTERM. */
import { ignoreRepeats } from "../support/exit-on-signals.ts";

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** Resolves at the first signal to stop; a later one ends the process at once. */
export function stopSignal(): Promise<null> {
  return new Promise((resolve) => {
    const stop = async (signal: NodeJS.Signals): Promise<void> => {
      resolve(null);
      await ignoreRepeats(signal);
      // The system's own action also ends a process that waits for a hung disk.
      process.off(signal, stop);
    };
    for (const signal of SIGNALS) takeOver(signal, stop);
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
 * The first signal only asks the run to end. The earlier handlers are then restored, so a later
 * one ends the process, unless it is only a repeat: see `ignoreRepeats`.
 *
 * @param onInterrupt is called at the first signal
 */
export function interruption(onInterrupt: () => void): Interruption {
  const controller = new AbortController();
  const interrupt = (signal: NodeJS.Signals) => {
    void ignoreRepeats(signal);
    end();
    onInterrupt();
    controller.abort();
  };
  const restores = SIGNALS.map((signal) => takeOver(signal, interrupt));
  const end = () => {
    for (const restore of restores.splice(0)) restore();
  };
  return { signal: controller.signal, end };
}

/**
 * Makes `listener` the only one of a signal. The signal has a listener at each moment, because it
 * would otherwise end the process.
 *
 * @returns a function that restores the earlier listeners
 */
export function takeOver(signal: NodeJS.Signals, listener: NodeJS.SignalsListener): () => void {
  const earlier = process.listeners(signal);
  process.on(signal, listener);
  for (const each of earlier) process.off(signal, each);
  return () => {
    for (const each of earlier) process.on(signal, each);
    process.off(signal, listener);
  };
}
