/**
 * V8 aborts the process when its heap is full. This detects it earlier, while an error can still be
 * reported.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const MIB = 1024 * 1024;
/** Above this share of the heap, garbage is collected. V8 gives up if 0.8 stays in use for a while. */
const COLLECT_ABOVE = 0.79;
/** If more than this share is still used after that, the heap counts as full. */
const FULL_ABOVE = 0.75;

/** The work needs more memory than Node may take. */
export class HeapFullError extends Error {
  constructor(limit: number) {
    const now = Math.round(limit / MIB);
    super(
      `it needs more than the ${now} MiB of memory that Node may take. Allow more with ` +
        `NODE_OPTIONS=--max-old-space-size=${4 * now}, or record a shorter run`,
    );
    this.name = "HeapFullError";
  }
}

let limit: number | undefined;

/**
 * Whether so many more bytes would fill the heap. Near the limit, it first collects the garbage.
 *
 * @param more the bytes that are about to be allocated
 */
export function isHeapFull(more = 0): boolean {
  limit ??= oldGenerationLimit();
  const isNearlyFull = () => countUsedBytes() + more >= COLLECT_ABOVE * (limit ?? 0);
  if (!isNearlyFull()) return false;
  // Most garbage is young, and to free only that is far quicker.
  collect({ type: "minor" });
  if (!isNearlyFull()) return false;
  collectGarbage();
  return countUsedBytes() + more > FULL_ABOVE * limit;
}

/** @throws HeapFullError if {@link isHeapFull} */
export function requireHeap(more = 0): void {
  if (isHeapFull(more)) throw new HeapFullError(oldGenerationLimit());
}

/** Frees at once what is no longer needed. V8 would first let the heap grow. */
export function collectGarbage(): void {
  collect({ type: "major" });
}

type Collect = (options: { type: "minor" | "major" }) => void;
let gc: Collect | undefined;

const collect: Collect = (options) => {
  if (gc === undefined) setFlagsFromString("--expose-gc");
  gc ??= runInNewContext("gc") as Collect;
  gc(options);
};

/** The young generation counts too: one collection may move all of it into the old one. */
function countUsedBytes(): number {
  return getHeapStatistics().used_heap_size;
}

/**
 * The limit of the flag, if there is one. V8 reports only the limit of both generations together.
 * The young one has at most a fifth.
 */
function oldGenerationLimit(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(" ");
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size[= ](\d+)/g)].at(-1)?.[1];
  const both = getHeapStatistics().heap_size_limit;
  return Number(given) > 0 ? Number(given) * MIB : both - Math.min(both / 5, 192 * MIB);
}
