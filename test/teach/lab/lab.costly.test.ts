import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import { LANGUAGES } from "../../../src/teach/lab/languages.ts";
import { STAGES } from "../../../src/teach/lab/stages.ts";
import { MAIN } from "../../cli/program.ts";
import { isLong, isSoak } from "../../sample.ts";
import { replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";

const { cwd, lab, solve, folderWith } = labFolders();

describe.each(["typescript", "python", "go"] as const)("the skeleton in %s", LONG, (language) => {
  const { spell } = LANGUAGES[language];

  test.runIf(IS_HERE[language])("says what to write first, and its solution passes", async () => {
    expect((await lab("new", language, language)).exitCode).toBe(0);
    symlinkSync(
      join(packageFolder(), "node_modules"),
      join(cwd, language, "node_modules"),
      "junction",
    );
    const junit = () => readFileSync(join(cwd, "results.xml"), "utf8");
    const empty = await lab("test", language, "--junit", "results.xml");
    expect(empty).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining(`Write ${spell("onElectionTimeout")} first`),
    });
    expect(junit().split("<failure").length).toBe(junit().split("<testcase").length);
    expect(junit().split("<testsuite ")).toHaveLength(1 + STAGES.length);
    solve(language, language);
    expect((await lab("new", language, language)).stderr).toContain("exists already");
    // Go starts fastest, so it runs all stages. The others run one of the last two.
    const stages = JSON.stringify({
      stages: [language === "python" ? "reads" : "key-value"],
    });
    if (!isLong && language !== "go") writeFileSync(join(cwd, language, "lab.json"), stages);
    const runs = isSoak ? [] : ["--runs", isLong ? "5" : "1"];
    const solved = await lab("test", language, "--junit", "results.xml", ...runs);
    expect(solved.exitCode, solved.stdout + solved.stderr).toBe(0);
    expect(solved.stdout).not.toContain("note:");
    expect(junit()).not.toContain("<failure");
  });
});

test("a skeleton in TypeScript that does not start names its set-up", async () => {
  await lab("new", "typescript", "not-set-up");
  rmSync(join(cwd, "not-set-up", "package.json"));
  expect(await lab("test", "not-set-up")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("first needs: npm install --prefix not-set-up"),
  });
});

test("each stage names a lesson", () => {
  expect(LESSONS.map(({ title }) => title)).toEqual(
    expect.arrayContaining(STAGES.map(({ lesson }) => lesson)),
  );
});

test.each([
  ["{", "the file cannot be read"],
  ["[]", "it is not a JSON object"],
  ['{"hint":false}', 'there is no setting "hint"'],
  ['{"hints":"no"}', '"hints" must be true or false'],
  ['{"edition":4}', 'the lab has only one edition, so remove "edition"'],
  ['{"stages":[]}', '"stages" must list one or more of elections'],
  ['{"stages":["election"]}', '"stages" must list one or more of elections'],
  ['{"stages":["elections"]}', 'has no stage reads. Add it to "stages"'],
])("lab.json with %s is invalid", async (text, message) => {
  mkdirSync(join(cwd, "settings"), { recursive: true });
  writeFileSync(join(cwd, "settings", "raft.py"), "");
  writeFileSync(join(cwd, "settings", "lab.json"), text);
  expect(await lab("test", "settings", "--stage", "reads")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});

test.runIf(IS_HERE.python)("a folder of an earlier edition gets today's tests", LONG, async () => {
  const raft = replaced(solution("raft.py"), "if self.reads:", "if False:");
  const settings = '{"stages":["reads"],"edition":1}';
  const folder = await folderWith("python", { "raft.py": raft, "lab.json": settings });
  expect(await lab("test", folder)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("waits for ever"),
    stderr: expect.stringContaining("gets today's tests"),
  });
});

test.runIf(IS_HERE.python)("a submission cannot print the grader's variables", LONG, async () => {
  const raft = 'import os\nraise RuntimeError(os.environ.get("COURSE_TOKEN", "no token"))';
  const folder = await folderWith("python", { "raft.py": raft });
  const env = { ...process.env, COURSE_TOKEN: "made-up" };
  const args = [MAIN, "lab", "grade", folder, "--one", "--json"];
  const { stdout } = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8" });
  expect(stdout).toContain("RuntimeError: no token");
});

describe("a folder of release b549071", LONG, () => {
  const OLD = join(import.meta.dirname, "b549071");
  cpSync(OLD, join(cwd, "old"), { recursive: true });

  test("gets today's tests, and a note says so", async () => {
    expect(await lab("test", "old", "--stage", "elections", "--runs", "1")).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining("gets today's tests"),
    });
  });

  test("has no later stage", async () => {
    expect(await lab("test", "old", "--stage", "key-value")).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("Its skeleton is older than that stage"),
    });
  });
});
