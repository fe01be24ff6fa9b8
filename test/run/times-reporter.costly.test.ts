import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runChild } from "../../src/support/processes/children.ts";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { ROOT } from "../cli/program.ts";

/** It takes 0.3 s of CPU time, says so, and ends with its input. */
const CHILD = `const used = () => process.cpuUsage().user + process.cpuUsage().system;
while (used() < 300_000);
console.log();
process.stdin.resume();`;

const FILES = {
  "vitest.config.mjs": `export default { test: {
    globals: true,
    maxWorkers: 1,
    setupFiles: ${JSON.stringify(join(import.meta.dirname, "time-file.ts"))},
    reporters: [${JSON.stringify(join(import.meta.dirname, "times-reporter.ts"))}, {
      onTestModuleEnd: () => process.kill(process.pid, "SIGKILL"),
    }],
  } };`,
  "child.mjs": CHILD,
  "a.test.mjs": `import { spawn, spawnSync } from "node:child_process";
    import { once } from "node:events";
    test("has children", async () => {
      spawnSync(process.execPath, ["child.mjs"]);
      await once(spawn(process.execPath, ["child.mjs"]).stdout, "data");
      throw new Error("on\\npurpose");
    });`,
};

test.runIf(process.platform === "linux")(
  "a killed run keeps the result of a file, with the CPU time of an ended and a running child",
  () =>
    withScratchFolder("lockstep-times-", async (cwd) => {
      for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
      const vitest = join(ROOT, "node_modules", "vitest", "vitest.mjs");
      // runChild also ends the worker that the killed Vitest leaves behind.
      const run = runChild(process.execPath, [vitest, "run"], { cwd });
      await expect(run).rejects.toMatchObject({ signal: "SIGKILL" });

      const folder = join(cwd, ".lockstep", "test-times");
      const [table] = readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
      const [cpuSeconds, , ...rest] = table?.split("\n")[1]?.split("\t") ?? [];
      expect(rest).toEqual(["failed", "a.test.mjs", "has children: on purpose"]);
      expect(Number(cpuSeconds)).toBeGreaterThanOrEqual(0.6);
    }),
);
