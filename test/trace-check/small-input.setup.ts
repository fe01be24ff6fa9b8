/** What small-input.costly.test.ts and its long cases share. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { MAIN, runProgram } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { HEADER } from "./handlers/lines.ts";

const folder = makeTemporaryFolder();

export async function checkWithHeap(
  mebibytes: number,
  lines: readonly object[],
  ...more: string[]
) {
  const file = join(folder, "trace.ndjson");
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const args = [`--max-old-space-size=${mebibytes}`, MAIN, "check", "--json"];
  const { exitCode, stdout, stderr } = await runProgram(process.execPath, [...args, ...more, file]);
  expect(stdout, stderr).not.toBe("");
  return { exitCode, ...JSON.parse(stdout) };
}

export function appending(entriesALine: number): readonly object[] {
  const leader = { currentTerm: 1, votedFor: "n1", role: "Leader", lastLogTerm: 1 };
  const calls = Array.from({ length: 300 }, (_, position) => ({
    server: "n1",
    state: { ...leader, lastLogIndex: (position + 1) * entriesALine },
  }));
  return [{ ...HEADER, servers: ["n1"] }, ...calls];
}
