/** Where the modules of the specification are. A file's name is unique in all of `spec/`. */
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { join, sep } from "node:path";
import { packageFolder } from "../../support/environment.ts";

const FOLDERS = ["", "traces", "generated", "proofs", "models", "models/forgotten"];

/** The folders with modules: the library path for SANY and TLC. */
export function specFolders(root = join(packageFolder(), "spec")): readonly string[] {
  return FOLDERS.map((folder) => join(root, folder)).filter((folder) => existsSync(folder));
}

/**
 * The other folders of a copy of `spec/`, if this is its folder of proofs or of models. Their
 * modules count as beside a file, so an edit of the copy is not ignored.
 */
export function foldersAround(folder: string): readonly string[] {
  const real = realpathSync(folder);
  const inner = ["proofs", "models", join("models", "forgotten")].find((each) =>
    real.endsWith(`${sep}${each}`),
  );
  return inner === undefined ? [] : specFolders(real.slice(0, -inner.length));
}

/** The path of a file in the first of the folders that has it. */
export function findFile(name: string, folders: readonly string[]): string | undefined {
  return folders.map((folder) => join(folder, name)).find((file) => existsSync(file));
}

/**
 * The absolute path of a file of the specification, such as `TraceRaft.cfg`.
 *
 * @throws Error if there is no such file
 */
export function specFile(name: string, folders = specFolders()): string {
  const file = findFile(name, folders);
  if (file === undefined) throw new Error(`There is no ${name} in ${folders.join(", ")}.`);
  return file;
}

/**
 * The paths of the modules that are not models. With the extension `.cfg`, those of their
 * configurations.
 */
export function specModules(extension = ".tla", folders = specFolders()): readonly string[] {
  return folders.flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => name.endsWith(extension) && !name.startsWith("MC"))
      .sort()
      .map((name) => join(folder, name)),
  );
}
