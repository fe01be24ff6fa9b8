import { performance } from "node:perf_hooks";
import { system } from "./node-files.ts";

/** Two running totals, in milliseconds. Only the difference of two readings has a meaning. */
export interface WaitedTime {
  readonly disk: number;
  readonly pool: number;
}

/**
 * Says what a write has waited for: the disk, or a thread of Node's pool. Time in which this thread
 * runs other code counts for neither.
 */
export class DiskClock {
  /** A visit of the pool costs about as much as a quick flush. So it is off without a reason. */
  watchesPool = false;
  /** The time for which calls of the disk have blocked this thread. */
  #blocked = 0;
  /** The idle time during earlier visits. */
  #pool = 0;
  #visits = 0;
  #idleAtVisit = 0;

  read(): WaitedTime {
    const idle = readIdleTime();
    const pool = this.#pool + (this.#visits > 0 ? idle - this.#idleAtVisit : 0);
    return { disk: this.#blocked + idle - pool, pool };
  }

  /** Begins a call of the disk, which may do its work before it returns. */
  run<Result>(call: () => Promise<Result>, now: number): Promise<Result> {
    this.visitPool();
    const result = call();
    this.#blocked += performance.now() - now;
    return result;
  }

  /** The pool is a queue. So a job without work ends when the call behind it gets its thread. */
  visitPool(): void {
    if (!this.watchesPool) return;
    if (this.#visits++ === 0) this.#idleAtVisit = readIdleTime();
    system.visitPool(() => {
      if (--this.#visits === 0) this.#pool += readIdleTime() - this.#idleAtVisit;
    });
  }
}

function readIdleTime(): number {
  return performance.eventLoopUtilization().idle;
}
