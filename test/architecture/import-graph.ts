/** What the files of the source import, read from their syntax: a template is no import. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { ts } from "ts-morph";

export const ROOT = resolve(import.meta.dirname, "../..");

/** The TypeScript files below a folder, by their paths from the root. */
export function filesUnder(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => join(folder, name));
}

/** The files of the server itself. Its simulator hosts no core, and only watches one. */
export function filesOfServer(): string[] {
  return filesUnder("src/server").filter((file) => !file.startsWith("src/server/simulator/"));
}

/** What a file imports and exports from: modules, packages, paths of files. */
export function specifiersOf(file: string): string[] {
  const { importedFiles } = ts.preProcessFile(readFileSync(join(ROOT, file), "utf8"));
  return importedFiles.map(({ fileName }) => fileName);
}

/** The files that a file imports, for their types too, by their paths from the root. */
export function importedFiles(file: string): string[] {
  return specifiersOf(file)
    .filter((specifier) => specifier.startsWith("."))
    .map((specifier) => relative(ROOT, resolve(ROOT, dirname(file), specifier)))
    .map((path) => (file.startsWith("lab") ? path.replace(/\.js$/, ".ts") : path));
}

/** For each file or folder, those that it imports. */
export type Imports = ReadonlyMap<string, readonly string[]>;

/** All that one or more imports lead to. */
export function reachedFrom(file: string, imports: Imports): ReadonlySet<string> {
  const reached = new Set<string>();
  const left = [file];
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    for (const imported of imports.get(next) ?? []) {
      if (reached.has(imported)) continue;
      reached.add(imported);
      left.push(imported);
    }
  }
  return reached;
}
