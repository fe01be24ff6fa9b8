import type { Pace } from "../pace.ts";

/** A long message. `next` returns its next bytes, or null if they are not available yet. */
export interface LongMessage {
  /** The length of its frame's body. */
  readonly length: number;
  next(): Buffer | null;
  /** Called if the rest is no longer needed. */
  close?(): void;
}

export interface ReadAheadOptions {
  readonly length: number;
  readonly pieces: AsyncIterable<Buffer>;
  readonly pace: Pace;
  /** Called when a piece is available. */
  onReady(): void;
  onFailure(error: unknown): void;
}

/** Reads exactly one piece of a long message ahead. */
export class ReadAhead implements LongMessage {
  readonly length: number;
  #piece: Buffer | null = null;
  #isClosed = false;
  /** Wakes `#read`, which waits until its piece is taken. */
  #continue: () => void = () => {};

  constructor(options: ReadAheadOptions) {
    this.length = options.length;
    this.#read(options).catch((error) => {
      if (!this.#isClosed) options.onFailure(error);
    });
  }

  next(): Buffer | null {
    const piece = this.#piece;
    this.#piece = null;
    if (piece !== null) this.#continue();
    return piece;
  }

  close(): void {
    this.#isClosed = true;
    this.#continue();
  }

  async #read({ pieces, pace, onReady }: ReadAheadOptions): Promise<void> {
    for await (const piece of pieces) {
      await pace.spend(piece.length);
      if (this.#isClosed) return;
      const { promise: taken, resolve } = Promise.withResolvers<void>();
      this.#continue = resolve;
      this.#piece = piece;
      onReady();
      await taken;
      if (this.#isClosed) return;
    }
  }
}
