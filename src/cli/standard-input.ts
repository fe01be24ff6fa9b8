/** `-` in the place of a trace is standard input. */
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { makeScratchFolder } from "../support/scratch.ts";
import { cannotWrite } from "./out-folder.ts";

/**
 * Replaces `-` by a copy of standard input, even if a file has that name. Commands read a trace more
 * than once, and Windows has no /dev/stdin. The copy is removed at the exit.
 */
export async function copyStandardInput(paths: readonly string[]): Promise<string[]> {
  if (!paths.includes("-")) return [...paths];
  const file = join(makeScratchFolder("lockstep-").folder, "stdin");
  await pipeline(process.stdin, createWriteStream(file)).catch((error) => {
    throw cannotWrite("A copy of standard input", error, "name the trace's file");
  });
  return paths.map((path) => (path === "-" ? file : path));
}
