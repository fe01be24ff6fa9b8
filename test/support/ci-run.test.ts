import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ROOT, runProgram } from "../cli/program.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "lockstep-ci-"));
  cpSync(join(ROOT, ".ci"), join(folder, ".ci"), { recursive: true });
  cpSync(join(ROOT, "test", "results.mjs"), join(folder, "test", "results.mjs"));
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** How a script of npm ends, and the counts that it leaves. */
interface Part {
  readonly exitCode: number;
  readonly counts: { passed: number; failed: number } | null;
  readonly skipped?: readonly string[];
  readonly status?: string;
}

const GOOD: Part = { exitCode: 0, counts: { passed: 100, failed: 0 } };

function reportOf({ counts, skipped = [], status = "passed" }: Part): string {
  const assertionResults = skipped.map((fullName) => ({ fullName, status: "skipped" }));
  return JSON.stringify({
    testResults: [{ name: "a.test.ts", status, assertionResults }],
    numPassedTests: counts?.passed,
    numFailedTests: counts?.failed,
  });
}

/** Runs .ci/run where `npm test` and `npm run test:costly` end so. */
async function ciRun(quick: Part, costly: Part) {
  const scripts = [
    ["test", "test-results.json", quick],
    ["test:costly", "test-results.costly.json", costly],
  ] as const;
  mkdirSync(join(folder, ".lockstep"));
  const cases = scripts.map(([script, file, part]) => {
    // An earlier run has left its counts.
    writeFileSync(join(folder, ".lockstep", file), reportOf(GOOD));
    const write = part.counts === null ? "" : `echo '${reportOf(part)}' > .lockstep/${file};`;
    return `run\\ ${script}) ${write} exit ${part.exitCode};;`;
  });
  // Stands in for npm, which takes half a second.
  mkdirSync(join(folder, "bin"));
  const npm = `#!/bin/sh\ncase "$*" in ${cases.join(" ")} esac\nexit 99\n`;
  writeFileSync(join(folder, "bin", "npm"), npm, { mode: 0o755 });
  const result = await runProgram("bash", [join(folder, ".ci", "run")], {
    cwd: folder,
    env: {
      ...process.env,
      CHROMIUM: "none to install",
      PATH: `${join(folder, "bin")}${delimiter}${process.env.PATH}`,
    },
  });
  return { exitCode: result.exitCode, last: result.stdout.trimEnd().split("\n").at(-1) };
}

describe.each([
  ["npm test", (part: Part) => ciRun(part, GOOD)],
  ["npm run test:costly", (part: Part) => ciRun(GOOD, part)],
])(".ci/run ends with the true counts of both parts, whatever %s does,", (_, runWith) => {
  const counts = { passed: 12, failed: 0 };

  test("and succeeds where all tests passed", async () => {
    const last = "112 passed, 0 failed, 0 skipped";
    expect(await runWith({ exitCode: 0, counts })).toEqual({ exitCode: 0, last });
  });

  test.each([
    ["a long search (nightly)", 0],
    ["the page in Chromium", 1],
  ])("and counts a skipped test: %s", async (name, exitCode) => {
    const last = "112 passed, 0 failed, 1 skipped";
    expect(await runWith({ exitCode: 0, counts, skipped: [name] })).toEqual({ exitCode, last });
  });

  test("and counts a file that failed before its tests ran", async () => {
    const part = { exitCode: 1, counts, skipped: ["after a failed hook"], status: "failed" };
    expect(await runWith(part)).toEqual({ exitCode: 1, last: "112 passed, 1 failed, 1 skipped" });
  });

  test.each([
    ["a test failed", 1, { passed: 11, failed: 1 }, "111 passed, 1 failed"],
    ["it did not notice that one failed", 0, { passed: 11, failed: 1 }, "111 passed, 1 failed"],
    ["something else than a test failed", 1, counts, "112 passed, 0 failed"],
    ["no test ran", 0, { passed: 0, failed: 0 }, "100 passed, 0 failed"],
    ["it never came to the tests", 3, null, "100 passed, 0 failed"],
    ["it left no counts, and says that all is well", 0, null, "100 passed, 0 failed"],
  ] as const)("and fails where %s", async (_, exitCode, counts, last) => {
    const result = await runWith({ exitCode, counts });
    expect(result.last).toBe(`${last}, 0 skipped`);
    expect(result.exitCode).not.toBe(0);
  });
});
