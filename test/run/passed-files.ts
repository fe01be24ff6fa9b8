import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Reporter, SerializedError, TestModule } from "vitest/node";
import { Fingerprints } from "./fingerprints.ts";

const NOT_PASSED = "-";

/**
 * Knows which test files have passed the long run on this code. It stores each result at once, so a
 * killed run keeps it. The last row of a file counts.
 */
export class PassedFiles implements Reporter {
  readonly #root: string;
  readonly #table: string;
  readonly #stored = new Map<string, string>();
  readonly #current = new Map<string, string>();

  /** Make it before the tests start: an edit during the run must not count as tested. */
  constructor(root: string, paths: readonly string[]) {
    this.#root = root;
    this.#table = join(root, ".lockstep", "long-run.tsv");
    mkdirSync(dirname(this.#table), { recursive: true });
    const text = existsSync(this.#table) ? readFileSync(this.#table, "utf8") : "";
    for (const [file = "", fingerprint = ""] of text.split("\n").map((row) => row.split("\t")))
      this.#stored.set(file, fingerprint);

    const fingerprints = new Fingerprints(this.#root);
    for (const file of paths.map((path) => this.name(path)))
      this.#current.set(file, fingerprints.compute(file));
  }

  /** The path from the root. */
  name(path: string): string {
    return relative(this.#root, path).replaceAll("\\", "/");
  }

  hasPassed(path: string): boolean {
    const stored = this.#stored.get(this.name(path));
    return stored !== undefined && stored === this.#current.get(this.name(path));
  }

  onTestModuleEnd(module: TestModule): void {
    // A missing tool and the option -t skip tests.
    const isWhole = [...module.children.allTests()].every((it) => it.result().state === "passed");
    const file = this.name(module.moduleId);
    if (module.state() === "failed") this.#store(file, NOT_PASSED);
    else if (isWhole && module.state() === "passed") this.#store(file, this.#current.get(file));
  }

  /** An unhandled error fails the run, but no test. */
  onTestRunEnd(_: readonly TestModule[], errors: readonly SerializedError[]): void {
    for (const { VITEST_TEST_PATH: path } of errors)
      if (typeof path === "string") this.#store(this.name(path), NOT_PASSED);
  }

  #store(file: string, fingerprint = NOT_PASSED): void {
    this.#stored.set(file, fingerprint);
    appendFileSync(this.#table, `${file}\t${fingerprint}\n`);
  }
}
