/** The small Raft as a program, with any of its flaws. */
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Flaw } from "./small-raft.ts";

const PROGRAM = `
import { createInterface } from "node:readline";
import { smallRaft } from "./small-raft.ts";
const answer = smallRaft(process.argv.slice(2));
createInterface({ input: process.stdin }).on("line", (line) => {
  process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\\n");
});`;

/** Writes the program into a folder. @returns the command for `--exec` */
export function buildAdapter(folder: string, flaws: readonly Flaw[]): string {
  const outfile = join(folder, "small-raft.mjs");
  const stdin = { contents: PROGRAM, resolveDir: import.meta.dirname };
  buildSync({ stdin, outfile, bundle: true, format: "esm", platform: "node" });
  return [process.execPath, outfile, ...flaws].map((word) => `"${word}"`).join(" ");
}
