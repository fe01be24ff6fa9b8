/**
 * The only place that calls a state machine's `snapshot`. Its generator may hold a transaction or a
 * file until its last line, so no reader can leave it half read.
 */
import { performance } from "node:perf_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type MaybePromise, mapResult } from "../thenable.ts";
import { checkedPieces, type Form, TEXTS_OR_BYTES } from "./checks.ts";
import { watchPieces } from "./sightings.ts";
import { findCursor, mapSnapshot, StableCursor, withCursor } from "./stable-cursor.ts";

/** A state machine of text or of bytes. */
export interface HasSnapshot {
  snapshot(): unknown;
  readonly snapshotIsCopy?: boolean;
  readonly cursorIsStable?: boolean;
}

/** A copy is read for this long at a time, so that heartbeats can pass. */
const TURN_MILLISECONDS = 5;

/**
 * Calls `snapshot`. Take all pieces, or give them to `SnapshotPieces`.
 *
 * @throws WrongResult or the state machine's own error, also while the pieces are read
 */
export function readSnapshot<Piece extends string | Uint8Array>(
  machine: HasSnapshot,
  form: Form<Piece>,
): MaybePromise<Iterable<Piece>> {
  return mapSnapshot(readUnwatched(machine, form), (pieces) => watchPieces(machine, pieces));
}

/**
 * The same, for a caller that only looks at the pieces.
 *
 * @param maxLength a stable cursor is ended once it has given more. No other snapshot may end early.
 */
export function readUnwatched<Piece extends string | Uint8Array>(
  machine: HasSnapshot,
  form: Form<Piece>,
  maxLength = Infinity,
): MaybePromise<Iterable<Piece>> {
  const check = (pieces: unknown) => checkedPieces(pieces, form);
  const given = machine.snapshot();
  const stable = machine.cursorIsStable === true ? new StableCursor() : undefined;
  const pieces = mapResult(given, (result) =>
    isOnlyAsyncIterable(result)
      ? collect(machine, result, stable, maxLength).then(check)
      : check(result),
  );
  // A wrapper gives the promise of the cursor inside it.
  return withCursor(pieces, findCursor(given) ?? stable);
}

function isOnlyAsyncIterable(result: unknown): result is AsyncIterable<unknown> {
  const isObject = typeof result === "object" && result !== null;
  return isObject && Symbol.asyncIterator in result && !(Symbol.iterator in result);
}

const cursorPieces = new WeakMap<HasSnapshot, number>();

/** How many pieces all cursors of this object have given. */
export function countCursorPieces(machine: HasSnapshot): number {
  return cursorPieces.get(machine) ?? 0;
}

/** To the server, reading a cursor is one async call. For a stable one, that ends at the first piece. */
async function collect(
  machine: HasSnapshot,
  cursor: AsyncIterable<unknown>,
  stable: StableCursor | undefined,
  maxLength: number,
): Promise<unknown[]> {
  const pieces: unknown[] = [];
  let length = 0;
  let turnBeganAt = performance.now();
  for await (const piece of cursor) {
    stable?.notePiece();
    cursorPieces.set(machine, countCursorPieces(machine) + 1);
    // A cursor may fill the same buffer again.
    pieces.push(piece instanceof Uint8Array ? Buffer.from(piece) : piece);
    length += TEXTS_OR_BYTES.has(piece) ? piece.length : 0;
    if (stable !== undefined && length > maxLength) break;
    // A cursor that never waits for I/O would keep the thread.
    if (performance.now() - turnBeganAt < TURN_MILLISECONDS) continue;
    await nextTurn();
    turnBeganAt = performance.now();
  }
  return pieces;
}

/** Gives each piece of the object's snapshot to `take`. Only those of a copy are taken in turns. */
export function takeAll<Piece>(
  machine: HasSnapshot,
  pieces: Iterable<Piece>,
  take: (piece: Piece) => void,
): MaybePromise<void> {
  if (machine.snapshotIsCopy === true) return takeInTurns(pieces[Symbol.iterator](), take);
  // Other code of the program must not run inside a generator that reads the state itself.
  for (const piece of pieces) take(piece);
}

async function takeInTurns<Piece>(pieces: Iterator<Piece>, take: (piece: Piece) => void) {
  let turnBeganAt = performance.now();
  for (let next = pieces.next(); next.done !== true; next = pieces.next()) {
    take(next.value);
    if (performance.now() - turnBeganAt < TURN_MILLISECONDS) continue;
    await nextTurn();
    turnBeganAt = performance.now();
  }
}

/** The snapshots of one server whose rest is being dropped. A stop waits for them. */
export type Skipping = Set<Promise<void>>;

/** Pieces for a reader that may give up. The rest is then read, and dropped. */
export class SnapshotPieces implements IterableIterator<string> {
  readonly #skipping: Skipping;
  /** Null once the reader has given up. */
  #pieces: Iterator<string> | null;

  constructor(pieces: Iterable<string>, skipping: Skipping) {
    this.#pieces = pieces[Symbol.iterator]();
    this.#skipping = skipping;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<string> {
    if (this.#pieces === null) throw new Error("this snapshot was abandoned: take a new one");
    return this.#pieces.next();
  }

  /** A loop calls this when it ends early. */
  return(): IteratorResult<string> {
    if (this.#pieces !== null) {
      // Nobody needs this snapshot, so its error costs nothing.
      const skipped: Promise<void> = takeInTurns(this.#pieces, () => {})
        .catch(() => {})
        .finally(() => this.#skipping.delete(skipped));
      this.#skipping.add(skipped);
    }
    this.#pieces = null;
    return { done: true, value: undefined };
  }
}

/** Ends the reading of a snapshot, whether or not it has begun. */
export function dropRest(pieces: Iterable<string>): void {
  pieces[Symbol.iterator]().return?.();
}
