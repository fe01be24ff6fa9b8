// What `npm test` and the long run have in common: each is a list of stages, and a summary.
// @ts-check

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { prepare, ROOT, say } from "../src/support/prepare.mjs";

/** Where vitest leaves its counts; .ci/run reads them as well. */
export const RESULTS = join(ROOT, ".lockstep", "test-results.json");

/** @typedef {{ name: string, passed: boolean, seconds: number, note: string, output: string }} Stage */

/**
 * Builds, and finds Java and TLC, before the tests that need them all fail for their lack.
 * @param {string} results the report of an earlier run, which is removed
 * @returns whether the tests can begin
 */
export async function prepareTests(results) {
  prepare();
  rmSync(results, { force: true });
  mkdirSync(dirname(results), { recursive: true });
  const { locateJava, locateTlc } = await import(
    new URL("../dist/src/tla/setup/tlc.js", import.meta.url).href
  );
  try {
    await locateJava();
    await locateTlc({ onProgress: say });
    return true;
  } catch (error) {
    say(error instanceof Error ? error.message : String(error));
    return false;
  }
}

/**
 * @param {string} name
 * @param {readonly string[]} command a program of node_modules and its arguments
 * @param {"inherit" | "pipe"} stdio
 * @returns {Promise<Stage>}
 */
async function stage(name, command, stdio) {
  const begin = performance.now();
  const [program = "", ...args] = command;
  const file = join(ROOT, "node_modules", program);
  const child = spawn(process.execPath, [file, ...args], { cwd: ROOT, stdio });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8").on("data", (text) => {
      output += text;
    });
  }
  const [status] = await once(child, "close");
  const seconds = (performance.now() - begin) / 1000;
  return { name, passed: status === 0, seconds, note: "", output };
}

/**
 * A stage that runs beside the tests. If it fails, the summary shows its output.
 * @param {string} name
 * @param {readonly string[]} command a program of node_modules and its arguments
 */
export function quietStage(name, command) {
  return stage(name, command, "pipe");
}

/**
 * Runs vitest, which writes its report to `results`.
 * @param {string} name
 * @param {readonly string[]} filters
 * @param {string} results
 */
export function vitestStage(name, filters, results) {
  say(`${name} …`);
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${results}`];
  return stage(name, ["vitest/vitest.mjs", "run", ...reporters, ...filters], "inherit");
}

/** @param {readonly Stage[]} stages */
export function summarise(stages) {
  for (const { passed, output } of stages) if (!passed) process.stdout.write(output);
  const width = Math.max(...stages.map(({ name }) => name.length));
  process.stdout.write("\n");
  for (const { name, passed, seconds, note } of stages) {
    const mark = passed ? "✓" : "✗";
    process.stdout.write(
      `${mark} ${name.padEnd(width)} ${seconds.toFixed(1).padStart(7)} s  ${note}\n`,
    );
  }
}
