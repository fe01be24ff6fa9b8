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

/** Flags of a server's compiler, with their values for few clients, and V8's own for many. */
const SERVER_FLAGS = {
  "interrupt-budget": { few: 5000, many: 67_584 },
  "max-inlined-bytecode-size": { few: 1000, many: 460 },
  "max-inlined-bytecode-size-cumulative": { few: 3000, many: 920 },
  "min-inlining-frequency": { few: 0.02, many: 0.15 },
} as const;

/** A server has many clients if it had this many uncommitted entries at one of its last looks. */
const MANY_ENTRIES = 16;
const LOOKS = 20;
const LOOK_MILLISECONDS = 100;

/**
 * For a server. V8 optimises a function after it has run for a while, and a server with few clients
 * runs each one rarely. So it optimises sooner and inlines more, which shortens each answer. That
 * costs seconds of CPU time, which many clients need for their commands.
 */
export function tuneForServer(countUncommitted: () => number): void {
  if (!process.versions.node.startsWith("20.")) return;
  const tuneFor = (clients: "few" | "many"): void => {
    for (const [flag, values] of Object.entries(SERVER_FLAGS))
      setFlagsFromString(`--${flag}=${values[clients]}`);
  };
  tuneFor("few");
  let quietLooks = LOOKS;
  setInterval(() => {
    if (countUncommitted() >= MANY_ENTRIES) {
      if (quietLooks >= LOOKS) tuneFor("many");
      quietLooks = 0;
    } else if (++quietLooks === LOOKS) tuneFor("few");
  }, LOOK_MILLISECONDS).unref();
}
