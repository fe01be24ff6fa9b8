/**
 * The most bytes in the buffers of all clients of one port. Above it, the clients with the most are
 * dropped.
 * @limit requests
 */
export const MAX_CLIENT_BUFFER_BYTES = 512 * 1024 * 1024;

/** The reason to drop a client, for the log. */
export const HOLDS_MOST = "the buffers for clients are full, and its own are the largest";

/** A connection that has buffers. */
export interface Holder {
  /** Frees the buffers that are empty, and reports the new size. */
  shrink?(): void;
  /** Ends the connection. */
  drop(): void;
}

/** Limits the buffers of all connections together. The limit of each alone would allow gigabytes. */
export class ClientMemory {
  readonly #maxBytes: number;
  readonly #bytes = new Map<Holder, number>();
  #total = 0;
  /** `shrink` and `drop` call `note` again, which must not begin a second `#free`. */
  #isFreeing = false;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Notes what a connection holds now; 0 when it has ended. This may drop any connection. */
  note(holder: Holder, bytes: number): void {
    this.#total += bytes - (this.#bytes.get(holder) ?? 0);
    if (bytes === 0) this.#bytes.delete(holder);
    else this.#bytes.set(holder, bytes);
    if (this.#total > this.#maxBytes && !this.#isFreeing) this.#free();
  }

  /** Frees memory down to three quarters of the limit, so that this is rare. */
  #free(): void {
    this.#isFreeing = true;
    for (const holder of this.#bytes.keys()) holder.shrink?.();
    const largestFirst = [...this.#bytes].sort(([, one], [, other]) => other - one);
    for (const [holder] of largestFirst) {
      if (this.#total <= (3 / 4) * this.#maxBytes) break;
      holder.drop();
      this.note(holder, 0);
    }
    this.#isFreeing = false;
  }
}
