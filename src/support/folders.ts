/** Creates and inspects folders. */
import { mkdirSync, mkdtempSync, readdirSync, rmdirSync, type Stats, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { EnvironmentError } from "./environment-error.ts";
import { reasonOf } from "./system-error.ts";

/**
 * Creates a folder and its parents. Node's recursive mkdir hangs where the system allows no folder,
 * as in /proc.
 *
 * @throws the system's error, with its code
 */
export function makeFolder(folder: string): void {
  const path = resolve(folder);
  if (isFolder(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent);
  try {
    mkdirSync(path);
  } catch (error) {
    // Another process may have been first.
    if (isFolder(path)) return;
    // If a file is in the way, throw ENOTDIR, which is clearer than EEXIST.
    if (statsOf(path) !== null) readdirSync(path);
    throw error;
  }
}

function isFolder(path: string): boolean {
  return statsOf(path)?.isDirectory() ?? false;
}

/** The stats of a path. Null if it does not exist, or this process may not look at it. */
export function statsOf(path: string): Stats | null {
  try {
    return statSync(path);
  } catch {
    return null;
  }
}

/**
 * Creates the cache folder, and checks that it is writable.
 *
 * @throws EnvironmentError if it is not, with advice
 */
export function makeCacheFolder(folder: string): void {
  try {
    makeFolder(folder);
    rmdirSync(mkdtempSync(join(folder, "probe-")));
  } catch (error) {
    throw new EnvironmentError(
      `The cache folder ${folder} cannot be written (${reasonOf(error)}): give this user access ` +
        "to it, or set LOCKSTEP_CACHE to another folder.",
    );
  }
}

/**
 * The device and inode, which are the same for all paths of one file or folder. Null if there is
 * none.
 */
export function identityOf(path: string): string | null {
  const stats = statsOf(path);
  return stats?.isFile() || stats?.isDirectory() ? `${stats.dev}:${stats.ino}` : null;
}
