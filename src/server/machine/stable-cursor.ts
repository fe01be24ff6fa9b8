/**
 * A stable cursor is read while further commands are applied. To the wrappers and their callers, its
 * reading is still one promise of all pieces. The server finds the cursor by that promise. So a
 * user's object that turns it into another promise gets no call before the last piece, which is safe.
 */
import { type MaybePromise, mapResult } from "../thenable.ts";

/** The progress of one reading of a cursor that its user has declared stable. */
export class StableCursor {
  readonly #opening = Promise.withResolvers<void>();
  /** Resolves at the first piece. A generator may open its cursor as late as that. */
  readonly opened: Promise<void> = this.#opening.promise;
  /** When it gave its last piece; null before the first. */
  #pieceAt: number | null = null;
  /** Once this is set, the reading fails at the next piece. */
  isCancelled = false;

  get isOpen(): boolean {
    return this.#pieceAt !== null;
  }

  /** How long the open cursor has given no piece. */
  get silentMilliseconds(): number {
    return performance.now() - (this.#pieceAt ?? Number.POSITIVE_INFINITY);
  }

  cancel(): void {
    this.isCancelled = true;
  }

  /** Throws if the reading was cancelled. That closes the cursor, as any end of `for await` does. */
  notePiece(): void {
    if (this.isCancelled) throw new Error("the server no longer needs this snapshot");
    if (!this.isOpen) this.#opening.resolve();
    this.#pieceAt = performance.now();
  }
}

const cursors = new WeakMap<Promise<unknown>, StableCursor>();

/** The cursor whose pieces this result of `snapshot` waits for. */
export function findCursor(result: unknown): StableCursor | undefined {
  return result instanceof Promise ? cursors.get(result) : undefined;
}

/** Returns `result`, for which `findCursor` then gives the cursor. */
export function withCursor<Result>(result: Result, cursor: StableCursor | undefined): Result {
  if (cursor !== undefined && result instanceof Promise) cursors.set(result, cursor);
  return result;
}

/** As `mapResult`, for a `map` that reads no state: it may run after further commands. */
export function mapSnapshot<Pieces, Mapped>(
  result: MaybePromise<Pieces>,
  map: (pieces: Pieces) => Mapped,
): MaybePromise<Mapped> {
  return withCursor(mapResult(result, map), findCursor(result));
}
