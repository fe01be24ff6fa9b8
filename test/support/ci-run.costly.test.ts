import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { ROOT, runProgram } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

let folder: string;

beforeEach(() => {
  folder = makeTemporaryFolder();
  cpSync(join(ROOT, ".ci"), join(folder, ".ci"), { recursive: true });
});

/** How npm ends, and the states of the tests that it reports. */
interface Run {
  readonly exitCode: number;
  readonly states: readonly string[] | null;
  readonly status?: string;
}

function writeReport({ states, status = "passed" }: Run): string {
  const assertionResults = states?.map((state) => ({ status: state }));
  return JSON.stringify({ testResults: [{ status, assertionResults }] });
}

/** Runs .ci/run where `npm test` ends so, if it is asked for the costly tests too. */
async function runWith(run: Run) {
  const report = ".lockstep/test-results.json";
  mkdirSync(join(folder, ".lockstep"));
  // An earlier run has left its counts.
  writeFileSync(join(folder, report), writeReport({ exitCode: 0, states: ["passed"] }));
  const write = run.states === null ? "" : `echo '${writeReport(run)}' > ${report};`;
  const answer = `"run test "*--project=costly*) ${write} exit ${run.exitCode};;`;
  // Stands in for npm, which takes half a second.
  mkdirSync(join(folder, "bin"));
  const npm = `#!/bin/sh\ncase "$*" in ${answer} esac\nexit 99\n`;
  writeFileSync(join(folder, "bin", "npm"), npm, { mode: 0o755 });
  const result = await runProgram("bash", [join(folder, ".ci", "run")], {
    cwd: folder,
    env: {
      ...process.env,
      CHROMIUM: "none to install",
      PATH: `${join(folder, "bin")}${delimiter}${process.env.PATH}`,
    },
  });
  const lines = result.stdout.trimEnd().split("\n");
  const why = lines.find((line) => line.includes("outside its tests"));
  return { exitCode: result.exitCode, last: lines.at(-1), why };
}

describe(".ci/run ends with the true counts,", () => {
  test("and succeeds where all tests passed", async () => {
    const result = await runWith({ exitCode: 0, states: ["passed", "passed"] });
    expect(result).toEqual({ exitCode: 0, last: "2 passed, 0 failed, 0 skipped" });
  });

  test("and fails where a test was skipped", async () => {
    const result = await runWith({ exitCode: 0, states: ["passed", "pending"] });
    expect(result).toEqual({ exitCode: 1, last: "1 passed, 0 failed, 1 skipped" });
  });

  test("and counts a file that failed before its tests ran", async () => {
    const result = await runWith({ exitCode: 1, states: ["skipped"], status: "failed" });
    expect(result).toEqual({ exitCode: 1, last: "0 passed, 1 failed, 1 skipped" });
  });

  test("and says why it fails although no test has", async () => {
    const { why } = await runWith({ exitCode: 1, states: ["passed"] });
    expect(why).toMatch(/^FAILED: /);
  });

  test.each([
    ["a test failed", 1, ["passed", "failed"], "1 passed, 1 failed"],
    ["npm did not notice that one failed", 0, ["passed", "failed"], "1 passed, 1 failed"],
    ["something else than a test failed", 1, ["passed"], "1 passed, 0 failed"],
    ["no test ran", 0, [], "0 passed, 0 failed"],
    ["npm never came to the tests", 3, null, "0 passed, 0 failed"],
    ["npm left no counts, and says that all is well", 0, null, "0 passed, 0 failed"],
  ] as const)("and fails where %s", async (_, exitCode, states, last) => {
    const result = await runWith({ exitCode, states });
    expect(result.last).toBe(`${last}, 0 skipped`);
    expect(result.exitCode).not.toBe(0);
  });
});
