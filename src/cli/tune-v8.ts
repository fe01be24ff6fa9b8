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
 * Loads modules, and compiles all their functions to bytecode at once. V8 would compile each at its
 * first call. For the code of a stop and an election, clients would wait for that.
 */
export async function loadCompiled<Module>(load: () => Promise<Module>): Promise<Module> {
  setFlagsFromString("--no-flush-bytecode");
  setFlagsFromString("--no-lazy");
  return await load().finally(() => setFlagsFromString("--lazy"));
}

/**
 * For the process of a server. Call it before the server's folder is opened: Node's manual warns
 * that a flag which changes while a program runs may lose data. A server that is embedded in
 * another program sets no flag.
 */
export function tuneForServer(): void {
  // By default the heap may grow to four times its live size, depending on the speed of allocation
  // and collection. On a busy machine, the same load then takes twice as much memory in one hour as
  // in another.
  setFlagsFromString("--heap-growing-percent=100");
}
