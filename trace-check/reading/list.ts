/** The traces that paths lead to. */

import { readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { codeOf, reasonOf } from "../../src/setup/system-error.ts";
import { counted } from "../../src/trace/counted.ts";
import type { Source } from "./lines.ts";
import { firstValueOf } from "./sections.ts";
import { type Malformed, malformedFile } from "./traces.ts";

/** Files of a folder that could be traces by their names, and are none. */
export interface Unread {
  readonly kind: "unread";
  /** Which, in a sentence. */
  readonly note: string;
}

/** A file to read, a path that leads to none, or what of a folder is not read. */
export type Listed = Unread | ({ readonly kind: "file" } & Source) | Malformed;

/**
 * The files that paths lead to, each once: themselves, or below a folder every `*.ndjson`, and what
 * begins as a trace under another name that traces are saved by.
 */
export async function* listTraces(paths: readonly (string | Source)[]): AsyncGenerator<Listed> {
  const seen = new Set<string>();
  for (const path of paths) {
    if (typeof path !== "string") {
      yield { kind: "file", ...path };
      continue;
    }
    const { files, faults, unread } = await filesBelow(path);
    yield* faults;
    for (const file of files) {
      if (seen.has(resolve(file))) continue;
      seen.add(resolve(file));
      yield { kind: "file", file };
    }
    if (unread.length > 0) yield { kind: "unread", note: unreadText(path, unread) };
  }
}

/** The path itself where it is a file; the traces below it, by name, where it is a folder. */
async function filesBelow(path: string): Promise<Below> {
  const found: Below = { files: [], faults: [], unread: [] };
  try {
    if (!(await stat(path)).isDirectory()) return { ...found, files: [path] };
    await collect(path, found);
  } catch (error) {
    if (codeOf(error) === "") throw error;
    const missing = "there is no such file or folder. Check the path";
    found.faults.push(pathFault(path, codeOf(error) === "ENOENT" ? missing : unreadable(error)));
  }
  if (found.files.length > 0 || found.faults.length > 0) return found;
  const none = "no trace (*.ndjson) is below this folder. Name one that has some";
  return { ...found, faults: [pathFault(path, none)] };
}

/** What was found at a path: the files, and what is wrong there. */
interface Below {
  readonly files: string[];
  readonly faults: Malformed[];
  /** Files that could be traces by their names, and are none. */
  readonly unread: string[];
}

/** So many names are told. */
const MOST_NAMES = 3;

function unreadText(folder: string, files: readonly string[]): string {
  const names = files
    .slice(0, MOST_NAMES)
    .map((file) => file.slice(folder.length).replace(/^[\\/]/, ""));
  const more = files.length > MOST_NAMES ? ", …" : "";
  return `${folder}: ${counted(files.length, "file")} not read, without the header of a trace: ${names.join(", ")}${more}`;
}

function unreadable(error: unknown): string {
  return `it cannot be read (${reasonOf(error)}). Check its permissions`;
}

function pathFault(path: string, message: string): Malformed {
  return malformedFile(path, `${path}: ${message}.`);
}

/** A folder that cannot be read is told, as a file is, and the rest goes on. */
async function collect(folder: string, found: Below): Promise<void> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
    found.faults.push(pathFault(folder, unreadable(error)));
    return [];
  });
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const entry of entries) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) await collect(path, found);
    else if (entry.name.endsWith(".ndjson")) found.files.push(path);
    else if (OTHER_NAMES.test(entry.name)) {
      const isCopy = entries.some(({ name }) => `${name}.gz` === entry.name);
      if (!isCopy && (await isTrace(path))) found.files.push(path);
      else found.unread.push(path);
    }
  }
}

/** How people name traces besides; other things have such names too. */
const OTHER_NAMES = /\.(jsonl|log|gz)$/;

async function isTrace(path: string): Promise<boolean> {
  const format: unknown = Reflect.get(Object(await firstValueOf(path)), "format");
  return typeof format === "string" && format.startsWith("lockstep-raft-");
}
