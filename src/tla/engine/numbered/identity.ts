/**
 * Which states count as equal: those with the same fingerprint of 64 bits. Under a symmetry it is
 * the least among those of the permuted states.
 *
 * A fingerprint is a sum with one term for each variable. A state differs from the one before it in
 * few variables, so only their terms are computed again.
 */
import { mix } from "./rows.ts";
import type { ValueHashes } from "./value-hashes.ts";

export class Identity {
  /** The result of the last `compute`. It is kept here, so that no pair is allocated. */
  lane1 = 0;
  lane2 = 0;
  readonly #hashes: ValueHashes;
  /** The vector that was hashed last. */
  readonly #numbers: Int32Array;
  /** Where the hashes of its values are. */
  readonly #places: Int32Array;
  /** Its terms of the first lane, by position and permutation. */
  readonly #terms: Int32Array;
  readonly #secondTerms: Int32Array;
  /** Its first lanes, by permutation. */
  readonly #sums: Int32Array;

  /** @param width the length of the vectors */
  constructor(hashes: ValueHashes, width: number) {
    this.#hashes = hashes;
    this.#numbers = new Int32Array(width);
    this.#places = new Int32Array(width);
    this.#terms = new Int32Array(width * hashes.count);
    this.#secondTerms = new Int32Array(width);
    this.#sums = new Int32Array(hashes.count);
  }

  /** Sets both lanes to the fingerprint of a vector of numbered values. */
  compute(vector: Int32Array): void {
    const numbers = this.#numbers;
    if (this.#sums.length === 1) {
      this.#computeWithoutSymmetry(vector);
      return;
    }
    for (let i = 0; i < numbers.length; i++)
      if (vector[i] !== numbers[i]) this.#replace(i, vector[i] as number);
    const sums = this.#sums;
    let lane1 = sums[0] as number;
    for (let i = 1; i < sums.length; i++) lane1 = Math.min(lane1, sums[i] as number);
    // The second lane is needed only for the permutations with the least first lane.
    let lane2 = 0x7fffffff;
    for (let i = 0; i < sums.length; i++)
      if (sums[i] === lane1) lane2 = Math.min(lane2, this.#secondLane(i));
    this.lane1 = lane1;
    this.lane2 = lane2;
  }

  /** Here the second lane is kept up to date too. */
  #computeWithoutSymmetry(vector: Int32Array): void {
    const numbers = this.#numbers;
    const terms = this.#terms;
    const secondTerms = this.#secondTerms;
    for (let i = 0; i < numbers.length; i++) {
      const number = vector[i] as number;
      if (number === numbers[i]) continue;
      const place = this.#hashes.placeOf(number);
      const { lanes } = this.#hashes;
      const first = mix((lanes[place] as number) ^ saltOf(i));
      const second = mix((lanes[place + 1] as number) ^ saltOf(i));
      this.lane1 = (this.lane1 + first - (terms[i] as number)) | 0;
      this.lane2 = (this.lane2 + second - (secondTerms[i] as number)) | 0;
      terms[i] = first;
      secondTerms[i] = second;
      numbers[i] = number;
    }
  }

  #replace(position: number, number: number): void {
    const place = this.#hashes.placeOf(number);
    const { lanes, count } = this.#hashes;
    const terms = this.#terms;
    const sums = this.#sums;
    const salt = saltOf(position);
    for (let i = 0, at = position * count; i < count; i++, at++) {
      const term = mix((lanes[place + i] as number) ^ salt);
      sums[i] = (sums[i] as number) + term - (terms[at] as number);
      terms[at] = term;
    }
    this.#numbers[position] = number;
    this.#places[position] = place;
  }

  #secondLane(permutation: number): number {
    const { lanes, count } = this.#hashes;
    const places = this.#places;
    let sum = 0;
    for (let i = 0; i < places.length; i++) {
      const lane = lanes[(places[i] as number) + count + permutation] as number;
      sum = (sum + mix(lane ^ saltOf(i))) | 0;
    }
    return sum;
  }
}

/** Makes the terms of two positions differ, even if they have one value. */
function saltOf(position: number): number {
  return Math.imul(position + 1, 0x9e3779b1);
}
