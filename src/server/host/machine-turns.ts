import { performance } from "node:perf_hooks";
import type { Index } from "../../core/index.ts";
import type { Skipping } from "../machine/read-snapshot.ts";
import { findCursor, type StableCursor } from "../machine/stable-cursor.ts";
import { type Log, type QuietLog, quietLog } from "../monitoring/log.ts";
import type { MaybePromise } from "../thenable.ts";

export interface MachineTurnsOptions {
  /** A call that takes longer is logged. */
  readonly slowMilliseconds: number;
  readonly log: Log;
  /** An async call has ended: work that waited for the state machine can continue. */
  onIdle(): void;
  onFailure(error: unknown): void;
}

type Method = "apply" | "snapshot" | "restore";

/**
 * Allows one call of the state machine at a time. An async call delays the next commands, reads and
 * snapshots, but not messages or heartbeats. The call for a stable cursor ends at its first piece.
 */
export class MachineTurns {
  readonly skipping: Skipping = new Set();
  readonly #options: MachineTurnsOptions;
  readonly #log: QuietLog;
  #call: { readonly method: Method; readonly index: Index; readonly begin: number } | null = null;
  /** Resolves when the last async call has returned or thrown. */
  #ended: Promise<void> = Promise.resolve();
  /** The stable cursors that are being read. */
  readonly #cursors = new Map<
    StableCursor,
    { readonly index: Index; readonly ended: Promise<void> }
  >();
  #isClosed = false;
  #commandsFirstUntil = 0;

  constructor(options: MachineTurnsOptions) {
    this.#options = options;
    this.#log = quietLog(options.log);
  }

  /** Whether an async call is in progress. The state machine must not be called meanwhile. */
  get isBusy(): boolean {
    return this.#call !== null;
  }

  /**
   * After an async snapshot, waiting commands come first for as long as it took. Otherwise a row of
   * backups would leave them one call each.
   */
  get putsCommandsFirst(): boolean {
    return performance.now() < this.#commandsFirstUntil;
  }

  /** When the present call of `restore` began; null if none runs. */
  get restoresSince(): number | null {
    return this.#call?.method === "restore" ? this.#call.begin : null;
  }

  /** Whether a stopping server waits for the last call. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Resolves when no call runs any more. The server must have halted, so that none begins. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const cursor of this.#cursors.keys()) cursor.isCancelled = true;
    await Promise.all([this.#ended, ...[...this.#cursors.values()].map(({ ended }) => ended)]);
  }

  /** Whether a stable cursor is being read. A restore could close its database. */
  get hasCursor(): boolean {
    return this.#cursors.size > 0;
  }

  /** Describes a stable cursor that has given no piece for `milliseconds`; null if there is none. */
  silentCursor(milliseconds: number): string | null {
    for (const [cursor, { index }] of this.#cursors) {
      if (cursor.silentMilliseconds > milliseconds)
        return `the cursor of the state machine's snapshot at index ${index} has not given its next piece`;
    }
    return null;
  }

  /**
   * Describes the async call that has taken longer than `milliseconds`; null if there is none.
   * Clients may get this text as a reason, and `isFinal` in codec/client.ts reads its beginning.
   */
  overdue(milliseconds: number): string | null {
    const call = this.#call;
    if (call === null || performance.now() - call.begin <= milliseconds) return null;
    return `the state machine's ${call.method} has not returned at index ${call.index}`;
  }

  /**
   * Calls the state machine, and passes the result to `onResult`: at once, unless it is a promise.
   */
  run<Value>(
    method: Method,
    index: Index,
    call: () => MaybePromise<Value>,
    onResult: (value: Value) => void,
  ): void {
    const begin = performance.now();
    const result = call();
    this.called(method, index, begin);
    if (!(result instanceof Promise)) {
      onResult(result);
      return;
    }
    const cursor = findCursor(result);
    if (cursor === undefined) this.waitFor(method, index, begin, result, onResult);
    else this.#readBeside(cursor, { index, begin }, result, onResult);
  }

  /** The state machine is busy only until the cursor's first piece. */
  #readBeside<Value>(
    cursor: StableCursor,
    { index, begin }: { readonly index: Index; readonly begin: number },
    result: Promise<Value>,
    onResult: (value: Value) => void,
  ): void {
    const ended = result
      .then(onResult)
      .catch((error: unknown) => {
        if (!cursor.isCancelled) this.#options.onFailure(error);
      })
      .then(() => {
        this.#cursors.delete(cursor);
        this.#options.onIdle();
      });
    this.#cursors.set(cursor, { index, ended });
    this.waitFor("snapshot", index, begin, Promise.race([cursor.opened, ended]), () => {});
  }

  /** Logs a slow call that began at `begin` and has just returned. */
  called(method: Method, index: Index, begin: number): void {
    const took = performance.now() - begin;
    if (took <= this.#options.slowMilliseconds) return;
    const advice = "the server could do nothing else: an async method lets heartbeats pass";
    this.#logSlow(method, index, took, advice);
  }

  /** Passes the result of an async call to `onResult`. Until then the state machine is busy. */
  waitFor<Value>(
    method: Method,
    index: Index,
    begin: number,
    result: Promise<Value>,
    onResult: (value: Value) => void,
  ): void {
    this.#call = { method, index, begin };
    this.#ended = result
      .then((value) => {
        this.#call = null;
        const took = performance.now() - begin;
        if (method === "snapshot") this.#commandsFirstUntil = performance.now() + took;
        if (took > this.#options.slowMilliseconds) {
          this.#logSlow(method, index, took, "later commands and reads waited");
        }
        onResult(value);
        this.#options.onIdle();
      })
      .catch((error: unknown) => {
        this.#call = null;
        this.#options.onFailure(error);
      });
  }

  #logSlow(method: Method, index: Index, took: number, effect: string): void {
    const fields = { method, index, milliseconds: Math.round(took) };
    this.#log("warn", `the state machine's ${method} was slow: ${effect}`, method, fields);
  }
}
