/** The book's commands for TLC without Lockstep run in a copy of the designs. */
import { spawnSync } from "node:child_process";
import { copyFileSync, cpSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { blocksIn, codeIn, SPECS } from "./book.ts";

test("TLC alone finds the failures of chapters 1 and 3", async () => {
  const { java, jar } = await locateModelChecker(process.env);
  const commands = codeIn(blocksIn("further-reading.md"), "sh").flatMap((text) => text.split("\n"));
  const violated = commands.map((command) => {
    const { folder, remove } = makeScratchFolder("lockstep-book-");
    onTestFinished(remove);
    cpSync(SPECS, folder, { recursive: true });
    copyFileSync(jar, join(folder, "tla2tools.jar"));
    const args = command.split(" ").slice(1);
    const { stdout } = spawnSync(java, args, { cwd: folder, encoding: "utf8" });
    return /Invariant (\w+) is violated/.exec(stdout)?.[1];
  });
  expect(violated).toEqual(["Agreement", "OneLeaderPerTerm"]);
});
