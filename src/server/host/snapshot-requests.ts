import type { Index } from "../../core/index.ts";
import type { Abort } from "../client/abort.ts";

interface SnapshotRequest {
  readonly index: Index;
  readonly signal: Abort | undefined;
  resolve(index: Index): void;
  reject(error: Error): void;
}

/** The callers that wait for a snapshot. */
export class SnapshotRequests {
  /** Sorted by index. */
  #waiting: SnapshotRequest[] = [];
  /** The durable log begins after this index. */
  #durable: Index;

  constructor(snapshotIndex: Index) {
    this.#durable = snapshotIndex;
  }

  /** Resolves to the index of a durable snapshot that has the entries up to `index`. */
  add(index: Index, signal?: Abort): Promise<Index> {
    if (index <= this.#durable) return Promise.resolve(this.#durable);
    // While the state machine hangs, callers that have given up would pile up here.
    this.#waiting = this.#waiting.filter((request) => !request.signal?.aborted);
    return new Promise((resolve, reject) => this.#waiting.push({ index, signal, resolve, reject }));
  }

  /** Whether a caller waits for a later snapshot than the one up to `index`. */
  wantMoreThan(index: Index): boolean {
    return this.#waiting.length > 0 && (this.#waiting.at(-1)?.index ?? 0) > index;
  }

  /** The durable log now begins after this index. */
  noteDurable(index: Index): void {
    this.#durable = index;
    for (const request of this.#waiting) if (request.index <= index) request.resolve(index);
    this.#waiting = this.#waiting.filter((request) => request.index > index);
  }

  abandon(reason: string): void {
    for (const { reject } of this.#waiting.splice(0)) {
      reject(new Error(`no snapshot was taken: ${reason}`));
    }
  }
}
