// How the build runs its tools, and how it speaks to the user.
// @ts-check
import { spawnSync } from "node:child_process";
import { ROOT } from "./derived.mjs";

/** Exit codes, as in src/cli/command.ts. */
export const BAD_INPUT = 2;
export const ENVIRONMENT = 3;

/**
 * Runs a step of the build, and exits if that fails.
 * @param {readonly string[]} args for Node
 */
export function runTool(args) {
  const { status } = run(process.execPath, args);
  if (status !== 0) fail(BAD_INPUT, "The build failed. Correct the error above, and try again.");
}

/**
 * Runs a program in the clone's folder, and waits for it. All that it prints goes to standard error,
 * because standard output may be a command's report.
 * @param {string} program
 * @param {readonly string[]} args
 */
export function run(program, args, shell = false) {
  // tsc and esbuild are short programs in Go, which gain from fewer collections of garbage.
  const env = { GOGC: "400", ...process.env };
  return spawnSync(program, args, { cwd: ROOT, env, stdio: ["ignore", 2, 2], shell });
}

/** @param {string} line */
export function say(line) {
  process.stderr.write(`lockstep: ${line}\n`);
}

/**
 * @param {number} code
 * @param {string} line
 * @returns {never}
 */
export function fail(code, line) {
  say(line);
  process.exit(code);
}
