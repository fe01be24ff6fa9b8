import { join } from "node:path";
import { CommandError } from "../../../src/cli/command.ts";
import { modelCommand } from "../../../src/cli/model/model.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";

export const probe = (name: string): string => join(import.meta.dirname, "probes", name);

/** The exit code, then all that is printed. */
export async function model(...args: readonly string[]): Promise<string> {
  let text = "";
  const write = (more: string): void => {
    text += more;
  };
  try {
    const code = await runWithStreams(modelCommand, args, {
      stdout: write,
      stderr: write,
      env: process.env,
      color: false,
    });
    return `${code} ${text}`;
  } catch (error) {
    if (error instanceof CommandError) return `${error.exitCode} ${error.message}`;
    throw error;
  }
}

export const HOLDS = /^0 .*every property holds.*Checked: Inv, no deadlock/s;
