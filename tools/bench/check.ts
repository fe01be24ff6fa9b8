import type { TraceEvent } from "../../src/trace/format.ts";
import {
  createTlcEngine,
  locateTlcInstallation,
  type TlcInstallation,
  type TraceToCheck,
} from "../../trace-check/index.ts";
import { type Benchmark, type Figure, figure, sized } from "./benchmark.ts";
import { measureFiles } from "./check-compiled.ts";
import { measureProcess } from "./check-process.ts";
import { measureWatching } from "./sim.ts";
import { headerOf, type Shape, simulate } from "./simulated-traces.ts";

const SHORT: Shape = { traces: 250, eventsEach: 200, servers: 3, thinkTime: 50 };
const LONG: Shape = { traces: 25, eventsEach: 2000, servers: 3, thinkTime: 900 };
/** The first half of the traces of 3 servers on which the compiled engine is measured. */
const AS_COMPILED: Shape = { traces: 25, eventsEach: 2000, servers: 3, thinkTime: 220 };
const LONGEST_LOGS: Shape = { traces: 5, eventsEach: 10_000, servers: 3, thinkTime: 10 };

/**
 * Both engines on traces of simulated executions, and the cost of their length. TLC runs only once
 * on each 50,000 events, because that takes over a minute. Its CPU time is measured, which other
 * load barely affects.
 */
export const checkBenchmark: Benchmark = {
  name: "check",
  summary: "the trace check by each engine: events a second of CPU time, and what length costs",
  async measure(bench) {
    const tlc = await locateTlcInstallation(process.env, bench.progress);
    const whole = await measureProcess(bench);
    const { figures, eventsPerSecond } = await measureFiles(bench);
    const watched = await measureWatching(bench);
    bench.progress("TLC");
    const nothing = simulateAll({ ...SHORT, traces: 1, eventsEach: 2 });
    // Two starts differ by more than the work of a small run. The rest could be zero, or negative.
    const startSeconds = bench.isSmall ? 0 : await cpuSeconds(tlc, nothing.traces);
    const speed = async (full: Shape, asked: Figure["asked"] = null): Promise<Figure> => {
      const shape = { ...full, eventsEach: sized(bench, full.eventsEach) };
      const { traces, longestLog } = simulateAll(shape);
      const seconds = (await cpuSeconds(tlc, traces)) - startSeconds;
      const what = `${shape.traces} traces of ${shape.eventsEach} events, logs up to ${longestLog}`;
      return figure(what, (shape.traces * shape.eventsEach) / seconds, "events a CPU s", asked);
    };
    const short = await speed(SHORT, { least: 2000 });
    const long = await speed(LONG, { least: 2000 });
    const asCompiled = await speed(AS_COMPILED);
    return [
      ...whole,
      ...figures,
      figure(
        "simulated under all faults, and each step checked, without a trace file",
        watched,
        "steps a CPU s",
        { least: 50_000 },
      ),
      figure(
        "compiled (file to verdict) by TLC (without reading), the same traces of 3 servers",
        eventsPerSecond / asCompiled.value,
        "times",
      ),
      short,
      long,
      figure(
        `an event of ${LONG.eventsEach} by one of ${SHORT.eventsEach} a trace`,
        short.value / long.value,
        "times",
        { most: 1.5 },
      ),
      asCompiled,
      await speed(LONGEST_LOGS),
      figure("start of TLC, left out of the above", startSeconds, "CPU s"),
    ];
  },
};

async function cpuSeconds(
  installation: TlcInstallation,
  traces: readonly TraceToCheck[],
): Promise<number> {
  let milliseconds = 0;
  const engine = createTlcEngine(installation, {
    feed: "file",
    javaFlags: ["-Dlockstep.cpuTime=true"],
    onRun: (run) => {
      milliseconds += run.cpuMilliseconds;
    },
  });
  const verdicts = await engine.check(traces);
  const invalid = verdicts.find((verdict) => verdict.divergence !== null);
  if (invalid !== undefined) throw new Error(`${invalid.trace} diverges: nothing was measured`);
  return milliseconds / 1000;
}

function simulateAll(shape: Shape) {
  let longestLog = 0;
  const traces = Array.from({ length: shape.traces }, (_, index): TraceToCheck => {
    const seed = index + 1;
    const events: TraceEvent[] = [];
    longestLog = Math.max(
      longestLog,
      simulate(shape, seed, (event) => events.push(event)),
    );
    return { name: `seed ${seed}`, header: headerOf(shape, seed), events };
  });
  return { traces, longestLog };
}
