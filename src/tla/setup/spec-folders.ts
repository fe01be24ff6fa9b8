/** Where the modules of the specification are. A file's name is unique in all of `spec/`. */
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { join, normalize, sep } from "node:path";
import { packageFolder } from "../../support/environment.ts";

/** These have the specification itself. The others have what checks it, or is derived from it. */
const WRITTEN = ["", "extensions", "checker"];

const FOLDERS = [...WRITTEN, "traces", "generated", "proofs", "models", "models/forgotten", "data"];

/** The folders with modules, and with the tables about them: the library path for SANY and TLC. */
export function specFolders(root = join(packageFolder(), "spec")): readonly string[] {
  return FOLDERS.map((folder) => join(root, folder)).filter((folder) => existsSync(folder));
}

/** The folders whose modules, but for the models, are the specification itself. */
export function writtenFolders(root: string): readonly string[] {
  return WRITTEN.map((folder) => join(root, folder)).filter((folder) => existsSync(folder));
}

/**
 * The other folders of a copy of `spec/`, if this is one of its folders. Their modules count as
 * beside a file, so an edit of the copy is not ignored.
 */
export function foldersAround(folder: string): readonly string[] {
  const real = realpathSync(folder);
  const inner = FOLDERS.find((each) => each !== "" && real.endsWith(`${sep}${normalize(each)}`));
  if (inner !== undefined) return specFolders(real.slice(0, -inner.length));
  return existsSync(join(real, "Raft.tla")) ? specFolders(real) : [];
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
