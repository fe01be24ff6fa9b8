/**
 * What a user's object has shown in this process. The server sees only the outermost wrapper, so
 * each wrapper passes the texts of its inner object through here.
 */
import { type Fingerprint, Fingerprinter, NO_TEXT, takeFingerprint } from "./fingerprint.ts";

/** The snapshots that one object has given, and the text that it has restored last. */
export class Sightings {
  /** Its first snapshot; null before that. */
  first: Fingerprint | null = null;
  /** Whether `first` came before any command and any `restore`. */
  isFirstInitial = false;
  /** Whether it has had a command or a `restore`. */
  isUsed = false;
  /** Whether two of its snapshots have differed. Those of a stub never do. */
  haveDiffered = false;
  /** False once further snapshots can show nothing new. */
  watchesSnapshots = true;
  /** While this is set, it gets the fingerprint of each text that the object restores. */
  onRestored: ((text: Fingerprint) => void) | null = null;

  /** The object has given a snapshot. `wasUsed` is `isUsed` as it was at that call. */
  add(snapshot: Fingerprint, wasUsed: boolean): void {
    if (this.first === null) {
      this.first = snapshot;
      this.isFirstInitial = !wasUsed;
    }
    const showsNothing = snapshot === NO_TEXT || (this.first === NO_TEXT && snapshot.isBlank);
    if (showsNothing || snapshot.digest === this.first.digest) return;
    this.haveDiffered = true;
    this.watchesSnapshots = false;
  }
}

const watched = new WeakMap<object, Sightings>();

/** Begins to watch a user's object, unless an earlier server has. */
export function watch(machine: object): Sightings {
  return watched.getOrInsertComputed(machine, () => new Sightings());
}

/** The same pieces. Those of a watched object are a sighting, once they are read to their end. */
export function watchPieces<Piece extends string | Uint8Array>(
  machine: object,
  pieces: Iterable<Piece>,
): Iterable<Piece> {
  const sightings = watched.get(machine);
  return sightings?.watchesSnapshots ? addAtEnd(sightings, pieces, sightings.isUsed) : pieces;
}

function* addAtEnd<Piece extends string | Uint8Array>(
  sightings: Sightings,
  pieces: Iterable<Piece>,
  wasUsed: boolean,
): Generator<Piece> {
  const fingerprinter = new Fingerprinter();
  for (const piece of pieces) {
    fingerprinter.add(piece);
    yield piece;
  }
  sightings.add(fingerprinter.finish(), wasUsed);
}

/** Returns the text that the object is about to restore. */
export function watchRestored<Text extends string | Uint8Array>(machine: object, text: Text): Text {
  watched.get(machine)?.onRestored?.(takeFingerprint([text]));
  return text;
}

/** The same for a text in parts. Only the parts that the object reads count. */
export async function* watchRestoredParts(
  machine: object,
  parts: AsyncIterable<string>,
): AsyncGenerator<string> {
  const onRestored = watched.get(machine)?.onRestored ?? null;
  if (onRestored === null) return yield* parts;

  const fingerprinter = new Fingerprinter();
  try {
    for await (const part of parts) {
      fingerprinter.add(part);
      yield part;
    }
  } finally {
    onRestored(fingerprinter.finish());
  }
}
