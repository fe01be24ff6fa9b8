import { join } from "node:path";
import { expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain } from "./program.ts";

const folder = makeTemporaryFolder();

test("lockstep bench --list has every benchmark, also those that run only if they are named", async () => {
  const { stdout } = await lockstepAgain(["bench", "--list"]);
  const names = stdout
    .trim()
    .split("\n")
    .map((line) => line.split(" ")[0]);
  for (const name of ["core", "cluster", "tracing", "validation", "hour"]) {
    expect(names).toContain(name);
  }
});

test.each([
  [["nothing"], "there is no benchmark nothing"],
  [["hour", "--seconds", "0"], "--seconds 0: expected a whole number of seconds from 1 to 1000000"],
  [["restart", "--commands", "many"], "--commands many: expected a whole number from 1"],
  [["--runs", "1000"], "--runs 1000: expected a whole number from 1 to 999"],
  [["--curves", "a.svg"], "only elections has curves"],
  [["elections", "--curves", "a.png"], "Name a file that ends in .svg"],
])("lockstep bench %j is bad usage", async (args, words) => {
  const { exitCode, stderr } = await lockstepAgain(["bench", ...args]);
  expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: expect.stringContaining(words) });
});

test("a file for the curves that cannot be written shows before the first trial", async () => {
  const file = join(folder, "missing", "a.svg");
  const { exitCode, stderr } = await lockstepAgain(["bench", "elections", "--curves", file]);
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/^lockstep bench: --curves cannot write/);
});
