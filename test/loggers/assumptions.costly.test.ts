/** The check of each logger prints the assumptions of a pass, and can reject them. */
import { spawnSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { assertCertified } from "../../src/check.ts";
import { sample } from "../sample.ts";
import { afterCommands, LANGUAGES } from "./loggers.setup.ts";

const ASSUMED = "test/trace-check/assumptions/samples/fallenTerm.ndjson";
const CLEAN = "docs/examples/one-write.ndjson";

/** By language: what builds the program, and what runs it. */
const PROGRAMS = {
  python: [[], "python3 assumed.py"],
  java: [["javac -J-XX:TieredStopAtLevel=1 RaftTrace.java Assumed.java"], "java Assumed"],
  go: [["go build -trimpath -o assumed.exe assumed.go"], "./assumed.exe"],
  rust: [["rustc --edition 2021 -o assumed.exe assumed.rs"], "./assumed.exe"],
} as const;

const TRIED = sample(Object.entries(PROGRAMS), ([name]) => name === "python" || name === "java");

test.for(TRIED.filter(([name]) => LANGUAGES[name]?.isHere))("%s", ([name, [builds, command]]) => {
  const cwd = afterCommands(`assumed-${name}`, "cases/assumptions", builds);
  const [program = "", ...words] = command.split(" ");
  const check = (trace: string, mode: "print" | "reject") => {
    copyFileSync(trace, join(cwd, "trace.ndjson"));
    const env = { ...process.env, LOCKSTEP: resolve("dist/lockstep.mjs") };
    const { status, stdout, stderr } = spawnSync(program, [...words, mode], { cwd, env });
    return [status === 0, `${stdout}${stderr}`];
  };

  expect(check(ASSUMED, "print")).toEqual([
    true,
    expect.stringMatching(/^lockstep check: PASSED.*\r?\nlockstep check: assumed: fallenTerm/),
  ]);
  expect(check(ASSUMED, "reject")).toEqual([false, expect.stringContaining("fallenTerm")]);
  expect(check(CLEAN, "reject")).toEqual([true, expect.stringContaining("PASSED")]);
});

test("javascript", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());

  await assertCertified(CLEAN, { noAssumptions: true });
  await expect(assertCertified(ASSUMED, { noAssumptions: true })).rejects.toThrow("fallenTerm");
  expect(warn).not.toHaveBeenCalled();

  await assertCertified(ASSUMED);
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/^lockstep check: assumed: fallenTerm/));
});
