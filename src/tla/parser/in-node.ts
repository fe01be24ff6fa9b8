/** The front end in Node: it reads its WebAssembly and the modules from files. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { packageFolder } from "../../support/environment.ts";
import { SINGLE_FILE } from "../../support/single-file.ts";
import type { SpecTree } from "../compiler/tree.ts";
import { findFile } from "../setup/spec-folders.ts";
import { type MistakeError, mistakeText } from "./mistake.ts";
import { type ModuleTexts, resolveSpec } from "./modules.ts";
import { loadParser, type ModuleParser } from "./syntax.ts";
import { locatePacked, WASM_FILES } from "./wasm-files.ts";

/** The single file compresses each of its files again, so that copy is unpacked twice. */
function wasm(name: keyof typeof WASM_FILES): Uint8Array {
  if (import.meta.url.endsWith(".ts")) return readFileSync(join(packageFolder(), WASM_FILES[name]));
  const path = locatePacked(name);
  const packed = SINGLE_FILE?.files[path];
  return gunzipSync(
    typeof packed !== "string"
      ? readFileSync(join(packageFolder(), path))
      : gunzipSync(Buffer.from(packed, "base64")),
  );
}

let loading: Promise<ModuleParser> | undefined;

/** This process's parser. */
export function parserInNode(): Promise<ModuleParser> {
  loading ??= loadParser({ runtime: wasm("runtime"), grammar: wasm("grammar") });
  return loading;
}

/** Reads each module from the first of the folders that has it. */
export function textsIn(folders: readonly string[]): ModuleTexts {
  return (module) => {
    const file = findFile(`${module}.tla`, folders);
    return file === undefined ? undefined : readFileSync(file, "utf8");
  };
}

/**
 * Resolves a root module without Java.
 *
 * @throws MistakeError, UnreadError
 */
export async function readTree(module: string, folders: readonly string[]): Promise<SpecTree> {
  return resolveSpec(await parserInNode(), module, textsIn(folders));
}

/** A mistake with its line, for a terminal. */
export function mistakeReport(error: MistakeError, folders: readonly string[]): string {
  const text = textsIn(folders)(error.place.module) ?? "";
  return `The spec is not correct TLA+. ${mistakeText(error, text)}`;
}
