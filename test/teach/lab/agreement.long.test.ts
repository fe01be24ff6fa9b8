/** `lab test` and `lab grade` run the same files, and give the same verdict. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readSkeleton } from "../../../src/cli/lab/skeleton.ts";
import { COUNTS_ELECTIONS, DECLARES_FIELD } from "./agreement.edits.ts";
import { type Files, replaced, solution } from "./first-failure.ts";
import { IS_HERE, LONG, labFolders } from "./folders.ts";

const { cwd, lab, folderWith } = labFolders();

async function testedAndGraded(files: Files) {
  const settings = JSON.stringify({ stages: ["elections"] });
  const folder = await folderWith("python", { ...files, "lab.json": settings });
  const { exitCode, stdout, stderr } = await lab("test", folder, "--runs", "1");
  const options = ["--one", "--json", "--runs", "1", "--settings", `${folder}/lab.json`];
  const [grade] = JSON.parse((await lab("grade", folder, ...options)).stdout).grades;
  return { exitCode, text: stdout + stderr, grade };
}

const NEW_FIELD = {
  "node.py": replaced(readSkeleton("python").get("node.py") ?? "", ...DECLARES_FIELD),
  "raft.py": replaced(solution("raft.py"), ...COUNTS_ELECTIONS),
};
const inService = (line: string) => ({ "service.py": `${solution("service.py")}\n${line}\n` });

describe.runIf(IS_HERE.python)("lab test and lab grade", LONG, () => {
  test("both leave a changed file of the skeleton out, and name it", async () => {
    const { exitCode, text, grade } = await testedAndGraded(NEW_FIELD);
    expect([exitCode, grade.points]).toEqual([1, 0]);
    for (const each of [text, grade.notes[0]]) expect(each).toContain("your changes of node.py");
  });

  test("both pass a solution that does not need its extra file", async () => {
    const { exitCode, grade } = await testedAndGraded({ "notes.py": "" });
    expect([exitCode, grade.points]).toEqual([0, 10]);
  });

  test("both leave out a file that the code reads, and name it", async () => {
    const files = { ...inService('open("batch.txt")'), "batch.txt": "" };
    const { exitCode, text, grade } = await testedAndGraded(files);
    expect([exitCode, grade.points]).toEqual([2, 0]);
    for (const each of [text, grade.notes[0]]) expect(each).toContain("and not batch.txt");
  });

  test("both name a second solution", async () => {
    const { text, grade } = await testedAndGraded({ "raft.go": "package main" });
    for (const each of [text, grade.cause]) expect(each).toContain("several solutions");
  });

  test("lab test reads UTF-16, as grading does", async () => {
    const folder = await folderWith("python", {});
    writeFileSync(join(cwd, folder, "raft.py"), `\uFEFF${solution("raft.py")}`, "utf16le");
    expect((await lab("test", folder, "--stage", "elections", "--runs", "1")).exitCode).toBe(0);
  });

  test.each([
    ["import node; node.Node._Node__watch = lambda *_: lambda: False", "uses _Node__watch"],
    ['import node; setattr(node.Node, "_No" + "de__watch", None)', "replaced _Node__watch"],
    ['import raft; setattr(raft.Raft, "_No" + "de__watch", None)', "replaced _Node__watch"],
    ["import node; node.Node.save = print", "replaced save"],
  ])("both reject: %s", async (line, reason) => {
    const { exitCode, text, grade } = await testedAndGraded(inService(line));
    expect([exitCode, grade.points]).toEqual([reason.startsWith("uses") ? 2 : 1, 0]);
    for (const each of [text, grade.cause]) expect(each).toContain(reason);
  });
});
