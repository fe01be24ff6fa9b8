/** Folders of the lab for tests, in a temporary folder that goes with the test file. */
import { spawnSync } from "node:child_process";
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";
import { expect } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { LANGUAGES } from "../../../src/teach/lab/languages.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { type Files, SOLUTIONS } from "./first-failure.ts";

export const LONG = { timeout: 1_800_000 };
export const IS_HERE = {
  typescript: true,
  python: spawnSync("python3", ["--version"]).status === 0,
  go: spawnSync("go", ["version"]).status === 0,
};

/** Call it once in a test file. */
export function labFolders() {
  const cwd = makeTemporaryFolder();
  const lab = (...args: string[]) => lockstepAgain(["lab", ...args], { cwd });
  let count = 0;
  const solve = (language: keyof typeof LANGUAGES, folder: string) => {
    const { file } = LANGUAGES[language];
    for (const each of [file, `service${extname(file)}`])
      cpSync(join(SOLUTIONS, each), join(cwd, folder, each));
  };
  /** A new folder with the solution, of which some files are replaced. */
  const folderWith = async (
    language: keyof typeof LANGUAGES,
    files: Files,
    ...options: string[]
  ) => {
    const folder = `lab-${++count}`;
    expect((await lab("new", language, folder, ...options)).exitCode).toBe(0);
    solve(language, folder);
    if (language === "typescript")
      symlinkSync(
        join(packageFolder(), "node_modules"),
        join(cwd, folder, "node_modules"),
        "junction",
      );
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, folder, name), text);
    return folder;
  };
  /** Runs the command that a failure has printed. */
  const replay = (stdout: string) =>
    lab(...(/^replay +npx lockstep lab (.*)$/m.exec(stdout)?.[1] ?? "").split(" "));
  return { cwd, lab, solve, folderWith, replay };
}
