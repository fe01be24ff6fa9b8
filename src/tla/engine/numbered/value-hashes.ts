/**
 * The hashes of numbered values under each permutation of a symmetry. They depend only on what a
 * value is, and not on its number, so all threads get the same.
 *
 * The hash of a function or a set is a sum over its parts, so their order does not matter. A value
 * is therefore hashed as if its model values were permuted, without building the permuted value.
 */
import { hashLane, secondLane } from "../hash.ts";
import { ListedSet } from "../listed-set.ts";
import { forced, ModelValue, SetValue, type Value } from "../values.ts";
import { DOMAIN, partsFirst, SET } from "./kinds.ts";
import type { Numbering } from "./numbering.ts";
import { grown, mix } from "./rows.ts";
import type { Permutation } from "./symmetry.ts";

const NO_LANES = -1;

export class ValueHashes {
  /** For each hashed value: the first lanes for all permutations, and then the second lanes. */
  lanes = new Int32Array(16);
  /** How much of `lanes` is used. */
  size = 1;
  /** How many permutations there are. */
  readonly count: number;
  /** By the number of a value, where its lanes begin. It is 0 until they are computed. */
  #places = new Int32Array(16);
  readonly #numbering: Numbering;
  readonly #permutations: readonly Permutation[];

  constructor(numbering: Numbering, permutations: readonly Permutation[]) {
    this.#numbering = numbering;
    this.#permutations = permutations;
    this.count = permutations.length;
  }

  /** Call it when the numbering has restarted. */
  restart(): void {
    this.#places.fill(0);
    this.size = 1;
  }

  /**
   * Where the lanes of a value begin. It may replace `lanes`. It throws for a set or a function that
   * cannot be listed.
   */
  placeOf(number: number): number {
    if (number >= this.#places.length) this.#places = grown(this.#places, number + 1);
    return (this.#places[number] as number) || this.#compute(number);
  }

  #compute(number: number): number {
    partsFirst(this.#numbering.rows, number, this.#isHashed, this.#hash);
    return this.#places[number] as number;
  }

  readonly #isHashed = (number: number): boolean => this.#places[number] !== 0;

  /** A domain needs no hashes of its own, but only those of its keys. */
  readonly #hash = (number: number): void => {
    const { words, starts } = this.#numbering.rows;
    const kind = words[starts[number] as number] as number;
    let place = NO_LANES;
    if (kind > 0 || kind === SET) place = this.#ofParts(number);
    else if (kind !== DOMAIN) place = this.#ofObject(this.#numbering.valueOf(number));
    this.#places[number] = place;
  };

  #allocate(): number {
    const place = this.size;
    this.size += 2 * this.count;
    if (this.size > this.lanes.length) this.lanes = grown(this.lanes, this.size);
    for (let at = place; at < this.size; at++) this.lanes[at] = 0;
    return place;
  }

  /**
   * A key is mixed with its value before they enter the sum. Otherwise <<1, 2>> and <<2, 1>> would
   * count as one state. The constants are arbitrary: they only have to differ.
   */
  #ofParts(number: number): number {
    const { words, starts } = this.#numbering.rows;
    const start = starts[number] as number;
    const length = (starts[number + 1] as number) - start;
    const kind = words[start] as number;
    const keys = kind === SET ? 0 : (starts[kind] as number);
    const width = 2 * this.count;
    const place = this.#allocate();
    for (let i = 1; i < length; i++) {
      const part = this.placeOf(words[start + i] as number);
      const key = kind === SET ? 0 : this.placeOf(words[keys + i] as number);
      const { lanes } = this;
      for (let lane = 0; lane < width; lane++) {
        const salt = key === 0 ? 0x082efa98 : Math.imul(lanes[key + lane] as number, 0x9e3779b1);
        const term = mix((lanes[part + lane] as number) ^ salt);
        lanes[place + lane] = (lanes[place + lane] as number) + term;
      }
    }
    const { lanes, count } = this;
    const seed = kind === SET ? 0x243f6a88 : 0x13198a2e;
    for (let lane = 0; lane < width; lane++)
      lanes[place + lane] = mix((lanes[place + lane] as number) ^ (lane < count ? seed : ~seed));
    return place;
  }

  /** An interval, or a lazy set or function, has the hashes of its listed form. */
  #ofObject(given: Value): number {
    const value = given instanceof SetValue ? new ListedSet(given.list()) : forced(given);
    if (value !== given) return this.placeOf(this.#numbering.numberOfSettled(value));
    const place = this.#allocate();
    this.#permutations.forEach((permutation, i) => {
      const image =
        value instanceof ModelValue
          ? new ModelValue(value.name, permutation[value.index] ?? value.index)
          : value;
      this.lanes[place + i] = hashLane(image);
      this.lanes[place + this.count + i] = secondLane();
    });
    return place;
  }
}
