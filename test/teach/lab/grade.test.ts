import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { gradeOf, gradesCsv, gradescopeResults } from "../../../src/teach/lab/grades.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { nightly } from "../../nightly.ts";
import { type Files, replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";

const { cwd, lab } = labFolders();
const read = (file: string) => readFileSync(join(cwd, file), "utf8");

function write(files: Files): void {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }
}

write({ "elections.json": '{"stages":["elections"],"points":{"elections":22},"edition":3}' });
const ELECTIONS = ["--settings", "elections.json", "--runs", "1"];

/** By name: the points and the first failure. */
async function graded(folder: string, ...options: string[]) {
  const { stdout, stderr } = await lab("grade", folder, "--json", ...ELECTIONS, ...options);
  expect(stderr).toBe("");
  const { grades } = JSON.parse(stdout) as { grades: ReturnType<typeof gradeOf>[] };
  return Object.fromEntries(grades.map(({ name, points, cause }) => [name, `${points} ${cause}`]));
}

const atTimeout = (line: string) =>
  replaced(
    solution("raft.py"),
    "self.current_term += 1",
    `${line}\n        self.current_term += 1`,
  );

describe.runIf(IS_HERE.python)("lab grade", LONG, () => {
  test("gives each broken submission its cause, and the others their points", async () => {
    write({
      "class/a-exits/raft.py": atTimeout("__import__('os')._exit(7)"),
      "class/b-syntax/raft.py": "def f(\n",
      "class/c-empty/notes.txt": "",
      "class/d-two/raft.py": "",
      "class/d-two/raft.go": "",
      "class/f-right/lab 1/raft.py": `\uFEFF${solution("raft.py").replaceAll("\n", "\r\n")}`,
      "class/f-right/lab 1/adapter.py": "exit(1)",
      "class/f-right/lab.json": "{",
    });
    mkdirSync(join(cwd, "class/e-link"));
    symlinkSync(join(cwd, "class/f-right/lab 1/raft.py"), join(cwd, "class/e-link/raft.py"));
    expect(await graded("class")).toEqual({
      "a-exits": expect.stringMatching(/^0 NeverExits: .* exit code 7/),
      "b-syntax": expect.stringMatching(/^0 The program does not start: SyntaxError/),
      "c-empty": expect.stringMatching(/^0 There is no raft.ts, raft.py or raft.go. .* deep/),
      "d-two": expect.stringMatching(/^0 There are several solutions/),
      "e-link": expect.stringMatching(/^0 raft.py is not an ordinary file/),
      "f-right": "22 ",
    });
    expect(read("grades/grades.csv")).toContain('\r\n"f-right",python,22,22,22,""\r\n');
    expect(JSON.parse(read("grades/students/f-right/results.json"))).toMatchObject({
      score: 22,
      tests: [{ name: "elections", score: 22, max_score: 22, status: "passed" }],
    });
  });

  test("names all that it does not grade", async () => {
    write({
      "mixed/a/notes.txt": "",
      "mixed/a.zip": "",
      "mixed/b.tar": "",
      "mixed/.c/raft.py": "",
    });
    symlinkSync(join(cwd, "mixed/a"), join(cwd, "mixed/d"), "junction");
    const { stdout } = await lab("grade", "mixed", "--out", "mixed/out");
    expect(stdout.match(/(?<=^NOT GRADED {2})\S+/gm)).toEqual([".c", "a.zip", "b.tar", "d"]);
  });

  nightly("finds a solution by any case, at any usual depth, and in its own encoding", async () => {
    const raft = solution("raft.py");
    const empty = readFileSync(join(packageFolder(), "lab/python/raft.py"), "utf8");
    write({
      "found/case/Raft.py": raft,
      "found/deep/a/b/c/d/raft.py": raft,
      "found/below/raft.py": empty,
      "found/below/final/raft.py": raft,
      "found/two/raft.py": `${empty}# begun`,
      "found/two/final/raft.py": raft,
      "found/latin/raft.py": "",
      "found/helper/raft.py": `import util\n${raft}`,
      "found/helper/util.py": "",
    });
    const latin = `# -*- coding: latin-1 -*-\ngröße = 1\n${raft}`;
    writeFileSync(join(cwd, "found/latin/raft.py"), latin, "latin1");
    expect(await graded("found")).toEqual({
      case: "22 ",
      deep: "22 ",
      below: "22 ",
      latin: "22 ",
      two: expect.stringMatching(/^0 There are several solutions: raft.py, final.raft.py/),
      helper: expect.stringMatching(/^0 .*ModuleNotFoundError.*\nOnly .* and not util.py/),
    });
  });

  nightly("finds a service by any case, and names a missing one", async () => {
    write({
      "service.json": '{"stages":["key-value"]}',
      "services/case/raft.py": solution("raft.py"),
      "services/case/Service.py": solution("service.py"),
      "services/none/raft.py": solution("raft.py"),
    });
    const { stdout } = await lab("grade", "services", "--settings", "service.json", "--runs", "1");
    expect(stdout).toContain("10 of 10  case\n");
    expect(stdout).toContain("none  There is no service.py beside raft.py.");
  });

  nightly("gives the untouched skeleton no points", async () => {
    await lab("new", "python", "untouched");
    expect((await lab("grade", "untouched", "--one")).stdout).toMatch(/^ +0 of 70/);
  });

  nightly(
    "tells a program that ends from one that hangs, and from one that never starts",
    async () => {
      // This child leaves the process group and keeps the pipes. It ends when they are closed.
      const child = "import select; p = select.poll(); p.register(1, 0); p.poll(20000)";
      write({
        "ends/escapes/raft.py": `import os, subprocess, sys\n${atTimeout(
          `subprocess.Popen([sys.executable, "-c", "${child}"], start_new_session=True); os._exit(7)`,
        )}`,
        "ends/sleeps/raft.py": "__import__('time').sleep(1000)",
      });
      expect(await graded("ends", "--timeout", "3")).toEqual({
        escapes: expect.stringMatching(/^0 NeverExits: .* exit code 7/),
        sleeps: expect.stringMatching(/^0 .* within 18 s. Look for code outside the handlers/),
      });
    },
  );

  nightly("ends a handler that hangs, and a stage that is slow", async () => {
    write({
      "slow/hangs/raft.py": atTimeout("while True: pass"),
      "slow/sleeps/raft.py": atTimeout("__import__('time').sleep(1)"),
    });
    expect(await graded("slow", "--stage-timeout", "2")).toEqual({
      hangs: expect.stringMatching(/^0 NeverHangs: .* no answer/),
      sleeps: expect.stringMatching(/NeverHangs: .* took more than 2 s/),
    });
  });

  nightly("grades each language, and writes the file for Gradescope with --one", async () => {
    for (const file of ["raft.py", "raft.ts", ...(IS_HERE.go ? ["raft.go"] : [])]) {
      write({ [`${file}/${file}`]: solution(file) });
      const options = ["--one", "--out", "results", "--packages", packageFolder()];
      expect(await graded(file, ...options)).toEqual({ [file]: "22 " });
      expect(JSON.parse(read("results/results.json")).score).toBe(22);
    }
  });

  test("a missing compiler is not a failure of a student", async () => {
    write({ "in-go/student/raft.go": "" });
    const env = { PATH: dirname(join(cwd, "no-tools")) };
    expect(await lockstepAgain(["lab", "grade", "in-go"], { cwd, env })).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining("The empty skeleton in go does not start"),
    });
  });

  test("the JUnit file of a program that does not start has the cause", async () => {
    await lab("new", "python", "broken");
    write({ "broken/raft.py": "def f(\n" });
    expect((await lab("test", "broken", "--junit", "broken.xml")).exitCode).toBe(2);
    expect(read("broken.xml")).toContain("SyntaxError");
  });
});

test.each([
  [["nowhere"], "is not a folder"],
  [["alone"], "Add --one"],
  [["alone", "--one", "--user", ""], "--user"],
  [["alone/empty"], "has no subfolder"],
  [["alone", "--one", "--settings", "none.json"], "does not exist"],
  [["alone", "--one", "--settings", "alone/points.json"], '"points" must give'],
])("lab grade %j is an error", async (args, message) => {
  write({ "alone/raft.py": "", "alone/empty/x": "", "alone/points.json": '{"points":{"x":1}}' });
  expect(await lab("grade", ...args)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});

test("a student's name and output stay text", () => {
  const results = [
    { stage: "s", name: "first", status: "passed", message: "" },
    { stage: "s", name: "second", status: "failed", message: '@x "<b>"\n\u001b[2J;=1' },
  ] as const;
  const grade = gradeOf("\t=SUM(A1)", "go", results, { points: { s: 3 }, edition: 2 });
  expect(gradesCsv([grade]).split("\r\n")[1]).toBe(
    `"'=SUM(A1)",go,1.5,3,1.5,"'@x ""<b>"" [2J;'=1"`,
  );
  expect(gradescopeResults(grade)).toMatchObject({
    tests: [{ name_format: "text", output_format: "text", status: "failed" }],
  });
});

test.each([
  [2, "failed", 9],
  [3, "failed", 4.5],
  [3, "not run", 4.5],
  [3, "passed", 10],
] as const)("in edition %i, a tenth test that is %s gives %d points", (edition, last, points) => {
  const statuses = [...new Array<"passed">(9).fill("passed"), last];
  const results = statuses.map((status) => ({ stage: "s", name: "", status, message: "" }));
  const grade = gradeOf("", "go", results, { points: {}, edition });
  expect(grade.points).toBe(points);
  expect(JSON.stringify(gradescopeResults(grade)).includes("half")).toBe(points < 5);
});
