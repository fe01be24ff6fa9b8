import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { gradeOf, gradesCsv, gradescopeResults } from "../../../src/teach/lab/grades.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { solution } from "./first-failure.ts";
import { IS_HERE, LONG } from "./folders.ts";
import { atTimeout, cwd, graded, lab, read, write } from "./grade.setup.ts";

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
  const grade = gradeOf("\t=SUM(A1)", "go", results, { s: 6 });
  expect(gradesCsv([grade]).split("\r\n")[1]).toBe(
    `"'=SUM(A1)",go,1.5,6,1.5,"'@x ""<b>"" [2J;'=1"`,
  );
  expect(gradescopeResults(grade)).toMatchObject({
    tests: [{ name_format: "text", output_format: "text", status: "failed" }],
  });
});

test.each([
  ["failed", 4.5],
  ["not run", 4.5],
  ["passed", 10],
] as const)("a tenth test that is %s gives %d points", (last, points) => {
  const statuses = [...new Array<"passed">(9).fill("passed"), last];
  const results = statuses.map((status) => ({ stage: "s", name: "", status, message: "" }));
  const grade = gradeOf("", "go", results, {});
  expect(grade.points).toBe(points);
  expect(JSON.stringify(gradescopeResults(grade)).includes("half")).toBe(points < 5);
});
