// Runs tests for whoever started it, again and again: vitest starts once, and a run of small files
// takes a third of the time. The parent sends what to run, and gets what came of it.
// @ts-check
import { BaseSequencer, createVitest } from "vitest/node";

class AsGiven extends BaseSequencer {
  /**
   * @override
   * @param {import("vitest/node").TestSpecification[]} files
   */
  async sort(files) {
    return files;
  }
}

const vitest = await createVitest("test", {
  watch: false,
  reporters: [{ onInit: () => {} }],
  sequence: { sequencer: AsGiven },
});

// A project has its own number of workers, and each of them loads everything.
for (const { config } of vitest.projects) config.maxWorkers = 1;

process.on("message", async (/** @type {import("./run-tests.ts").TestRun} */ run) => {
  const { files, only, bail, testTimeout } = run;
  for (const { config } of vitest.projects) {
    Object.assign(config, { bail: bail ? 1 : 0, testTimeout, hookTimeout: testTimeout });
  }
  const found = [];
  for (const file of files) found.push(...(await vitest.globTestSpecifications([file])));
  const specifications = found.map(({ project, moduleId }) =>
    project.createSpecification(moduleId, only && { testIds: [...only] }),
  );
  vitest.state.clearErrors();
  // It keeps the results of earlier runs, also for files that a failure leaves without a turn.
  vitest.state.filesMap.clear();
  const { testModules, unhandledErrors } = await vitest.runTestSpecifications(specifications);
  const tests = (/** @type {"passed" | "failed"} */ state) =>
    testModules.flatMap((module) => [...module.children.allTests(state)]);
  // A file that cannot be loaded has no tests, and fails. So does a suite whose hook throws.
  const suites = testModules.flatMap((module) => [module, ...module.children.allSuites()]);
  const errors = [...suites.flatMap((suite) => suite.errors()), ...unhandledErrors];
  /** @type {import("./run-tests.ts").TestOutcome} */
  const outcome = {
    passed: tests("passed").map((test) => ({
      id: test.id,
      file: test.module.relativeModuleId,
      milliseconds: test.diagnostic()?.duration ?? 0,
    })),
    failed: [...tests("failed").map((test) => test.fullName), ...errors.map(messageOf)],
    failedFile: tests("failed")[0]?.module.relativeModuleId ?? null,
  };
  process.send?.(outcome);
});
process.on("disconnect", () => process.exit());

/** @param {unknown} error */
function messageOf(error) {
  return error instanceof Object && "message" in error ? String(error.message) : String(error);
}
