/** How a signal ends a command: at once, and with nothing left behind. */
import { setImmediate, setTimeout } from "node:timers/promises";
import { handOverFolders } from "./processes/guard.ts";

const SIGNALS = { SIGHUP: 1, SIGINT: 2, SIGQUIT: 3, SIGTERM: 15 } as const;

const handlers = new Map<string, () => void>();

/** For this long, a signal that comes again counts as the same one. */
const REPEAT_MILLISECONDS = 1000;

/** A repeat would kill a process that is just exiting. So it stays for this long after Ctrl-C. */
const STAY_MILLISECONDS = 200;

/** The signals that have just asked a command to end in order. */
const recent = new Set<string>();

/** Node has an exit handler of its own, which cleans nothing up. */
let exitHandlersOfNode = 0;

/**
 * Makes a signal run the exit handlers, which stop child processes and remove scratch folders. By
 * default Node would skip them.
 *
 * @param print gets the message that the run was interrupted
 */
export function exitOnSignals(print: (text: string) => void): void {
  exitHandlersOfNode = process.listenerCount("exit");
  for (const [signal, number] of Object.entries(SIGNALS)) {
    const exit = (): void => {
      if (recent.has(signal)) return;
      print(`lockstep: stopped by ${signal}; what was not finished has no result\n`);
      process.exit(128 + number);
    };
    handlers.set(signal, exit);
    // Without a listener, a repeat would end the process during its exit handlers.
    process.on(signal, exit);
  }
}

/**
 * Lets `signal` not end the process in the next second. One Ctrl-C can arrive twice: the terminal
 * sends it to npm and to the command, and npm passes its own on.
 *
 * @returns a promise that resolves when the signal counts again
 */
export async function ignoreRepeats(signal: string): Promise<void> {
  recent.add(signal);
  await setTimeout(STAY_MILLISECONDS, null, { ref: signal === "SIGINT" });
  await setTimeout(REPEAT_MILLISECONDS - STAY_MILLISECONDS, null, { ref: false });
  // After long work, timers run before the signals that have come meanwhile. An immediate runs later.
  await setImmediate();
  recent.delete(signal);
}

/**
 * Runs long work that never returns to the event loop, such as a search of the compiled engine.
 * No handler of a signal could run before its end. So those of `exitOnSignals` are taken away for
 * that time, and a signal ends the process at once. The guard then removes the scratch folders.
 * The handlers stay if something else must be cleaned up.
 */
export async function endingAtSignal<Result>(work: () => Result): Promise<Result> {
  // A signal that came during earlier work would be dropped with its handler. After two turns of
  // the event loop, that handler has run.
  await setImmediate();
  await setImmediate();
  const taken = [...handlers].filter(([signal, exit]) => process.listenerCount(signal, exit) > 0);
  if (taken.length === 0) return work();
  // Each scratch folder has one exit handler.
  if (process.listenerCount("exit") > exitHandlersOfNode + handOverFolders()) return work();

  for (const [signal, exit] of taken) process.removeListener(signal, exit);
  try {
    return work();
  } finally {
    for (const [signal, exit] of taken) process.on(signal, exit);
  }
}
