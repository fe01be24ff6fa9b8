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
 * Loads modules, and compiles all their functions to bytecode at once. V8 would compile each at its
 * first call. For the code of a stop and an election, clients would wait for that.
 */
export async function loadCompiled<Module>(load: () => Promise<Module>): Promise<Module> {
  setFlagsFromString("--no-flush-bytecode");
  setFlagsFromString("--no-lazy");
  return await load().finally(() => setFlagsFromString("--lazy"));
}

/**
 * After so many bytes of executed bytecode, a function gets a tick. V8's own value is 66 KiB. It
 * must not change later: a function keeps its old budget until it has used it up.
 */
const BUDGET = 5000;

/** V8's own rule: a function is optimised after 3 ticks, and one more for each 150 bytes of it. */
const TICKS = { least: 3, bytesForOneMore: 150 };

/** V8's own rule: a function of at most so many bytes is optimised at its first tick. */
const SMALL_FUNCTION_BYTES = 81;

/** A new server waits for so many times these ticks. That is twice as long as V8 would. */
const FIRST_PATIENCE = 27;

/** The patience halves with each so many commands. That spreads the compiling about evenly over them. */
const HALVING_COMMANDS = 250;

const LOOK_MILLISECONDS = 50;

/** A replay or a large batch runs most functions only once, so it must not count in full. */
const MAX_COMMANDS_PER_LOOK = 50;

interface Progress {
  readonly role: string;
  readonly lastApplied: number;
}

/** Returns a function that gives the patience for each further look at a server. The least is 1. */
export function planPatience(first: Progress): (now: Progress) => number {
  let [before, commands] = [first, 0];
  return (now) => {
    const applied = Math.min(now.lastApplied - before.lastApplied, MAX_COMMANDS_PER_LOOK);
    // A new role runs other functions.
    commands = now.role === before.role ? commands + applied : 0;
    before = now;
    return Math.max(1, Math.round(FIRST_PATIENCE / 2 ** (commands / HALVING_COMMANDS)));
  };
}

function setPatience(patience: number): void {
  const bytes = Math.ceil(TICKS.bytesForOneMore / patience);
  const small = patience === 1 ? SMALL_FUNCTION_BYTES : 0;
  setFlagsFromString(`--ticks-before-optimization=${TICKS.least * patience}`);
  setFlagsFromString(`--bytecode-size-allowance-per-tick=${bytes}`);
  setFlagsFromString(`--max-bytecode-size-for-early-opt=${small}`);
}

/**
 * For a server. V8 optimises a function after it has run for a while, and a server with few clients
 * runs each one rarely. By default it would stay slow for its first tens of thousands of commands.
 * With a low threshold from the start, a new server or leader would compile all its code at once,
 * just when clients wait for it. So the threshold sinks step by step, anew in each role.
 */
export function optimiseSooner(server: { status(): Progress }): void {
  if (!process.versions.node.startsWith("20.")) return;
  setFlagsFromString(`--interrupt-budget=${BUDGET}`);
  // A command passes through many small functions. With more of them inlined, one client gets its
  // answers sooner.
  setFlagsFromString("--max-inlined-bytecode-size=1000");
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=3000");
  setFlagsFromString("--min-inlining-frequency=0.02");

  const nextPatience = planPatience(server.status());
  let patience = FIRST_PATIENCE;
  setPatience(patience);
  setInterval(() => {
    const next = nextPatience(server.status());
    if (next !== patience) setPatience(next);
    patience = next;
  }, LOOK_MILLISECONDS).unref();
}
