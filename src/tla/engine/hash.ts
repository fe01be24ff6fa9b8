/**
 * A 64-bit fingerprint, in two lanes of 32 bits. The hash of a function or set is the sum over its
 * parts, so their order does not matter.
 *
 * Each function here returns the first lane and leaves the second in `second`, so that hashing
 * allocates no pair. Read `second` before the next call overwrites it.
 */
import { uncertain } from "./errors.ts";
import { FunctionValue, LazyFunction, ModelValue, type SetValue, type Value } from "./values.ts";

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

/**
 * The first lane of a value's hash. `secondLane` gives the other. It throws for a set or a function
 * that cannot be listed.
 */
export function hashLane(value: Value): number {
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
  if (value instanceof ModelValue) return hashNumber(value.index, 0x3243f6a9);
  if (value instanceof LazyFunction) {
    if (value.forced !== null) return hashLane(value.forced);
    throw uncertain("Attempted to compare a function whose domain cannot be listed.", {
      reason: { code: "incomparable" },
    });
  }
  if (!value.hashed) {
    value.lane1 = hashParts(value);
    value.lane2 = second;
    value.hashed = true;
  }
  second = value.lane2;
  return value.lane1;
}

/**
 * The hash of a function or a set, without its cache. A key is mixed with its value before they
 * enter the sum. Otherwise <<1, 2>> and <<2, 1>> would have one hash. The constants are
 * arbitrary: they only have to differ.
 */
function hashParts(value: FunctionValue | SetValue): number {
  let sum1 = 0;
  let sum2 = 0;
  let seed = 0x243f6a88;
  if (value instanceof FunctionValue) {
    const { domain, values } = value;
    seed = 0x13198a2e;
    for (let i = 0; i < domain.size; i++) {
      const key1 = hashLane(domain.key(i));
      const key2 = second;
      const part1 = hashLane(values[i] as Value);
      sum1 = (sum1 + scramble(Math.imul(key1, 0x9e3779b1) ^ part1, 0x0370734a)) | 0;
      sum2 = (sum2 + scramble((key2 + Math.imul(second, 0x85ebca77)) | 0, 0x299f31d0)) | 0;
    }
  } else {
    for (const element of value.list()) {
      const part1 = hashLane(element);
      sum1 = (sum1 + scramble(part1, 0x082efa98)) | 0;
      sum2 = (sum2 + scramble(second, 0x4e6c89ec)) | 0;
    }
  }
  second = scramble(sum2, seed ^ 0x38d01377);
  return scramble(sum1, seed);
}
