import { readdirSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { specFile, writtenFolders } from "../../../src/tla/setup/spec-folders.ts";

const SPEC = resolve(import.meta.dirname, "../../../spec");

/**
 * The operators of the specification, each with the file that defines it first, from `spec/`. A
 * module that others extend comes before those.
 */
export function readOperators(): ReadonlyMap<string, string> {
  const operators = new Map<string, string>();
  for (const module of modulesInOrder()) {
    for (const [, name = ""] of moduleText(module).matchAll(
      /^([A-Za-z]\w*)(?:\([^)]*\))?\s*==/gm,
    )) {
      if (!operators.has(name)) operators.set(name, locate(module));
    }
  }
  return operators;
}

function modulesInOrder(): readonly string[] {
  const modules = writtenFolders(SPEC)
    .flatMap((folder) => readdirSync(folder))
    .filter((name) => /^(?!MC).*\.tla$/.test(name))
    .map((name) => name.replace(/\.tla$/, ""))
    // The invariant check has properties of the same names, about logged values. No claim is about
    // those.
    .filter((name) => name !== "Outcome")
    .sort();
  const ordered: string[] = [];
  const place = (module: string): void => {
    if (ordered.includes(module) || !modules.includes(module)) return;
    const [, extended = ""] = /^EXTENDS\s+([\w,\s]+?)\n\n/m.exec(moduleText(module)) ?? [];
    for (const other of extended.split(",")) place(other.trim());
    ordered.push(module);
  };
  for (const module of modules) place(module);
  return ordered;
}

function locate(module: string): string {
  return relative(SPEC, specFile(`${module}.tla`)).replaceAll("\\", "/");
}

function moduleText(module: string): string {
  const text = readFileSync(specFile(`${module}.tla`), "utf8");
  return text.replaceAll(/\(\*[\s\S]*?\*\)/g, "").replaceAll(/\\\*.*$/gm, "");
}
