/** Lists the trace files at some paths. */
import { readdirSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { counted } from "../../src/support/counted.ts";
import { statsOf } from "../../src/support/folders.ts";
import { codeOf, reasonOf } from "../../src/support/system-error.ts";
import { hasTraceExtension, isTrace, isTraceInFolder } from "./recognize.ts";
import type { Source } from "./source.ts";
import type { MalformedTrace } from "./traces.ts";

/** A note names at most this many files. */
const MAX_NAMES = 3;

/** What a program that rotates logs adds to the name of an older part. */
const ROTATED = /\.\d+(\.gz)?$/;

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
  const malformed: MalformedTrace[] = [];
  const notes: string[] = [];
  const report = (file: string, problem: string) =>
    malformed.push({ file, line: 0, field: "", message: `${file}: ${problem}` });
  function tryReading<Result>(path: string, read: () => Result): Result | undefined {
    try {
      return read();
    } catch (error) {
      if (codeOf(error) === "ENOENT")
        report(path, "there is no such file or folder. Check the path.");
      else report(path, `it cannot be read (${reasonOf(error)}). Check its permissions.`);
      return undefined;
    }
  }
  async function walk(folder: string, files: string[], others: string[]): Promise<void> {
    const entries = tryReading(folder, () => readdirSync(folder, { withFileTypes: true })) ?? [];
    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = join(folder, entry.name);
      if (entry.isDirectory()) await walk(file, files, others);
      else if (entry.isSymbolicLink() && statsOf(file)?.isDirectory())
        notes.push(`${file}: not read, because it is a link to a folder. Name it to check it`);
      else if (await isTraceFile(file)) files.push(file);
      else if (hasTraceExtension(file.replace(ROTATED, "").toLowerCase())) others.push(file);
    }
  }
  async function filesAt(path: string): Promise<readonly string[]> {
    const faults = malformed.length;
    const stats = tryReading(path, () => statSync(path));
    if (!stats?.isDirectory()) return stats === undefined ? [] : [path];
    const files: string[] = [];
    const others: string[] = [];
    await walk(path, files, others);
    if (files.length === 0 && malformed.length === faults)
      report(path, "no trace (*.ndjson) is below this folder. Name one that has some.");
    const names = others.map((file, position) =>
      position < MAX_NAMES ? relative(path, file) : "…",
    );
    const unread = `${counted(others.length, "file")} not read, because of the name or without the header of a trace`;
    if (others.length > 0) notes.push(`${path}: ${unread}: ${[...new Set(names)].join(", ")}`);
    return files;
  }
  for (const path of paths) {
    if (typeof path !== "string") {
      sources.set(path, path);
      continue;
    }
    for (const file of await filesAt(path))
      if (!sources.has(resolve(file))) sources.set(resolve(file), { file });
  }
  return { sources: [...sources.values()], malformed, notes };
}
