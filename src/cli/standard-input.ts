/** `-` in the place of a trace is standard input. */
import { createWriteStream, existsSync, fstatSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { makeScratchFolder } from "../support/scratch.ts";
import { cannotWrite } from "./out-folder.ts";

/**
 * Whether a path means standard input. A file named `-` is meant only if the input is a terminal or
 * the null device. A pipe comes first even if it is empty, or that file could pass in its place.
 */
export function isStandardInput(path: string): boolean {
  return path === "-" && !(existsSync(path) && fstatSync(0).isCharacterDevice());
}

/**
 * Replaces `-` by a copy of standard input. Commands read a trace more
 * than once, and Windows has no /dev/stdin. The copy is removed at the exit.
 */
export async function copyStandardInput(paths: readonly string[]): Promise<string[]> {
  if (!paths.some(isStandardInput)) return [...paths];
  const file = join(makeScratchFolder("lockstep-").folder, "stdin");
  await pipeline(process.stdin, createWriteStream(file)).catch((error) => {
    throw cannotWrite("A copy of standard input", error, "name the trace's file");
  });
  return paths.map((path) => (path === "-" ? file : path));
}
