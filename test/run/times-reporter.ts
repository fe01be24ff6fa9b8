import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Reporter, TestModule, Vitest } from "vitest/node";

const COLUMNS = ["CPU seconds", "seconds", "result", "file", "first error"];

function findFirstError(module: TestModule): string {
  const [test] = module.children.allTests("failed");
  if (test !== undefined) return `${test.fullName}: ${test.result().errors?.[0]?.message}`;

  const ofHooks = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  return ofHooks[0]?.message ?? "";
}

/** Writes a row for each test file as soon as it ends, so an interrupted run keeps its results. */
export default class TimesReporter implements Reporter {
  #root = "";
  #table = "";
  #cpuSeconds = 0;

  onInit({ config }: Vitest): void {
    this.#root = config.root;
  }

  onTestRunStart(): void {
    // Each run has its own table: to repeat one file must not erase the times of a release run.
    const began = new Date().toISOString().slice(0, 19).replaceAll(":", "-");
    this.#table = join(this.#root, ".lockstep", "test-times", `${began}-${process.pid}.tsv`);
    this.#cpuSeconds = 0;

    mkdirSync(dirname(this.#table), { recursive: true });
    writeFileSync(this.#table, `${COLUMNS.join("\t")}\n`);
  }

  onTestModuleEnd(module: TestModule): void {
    // A file that is skipped, or does not load, runs no hook and has no CPU time.
    const { cpuSeconds } = module.meta();
    this.#cpuSeconds += cpuSeconds ?? 0;

    const { collectDuration, duration } = module.diagnostic();
    const row = [
      cpuSeconds?.toFixed(1) ?? "-",
      ((collectDuration + duration) / 1000).toFixed(1),
      module.state(),
      module.relativeModuleId,
      findFirstError(module).replace(/\s+/g, " "),
    ];
    appendFileSync(this.#table, `${row.join("\t")}\n`);
  }

  onTestRunEnd(): void {
    const minutes = (this.#cpuSeconds / 60).toFixed(1);
    process.stdout.write(`The tests took ${minutes} CPU minutes. By file: ${this.#table}\n`);
  }
}
