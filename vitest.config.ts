import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { built } from "./test/built.ts";

/** The files that take longest, which begin first: one that begins last is waited for alone. */
const LONGEST = [
  "prove/prover/proofs",
  "prove/code-proof/whole-proof",
  "teach/explorer/page",
  "fuzz/cluster/processes",
  "trace-check/damage/left-out",
  "loggers/loggers",
  "teach/lab/lab",
  "tla/model-check/custom-models",
  "cli/ci/action",
  "fuzz/adapter/harm",
  "cli/serve",
  "trace-check/handlers/samples",
  "cli/lockstep",
  "mutants/mutants",
  "architecture/instrumentation/instrumentation",
  "peers/etcd-raft",
  "teach/explorer/page-lessons",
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

/** The projects do not extend the root: its `maxWorkers` would then win over `--maxWorkers`. */
const common = {
  setupFiles: "test/optimize-later.ts",
  // Many tests start Java or other processes: a loaded machine must not make them fail.
  testTimeout: 300_000,
  hookTimeout: 300_000,
};

const ofBuilt = {
  ...common,
  server: { deps: { external: [/\/dist\/(src|trace-check)\//] } },
  execArgv: ["--enable-source-maps"],
};

export default defineConfig({
  test: {
    globalSetup: "test/built.ts",
    // More than there are cores, because tests of clusters and of the page mostly wait.
    maxWorkers: availableParallelism() + 2,
    sequence: { sequencer: LongestFirst },
    reporters: ["default"],
    projects: [
      {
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
      { plugins: [built], test: { ...ofBuilt, name: "alone", include: ALONE } },
      { test: { ...common, name: "replacing", include: REPLACING } },
    ],
  },
});
