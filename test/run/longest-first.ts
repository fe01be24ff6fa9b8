import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The files that take minutes in the long run. The tables of times-reporter.ts show them. */
export const LONGEST = [
  "test/loggers/chaos/small-rafts.long.test.ts",
  "test/spec/first/designs.long.test.ts",
  "test/spec/first/extensions.long.test.ts",
  "test/tools/wrong-edits.long.test.ts",
  "test/spec/edits.long.test.ts",
  "test/cli/bench/small.test.ts",
  "test/docs/book/designs.long.test.ts",
  "test/peers/etcd.long.test.ts",
  "test/peers/ratis.long.test.ts",
  "test/peers/adapters.long.test.ts",
  "test/loggers/packages/wrappers.long.test.ts",
  "test/peers/findings.long.test.ts",
  "test/peers/under-faults.long.test.ts",
  "test/server/simulator/planted.long.test.ts",
  "test/prove/prover/against-tlc.long.test.ts",
  "test/prove/code-proof/whole-proof.costly.test.ts",
  "test/prove/prover/proofs.costly.test.ts",
  "test/prove/prover/proofs.long.test.ts",
  "test/fuzz/labrpc/command.long.test.ts",
  "test/teach/lab/mistakes.long.test.ts",
  "test/prove/prover/availability.long.test.ts",
  "test/trace-check/search/wire-runs.long.test.ts",
  "test/trace-check/wire/correct-runs.long.test.ts",
  "test/trace-check/wire/forgotten-rules.long.test.ts",
  "test/prove/code-proof/translation/core.long.test.ts",
  "test/fuzz/adapter/reports.long.test.ts",
  "test/server/simulator/command.long.test.ts",
  "test/teach/explorer/page-work.long.test.ts",
  "test/teach/exercises/check.test.ts",
  "test/docs/readme.test.ts",
];

/**
 * Starts the longest files first, so that no core waits for one of them at the end. The others keep
 * Vitest's order: project by project, so that they can share workers, and the quick ones last.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const longest = LONGEST.flatMap((path) =>
      files.filter(({ moduleId }) => moduleId.endsWith(path)),
    );
    return [...longest, ...(await super.sort(files.filter((file) => !longest.includes(file))))];
  }
}
