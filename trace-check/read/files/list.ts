/** Lists the trace files at some paths. */

import { readdirSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { counted } from "../../../src/support/counted.ts";
import { statsOf } from "../../../src/support/folders.ts";
import { codeOf, reasonOf } from "../../../src/support/system-error.ts";
import { isWorthNoting, mayHavePart } from "./parts.ts";
import { isTrace, isTraceInFolder } from "./recognize.ts";
import type { Source } from "./source.ts";
import type { MalformedTrace } from "./traces.ts";
import { WHOLE_FILE } from "./traces.ts";

/** A note names at most this many files. */
const MAX_NAMES = 3;

/**
 * Whether a file is a trace. In a folder its name counts too, and a compressed copy beside the
 * original is left out.
 */
export async function isTraceFile(file: string, isNamed = false): Promise<boolean> {
  if (isNamed) return await isTrace({ file });
  return await isTraceInFolder({ file }, (other) => statsOf(other) !== null);
}

/**
 * Lists each trace file once: the named files, and the traces below the named folders, sorted by
 * name. A path that cannot be read is reported, and the others are still listed.
 */
export async function listTraces(paths: readonly (string | Source)[]) {
  const sources = new Map<unknown, Source>();
  const lister = new FileLister();
  for (const path of paths) {
    if (typeof path !== "string") {
      sources.set(path, path);
      continue;
    }
    for (const file of await lister.filesAt(path))
      if (!sources.has(resolve(file))) sources.set(resolve(file), { file });
  }
  return { sources: [...sources.values()], malformed: lister.malformed, notes: lister.notes };
}

/**
 * The files below a folder. `skipped` are those whose names look like traces, and that are not
 * read.
 */
interface FilesFound {
  readonly traces: string[];
  readonly skipped: string[];
}

/** Finds trace files, and collects what it has to report about the paths. */
class FileLister {
  readonly malformed: MalformedTrace[] = [];
  readonly notes: string[] = [];

  /** The file itself, or the traces below a folder. A folder without any is an error. */
  async filesAt(path: string): Promise<readonly string[]> {
    const faults = this.malformed.length;
    const stats = this.#tryReading(path, () => statSync(path));
    if (stats === undefined) return [];
    if (!stats.isDirectory()) return [path];
    const found: FilesFound = { traces: [], skipped: [] };
    await this.#walk(path, found);
    if (found.traces.length === 0 && this.malformed.length === faults)
      this.#report(path, "no trace (*.ndjson) is below this folder. Name one that has some.");
    if (found.skipped.length > 0) this.notes.push(skippedNote(path, found.skipped));
    return found.traces;
  }

  /**
   * Adds the files below a folder, by name. Links to folders are not followed: they may form a
   * cycle.
   */
  async #walk(folder: string, found: FilesFound): Promise<void> {
    const entries =
      this.#tryReading(folder, () => readdirSync(folder, { withFileTypes: true })) ?? [];
    const traces = new Set<string>();
    for (const entry of entries) {
      const file = join(folder, entry.name);
      if (!entry.isDirectory() && (await isTraceFile(file))) traces.add(file);
    }
    // A later part may be known only by a part that has an unusual name itself.
    const others = entries
      .map(({ name }) => join(folder, name))
      .filter((file) => !traces.has(file));
    const headed = [...traces];
    for (const file of others)
      if (isWorthNoting(file) && statsOf(file)?.isFile() && (await isTrace({ file })))
        headed.push(file);

    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = join(folder, entry.name);
      if (entry.isDirectory()) await this.#walk(file, found);
      else if (entry.isSymbolicLink() && statsOf(file)?.isDirectory())
        this.notes.push(`${file}: not read, because it is a link to a folder. Name it to check it`);
      else if (traces.has(file) || (await mayHavePart(file, headed))) found.traces.push(file);
      else if (isWorthNoting(file)) found.skipped.push(file);
    }
  }

  /** Undefined if the path cannot be read. That is reported. */
  #tryReading<Result>(path: string, read: () => Result): Result | undefined {
    try {
      return read();
    } catch (error) {
      if (codeOf(error) === "ENOENT")
        this.#report(path, "there is no such file or folder. Check the path.");
      else this.#report(path, `it cannot be read (${reasonOf(error)}). Check its permissions.`);
      return undefined;
    }
  }

  #report(file: string, problem: string): void {
    this.malformed.push({ file, line: WHOLE_FILE, field: "", message: `${file}: ${problem}` });
  }
}

function skippedNote(folder: string, files: readonly string[]): string {
  const names = files.map((file, position) =>
    position < MAX_NAMES ? relative(folder, file) : "…",
  );
  const unread = `${counted(files.length, "file")} not read, because of the name or without the header of a trace`;
  return `${folder}: ${unread}: ${[...new Set(names)].join(", ")}`;
}
