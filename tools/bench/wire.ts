/** The check of wire traces in files: from the first byte to the verdict, on one core. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { withCommas } from "../../src/support/counted.ts";
import type { TraceMessage } from "../../src/trace/format.ts";
import { checkPaths, createCompiledEngine, hasPassed } from "../../trace-check/index.ts";
import { type Bench, type Benchmark, figure, sized } from "./benchmark.ts";
import { medianOf, medianRatio, secondsOfParsing, startCpuClock } from "./measuring.ts";
import { headerOf, simulate } from "./simulated-traces.ts";

const STEPS = 50_000;
const LINES_PER_WRITE = 10_000;
/** Clients ask all the time, so the log and the number of terms grow with the trace. */
const SHAPE = { traces: 1, servers: 5, thinkTime: 100 };

export const wireBenchmark: Benchmark = {
  name: "wire",
  summary: "lines of a wire trace that are checked in a second of CPU time",
  isOnRequest: true,
  async measure(bench) {
    const short = write(bench, sized(bench, STEPS));
    const long = write(bench, 10 * sized(bench, STEPS));
    // V8 is still compiling during the first check.
    await secondsOfCheck(short.file);
    const seconds = { short: [] as number[], long: [] as number[], parsing: [] as number[] };
    for (let run = 0; run < bench.runs; run++) {
      seconds.short.push(await secondsOfCheck(short.file));
      seconds.long.push(await secondsOfCheck(long.file));
      seconds.parsing.push(secondsOfParsing([long.file]));
    }
    const speed = (lines: number, all: readonly number[]) => {
      const what = `wire, file to verdict: ${withCommas(lines)} lines of 5 servers`;
      return figure(what, lines / medianOf(all), "lines a CPU s", { least: 100_000 });
    };
    // Ten times the steps give only about ten times the lines, so the ratio is scaled to exactly
    // ten.
    const growth = (10 * medianRatio(seconds.long, seconds.short) * short.lines) / long.lines;
    return [
      speed(short.lines, seconds.short),
      speed(long.lines, seconds.long),
      figure("the time for ten times the lines", growth, "times", { most: 12 }),
      figure(
        "file to verdict by JSON.parse alone",
        medianRatio(seconds.parsing, seconds.long),
        "times",
      ),
    ];
  },
};

async function secondsOfCheck(file: string): Promise<number> {
  const cpuSeconds = startCpuClock();
  const result = await checkPaths([file], { engine: createCompiledEngine() });
  if (!hasPassed(result)) throw new Error(`${file} is not valid: nothing was measured`);
  return cpuSeconds();
}

/** Logs the messages of a simulated run under faults. A reply has the id of its request. */
function write({ folder, progress }: Bench, eventsEach: number) {
  progress(`a wire trace of ${withCommas(eventsEach)} steps`);
  const file = join(folder, `${eventsEach}.ndjson`);
  const shape = { ...SHAPE, eventsEach };
  const { servers } = headerOf(shape, 1);
  const waiting: object[] = [{ format: "lockstep-raft-wire", version: 1, servers }];
  const messages = new Map<string, TraceMessage>();
  let lines = 0;
  const flush = () => {
    lines += waiting.length;
    const texts = waiting.splice(0).map((line) => `${JSON.stringify(line)}\n`);
    appendFileSync(file, texts.join(""));
  };
  simulate(shape, 1, ({ server, action, received, sent = [] }) => {
    // The received message, which may also be a response. Undefined if the step received none.
    const request = messages.get(received ?? "");
    if (action === "Restart") waiting.push({ server, restarted: true });
    if (request !== undefined) waiting.push({ server, received: request });
    for (const message of sent) {
      const isReply = request !== undefined && message.type.endsWith("Response");
      const logged = isReply ? { ...message, id: request.id } : message;
      messages.set(message.id, logged);
      waiting.push({ server, sent: logged });
    }
    if (waiting.length >= LINES_PER_WRITE) flush();
  });
  flush();
  return { file, lines };
}
