/** A compiled program with many cases, for the tests of the clients in Rust and C++. */
import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import { ROOT } from "../../docs/documents.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { newFolder, run } from "../wire/folder.ts";

/**
 * Compiles a folder beside this file once for all tests of the calling file.
 *
 * @param compile a command that writes the program `cases`
 * @returns a function that runs it with these arguments, by default for three seeds
 */
export function compileCases(source: string, loggers: readonly string[], compile: string) {
  const root = makeTemporaryFolder();
  beforeAll(() => {
    cpSync(join(import.meta.dirname, source), join(root, source), { recursive: true });
    for (const file of loggers) cpSync(join(ROOT, "loggers", file), join(root, file));
    const [compiler = "", ...args] = compile.split(" ");
    const { status, stderr } = spawnSync(compiler, args, {
      cwd: join(root, source),
      encoding: "utf8",
    });
    expect(status, stderr).toBe(0);
  }, 600_000);

  return (args: string, env: NodeJS.ProcessEnv = {}) => {
    const folder = newFolder();
    const command = `${join(root, source, "cases")} ${args}`;
    return { folder, ...run(command, folder, { LOCKSTEP_SEEDS: "1-3", ...env }) };
  };
}
