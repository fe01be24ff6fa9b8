/** What verify.test.ts and its long cases share. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import { CommandError } from "../../src/cli/command.ts";
import { verifyCommand } from "../../src/cli/verify.ts";
import { runWithStreams } from "../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { committed, HEADER } from "../trace-check/handlers/lines.ts";
import { check } from "../trace-check/reports/run-check.ts";

export const folder = makeTemporaryFolder();

export function write(name: string, lines: readonly unknown[]): string {
  writeFileSync(join(folder, name), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return join(folder, name);
}

export async function verify(...args: readonly string[]) {
  let text = "";
  const io = {
    stdout: (more: string) => {
      text += more;
    },
    stderr: () => {},
    env: process.env,
    color: false,
  };
  try {
    return { exitCode: await runWithStreams(verifyCommand, args, io), text };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { exitCode: error.exitCode, text: error.message };
  }
}

/** Checks traces, and returns the file with their certificates. */
export async function certificateOf(name: string, ...args: readonly string[]): Promise<string> {
  const file = join(folder, `${name}.certificate`);
  expect((await check(...args, "--certificate", file)).exitCode).toBe(0);
  return file;
}

export const trace = write("run.ndjson", [HEADER, ...committed]);
export let certificate = "";
beforeAll(async () => {
  certificate = await certificateOf("run", trace);
});
