/**
 * Separate files are checked in one of many possible orders. A line that fails in this order may be
 * right in the true one, because of a line that is not read yet. So its failure is deferred. If no
 * later line clears the failure, the trace is checked again, and the line then fails.
 */
import type { Call } from "../../read/handlers/call.ts";
import type { Undecided } from "../../read/handlers/undecided.ts";

interface DeferredFailure<Clue> {
  readonly place: string;
  readonly id: string;
  readonly isClearedBy: (clue: Clue) => boolean;
}

/** Names a request in a line. */
function placeOf({ server, line }: Call, id: string): string {
  return `${line} ${JSON.stringify([server, id])}`;
}

/** The deferred failures of one kind. A clue is a later line. A key selects those it may clear. */
export class DeferredFailures<Clue> {
  readonly #byKey = new Map<string, DeferredFailure<Clue>[]>();
  readonly #confirmedFailures: ReadonlySet<string>;
  readonly #undecided: Undecided;

  /** @param confirmedFailures the places that an earlier check of this trace did not clear */
  constructor(confirmedFailures: ReadonlySet<string>, undecided: Undecided) {
    this.#confirmedFailures = confirmedFailures;
    this.#undecided = undecided;
  }

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  get places(): readonly string[] {
    return [...this.#byKey.values()].flat().map(({ place }) => place);
  }

  /** Returns false if the line is known to fail. */
  add(call: Call, id: string, key: string, isClearedBy: (clue: Clue) => boolean): boolean {
    const place = placeOf(call, id);
    if (this.#confirmedFailures.has(place)) return false;
    const all = this.#byKey.getOrInsertComputed(key, () => []);
    all.push({ place, id, isClearedBy });
    return true;
  }

  /**
   * Removes the failures of a key that this clue clears. The request of a cleared failure counts as
   * undecided.
   */
  clear(key: string, clue: Clue): void {
    const all = this.#byKey.get(key);
    if (all === undefined) return;
    const left = all.filter(({ id, isClearedBy }) => {
      const isCleared = isClearedBy(clue);
      if (isCleared) this.#undecided.add(id);
      return !isCleared;
    });
    if (left.length > 0) this.#byKey.set(key, left);
    else this.#byKey.delete(key);
  }
}
