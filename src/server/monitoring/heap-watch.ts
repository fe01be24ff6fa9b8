import { constants, type PerformanceEntry, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";

/** The live memory after the last full garbage collection, in bytes; 0 before the first one. */
export interface AliveMemory {
  readonly heapBytes: number;
  /** Memory outside the heap that live objects hold, mostly buffers. */
  readonly externalBytes: number;
  /** The number of full collections so far. */
  readonly fullCollections: number;
}

/**
 * Measures live memory. The size of the process cannot tell a leak from uncollected garbage, or
 * from pages that V8 keeps for later. Minor collections are ignored, because they leave garbage in
 * the old generation. Memory that is allocated between a collection and its report is counted too.
 */
export class HeapWatch {
  #alive: AliveMemory = { heapBytes: 0, externalBytes: 0, fullCollections: 0 };
  readonly #observer: PerformanceObserver;

  constructor() {
    this.#observer = new PerformanceObserver((list) => {
      const full = list.getEntries().filter(isFullCollection).length;
      if (full > 0) this.#measure(full);
    });
    this.#observer.observe({ entryTypes: ["gc"] });
  }

  get alive(): AliveMemory {
    return this.#alive;
  }

  close(): void {
    this.#observer.disconnect();
  }

  #measure(full: number): void {
    const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics();
    const fullCollections = this.#alive.fullCollections + full;
    this.#alive = { heapBytes, externalBytes, fullCollections };
  }
}

function isFullCollection(entry: PerformanceEntry): boolean {
  const detail: unknown = "detail" in entry ? entry.detail : null;
  if (typeof detail !== "object" || detail === null || !("kind" in detail)) return false;
  return detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
