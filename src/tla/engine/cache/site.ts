/** An expression, or a part of an action, whose evaluations are cached. */
import type { Value } from "../values.ts";

/** The compiled code of a site. Its operands are the states and the names that it uses. */
export type SiteCode = (...operands: never[]) => Value | undefined;

/** A site is reviewed after this many misses. */
const WINDOW = 2048;

/** A recording of so many words costs as much as one more miss. */
const WORDS_OF_MISS = 64;

/** With so many hits, a site stays coarse for one more miss. */
const HITS_A_MISS = 20;

/** The longest pause, in calls. */
const MAX_PAUSE = 1 << 28;

export class Site {
  readonly number: number;
  readonly code: SiteCode;
  /** Whether it is the value of a LET, which must not be evaluated anew at each use. */
  readonly isShared: boolean;
  /** Whether it had a value without a number. It then counts as a part of what calls it. */
  isInline = false;
  /** For how many more calls it runs without its cache, because that seldom hit. */
  pause = 0;
  /**
   * Whether its recordings test whole variables, and call no other sites. Such a tree is shallow, but
   * has many more paths. Each site of a value tries that first.
   */
  isCoarse: boolean;
  hits = 0;
  readonly #coarseMisses: number;
  #misses = 0;
  #words = 0;
  #nextPause = 4 * WINDOW;

  constructor(number: number, code: SiteCode, isShared: boolean, coarseMisses: number) {
    this.isCoarse = coarseMisses > 0;
    this.#coarseMisses = coarseMisses;
    this.number = number;
    this.code = code;
    this.isShared = isShared;
  }

  /** Counts a miss. A cache that does not pay pauses, twice as long each time. */
  countMiss(words: number): void {
    this.#misses++;
    this.#words += words;
    const weight = this.#misses + this.#words / WORDS_OF_MISS;
    if (this.isCoarse) {
      if (weight < this.#coarseMisses + this.hits / HITS_A_MISS) return;
      this.isCoarse = false;
      this.#startWindow();
      return;
    }
    if (weight < WINDOW) return;
    if (this.hits < this.#misses) {
      this.pause = this.#nextPause;
      this.#nextPause = Math.min(2 * this.#nextPause, MAX_PAUSE);
    }
    this.#startWindow();
  }

  #startWindow(): void {
    this.hits = 0;
    this.#misses = 0;
    this.#words = 0;
  }
}
