/** Lists the trace files at some paths. */

import { readdirSync, realpathSync, statSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { identityOf, statsOf } from "../../../src/support/folders.ts";
import { codeOf, reasonOf } from "../../../src/support/system-error.ts";
import type { Note } from "../files/note.ts";
import { hasTraceExtension, isTrace, isTraceInFolder } from "../files/recognize.ts";
import type { Source } from "../files/source.ts";
import type { MalformedTrace } from "../files/traces.ts";
import { WHOLE_FILE } from "../files/traces.ts";
import type { Finding } from "./evidence.ts";
import type { MappingOptions } from "./known-traces.ts";
import { describeLeftOut, isNamedLikeLog } from "./left-out.ts";
import { beginsWithHeader, PartFinder } from "./parts.ts";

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
 *
 * @param options a file without a header is read with this mapping, to see whether it is a part
 */
export async function listTraces(
  paths: readonly (string | Source)[],
  options: MappingOptions = {},
) {
  const sources = new Map<unknown, Source>();
  const lister = new FileLister(options);
  for (const path of paths) {
    if (typeof path !== "string") {
      sources.set(path, path);
      continue;
    }
    for (const file of await lister.filesAt(path))
      if (!sources.has(resolve(file))) sources.set(resolve(file), { file });
  }
  const { malformed, notes } = lister;
  // A link gives one file several paths.
  const read = new Set(
    lister.unreadTraces.size === 0 ? [] : sources.values().map(({ file }) => identityOf(file)),
  );
  const unreadTraces = [...lister.unreadTraces].filter((file) => !read.has(identityOf(file)));
  return { sources: [...sources.values()], malformed, notes, unreadTraces };
}

/** Finds trace files, and collects what it has to report about the paths. */
class FileLister {
  readonly malformed: MalformedTrace[] = [];
  readonly notes: Note[] = [];
  readonly unreadTraces = new Set<string>();
  readonly #options: MappingOptions;

  constructor(options: MappingOptions) {
    this.#options = options;
  }

  /** The file itself, or the traces below a folder. A folder without any is an error. */
  async filesAt(path: string): Promise<readonly string[]> {
    const faults = this.malformed.length;
    const stats = this.#tryReading(path, () => statSync(path));
    if (stats === undefined) return [];
    if (!stats.isDirectory()) return [path];
    const links: string[] = [];
    const files = [...this.#walk(path, links)];
    for (const link of links) await this.#weighLink(link, path);
    const { traces, skipped, copies, parts } = await sortOut(files, this.#options);
    if (traces.length === 0 && this.malformed.length === faults)
      this.#report(path, "no trace (*.ndjson) is below this folder. Name one that has some.");
    const leftOut = await describeLeftOut(path, skipped, copies, parts);
    for (const note of leftOut.notes) this.notes.push(note);
    for (const file of leftOut.unreadTraces) this.unreadTraces.add(file);
    return traces;
  }

  /** The files below a folder, by name. Links to folders are not followed: they may form a cycle. */
  *#walk(folder: string, links: string[]): Generator<string> {
    const entries =
      this.#tryReading(folder, () => readdirSync(folder, { withFileTypes: true })) ?? [];
    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = join(folder, entry.name);
      if (entry.isDirectory()) yield* this.#walk(file, links);
      else if (entry.isSymbolicLink() && statsOf(file)?.isDirectory()) links.push(file);
      else yield file;
    }
  }

  /** A link such as `latest` leads to files that are read anyway. Any other may hide traces. */
  async #weighLink(link: string, folder: string): Promise<void> {
    const text = "not read, because it is a link to a folder. Name it to check it";
    this.notes.push({ kind: "linkToFolder", place: link, text });
    const [target = "", own = ""] = [link, folder].map((it) => join(realpathSync(it), sep));
    if (target.startsWith(own) || own.startsWith(target)) return;

    // Its own lister, because a folder that nobody has named must cause no error.
    for (const file of new FileLister({}).#walk(link, []))
      if (statsOf(file)?.isFile() && (await isTraceFile(file))) this.unreadTraces.add(file);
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

/** The files to check, their packed copies, and all others. */
async function sortOut(files: readonly string[], options: MappingOptions) {
  const certain = new Set<string>();
  // A later part may be known only by a part that has an unusual name itself.
  const headed: string[] = [];
  for (const file of files) {
    if (await isTraceFile(file)) certain.add(file);
    if (certain.has(file) || (await hasUnusualHeader(file))) headed.push(file);
  }

  const parts = new PartFinder(headed, options);
  const traces: string[] = [];
  const skipped = new Map<string, Finding>();
  const copies: string[] = [];
  for (const file of files) {
    if (certain.has(file)) traces.push(file);
    else if (await parts.isPackedCopy(file)) copies.push(file);
    else {
      const finding = await parts.weigh(file);
      if (finding === "part") traces.push(file);
      else skipped.set(file, finding);
    }
  }
  return { traces, skipped, copies, parts };
}

/** Whether a file begins with a header, although its name does not make it a trace. */
async function hasUnusualHeader(file: string): Promise<boolean> {
  // `isTraceFile` has read those, except for a compressed one beside its original.
  if (hasTraceExtension(file) && !file.endsWith(".gz")) return false;
  if (!statsOf(file)?.isFile()) return false;
  return isNamedLikeLog(file) ? await isTrace({ file }) : await beginsWithHeader(file);
}
