/** A user's own module may have the name of one of ours. */
import { readFileSync } from "node:fs";
import { findFile, specFolders } from "../setup/spec-folders.ts";
import { findHome } from "./accepted.ts";
import { outlineModule } from "./outline.ts";
import type { Modules } from "./uses.ts";

/** The modules that share their name with one in `home`, but fewer than half of its definitions. */
export function findNamesakes(modules: Modules, home: string): ReadonlySet<string> {
  const namesakes = new Set<string>();
  for (const [module, { file, text }] of modules) {
    const ours = findFile(`${module}.tla`, specFolders(home));
    if (ours === undefined || findHome(file) !== undefined) continue;

    const own = new Set(listNames(module, text));
    const expected = listNames(module, readFileSync(ours, "utf8"));
    const shared = expected.filter((name) => own.has(name));
    if (2 * shared.length < expected.length) namesakes.add(module);
  }
  return namesakes;
}

function listNames(module: string, text: string): readonly string[] {
  return outlineModule(module, text).units.map(({ name }) => name);
}
