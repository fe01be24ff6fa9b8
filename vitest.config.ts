import { availableParallelism } from "node:os";
import { defaultExclude, defineConfig, type TestProjectConfiguration } from "vitest/config";
import { LongestFirst } from "./test/run/longest-first.ts";

/** It needs tlapm, which no package registry has, and half an hour. */
const OF_TLAPS = "test/prove/tlaps/proofs.long.test.ts";

/**
 * The projects for the files whose names end with `suffix`. A word before the suffix asks for a
 * process of its own: `alone` to measure memory or change what all share, and `mocked` to replace
 * modules, for which Vitest loads them itself.
 */
function defineTier(name: string, suffix: string, others: string[]): TestProjectConfiguration[] {
  const timeout = process.env.LOCKSTEP_LONG === "1" ? 1_200_000 : 300_000;
  // The projects do not extend the root: its `maxWorkers` would then win over `--maxWorkers`.
  const common = {
    setupFiles: ["test/run/tune-v8.ts", "test/run/time-file.ts", "test/run/remove-folders.ts"],
    // Many tests start Java or other processes: a loaded machine must not make them fail.
    testTimeout: timeout,
    hookTimeout: timeout,
  };
  // Node runs the sources faster than the modules that Vite makes of them.
  const byNode = { ...common, experimental: { viteModuleRunner: false, nodeLoader: false } };
  const alone = `test/**/*.alone${suffix}`;
  const mocked = `test/**/*.mocked${suffix}`;
  return [
    {
      test: {
        ...byNode,
        name,
        // Nearly all objects die young. In a large young generation, few of them are ever copied.
        execArgv: ["--min-semi-space-size=32", "--max-semi-space-size=64"],
        // They share the modules that a worker has loaded.
        isolate: false,
        include: [`test/**/*${suffix}`],
        exclude: [...defaultExclude, alone, mocked, ...others],
      },
    },
    { test: { ...byNode, name: `${name}-alone`, include: [alone] } },
    { test: { ...common, name: `${name}-mocked`, include: [mocked] } },
  ];
}

function isQuickOnly(): boolean {
  const projects = process.argv.filter((word) => word.startsWith("--project="));
  return projects.join() === "--project=quick*";
}

export default defineConfig(({ mode }) => {
  // Tests look for phrases, which a line break would part. Those of the layout set their own width.
  process.env.LOCKSTEP_COLUMNS = "0";
  if (mode === "long" || mode === "tlaps") process.env.LOCKSTEP_LONG = "1";
  const isLong = process.env.LOCKSTEP_LONG === "1";
  return {
    test: {
      globalSetup: "test/run/built.ts",
      // Costly tests of clusters and of the page mostly wait. Quick tests compute, and each further
      // worker loads and compiles the modules again.
      maxWorkers: availableParallelism() + (isQuickOnly() ? 0 : 2),
      ...(isLong && { sequence: { sequencer: LongestFirst } }),
      reporters: ["default", "./test/run/skipped-reporter.ts", "./test/run/times-reporter.ts"],
      projects: [
        ...defineTier("quick", ".test.ts", ["**/*.{costly,long}.test.ts"]),
        ...defineTier("costly", ".costly.test.ts", []),
        // They take hours (see CONTRIBUTING.md), so a plain `vitest` does not start them.
        ...(isLong ? defineTier("long", ".long.test.ts", mode === "tlaps" ? [] : [OF_TLAPS]) : []),
      ],
    },
  };
});
