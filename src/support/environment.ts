/** Finds the package, the cache folder, and programs on the PATH. */
import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { EnvironmentError } from "./environment-error.ts";
import { packedText, SINGLE_FILE, unpack } from "./single-file.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

const PACKAGE_NAME = "lockstep-raft";

const NO_PACKAGE =
  "lockstep's own package.json is missing. If this program is a bundle, keep lockstep-raft external, as with esbuild's --external:lockstep-raft. Otherwise install lockstep again.";

/**
 * The folder with package.json and `spec/`, in a clone or in the installed package. The single file
 * must unpack itself into the cache folder for this, so prefer `readPackageFile`.
 */
export function packageFolder(): string {
  if (SINGLE_FILE !== null) return unpack(SINGLE_FILE, cacheFolder());
  // A bundle in CommonJS has no URL.
  if (!import.meta.url) throw new EnvironmentError(NO_PACKAGE);
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!isLockstepPackage(folder)) {
    const parent = dirname(folder);
    if (parent === folder) {
      throw new EnvironmentError(NO_PACKAGE);
    }
    folder = parent;
  }
  return folder;
}

/** The text of one of the package's files. The path has slashes, as in `spec/data/rules.json`. */
export function readPackageFile(path: string): string {
  if (SINGLE_FILE !== null) return packedText(SINGLE_FILE, path);
  return readFileSync(join(packageFolder(), path), "utf8");
}

/** The names of the files in one of the package's folders. */
export function packageFilesIn(folder: string): readonly string[] {
  if (SINGLE_FILE !== null) {
    const paths = Object.keys(SINGLE_FILE.files).filter((path) => dirname(path) === folder);
    return paths.map((path) => basename(path));
  }
  const entries = readdirSync(join(packageFolder(), folder), { withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
}

function isLockstepPackage(folder: string): boolean {
  const file = join(folder, "package.json");
  return existsSync(file) && JSON.parse(readFileSync(file, "utf8"))?.name === PACKAGE_NAME;
}

/** The user's home folder; HOME wins, so that a test can move it. */
export function homeFolder(env: Environment = process.env): string {
  return env.HOME || homedir();
}

/**
 * The folder for downloads and compiled files. It is LOCKSTEP_CACHE, or else the operating system's
 * usual cache folder. It may not exist yet.
 */
export function cacheFolder(env: Environment = process.env): string {
  if (env.LOCKSTEP_CACHE) return env.LOCKSTEP_CACHE;
  if (env.XDG_CACHE_HOME) return join(env.XDG_CACHE_HOME, "lockstep");
  if (process.platform === "darwin") return join(homeFolder(env), "Library", "Caches", "lockstep");
  const local = env.LOCALAPPDATA;
  if (process.platform === "win32" && local) return join(local, "lockstep", "Cache");
  return join(homeFolder(env), ".cache", "lockstep");
}

/** The path of a program on the PATH, or undefined. */
export function findProgram(name: string, env: Environment = process.env): string | undefined {
  const extensions = process.platform === "win32" ? [".exe", ".cmd", ".bat"] : [""];
  // Windows spells it Path. Only process.env itself ignores the case, and a copy does not.
  for (const folder of (env.PATH ?? env.Path ?? "").split(delimiter)) {
    if (folder === "") continue;
    for (const extension of extensions) {
      const file = join(folder, name + extension);
      if (isExecutable(file)) return file;
    }
  }
  return undefined;
}

/** Whether the file is there and may be run. */
export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
