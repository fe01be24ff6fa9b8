/** `lockstep exercise`. What it accepts is tested in test/teach/exercises. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../src/support/scratch.ts";
import { ANSWERS, FILES } from "../docs/book/book.ts";
import { lockstepAgain } from "./program.ts";

test("checks the file in the current folder, without Java", async () => {
  const { folder, remove } = makeScratchFolder("lockstep-exercise-");
  onTestFinished(remove);
  const run = (...args: string[]) =>
    lockstepAgain(["exercise", ...args], { cwd: folder, env: { PATH: "", JAVA_HOME: "" } });
  const answer = (rule: string) =>
    writeFileSync(
      join(folder, "Exercise8.tla"),
      (FILES["specs/Exercise8.tla"] ?? "").replace("r # last", rule),
    );
  const saying = (text: string) => expect.stringContaining(text);

  expect(await run("8")).toMatchObject({ exitCode: 2, stderr: saying("has no Exercise8.tla") });
  answer("r # last");
  expect(await run("8")).toMatchObject({ exitCode: 1, stdout: saying("8  ApplyByNumber") });
  answer("r != last");
  expect(await run("8")).toMatchObject({ exitCode: 2, stderr: saying("6 | IsNew(r) == r !=") });
  answer("r > last");
  const { exitCode, stdout } = await run("8", "--json");
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([0, { exercise: "8", result: "right" }]);
});

test("checks the reader's own spec in a file of any name", async () => {
  const { folder, remove } = makeScratchFolder("lockstep-exercise-");
  onTestFinished(remove);
  const run = () => lockstepAgain(["exercise", "13", "Shard.tla"], { cwd: folder });
  const answer = ANSWERS.find(({ exercise }) => exercise === "13")?.answer ?? "";

  expect(await run()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("no file") });
  writeFileSync(join(folder, "Shard.tla"), answer.replace("m.counter)", "0)"));
  expect(await run()).toMatchObject({ exitCode: 1, stdout: expect.stringContaining("5  Install") });
  writeFileSync(join(folder, "Shard.tla"), answer);
  expect(await run()).toMatchObject({ exitCode: 0 });
});
