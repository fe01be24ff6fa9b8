/** A small Raft as a program, with any of its flaws. */
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Switch } from "./designs-raft.ts";
import type { Flaw } from "./small-raft.ts";

const FILES = { smallRaft: "small-raft", designsRaft: "designs-raft" };

const writeProgram = (raft: keyof typeof FILES) => `
import { createInterface } from "node:readline";
import { ${raft} } from "./${FILES[raft]}.ts";
const answer = ${raft}(process.argv.slice(2));
createInterface({ input: process.stdin }).on("line", (line) => {
  process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\\n");
});`;

/** Writes the program into a folder. @returns the command for `--exec` */
export function buildAdapter(
  folder: string,
  flaws: readonly (Flaw | Switch)[],
  raft: keyof typeof FILES = "smallRaft",
): string {
  const outfile = join(folder, `${FILES[raft]}.mjs`);
  const stdin = { contents: writeProgram(raft), resolveDir: import.meta.dirname };
  buildSync({ stdin, outfile, bundle: true, format: "esm", platform: "node" });
  return [process.execPath, outfile, ...flaws].map((word) => `"${word}"`).join(" ");
}
