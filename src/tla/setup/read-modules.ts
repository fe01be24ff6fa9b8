/** Finds and reads the modules that a root module needs, without Java. */
import { readFileSync } from "node:fs";
import { EncodingError, encodingOf } from "../../support/encodings.ts";
import { findModuleStart, Scanner } from "./scanner.ts";
import { findFile } from "./spec-folders.ts";

/** A module as it was read. */
export interface ModuleText {
  readonly file: string;
  readonly bytes: Buffer;
  /** Each line ends with `\n`, so it is the same on every system. */
  readonly text: string;
}

/** The modules in TLC's jar. TLC and the prover give their operators a fixed meaning. */
export const STANDARD_MODULES: ReadonlySet<string> = new Set([
  "Naturals",
  "Integers",
  "Reals",
  "Sequences",
  "FiniteSets",
  "Bags",
  "TLC",
  "RealTime",
  "Randomization",
  "Toolbox",
]);

/** Names and commas are enough to find the imports. A string may only look like one. */
const SCANNER = new Scanner(/"(?:\\.|[^"\\\n])*"|={4,}|\w+|,/);

/**
 * A root module and its dependencies, by name. Each is from the first folder that has it. A module
 * that no folder has is left out, such as a standard module.
 */
export function readModules(root: string, folders: readonly string[]): Map<string, ModuleText> {
  const modules = new Map<string, ModuleText>();
  const visit = (module: string): void => {
    const file = findFile(`${module}.tla`, folders);
    if (file === undefined || modules.has(module)) return;
    const bytes = readFileSync(file);
    requireUtf8(file, bytes);
    const text = bytes.toString("utf8").replace(/\r\n?/g, "\n");
    modules.set(module, { file, bytes, text });
    for (const name of listImports(text)) visit(name);
  };
  visit(root);
  return modules;
}

/**
 * TLC and TLAPS read no UTF-16. PowerShell's `>` writes it.
 *
 * @throws EncodingError
 */
export function requireUtf8(file: string, bytes: Uint8Array): void {
  if (encodingOf(bytes) !== "utf-8" || bytes.subarray(0, 2).includes(0))
    throw new EncodingError(`${file} is in UTF-16. Save it as UTF-8.`);
}

/** The modules that a module's text extends or instantiates. */
export function listImports(text: string): string[] {
  const imports: string[] = [];
  let expected: "anything" | "name" | "comma" = "anything";
  SCANNER.scan(text, findModuleStart(text), ({ 0: word }) => {
    if (word === "EXTENDS" || word === "INSTANCE") expected = "name";
    else if (expected === "name" && /^\w/.test(word)) {
      imports.push(word);
      expected = "comma";
    } else expected = expected === "comma" && word === "," ? "name" : "anything";
  });
  return imports;
}
