/** The time and the memory of a whole process that checks one long trace. */

import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { withCommas } from "../../src/support/counted.ts";
import { type Bench, type Benchmark, type Figure, figure, sized } from "./benchmark.ts";
import { measureCommand } from "./check-process.ts";
import { generateTrace, type LongTrace } from "./long-trace.ts";
import { secondsOfParsing } from "./measuring.ts";

const LINES = 1_000_000;
/** The other verdicts are compared with a pass of this length. */
const COMPARED_LINES = 100_000;
const GROUPS = 200;
const CHARACTERS_PER_WRITE = 1_000_000;

export const longBenchmark: Benchmark = {
  name: "long",
  summary: "CPU time and memory for a million lines, for a failure, and for 200 groups",
  isOnRequest: true,
  async measure(bench) {
    const figures: Figure[] = [];
    for (const format of ["handlers", "wire"] as const) {
      figures.push(...(await measurePass(bench, { format, lines: sized(bench, LINES) })));
      // Each group needs its election.
      const lines = Math.max(10 * GROUPS, sized(bench, COMPARED_LINES));
      figures.push(...(await compareWithPass(bench, { format, lines })));
    }
    rmSync(locateTrace(bench));
    return figures;
  },
};

const locateTrace = ({ folder }: Bench) => join(folder, "long.ndjson");
const describe = ({ lines, format }: LongTrace) => `${withCommas(lines)} lines by ${format}`;

async function measurePass(bench: Bench, trace: LongTrace): Promise<Figure[]> {
  const what = describe(trace);
  // The GitHub Action adds these by default.
  const { seconds, megabytes } = await check(
    bench,
    trace,
    "--minimise",
    "--out",
    join(bench.folder, "minimal"),
  );
  return [
    figure(`${what}: whole process`, seconds, "CPU s"),
    figure(
      `${what}: speed relative to JSON.parse alone`,
      secondsOfParsing([locateTrace(bench)]) / seconds,
      "times",
    ),
    figure(`${what}: peak memory`, megabytes, "MB", { most: 1000 }),
  ];
}

async function compareWithPass(bench: Bench, trace: LongTrace): Promise<Figure[]> {
  const pass = await check(bench, trace);
  const compare = async (name: string, changes: Partial<LongTrace>) => {
    const { seconds } = await check(bench, { ...trace, ...changes });
    return figure(
      `${describe(trace)}: ${name}, relative to a pass`,
      seconds / pass.seconds,
      "times",
      { most: 3 },
    );
  };
  return [
    await compare("a failure at the end", { fails: true }),
    await compare(`${GROUPS} groups`, { groups: GROUPS }),
  ];
}

async function check(bench: Bench, trace: LongTrace, ...options: string[]) {
  const file = locateTrace(bench);
  bench.progress(describe(trace));
  rmSync(file, { force: true });
  let text = "";
  for (const line of generateTrace(trace)) {
    text += `${JSON.stringify(line)}\n`;
    if (text.length < CHARACTERS_PER_WRITE) continue;
    appendFileSync(file, text);
    text = "";
  }
  appendFileSync(file, text);

  if (trace.fails) return await measureCommand(["check", file, ...options], { exitCode: 1 });
  return await measureCommand(["check", file, ...options]);
}
