/** Folders in which programs use the loggers, as in a user's repository. */
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { makeTemporaryFolder } from "../../temporary.ts";

const ROOT = join(import.meta.dirname, "../../..");
const LOGGERS = join(ROOT, "loggers");

/** An empty folder, which is removed when the test ends. */
export function newFolder(): string {
  const folder = makeTemporaryFolder();
  return folder;
}

export const has = (program: string, argument = "--version") =>
  spawnSync(program, [argument]).status === 0;

/** A copy of a folder beside this file, with the loggers. The one for hashicorp/raft is left out. */
export function withLoggers(source: string, goMod = "module cases\n\ngo 1.15\n"): string {
  const folder = newFolder();
  cpSync(join(import.meta.dirname, source), folder, { recursive: true });
  for (const file of readdirSync(LOGGERS).filter((each) =>
    /(?<!hashicorp)\.(go|rs|hpp|py|mjs|java)$/.test(each),
  ))
    cpSync(join(LOGGERS, file), join(folder, file.endsWith(".go") ? "rafttrace" : "", file));
  writeFileSync(join(folder, "go.mod"), goMod);
  return folder;
}

/** Runs a command whose words have no spaces. The loggers find the built `lockstep.mjs`. */
export function run(command: string, cwd: string, more: NodeJS.ProcessEnv = {}) {
  const [program = "", ...args] = command.split(" ");
  // A red chaos test would look for a shorter run for seconds.
  const own = { LOCKSTEP: join(ROOT, "dist", "lockstep.mjs"), LOCKSTEP_SHRINK: "0" };
  const env = { ...process.env, ...own, ...more };
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8" });
  // A test runner may color its output, also into a pipe.
  return { status, output: stripVTControlCharacters(stdout + stderr) };
}
