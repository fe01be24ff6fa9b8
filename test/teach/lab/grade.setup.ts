/** What grade.test.ts and its long cases share. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import type { gradeOf } from "../../../src/teach/lab/grades.ts";
import { type Files, replaced, solution } from "./first-failure.ts";
import { labFolders } from "./folders.ts";

export const { cwd, lab } = labFolders();
export const read = (file: string) => readFileSync(join(cwd, file), "utf8");

export function write(files: Files): void {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }
}

write({ "elections.json": '{"stages":["elections"],"points":{"elections":22}}' });
const ELECTIONS = ["--settings", "elections.json", "--runs", "1"];

/** By name: the points and the first failure. */
export async function graded(folder: string, ...options: string[]) {
  const { stdout, stderr } = await lab("grade", folder, "--json", ...ELECTIONS, ...options);
  expect(stderr).toBe("");
  const { grades } = JSON.parse(stdout) as { grades: ReturnType<typeof gradeOf>[] };
  return Object.fromEntries(grades.map(({ name, points, cause }) => [name, `${points} ${cause}`]));
}

export const atTimeout = (line: string) =>
  replaced(
    solution("raft.py"),
    "self.current_term += 1",
    `${line}\n        self.current_term += 1`,
  );
