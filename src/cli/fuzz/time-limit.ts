/** Runs that may never end, and can be ended all the same. */
import { createContext, Script } from "node:vm";

const SIGNALS = ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const;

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
    // The error is one of the context: to this program it is an object like any other.
    const { code } = error as { readonly code?: unknown };
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return false;
    throw error;
  }
}

/** How long a run may take at first, and by how much more when it is tried again. */
const FIRST_MILLISECONDS = 1000;
const MORE = 4;

/** A run that needs more of the processor than this has no end. The longest take a second or two. */
const MOST_CPU_MICROSECONDS = 10_000_000;

/**
 * Calls `run`, again from its beginning with more time if the machine was too busy, until it has
 * ended or has had far more of the processor than it needs.
 *
 * @param most what is far more than it needs
 * @returns whether it ended
 */
export async function comesToAnEnd(
  run: () => void,
  most = MOST_CPU_MICROSECONDS,
): Promise<boolean> {
  if (endsWithin(FIRST_MILLISECONDS, run)) return true;
  for (let milliseconds = FIRST_MILLISECONDS * MORE; ; milliseconds *= MORE) {
    // Signals that came meanwhile are heard here.
    await nextTurn();
    const before = process.cpuUsage();
    if (endsAtSignals(() => endsWithin(milliseconds, run))) return true;
    const { user, system } = process.cpuUsage(before);
    if (user + system >= most) return false;
  }
}

/** Lets the process hear signals, and whatever else waits. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** Has signals end the process at once, as they do by default: while a loop runs, no listener is called. */
function endsAtSignals<Result>(act: () => Result): Result {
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
