/** `lockstep check` on the folder that a chaos test leaves: many short traces, each beside its steps. */
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageFolder } from "../../src/support/environment.ts";
import { runChild } from "../../src/support/processes/children.ts";
import { type Bench, type Benchmark, figure, sized } from "./benchmark.ts";
import { copySingleFile, measureCommand } from "./check-process.ts";
import { alternating, medianOf, medianRatio, startCpuClock } from "./measuring.ts";

const RUNS = 100;

export const chaosBenchmark: Benchmark = {
  name: "chaos",
  summary: "the check of 100 traces of the manual's chaos test, beside reading and parsing them",
  isOnRequest: true,
  async measure(bench) {
    const folder = await playChaosTest(bench);
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".ndjson"))
      .map((name) => join(folder, name));
    const lines = readAndParse(files).lines;

    const ways = {
      checking: async () => (await measureCommand(["check", folder])).seconds,
      parsing: async () => readAndParse(files).seconds,
    };
    const { checking = [], parsing = [] } = await alternating(bench, "the check", ways, (way) =>
      way(),
    );
    return [
      figure("traces of the chaos test", files.length, "traces"),
      figure("their lines", lines, "lines"),
      figure("whole process: lockstep check of their folder", medianOf(checking), "CPU s"),
      figure("reading them, and JSON.parse of each line", medianOf(parsing), "CPU s"),
      figure("the check by reading and parsing", medianRatio(checking, parsing), "times"),
    ];
  },
};

/** @returns the folder of its traces */
async function playChaosTest(bench: Bench): Promise<string> {
  const runs = sized(bench, RUNS);
  bench.progress(`the chaos test of the manual's small Raft, with the seeds 1 to ${runs}`);
  const traces = join(bench.folder, "traces");
  const env = {
    ...(await copyGuide(bench.folder)),
    LOCKSTEP_SEEDS: `1-${runs}`,
    LOCKSTEP_TRACES: traces,
  };
  await runChild(process.execPath, ["chaos.test.mjs"], { cwd: bench.folder, env });
  return traces;
}

/** Copies the manual's chaos tests into a folder. @returns the environment for them */
export async function copyGuide(folder: string): Promise<NodeJS.ProcessEnv> {
  cpSync(join(packageFolder(), "docs", "examples", "chaos"), folder, { recursive: true });
  for (const name of ["raft-chaos.mjs", "raft-trace.mjs", "raft_chaos.py", "raft_trace.py"])
    cpSync(join(packageFolder(), "loggers", name), join(folder, name));
  return { ...process.env, LOCKSTEP: await copySingleFile(folder) };
}

/** What any check must do. */
function readAndParse(files: readonly string[]) {
  const cpuSeconds = startCpuClock();
  let lines = 0;
  for (const file of files)
    for (const line of readFileSync(file, "utf8").trimEnd().split("\n")) {
      JSON.parse(line);
      lines++;
    }
  return { lines, seconds: cpuSeconds() };
}
