/** One row of the table of planted errors. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { run } from "../../wire/folder.ts";
import { createFolder } from "../project.ts";

export interface ErrorRow {
  /** Where the error is, and under which runner. */
  readonly name: string;
  /** A program and an argument with which it must exit with 0. Otherwise the row is skipped. */
  readonly needs?: readonly [program: string, argument?: string];
  /** By their paths in a folder that has the loggers. */
  readonly files: Readonly<Record<string, string>>;
  /** All but the last must succeed. Their words have no blanks. */
  readonly commands: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** What the output must have. By default, the error "the planted bug" in the test's report. */
  readonly says?: RegExp;
}

const PLANTED = /The chaos test failed\..*the planted bug.*had an error \(NoError\)/s;

/** For a step that blocks. */
export const BLOCKED = {
  env: { LOCKSTEP_STEP_SECONDS: "3" },
  says: /The chaos test failed\..*was blocked \(StepEnds\).*for\W+3\W+seconds/s,
};

/**
 * For a row that prints "a write has failed", and then wraps that failure. No Raft runs, so its
 * test is red, but not by that error.
 */
export const ONLY_STOPS =
  /^(?!.*has failed a write)(?=.*a write has failed)(?=.*The chaos test failed)/s;

/** Runs a row, and demands a red test that names the cause. */
export function expectRed({ files, commands, env, says = PLANTED }: ErrorRow): void {
  const folder = createFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const results = commands.map((command) => run(command, folder, { LOCKSTEP_SEEDS: "1", ...env }));
  const last = results.pop();
  for (const { status, output } of results) expect(status, output).toBe(0);
  expect(last?.output).toMatch(says);
  expect(last?.status).not.toBe(0);
}
