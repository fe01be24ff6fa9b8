/** A check of a few lines, by each entry. Nearly all of its time is the start of the process. */
import { join } from "node:path";
import { packageFolder } from "../../src/support/environment.ts";
import { type Benchmark, figure } from "./benchmark.ts";
import { copySingleFile, measureCommand, measureNode } from "./check-process.ts";
import { alternating, medianOf, medianRatio } from "./measuring.ts";

export const startBenchmark: Benchmark = {
  name: "start",
  summary: "a short check by the library and by the command, beside the single file",
  isOnRequest: true,
  async measure(bench) {
    const trace = join(packageFolder(), "docs", "examples", "one-write.ndjson");
    const singleFile = await copySingleFile(bench.folder);
    const program = `import { assertCertified } from "lockstep-raft/check";
      await assertCertified(${JSON.stringify(trace)});`;
    const ways = {
      // In its own folder, a package can import itself.
      library: () => measureNode(["--input-type=module", "-e", program], { cwd: packageFolder() }),
      command: () => measureCommand(["check", trace]),
      single: () => measureNode([singleFile, "check", trace]),
      node: () => measureNode(["-e", ""]),
    };
    // The first start of the command writes its code cache.
    await ways.command();

    const times = await alternating(
      bench,
      "a short check",
      ways,
      async (way) => (await way()).seconds,
    );
    const { library = [], command = [], single = [], node = [] } = times;
    return [
      figure("a short check by lockstep-raft/check", medianOf(library), "CPU s"),
      figure("by lockstep check", medianOf(command), "CPU s"),
      figure("by the single file", medianOf(single), "CPU s"),
      figure("Node with an empty program", medianOf(node), "CPU s"),
      figure("the library, relative to the single file", medianRatio(library, single), "times"),
    ];
  },
};
