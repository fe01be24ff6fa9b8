import { join } from "node:path";
import type { Command } from "../../../src/cli/command.ts";
import { modelCommand } from "../../../src/cli/model/model.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";

interface Output {
  readonly code: number;
  readonly stdout: string;
}

/**
 * Runs `lockstep model` in this process, as if from `folder`: it reads and writes its files there.
 */
export async function runHere(folder: string, words: readonly string[]): Promise<Output> {
  const args = words.map((word, index) => {
    const isFile = /^\w+\.(cfg|tla)$/.test(word) || words[index - 1] === "--new";
    return isFile ? join(folder, word) : word;
  });
  const isOfFile = words.some((word) => /\.(cfg|tla)$/.test(word));
  return await run(modelCommand, isOfFile ? [...args, "--out", join(folder, "found")] : args);
}

/** A command in this process. */
export async function run(command: Command, args: readonly string[]): Promise<Output> {
  let stdout = "";
  const io = {
    stdout: (text: string) => {
      stdout += text;
    },
    stderr: () => undefined,
    env: process.env,
    color: false,
  };
  return { code: await runWithStreams(command, args, io), stdout };
}
