/** The traces that paths lead to. */

import { readdir, stat } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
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
    const found = await filesAt(path);
    yield* found.filter((each) => each.kind === "malformed");
    const unread: string[] = [];
    for (const each of found) {
      if (each.kind === "other") unread.push(relative(path, each.file));
      if (each.kind !== "file" || seen.has(resolve(each.file))) continue;
      seen.add(resolve(each.file));
      yield { kind: "file", file: each.file };
    }
    if (unread.length === 0) continue;
    const names = unread.length > MAX_NAMES ? [...unread.slice(0, MAX_NAMES), "…"] : unread;
    const note = `${path}: ${counted(unread.length, "file")} not read, without the header of a trace: ${names.join(", ")}`;
    yield { kind: "unread", note };
  }
}

/** A note names so many files. */
const MAX_NAMES = 3;

/** A trace, another file that could be one by its name, or a fault. */
type Found = { readonly kind: "file" | "other"; readonly file: string } | Malformed;

/** The path itself where it is a file; the traces below it, by name, where it is a folder. */
async function filesAt(path: string): Promise<readonly Found[]> {
  try {
    if (!(await stat(path)).isDirectory()) return [{ kind: "file", file: path }];
  } catch (error) {
    if (codeOf(error) !== "ENOENT") return [unreadable(path, error)];
    return [malformedFile(path, `${path}: there is no such file or folder. Check the path.`)];
  }
  const found = await filesBelow(path);
  if (found.some(({ kind }) => kind !== "other")) return found;
  const none = `${path}: no trace (*.ndjson) is below this folder. Name one that has some.`;
  return [...found, malformedFile(path, none)];
}

/** A folder that cannot be read is reported, as a file is, and the rest goes on. */
async function filesBelow(folder: string, found: Found[] = []): Promise<readonly Found[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
    found.push(unreadable(folder, error));
    return [];
  });
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const file = join(folder, entry.name);
    if (entry.isDirectory()) await filesBelow(file, found);
    else if (entry.name.endsWith(".ndjson")) found.push({ kind: "file", file });
    else if (OTHER_NAMES.test(entry.name)) {
      const isCopy = entries.some(({ name }) => `${name}.gz` === entry.name);
      found.push({ kind: !isCopy && (await isTrace(file)) ? "file" : "other", file });
    }
  }
  return found;
}

function unreadable(path: string, error: unknown): Malformed {
  return malformedFile(
    path,
    `${path}: it cannot be read (${reasonOf(error)}). Check its permissions.`,
  );
}

/** How people name traces besides; other things have such names too. */
const OTHER_NAMES = /\.(jsonl|log|gz)$/;

async function isTrace(path: string): Promise<boolean> {
  const format: unknown = Reflect.get(Object(await firstValueOf(path)), "format");
  return typeof format === "string" && format.startsWith("lockstep-raft-");
}
