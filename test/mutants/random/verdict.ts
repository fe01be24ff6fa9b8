/** Checks mutations with the tests, and with the simulator and the specification. */
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { Clone } from "../clone.ts";
import { type Passed, TestFiles, type TestRun } from "../run-tests.ts";
import type { Mutation } from "./mutations.ts";

/** What the simulator runs. */
const SIMULATED = /^src\/(core|store)\//;

/** The tests that run the core, and those that run whole servers. The last has real processes under faults. */
const OF_THE_CORE = ["test/fuzz/sim", "test/fuzz/replay", "test/trace"];
const OF_SERVERS = ["test/server", "test/store"];

/** A test that takes less is quick. */
const QUICK_MS = 200;

/** For a file of tests or a simulation: far more than it takes, also on a busy machine. */
const PATIENCE_MS = 300_000;

/** Who found a mutation, in a few words; null where nobody did. */
export type Finder = string | null;

/** Plants one mutation after the other in a clone of its own. */
export class Checker {
  readonly #clone = new Clone();
  readonly #tests = new TestFiles(this.#clone);
  readonly #testTimeout: number;
  /** By the folder of the tests. */
  readonly #quick = new Map<string, readonly Passed[]>();
  /** By the source file: the test files that found its mutations, the latest first. */
  readonly #finders = new Map<string, readonly string[]>();

  /** @param testTimeout after which a quick test counts as one that never ends */
  constructor(testTimeout: number) {
    this.#testTimeout = testTimeout;
  }

  /** The quick tests of the nearest folder, and a short simulation: seconds. */
  async glance(mutation: Mutation): Promise<Finder> {
    const quick = await this.#quickTests(this.#nearestFolder(mutation.file));
    const run = this.#quickRun(quick);
    const files = this.#likeliestFirst(mutation, run.files);
    return await this.#planted(mutation, async () => {
      return (await this.#test(mutation, { ...run, files })) ?? this.#simulate(mutation, 40);
    });
  }

  /** A longer simulation, and all tests that run the core or servers: minutes. */
  async search(mutation: Mutation, others: readonly string[]): Promise<Finder> {
    const ofCore = SIMULATED.test(mutation.file) ? OF_THE_CORE : [];
    const folders = [this.#nearestFolder(mutation.file), ...ofCore, ...OF_SERVERS];
    const files = [...others, ...folders.flatMap((folder) => this.#testsBelow(folder))];
    const simulated = await this.#planted(mutation, () => this.#simulate(mutation, 500));
    if (simulated !== null) return simulated;
    for (const file of this.#likeliestFirst(mutation, files)) {
      const run = { files: [file], bail: true, testTimeout: 60_000, timeout: PATIENCE_MS };
      const test = () => this.#planted(mutation, () => this.#test(mutation, run));
      // These have real clocks and sockets. Only a failure that repeats is the mutation's.
      const finder = (await test()) && (await test());
      if (finder === null) continue;
      await this.#mustPass(run);
      return finder;
    }
    return null;
  }

  close(): void {
    this.#tests.close();
    this.#clone.remove();
  }

  #planted({ what, planted }: Mutation, look: () => Promise<Finder>): Promise<Finder> {
    return this.#clone.withDefect({ name: what, planted }, look);
  }

  async #test({ file }: Mutation, run: TestRun): Promise<Finder> {
    const outcome = await this.#tests.run(run);
    if (outcome === null) return "tests that do not end";
    const { failed, failedFile } = outcome;
    if (failedFile !== null) {
      this.#finders.set(file, [...new Set([failedFile, ...(this.#finders.get(file) ?? [])])]);
    }
    return failed[0] === undefined ? null : `a test: ${failed[0].split("\n")[0]}`;
  }

  async #simulate({ file }: Mutation, runs: number): Promise<Finder> {
    if (!SIMULATED.test(file)) return null;
    const program = join("test", "mutants", "simulate.mjs");
    const { exitCode, stdout } = await this.#clone.run([program, `${runs}`, "1000"], PATIENCE_MS);
    if (exitCode === 0 && stdout === "") return null;
    return `the simulator: ${stdout || (exitCode === null ? "it does not end" : "it fails")}`;
  }

  async #quickTests(folder: string): Promise<readonly Passed[]> {
    const known = this.#quick.get(folder);
    if (known !== undefined) return known;
    const patient = { testTimeout: PATIENCE_MS, timeout: PATIENCE_MS };
    const all = await this.#mustPass({ files: this.#testsBelow(folder), ...patient });
    const quick = all.filter(({ milliseconds }) => milliseconds < QUICK_MS);
    await this.#mustPass(this.#quickRun(quick));
    this.#quick.set(folder, quick);
    return quick;
  }

  #quickRun(tests: readonly Passed[]): TestRun {
    const milliseconds = tests.reduce((sum, test) => sum + test.milliseconds, 0);
    return {
      files: [...new Set(tests.map(({ file }) => file))],
      only: tests.map(({ id }) => id),
      bail: true,
      testTimeout: this.#testTimeout,
      timeout: 4 * (this.#testTimeout + milliseconds),
    };
  }

  /** A test that fails without a mutation would find every one. */
  async #mustPass(run: TestRun): Promise<readonly Passed[]> {
    const outcome = await this.#tests.run(run);
    if (outcome?.failed.length === 0 && outcome.passed.length > 0) return outcome.passed;
    const why = outcome === null ? "they do not end" : (outcome.failed[0] ?? "none ran");
    throw new Error(`the tests of ${run.files.join(", ")} do not pass without a mutation: ${why}`);
  }

  #likeliestFirst({ file }: Mutation, files: readonly string[]): readonly string[] {
    const likely = [
      ownTest(file),
      ownTest(file).replace(/test\.ts$/, "costly.$&"),
      ...(this.#finders.get(file) ?? []),
    ];
    return [...new Set([...likely.filter((each) => files.includes(each)), ...files])];
  }

  #nearestFolder(file: string): string {
    let folder = dirname(ownTest(file));
    while (this.#testsBelow(folder).length === 0) folder = dirname(folder);
    return folder;
  }

  #testsBelow(folder: string): readonly string[] {
    const path = join(this.#clone.folder, folder);
    if (!existsSync(path)) return [];
    return readdirSync(path, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".test.ts") && !name.endsWith(".long.test.ts"))
      .map((name) => join(folder, name))
      .sort();
  }
}

function ownTest(file: string): string {
  return file.replace(/^src/, "test").replace(/\.ts$/, ".test.ts");
}
