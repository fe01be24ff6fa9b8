import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { exitCodeOf, messageOf } from "../../../src/cli/command.ts";
import { proveCommand } from "../../../src/cli/prove.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";

/** No package registry has tlapm, so the tests that need it run only where it is installed. */
export const lacksTlapm = spawnSync("tlapm", ["--version"]).status !== 0;

/** Writes modules, given by their names and their bodies, into a folder that the test removes. */
export function writeModules(bodies: Readonly<Record<string, string>>): string {
  const { folder, remove } = makeScratchFolder("lockstep-test-");
  onTestFinished(remove);
  for (const [name, body] of Object.entries(bodies))
    writeFileSync(join(folder, `${name}.tla`), `---- MODULE ${name} ----\n${body}\n====\n`);
  return folder;
}

/** Runs `lockstep prove --engine tlaps`. The text is its report, or its error. */
export async function prove(args: readonly string[], env = process.env) {
  const written: string[] = [];
  const io = { stdout: (text: string) => written.push(text), stderr: () => {}, env, color: false };
  try {
    const exitCode = await runWithStreams(proveCommand, [...args, "--engine", "tlaps"], io);
    return { exitCode, text: written.join("") };
  } catch (error) {
    return { exitCode: exitCodeOf(error), text: messageOf(error) };
  }
}
