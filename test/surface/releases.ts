/** What we have of earlier releases. A shallow clone has only the stored surface and the kept texts. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { splitTokens } from "../../src/tla/edits/outline.ts";
import { readModules } from "../../src/tla/setup/read-modules.ts";
import { compareSurfaces } from "./compare.ts";
import { findModules, type Surface } from "./surface.ts";

const STORE = "test/surface/released.json.br";

interface Released {
  readonly version: string;
  readonly surface: Surface;
}

/** The surface of the last release. */
export function readStored(): Released {
  return JSON.parse(`${brotliDecompressSync(readFileSync(STORE))}`);
}

/** Replaces the surface of the last release. */
export function store(released: Released): void {
  writeFileSync(STORE, brotliCompressSync(JSON.stringify(released)));
}

/** Does some work on the files of a commit. */
export function withCommit<Result>(
  commit: string,
  work: (root: string) => Result | Promise<Result>,
) {
  return withScratchFolder("lockstep-release-", async (cwd) => {
    const input = execFileSync("git", ["archive", commit], { maxBuffer: 2 ** 29 });
    execFileSync("tar", ["-x"], { cwd, input });
    return await work(cwd);
  });
}

/** Where `lockstep model` looks for the text that a module had in a release. */
export function locateKept(version: string, module: string): string {
  return join("spec", "released", version, `${module}.tla`);
}

/** The modules whose released text a model may need and not find: they have or use a new name. */
export function listUnkept({ version, surface }: Released, now: Surface): readonly string[] {
  const added = new Map(compareSurfaces(surface, now).map((it) => [it.subject, it.added]));
  const files = findModules(".");
  const folders = [...new Set([...files.values()].map(dirname))];
  const listNew = (module: string) =>
    (added.get(`module ${module}`) ?? []).flatMap(
      (it) => now[it.replace("EXTENDS", "module")] ?? it,
    );
  const allNew = [...files.keys()].flatMap(listNew);

  const usesNewName = (module: string, text: string) => {
    if (!allNew.some((name) => text.includes(name))) return false;
    const names = new Set([...readModules(module, folders).keys()].flatMap(listNew));
    return splitTokens(text).some((token) => token.text.split("!").some((it) => names.has(it)));
  };
  return [...files]
    .filter(([module]) => `module ${module}` in surface && !existsSync(locateKept(version, module)))
    .filter(
      ([module, file]) =>
        listNew(module).length > 0 || usesNewName(module, readFileSync(file, "utf8")),
    )
    .map(([module]) => module);
}
