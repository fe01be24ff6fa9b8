/** Time limits for synchronous code that may loop for ever. */
import { createContext, Script } from "node:vm";

const SIGNALS = ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const;

// Only `node:vm` can end a running loop on this thread. So a script calls the function.
const context: { run: () => void } = { run: () => {} };
createContext(context);
const script = new Script("run()");

/**
 * Calls `run`, and ends it after that time even in the middle of a loop.
 *
 * @returns whether it ended by itself
 */
export function endsWithin(milliseconds: number, run: () => void): boolean {
  context.run = run;
  try {
    script.runInContext(context, { timeout: milliseconds });
    return true;
  } catch (error) {
    // The error comes from another V8 context, so `instanceof Error` is false.
    const { code } = error as { readonly code?: unknown };
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return false;
    throw error;
  }
}

/** The time limit of the first attempt. Each retry multiplies it by `RETRY_FACTOR`. */
const FIRST_MILLISECONDS = 1000;
const RETRY_FACTOR = 4;

/** A run that needs more CPU time than this counts as endless. The longest take a second or two. */
const MAX_CPU_MICROSECONDS = 10_000_000;

/**
 * Calls `run` with a time limit. The machine may be busy, so after a timeout it starts `run` again
 * with a longer limit. It gives up when one attempt has used `maxCpuMicroseconds`.
 *
 * @returns whether it ended
 */
export async function runUnlessEndless(
  run: () => void,
  maxCpuMicroseconds = MAX_CPU_MICROSECONDS,
): Promise<boolean> {
  if (endsWithin(FIRST_MILLISECONDS, run)) return true;
  for (let milliseconds = FIRST_MILLISECONDS * RETRY_FACTOR; ; milliseconds *= RETRY_FACTOR) {
    // Handle the signals that arrived during the attempt.
    await yieldToEventLoop();
    const before = process.cpuUsage();
    if (withDefaultSignalHandling(() => endsWithin(milliseconds, run))) return true;
    const { user, system } = process.cpuUsage(before);
    if (user + system >= maxCpuMicroseconds) return false;
  }
}

/** Yields to the event loop, so that signals and timers are handled. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/**
 * Calls `act` without signal listeners. A listener cannot run during a loop, but the default action
 * still ends the process.
 */
function withDefaultSignalHandling<Result>(act: () => Result): Result {
  const listeners = SIGNALS.map((signal) => [signal, process.rawListeners(signal)] as const);
  for (const signal of SIGNALS) process.removeAllListeners(signal);
  try {
    return act();
  } finally {
    for (const [signal, before] of listeners) {
      for (const listener of before) process.on(signal, listener as NodeJS.SignalsListener);
    }
  }
}
