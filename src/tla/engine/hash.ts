/**
 * A 64-bit fingerprint, in two lanes of 32 bits. The hash of a function or set is the sum over its
 * parts, so their order does not matter. A state can therefore be hashed as if its model values
 * were permuted, without building the permuted state.
 *
 * Each function here returns the first lane and leaves the second in `second`, so that hashing
 * allocates no pair. Read `second` before the next call overwrites it.
 */
import { uncertain } from "./errors.ts";
import { FunctionValue, LazyFunction, ModelValue, type SetValue, type Value } from "./values.ts";

/** The number of the permutation that changes nothing. */
export const IDENTITY = 0;

/** By the index of a model value, the index of the one that it becomes. Those past its end stay. */
export type Permutation = readonly number[];

let second = 0;

/** The second lane of what was hashed last. */
export function secondLane(): number {
  return second;
}

/**
 * Mixes the bits of a number, as the end of MurmurHash3 does. Different seeds give unrelated
 * results.
 */
function scramble(value: number, seed: number): number {
  let bits = Math.imul(value ^ seed, 0x85ebca6b);
  bits ^= bits >>> 13;
  bits = Math.imul(bits, 0xc2b2ae35);
  return bits ^ (bits >>> 16);
}

const strings = new Map<string, { readonly lane1: number; readonly lane2: number }>();

/** The first lane of a string's hash, by FNV-1a. The other lane is left in `second`. */
function hashString(text: string): number {
  let lanes = strings.get(text);
  if (lanes === undefined) {
    let bits1 = 0x811c9dc5;
    let bits2 = 0x1b873593;
    for (let i = 0; i < text.length; i++) {
      bits1 = Math.imul(bits1 ^ text.charCodeAt(i), 0x01000193);
      bits2 =
        Math.imul((bits2 << 13) | (bits2 >>> 19), 5) ^ Math.imul(text.charCodeAt(i), 0xcc9e2d51);
    }
    lanes = { lane1: scramble(bits1, 0x51ed270b), lane2: scramble(bits2, 0x2545f491) };
    strings.set(text, lanes);
  }
  second = lanes.lane2;
  return lanes.lane1;
}

/** Each kind of value has its own seed, so that 1, TRUE and a model value get different hashes. */
function hashNumber(x: number, seed: number): number {
  second = scramble(x + 0x3c6ef372, seed ^ 0x7f4a7c15);
  return scramble(x, seed ^ 0x2545f491) + 0x632be5ab;
}

/** The first lane of a value's hash, nothing permuted. */
export function hashLane(value: Value): number {
  return hash(value, IDENTITY, null);
}

/**
 * The first lane of the hash of `value` with its model values permuted. `secondLane` gives the
 * other. It throws for a set or a function that cannot be listed.
 *
 * @param number the key under which values cache the result, so it must always come with the same
 * permutation. It counts from 1, or is `IDENTITY` with a `permutation` of null.
 */
export function hash(value: Value, number: number, permutation: Permutation | null): number {
  switch (typeof value) {
    case "number":
      return hashNumber(value | 0, 0x1e35a7bd);
    case "string":
      return hashString(value);
    case "boolean":
      return hashNumber(value ? 1 : 2, 0x6a09e667);
    default:
      break;
  }
  if (value instanceof ModelValue) {
    const index = permutation === null ? value.index : (permutation[value.index] ?? value.index);
    return hashNumber(index, 0x3243f6a9);
  }
  if (value instanceof LazyFunction) {
    if (value.forced !== null) return hash(value.forced, number, permutation);
    throw uncertain("Attempted to compare a function whose domain cannot be listed.");
  }
  if (number === IDENTITY) return hashUnpermuted(value);
  return hashPermuted(value, number, permutation);
}

/** The hash without a permutation. It is kept in the value. */
function hashUnpermuted(value: FunctionValue | SetValue): number {
  if (!value.hashed) {
    value.lane1 = hashParts(value, IDENTITY, null);
    value.lane2 = second;
    value.hashed = true;
  }
  second = value.lane2;
  return value.lane1;
}

/** The most permutations whose hashes are cached in a value: those of five model values. */
const MAX_CACHED_PERMUTATIONS = 120;

/** A value's cache is allocated for this many at once: see `expectPermutations`. */
let expectedPermutations = 1;

/** Says how many permutations there are besides the identity, so that values have room for them. */
export function expectPermutations(count: number): void {
  expectedPermutations = Math.min(count, MAX_CACHED_PERMUTATIONS);
}

/** A cache for both lanes of every permutation. NaN means not computed yet. */
function newCache(count: number, before: readonly number[] | null): number[] {
  const cache: number[] = [];
  for (let i = 0; i < 2 * count; i++) cache.push(before?.[i] ?? Number.NaN);
  return cache;
}

/** `hashParts` with a cache in the value, which has both lanes for each permutation. */
function hashPermuted(
  value: FunctionValue | SetValue,
  number: number,
  permutation: Permutation | null,
): number {
  if (number > MAX_CACHED_PERMUTATIONS) return hashParts(value, number, permutation);
  let cache = value.permuted;
  if (cache === null || cache.length < 2 * number) {
    cache = newCache(Math.max(number, expectedPermutations), cache);
    value.permuted = cache;
  }
  const at = 2 * (number - 1);
  const known = cache[at] as number;
  if (!Number.isNaN(known)) {
    second = cache[at + 1] as number;
    return known;
  }
  const first = hashParts(value, number, permutation);
  cache[at] = first;
  cache[at + 1] = second;
  return first;
}

/**
 * The hash of a function or a set, without its cache. A key is mixed with its value before they
 * enter the sum. Otherwise <<1, 2>> and <<2, 1>> would count as one state. The constants are
 * arbitrary: they only have to differ.
 */
function hashParts(
  value: FunctionValue | SetValue,
  number: number,
  permutation: Permutation | null,
): number {
  let sum1 = 0;
  let sum2 = 0;
  let seed = 0x243f6a88;
  if (value instanceof FunctionValue) {
    const { domain, values } = value;
    seed = 0x13198a2e;
    for (let i = 0; i < domain.size; i++) {
      const key1 = hash(domain.key(i), number, permutation);
      const key2 = second;
      const part1 = hash(values[i] as Value, number, permutation);
      sum1 = (sum1 + scramble(Math.imul(key1, 0x9e3779b1) ^ part1, 0x0370734a)) | 0;
      sum2 = (sum2 + scramble((key2 + Math.imul(second, 0x85ebca77)) | 0, 0x299f31d0)) | 0;
    }
  } else {
    for (const element of value.list()) {
      const part1 = hash(element, number, permutation);
      sum1 = (sum1 + scramble(part1, 0x082efa98)) | 0;
      sum2 = (sum2 + scramble(second, 0x4e6c89ec)) | 0;
    }
  }
  second = scramble(sum2, seed ^ 0x38d01377);
  return scramble(sum1, seed);
}
