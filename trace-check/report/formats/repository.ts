/** Code hosts identify a file by its path from the root of the repository. */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";

/** The path from the repository's root, with slashes. Outside a repository, the unchanged path. */
export function pathInRepository(file: string): string {
  const path = resolve(file);
  for (let folder = dirname(path); ; folder = dirname(folder)) {
    if (existsSync(join(folder, ".git"))) return relative(folder, path).replaceAll(sep, "/");
    if (folder === dirname(folder)) return file;
  }
}
