/** How a server divides Node's heap. */
import { getHeapStatistics } from "node:v8";

/** For V8's young generation, which counts in the heap's limit, and for the server's own code. */
const RESERVED_BYTES = 112 * 1024 * 1024;
const LEAST_BYTES = 4 * 1024 * 1024;

/** A snapshot or a restore may hold a second copy of the store. Commands and answers need room too. */
const PARTS_OF_HEAP = 4;

/** The default limit of the key-value store. */
export function computeStoreBytes(): number {
  const heap = getHeapStatistics().heap_size_limit - RESERVED_BYTES;
  return Math.max(LEAST_BYTES, Math.floor(heap / PARTS_OF_HEAP));
}

/** Long commands stay on the heap, while they wait and in the log. Each place gets this much. */
export function computeCommandBytes(): number {
  return computeStoreBytes() / 4;
}

/** For the answers that sessions keep. Further ones are packed outside the heap. */
export function computeAnswerBytes(): number {
  return computeStoreBytes() / 8;
}
