import assert from "node:assert/strict";
import { performance } from "node:perf_hooks";
import type { Index } from "../../core/index.ts";
import type { Skipping } from "../machine/read-snapshot.ts";
import { findCursor, type StableCursor } from "../machine/stable-cursor.ts";
import { type Log, type QuietLog, quietLog } from "../monitoring/log.ts";
import { type MaybePromise, mapResult } from "../thenable.ts";

export interface MachineTurnsOptions {
  /** A call that takes longer is logged. */
  readonly slowMilliseconds: number;
  readonly log: Log;
  /** An async call has ended: work that waited for the state machine can continue. */
  onIdle(): void;
  onFailure(error: unknown): void;
}

type Method = "apply" | "snapshot" | "restore";

/** A stable cursor that is being read. */
interface Reading {
  readonly cursor: StableCursor;
  /** The last entry of the state that it gives. */
  readonly index: Index;
  /** Resolves when it is closed: to true, unless it has failed. */
  readonly ended: Promise<boolean>;
}

/**
 * Allows one call of the state machine at a time. An async call delays the next commands, reads and
 * snapshots, but not messages or heartbeats. The call for a stable cursor ends at its first piece.
 *
 * Beside that cursor, only `apply` and `query` are called. A connection of SQLite keeps its view
 * while any of its cursors is open, so a second cursor would give the old state under a new index.
 */
export class MachineTurns {
  readonly skipping: Skipping = new Set();
  readonly #options: MachineTurnsOptions;
  readonly #log: QuietLog;
  #call: { readonly method: Method; readonly index: Index; readonly begin: number } | null = null;
  /** Resolves when the last async call has returned or thrown. */
  #ended: Promise<void> = Promise.resolve();
  #reading: Reading | null = null;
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
    this.#reading?.cursor.cancel();
    await Promise.all([this.#ended, this.#reading?.ended]);
  }

  /** Whether `snapshot` or `restore` may be called: no call runs, and no cursor is open. */
  get isFree(): boolean {
    return !this.isBusy && this.#reading === null;
  }

  /** Describes a stable cursor that has given no piece for `milliseconds`; null if there is none. */
  silentCursor(milliseconds: number): string | null {
    const reading = this.#reading;
    if (reading === null || reading.cursor.silentMilliseconds <= milliseconds) return null;
    return `the cursor of the state machine's snapshot at index ${reading.index} has not given its next piece`;
  }

  /**
   * Describes the async call that has taken longer than `milliseconds`; null if there is none.
   * Clients may get this text as a reason, and `decodeRejection` in codec/client.ts reads its beginning.
   */
  overdue(milliseconds: number): string | null {
    const call = this.#call;
    if (call === null || performance.now() - call.begin <= milliseconds) return null;
    return `the state machine's ${call.method} has not returned at index ${call.index}`;
  }

  /**
   * Calls the state machine, which must be free. Passes the result to `onResult`: at once, unless it
   * is a promise.
   */
  run<Value>(
    method: "snapshot" | "restore",
    index: Index,
    call: () => MaybePromise<Value>,
    onResult: (value: Value) => void,
  ): void {
    assert(this.isFree, `${method} is called beside another call or an open cursor`);
    const begin = performance.now();
    const result = call();
    this.called(method, index, begin);
    if (!(result instanceof Promise)) {
      onResult(result);
      return;
    }
    const cursor = findCursor(result);
    if (cursor === undefined) this.#waitFor(method, index, begin, result, onResult);
    else this.#readBeside(cursor, { index, begin }, result, onResult);
  }

  /**
   * Lets `read` look at a snapshot, after the end of an open cursor. The state machine is busy from
   * now on, so a row of backups cannot come first.
   */
  inspect<Value>(
    index: Index,
    read: () => MaybePromise<Value>,
    onResult: (value: Value) => void = () => {},
  ): void {
    const inspectNow = () => mapResult(read(), onResult);
    const inspectLater = (hasEndedWell: boolean) =>
      hasEndedWell && !this.#isClosed ? inspectNow() : undefined;
    const done = this.#reading === null ? inspectNow() : this.#reading.ended.then(inspectLater);
    if (done instanceof Promise)
      this.#waitFor("snapshot", index, performance.now(), done, () => {});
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
      .then(
        () => true,
        (error: unknown) => {
          if (!cursor.isCancelled) this.#options.onFailure(error);
          return cursor.isCancelled;
        },
      )
      .finally(() => {
        this.#reading = null;
        this.#options.onIdle();
      });
    this.#reading = { cursor, index, ended };
    this.#waitFor("snapshot", index, begin, Promise.race([cursor.opened, ended]), () => {});
  }

  /** Logs a slow call that began at `begin` and has just returned. */
  called(method: Method, index: Index, begin: number): void {
    const took = performance.now() - begin;
    if (took <= this.#options.slowMilliseconds) return;
    const advice = "the server could do nothing else: an async method lets heartbeats pass";
    this.#logSlow(method, index, took, advice);
  }

  /** Passes the answer of an async `apply` to `onAnswer`. Until then the state machine is busy. */
  waitForApply(
    index: Index,
    begin: number,
    answer: Promise<string>,
    onAnswer: (answer: string) => void,
  ): void {
    this.#waitFor("apply", index, begin, answer, onAnswer);
  }

  #waitFor<Value>(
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
