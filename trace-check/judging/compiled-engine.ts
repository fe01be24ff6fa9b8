/** The engine without Java: `spec/TraceRaft.tla`, compiled, takes the named action of each event. */
import { stat } from "node:fs/promises";
import type { TraceToCheck } from "../reading/traces.ts";
import { checkExecution, checkFile } from "./check-files.ts";
import { type Engine, EngineError, type Verdict } from "./engine.ts";
import { receiptsIn } from "./event-stream.ts";
import { openPool, type Pool } from "./pool.ts";
import type { SpecOptions } from "./trace-spec.ts";
import { Watch } from "./watch.ts";

/** The engine that has the compiled spec judge traces. It needs no Java. */
export function createCompiledEngine(options: SpecOptions = {}): Engine {
  return {
    name: "compiled",

    async check(traces) {
      return traces.map((trace) => judge(trace, options));
    },
  };
}

/** Less is checked as fast by one thread: the others take a while to start. */
const WORTH_A_POOL_BYTES = 16 * 1024 * 1024;

/** The same engine for files: it checks them as it reads them, in so many threads. */
export function createFileEngine(workers: number): Engine {
  let pool: Pool | null = null;
  /** In this thread, files are checked one after the other: Ctrl-C then acts between any two. */
  let last: Promise<unknown> = Promise.resolve();
  return {
    ...createCompiledEngine(),
    async expect(files) {
      if (workers < 2 || files.length < 2) return;
      const stats = await Promise.all(files.map((file) => stat(file).catch(() => ({ size: 0 }))));
      if (stats.reduce((sum, { size }) => sum + size, 0) >= WORTH_A_POOL_BYTES) {
        pool = openPool(Math.min(workers, files.length));
      }
    },
    async checkFile(file, rules) {
      if (pool !== null) return await pool.check({ files: [file], isExecution: false, rules });
      const check = last.then(() => checkFile(file, rules));
      last = check.catch(() => {});
      return await check;
    },
    async checkExecution(files, rules) {
      if (pool === null) return await checkExecution(files, rules);
      return await pool.check({ files, isExecution: true, rules });
    },
    async close() {
      await pool?.close();
      pool = null;
    },
  };
}

/** The verdict on one trace. @throws EngineError where there is none */
export function judge(trace: TraceToCheck, options: SpecOptions = {}): Verdict {
  if (trace.events.length === 0) {
    throw new EngineError(`${trace.name} has no events, so that there is nothing to check`);
  }
  const { name, header, events, loggedBy } = trace;
  const known = { ...(loggedBy && { loggedBy }), receipts: receiptsIn(events) };
  const watch = new Watch(name, header, { ...options, ...known });
  for (const event of events) watch.take(event);
  return { trace: name, eventsChecked: watch.events, divergence: watch.divergence };
}
