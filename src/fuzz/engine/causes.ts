/** The failures of a search that keeps going. */
import type { Deadline } from "./deadline.ts";
import { type Group, Groups, type Sighting } from "./groups.ts";

/** Explaining all causes gets at most this share of the time. */
const SHARE_FOR_CAUSES = 0.4;

/** How a target tells its failures apart. */
export interface Grouping<Found> {
  identify(found: Found): Sighting;
  /** For each cause, the search leaves so much time to shrink and explain it. */
  readonly millisecondsForEach: number;
  /** Gets the first failure of each cause at once. @param runs the runs so far */
  onNew(found: Found, runs: number): void;
}

/** Keeps the shortest failure of each cause, and counts the others. */
export class Causes<Found> {
  /** For the search and for explaining its causes together. */
  readonly deadline: Deadline;
  readonly #grouping: Grouping<Found>;
  readonly #maxReserve: number;
  readonly #groups = new Groups<Found & Sighting>();

  constructor(grouping: Grouping<Found>, deadline: Deadline) {
    this.deadline = deadline;
    this.#grouping = grouping;
    this.#maxReserve = SHARE_FOR_CAUSES * deadline.millisecondsLeft;
  }

  /** In the order in which they were first seen. */
  get groups(): readonly Group<Found & Sighting>[] {
    return this.#groups.all;
  }

  add(found: Found, runs: number): void {
    const isNew = this.#groups.add({ ...found, ...this.#grouping.identify(found) });
    if (isNew) this.#grouping.onNew(found, runs);
  }

  /** Whether the time that is left is needed to explain the causes. */
  isOver(): boolean {
    const reserve = this.#grouping.millisecondsForEach * this.groups.length;
    return this.deadline.millisecondsLeft <= Math.min(this.#maxReserve, reserve);
  }
}
