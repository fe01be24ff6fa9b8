import { availableParallelism } from "node:os";
import { defaultExclude, defineConfig, type TestProjectConfiguration } from "vitest/config";
import { built } from "./test/built.ts";

/**
 * The projects for the files whose names end with `suffix`. A word before the suffix asks for a
 * process of its own: `alone` to measure memory or change what all share, and `mocked` to replace
 * modules, which Vitest can do only with sources.
 */
function defineTier(name: string, suffix: string, others: string[]): TestProjectConfiguration[] {
  // The projects do not extend the root: its `maxWorkers` would then win over `--maxWorkers`.
  const common = {
    setupFiles: ["test/optimize-later.ts", "test/run/time-file.ts"],
    // Many tests start Java or other processes: a loaded machine must not make them fail.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  };
  const ofBuilt = {
    ...common,
    // Node loads the build itself, and also the copies of it that have a planted defect.
    server: { deps: { external: [/\/dist\/(src|trace-check)\//, /\/lockstep-planted-/] } },
    execArgv: ["--enable-source-maps"],
  };
  const alone = `test/**/*.alone${suffix}`;
  const mocked = `test/**/*.mocked${suffix}`;
  return [
    {
      plugins: [built],
      test: {
        ...ofBuilt,
        name,
        // Nearly all objects die young. In a large young generation, few of them are ever copied.
        execArgv: [...ofBuilt.execArgv, "--min-semi-space-size=32", "--max-semi-space-size=64"],
        // They share the modules that a worker has loaded.
        isolate: false,
        include: [`test/**/*${suffix}`],
        exclude: [...defaultExclude, alone, mocked, ...others],
      },
    },
    { plugins: [built], test: { ...ofBuilt, name: `${name}-alone`, include: [alone] } },
    { test: { ...common, name: `${name}-mocked`, include: [mocked] } },
  ];
}

export default defineConfig(({ mode }) => {
  if (mode === "long") process.env.LOCKSTEP_LONG = "1";
  const isLong = process.env.LOCKSTEP_LONG === "1";
  return {
    test: {
      globalSetup: "test/built.ts",
      // Tests of clusters and of the page mostly wait, but long searches do not.
      maxWorkers: availableParallelism() + (isLong ? 0 : 2),
      reporters: ["default", "./test/skipped-reporter.ts", "./test/run/times-reporter.ts"],
      projects: [
        ...defineTier("quick", ".test.ts", ["**/*.{costly,long}.test.ts"]),
        ...defineTier("costly", ".costly.test.ts", []),
        // They take hours, so a plain `vitest` does not start them.
        ...(isLong ? defineTier("long", ".long.test.ts", []) : []),
      ],
    },
  };
});
