// Runs a command of the tests that is written in TypeScript.
// @ts-check
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { prepare, ROOT } from "../build/prepare.mjs";

/**
 * Has each module know its own folder, and not that of the program.
 * @type {import("esbuild").Plugin}
 */
const ownFolders = {
  name: "own-folders",
  setup: ({ onLoad }) => {
    onLoad({ filter: /\.ts$/ }, async ({ path }) => ({
      contents: (await readFile(path, "utf8")).replaceAll(
        "import.meta.dirname",
        JSON.stringify(dirname(path)),
      ),
      loader: "ts",
    }));
  },
};

/**
 * @param {string} entry its file, from the root of the repository
 * @param {string} name
 */
export async function runTypeScript(entry, name) {
  const program = join(ROOT, ".lockstep", `${name}.mjs`);
  prepare();
  await build({
    entryPoints: [join(ROOT, entry)],
    outfile: program,
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    plugins: [ownFolders],
  });
  await import(program);
}
