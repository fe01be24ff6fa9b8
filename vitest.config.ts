import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { built } from "./test/built.ts";

/** The files that take longest, which begin first: one that begins last is waited for alone. */
const LONGEST = [
  "tla/prover/proofs",
  "fuzz/cluster/processes",
  "tla/model-check/custom-models",
  "teach/explorer/page",
  "teach/explorer/page-lessons",
  "loggers/loggers",
  "mutants/mutants",
  "trace-check/reports/html",
  "cli/package",
  "cli/serve",
  "tla/model-check/compiled",
  "tla/model-check/run-tlc",
  "cli/lockstep",
  "peers/etcd-raft",
];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => {
      const found = LONGEST.findIndex((name) => moduleId.endsWith(`/test/${name}.test.ts`));
      return found < 0 ? LONGEST.length : found;
    };
    return (await super.sort(files)).sort((one, other) => place(one) - place(other));
  }
}

/**
 * Each has a process of its own. They measure memory, change what all have in common, or count
 * branches in modules that no other test may have loaded.
 */
const ALONE = [
  "test/server/broken-machine.test.ts",
  "test/server/host/packed-entries.test.ts",
  "test/server/monitoring/heap-watch.test.ts",
  "test/tla/compiler/branches.test.ts",
];

/** They replace modules, which Vitest can do with sources alone, and not with what is built of them. */
const REPLACING = [
  "test/docs/book/commands.test.ts",
  "test/cli/bound-heap.test.ts",
  "test/cli/undecided.test.ts",
];

const ofBuilt = {
  server: { deps: { external: [/\/dist\/(src|trace-check)\//] } },
  execArgv: ["--enable-source-maps"],
};

export default defineConfig({
  test: {
    globalSetup: "test/built.ts",
    setupFiles: "test/optimize-later.ts",
    // Many tests start Java or other processes: a loaded machine must not make them fail.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // More than there are cores, because tests of clusters and of the page mostly wait.
    maxWorkers: availableParallelism() + 2,
    sequence: { sequencer: LongestFirst },
    reporters: ["default"],
    projects: [
      {
        extends: true,
        plugins: [built],
        test: {
          ...ofBuilt,
          name: "shared",
          // Nearly all objects die young. In a large young generation, few of them are ever copied.
          execArgv: [...ofBuilt.execArgv, "--min-semi-space-size=32", "--max-semi-space-size=64"],
          // They share the modules that a worker has loaded.
          isolate: false,
          include: ["test/**/*.test.ts"],
          exclude: [...ALONE, ...REPLACING],
        },
      },
      { extends: true, plugins: [built], test: { ...ofBuilt, name: "alone", include: ALONE } },
      { extends: true, test: { name: "replacing", include: REPLACING } },
    ],
  },
});
