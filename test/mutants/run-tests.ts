import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { type Clone, endGroup } from "./clone.ts";
import type { TestedDefect } from "./defect.ts";

/** Which tests to run, and how. */
export interface TestRun {
  /** In the order in which they run. */
  readonly files: readonly string[];
  /** The ids of the tests; without it, all tests of the files. */
  readonly only?: readonly string[];
  /** Ends with the first test that fails. */
  readonly bail?: boolean;
  readonly testTimeout: number;
  /** For the whole run: no test timeout ends an endless loop. */
  readonly timeout: number;
}

/** A test that passed. */
export interface Passed {
  readonly id: string;
  readonly file: string;
  readonly milliseconds: number;
}

/** What came of a run. */
export interface TestOutcome {
  readonly passed: readonly Passed[];
  /** The titles of the tests that failed, and errors outside of tests. */
  readonly failed: readonly string[];
  /** The file of the first test that failed. */
  readonly failedFile: string | null;
}

/** What the tests made of a defect. */
export interface TestResult extends Pick<TestOutcome, "failed"> {
  readonly name: string;
  readonly passed: number;
}

/** Runs the tests of a defect in a clone that has it. */
export function runTests(
  clone: Clone,
  defect: Pick<TestedDefect, "name" | "planted" | "tests">,
): Promise<TestResult> {
  return clone.withDefect(defect, async () => {
    const tests = new TestFiles(clone);
    const outcome = await tests.run({
      files: defect.tests,
      testTimeout: 120_000,
      timeout: 600_000,
    });
    tests.close();
    return {
      name: defect.name,
      passed: outcome?.passed.length ?? 0,
      failed: outcome?.failed ?? [],
    };
  });
}

/** Runs test files of a clone: all in one process, as long as they end. */
export class TestFiles {
  readonly #clone: Clone;
  #runner: ChildProcess | null = null;

  constructor(clone: Clone) {
    this.#clone = clone;
  }

  /** @returns null where the tests do not end in time */
  async run(run: TestRun): Promise<TestOutcome | null> {
    this.#runner ??= this.#start();
    const runner = this.#runner;
    const outcome = await new Promise<TestOutcome | null>((done) => {
      const timer = setTimeout(() => done(null), run.timeout);
      const end = (result: TestOutcome | null) => {
        clearTimeout(timer);
        runner.removeAllListeners();
        done(result);
      };
      runner.once("message", (result: TestOutcome) => end(result));
      runner.once("exit", () => end(null));
      runner.send(run);
    });
    if (outcome === null) this.close();
    return outcome;
  }

  close(): void {
    endGroup(this.#runner?.pid);
    this.#runner = null;
  }

  #start(): ChildProcess {
    return fork(join(this.#clone.folder, "test", "mutants", "run-files.mjs"), {
      cwd: this.#clone.folder,
      // A group of its own: a loop without end is in a process that this one starts.
      detached: true,
      stdio: "ignore",
    });
  }
}
