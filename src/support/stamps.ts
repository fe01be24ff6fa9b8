/** A stamp lists the files that a product of a clone was made from, and those that it consists of. */
import { hash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";

export type Product = "compiled spec" | "page" | "package";

/** By the path in the clone. A file is read only if its size or its time has changed. */
export type Stamp = Record<string, [size: number, time: number, digest: string]>;

/** Editors and compilers leave these beside the sources. */
const NO_SOURCE = /^\.|~$|^(node_modules|__pycache__|target|states)$/;

/** The stamp's path in the clone. */
export const locateStamp = (product: Product) => `dist/.${product.replace(" ", "-")}.json`;

/** The files below a folder of the clone. All paths begin at the clone, and have slashes. */
export function listFiles(root: string, folder: string): string[] {
  return readdirSync(`${root}/${folder}`, { withFileTypes: true }).flatMap((entry) => {
    if (NO_SOURCE.test(entry.name)) return [];
    const path = `${folder}/${entry.name}`;
    return entry.isDirectory() ? listFiles(root, path) : path;
  });
}

/** It is the same with the line ends of any system. */
export function digestFile(file: string): string {
  return hash("sha256", readFileSync(file, "latin1").replaceAll("\r\n", "\n")).slice(0, 16);
}

/**
 * Why a product must be built, or null. It compares the files of the stamp that match `only`, and
 * the stamp must have each of the `sources`.
 */
export function findWhyStale(
  root: string,
  product: Product,
  { only = /./, sources = [] as readonly string[] } = {},
): string | null {
  const file = `${root}/${locateStamp(product)}`;
  if (!existsSync(file)) return "it is not built";
  const stamp: Stamp = JSON.parse(readFileSync(file, "utf8"));
  const changed = [...new Set([...Object.keys(stamp), ...sources])].find((path) => {
    if (!only.test(path)) return false;
    const now = statSync(`${root}/${path}`, { throwIfNoEntry: false });
    const [size, time, digest] = stamp[path] ?? [];
    // A deployed copy may leave out the lock file, and its build is as true as before.
    if (now === undefined) return path !== "package-lock.json";
    return (now.size !== size || now.mtimeMs !== time) && digestFile(`${root}/${path}`) !== digest;
  });
  return changed === undefined ? null : `${changed} has changed`;
}
