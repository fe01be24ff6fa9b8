import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Tunes V8 for a check or a simulation of a few seconds, which ends before V8 would adapt by
 * itself.
 */
export function tuneV8(): void {
  // Nearly all objects die with their step, so a large young generation has little to copy.
  setFlagsFromString("--semi-space-growth-factor=16");
  // A young collection has little to copy. Waking other threads for it costs more than the copying.
  setFlagsFromString("--no-parallel-scavenge");
  // If a few objects happen to live long, V8 puts all later ones of their kind into the old
  // generation. There they keep their whole step alive, which costs a third more time.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // Node 20 has only the slow optimiser, which takes longer than such a run does.
  if (process.versions.node.startsWith("20."))
    setFlagsFromString("--max-inlined-bytecode-size-cumulative=50");
}

const LARGE_HEAP_BYTES = 300 * 1024 * 1024;

/** By default the heap may grow to four times its live size, which is a gigabyte in a long trace. */
export function tuneForLongTrace(): void {
  setFlagsFromString("--heap-growing-percent=70");
  // In a large heap, more collections cost less than that much more memory.
  const timer = setInterval(() => {
    if (getHeapStatistics().used_heap_size < LARGE_HEAP_BYTES) return;
    setFlagsFromString("--heap-growing-percent=20");
    clearInterval(timer);
  }, 200).unref();
}

/** Tunes V8 for a search of the compiled engine. Call it before a module of TLA+ is parsed. */
export function tuneForSearch(): void {
  // The parser's WebAssembly is done before its optimised code is, which takes a second to make.
  setFlagsFromString("--no-wasm-dynamic-tiering");
  setFlagsFromString("--no-wasm-tier-up");
  setFlagsFromString("--no-parallel-scavenge");
}

/** For several short jobs in one process. Most of their functions never repay the optimiser. */
export function optimiseLater(): void {
  if (process.versions.node.startsWith("20.")) setFlagsFromString("--interrupt-budget=1000000");
}

let collect: ((options: { type: "minor" }) => void) | undefined;

/**
 * Call it between two runs of an adapter. A run keeps all its moves, so a collection during a run
 * must copy them. After the run, there is nothing to copy.
 */
export function collectYoungGarbage(): void {
  if (collect === undefined) setFlagsFromString("--expose-gc");
  collect ??= runInNewContext("gc");
  collect?.({ type: "minor" });
}

/**
 * For a server. V8 optimises a function after it has run for a while, and a server with few clients
 * runs each one rarely. By default it would stay slow for its first tens of thousands of commands.
 */
export function optimiseSooner(): void {
  if (!process.versions.node.startsWith("20.")) return;
  setFlagsFromString("--interrupt-budget=5000");
  // A command passes through many small functions. With more of them inlined, one client gets its
  // answers sooner.
  setFlagsFromString("--max-inlined-bytecode-size=1000");
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=3000");
  setFlagsFromString("--min-inlining-frequency=0.02");
}
