/**
 * Preloaded into `lockstep serve`. Its variables:
 *
 * - PROBE_SIGNALS="A B": when the process has handled the signal A, it gets B.
 * - PROBE_HANGS: the process does not end by itself.
 * - PROBE_FLAGS=FILE: gets each flag of V8, with "before" if PROBE_FOLDER does not exist yet.
 */
import { appendFileSync, existsSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import v8 from "node:v8";

const { PROBE_SIGNALS, PROBE_HANGS, PROBE_FLAGS, PROBE_FOLDER = "" } = process.env;

if (PROBE_SIGNALS !== undefined) {
  const [first, second] = PROBE_SIGNALS.split(" ");
  const emit = process.emit.bind(process);
  let isSent = false;
  // A listener would keep the signal from ending the process.
  const emitAndRepeat = (/** @type {Parameters<typeof emit>} */ ...event) => {
    const hasListeners = emit(...event);
    if (event[0] !== first || isSent) return hasListeners;
    isSent = process.kill(process.pid, second);
    return hasListeners;
  };
  Object.assign(process, { emit: emitAndRepeat });
}

if (PROBE_HANGS !== undefined) setInterval(() => {}, 1000);

if (PROBE_FLAGS !== undefined) {
  const set = v8.setFlagsFromString;
  v8.setFlagsFromString = (flag) => {
    appendFileSync(PROBE_FLAGS, `${existsSync(PROBE_FOLDER) ? "after" : "before"} ${flag}\n`);
    set(flag);
  };
  syncBuiltinESMExports();
}
