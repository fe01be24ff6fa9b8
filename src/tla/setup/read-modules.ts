/** Finds and reads the modules that a root module needs, without Java. */
import { readFileSync } from "node:fs";
import { EncodingError, encodingOf } from "../../support/encodings.ts";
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

const IMPORTS = /\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)/g;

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
  return [...codeOf(text).matchAll(IMPORTS)].flatMap(([, names = ""]) => names.split(/\s*,\s*/));
}

/** A module without its strings, its comments, and any text before its first line or after its last. */
function codeOf(whole: string): string {
  const text = whole.slice(Math.max(0, whole.search(/-{4}\s*MODULE/)));
  // A token of code is a string, a comment to the end of the line, `(*`, or other text up to where
  // one of those may begin.
  const inCode = /"(?:\\.|[^"\\\n])*"|\\\*.*|\(\*|[\s\S][^"\\(]*/y;
  const inComment = /\(\*|\*\)|[\s\S][^(*]*/y;
  let code = "";
  // Comments of TLA+ can be nested.
  let depth = 0;
  for (let at = 0; at < text.length; ) {
    const pattern = depth === 0 ? inCode : inComment;
    pattern.lastIndex = at;
    const token = pattern.exec(text)?.[0] ?? text.slice(at);
    at += token.length;
    if (token === "(*") depth += 1;
    else if (depth > 0 && token === "*)") depth -= 1;
    // The pattern finds a string, a comment to the end of the line, and the end of a comment.
    const isLeftOut = depth > 0 || /^(?:"|\\\*|\*\))/.test(token);
    code += isLeftOut ? " " : token;
  }
  return code.slice(0, endOfModule(code));
}

/** Where the first module of a text ends. It may have other modules inside. */
function endOfModule(code: string): number {
  let open = 0;
  for (const { 0: line, index } of code.matchAll(/-{4}\s*MODULE\b|={4,}/g)) {
    open += line.startsWith("=") ? -1 : 1;
    if (open === 0) return index;
  }
  return code.length;
}
