/** What a run after an edit leaves out, on a small clone. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { planChanged } from "./changed-plan.ts";
import { lintChanged } from "./lint.ts";

const root = makeTemporaryFolder();

function write(files: Readonly<Record<string, string>>): void {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
}

execFileSync("git", ["init", "-q"], { cwd: root });
write({
  ".gitignore": ".lockstep\n",
  "biome.json": '{ "files": { "includes": ["src/**"] } }\n',
  "src/log.ts": "export const log = 1;\n",
  "src/index.ts": 'export { log } from "./log.ts";\n',
  "test/through.test.ts": 'import {\n  log,\n} from "../src/index.ts";\n',
  "test/late.test.ts": 'await import("../src/log.ts");\n',
  "test/types.test.ts": 'import type { Log } from "../src/log.ts";\n',
  "test/slow.costly.test.ts": 'import "../src/log.ts";\n',
  "test/slow.long.test.ts": 'import "../src/log.ts";\n',
  "test/cli/program.ts": "",
  "test/cli/command.test.ts": 'import "./program.ts";\n',
});

const LINT = "test/architecture/lint-and-types.test.ts";

test("an edit runs lint, types and the quick tests that import it, and the rest is named", () => {
  const { tests, limits } = planChanged(root, [
    "src/log.ts",
    "spec/Raft.tla",
    "test/deleted.test.ts",
  ]);
  expect(tests).toEqual([LINT, "test/late.test.ts", "test/through.test.ts"]);
  expect(limits).toEqual([
    expect.stringContaining("which tests need spec/Raft.tla"),
    expect.stringContaining("1 other test files can start the program"),
    expect.stringContaining("Costly files that import the edit: 1."),
    expect.stringContaining("Long files that import the edit: 1."),
  ]);
});

test("--costly adds the costly tests", () => {
  const { tests } = planChanged(root, ["src/log.ts"], { withCostly: true });
  expect(tests.filter((file) => file.includes("slow"))).toEqual(["test/slow.costly.test.ts"]);
});

test("a file that has passed is linted again after its own change, and after one of the settings", async () => {
  const lintAfter = async (files: Readonly<Record<string, string>>) => {
    write(files);
    return (await lintChanged(root)).exitCode;
  };
  expect(await lintAfter({})).toBe(0);
  expect(await lintAfter({ "src/log.ts": "debugger;\n" })).toBe(1);
  expect(await lintAfter({})).toBe(1);
  expect(await lintAfter({ "src/log.ts": 'export const log = "a";\n' })).toBe(0);
  const quotes = '"javascript": { "formatter": { "quoteStyle": "single" } }';
  expect(
    await lintAfter({ "biome.json": `{ "files": { "includes": ["src/**"] }, ${quotes} }\n` }),
  ).toBe(1);
});
