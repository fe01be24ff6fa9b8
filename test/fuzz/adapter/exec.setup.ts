import { join } from "node:path";
import { lockstepAgain } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

export const cwd = makeTemporaryFolder();

export const adapter = (mode: string) =>
  `"${process.execPath}" "${join(import.meta.dirname, "misbehaving.mjs")}" ${mode}`;

export async function fuzz(command: string, ...more: string[]) {
  const runs = more.includes("--replay") ? [] : ["--servers", "1", "--runs", "2"];
  const env = { ...process.env, BROWSER: "no-such-browser", TMPDIR: cwd };
  const { exitCode, stdout, stderr } = await lockstepAgain(
    ["fuzz", "--exec", command, ...runs, ...more],
    { cwd, env },
  );
  return { exitCode, text: stdout + stderr, stdout };
}
