import type { Readable } from "node:stream";
import { readLines } from "../../../src/support/lines.ts";
import { killChild, startChild } from "../../../src/support/processes/children.ts";
import { locateProgram } from "../../../src/support/programs.ts";
import { type Benchmark, figure, sized } from "../benchmark.ts";
import { repeat, secondsOf } from "../measuring.ts";
import { MAX_DISK_MIB, MIB } from "./hour/figures.ts";
import type { RestartRun } from "./restart-run.ts";

/** The default number of commands before the restart. */
const COMMANDS = 1_000_000;

/**
 * One server executes a million commands of 100 bytes, and is killed (SIGKILL) and started again.
 * This measures the restart until it has answered a read, and the memory and disk that the commands
 * took.
 */
export const restartBenchmark: Benchmark = {
  name: "restart",
  summary: "a server's restart with a million commands behind it, its memory and disk",
  async measure(bench) {
    const { commands = sized(bench, COMMANDS), folder, progress } = bench;
    progress(`${commands} commands`);
    const begin = performance.now();
    const { lastIndex, rssEarly, rssLate, diskPeak } = await run(folder, commands);
    const seconds = (performance.now() - begin) / 1000;
    const restarts = await repeat(bench, "starting again", () => secondsOf(() => run(folder, 0)));
    return [
      figure("commands in the log's history", lastIndex, ""),
      figure("executed", commands / seconds, "commands a second"),
      figure("restart until a read is answered, the longest", Math.max(...restarts), "s", {
        most: 5,
      }),
      figure("disk, the most", diskPeak / MIB, "MiB", { most: MAX_DISK_MIB }),
      figure("memory, the most of the first half", rssEarly / MIB, "MiB"),
      figure("memory, that of the second half by that of the first", rssLate / rssEarly, "times", {
        most: 1.1,
      }),
    ];
  },
};

/** Runs a server until it has executed the commands and printed its result. Then kills it. */
async function run(folder: string, commands: number): Promise<RestartRun> {
  const program = locateProgram("tools/bench/server/restart-run.ts");
  const child = startChild(process.execPath, [program, folder, String(commands)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  try {
    for await (const line of readLines(child.stdout as Readable)) return JSON.parse(line);
    throw new Error("the server ended by itself");
  } finally {
    await killChild(child);
  }
}
