/**
 * Preloaded into a process. Once the file CHURN_AFTER exists, it creates garbage in the old
 * generation, beside 60 MB of live data. It writes the peak ratio of heap size to live data into
 * the file CHURN_RESULT.
 */
import { existsSync, writeFileSync } from "node:fs";
import { constants, PerformanceObserver } from "node:perf_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** @param {number} at */
function record(at) {
  return { at, text: `record ${at}`, list: [at, at, at, at] };
}

/** Collects all garbage, and waits until the observers in this process have heard of it. */
async function collect() {
  const reported = new Promise((resolve) => {
    const observer = new PerformanceObserver((list) => {
      if (!list.getEntries().some(isForced)) return;
      observer.disconnect();
      resolve(null);
    });
    observer.observe({ entryTypes: ["gc"] });
  });
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  await reported;
  await nextTurn();
}

/** @param {import("node:perf_hooks").PerformanceEntry} entry */
function isForced(entry) {
  const { flags } = /** @type {{ flags: number }} */ (entry.toJSON().detail);
  return (flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0;
}

/** @param {string} result */
async function churn(result) {
  const held = Array.from({ length: 300_000 }, (_, at) => record(at));
  await collect();
  const alive = process.memoryUsage().heapUsed;
  let most = 0;
  let index = 0;
  for (let turn = 0; turn < 200; turn++) {
    for (let made = 0; made < 10_000; made++) {
      index = (index + 7919) % held.length;
      held[index] = record(made);
    }
    most = Math.max(most, process.memoryUsage().heapUsed);
    await nextTurn();
  }
  writeFileSync(result, String(most / alive));
}

const { CHURN_AFTER = "", CHURN_RESULT = "" } = process.env;
const timer = setInterval(() => {
  if (!existsSync(CHURN_AFTER)) return;
  clearInterval(timer);
  void churn(CHURN_RESULT);
}, 20);
