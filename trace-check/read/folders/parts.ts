/**
 * Finds the traces, and their parts, that have no name like `*.ndjson`. Most other files are a
 * program's own logs, so a file is read only with evidence. README.md has the rule.
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { bytesOf } from "../files/bytes.ts";
import { isZipName } from "./archives.ts";
import { type Finding, hasZippedPart, weighFile } from "./evidence.ts";
import { KnownTraces, type MappingOptions } from "./known-traces.ts";
import { isEditorsFile, isLogName, isPutAside, mayHavePrefix, nameUnpacked } from "./names.ts";
import { isBinary, isHeader, listRecords, mayHaveRecords, readFirstLines } from "./records.ts";
import { nameUnrotated } from "./rotation.ts";

/** Decides for the other files below one folder. It reads each trace at most once. */
export class PartFinder {
  readonly #traces: ReadonlySet<string>;
  readonly #paths: ReadonlySet<string>;
  readonly #names: ReadonlySet<string>;
  readonly #options: MappingOptions;
  #known: Promise<KnownTraces> | undefined;

  /** @param traces the files that begin with a header */
  constructor(traces: readonly string[], options: MappingOptions) {
    this.#options = options;
    this.#traces = new Set(traces);
    this.#paths = new Set(traces.filter((file) => !isPutAside(file)).map(nameUnrotated));
    this.#names = new Set([...this.#paths].map((path) => basename(path)));
  }

  /** What the beginnings of the traces show. */
  readKnown(): Promise<KnownTraces> {
    this.#known ??= KnownTraces.read([...this.#traces], this.#options);
    return this.#known;
  }

  /** Gives `part` if the file has a trace, or continues one. */
  async weigh(file: string): Promise<Finding> {
    if (!statsOf(file)?.isFile()) return "nothing";
    const isBackup = isEditorsFile(file);
    const unrotated = nameUnrotated(file);
    const isRotated = isLogName(file) && this.#paths.has(unrotated);
    if (isZipName(file) && (await hasZippedPart(file, await this.readKnown()))) return "part";
    try {
      // A server's storage may keep the lines that it has not traced yet.
      if ((isBackup || !isLogName(file)) && (await isBinary(file))) return "nothing";
      if (!this.#traces.has(file)) return await this.#weighLines(file, isRotated);
      const isWanted = !isPutAside(file) || this.#names.has(basename(unrotated));
      return isWanted && !isBackup ? "part" : "nothing";
    } catch (error) {
      if (!(error instanceof TraceFormatError)) throw error;
      // Its name is all that is known of a file that cannot be read.
      const isOnlyLog = isLogName(file) && this.#traces.size === 0;
      const isNamedAsPart = isRotated || isOnlyLog || /\.ndjson$/i.test(unrotated);
      return isNamedAsPart && !isBackup ? "part" : "nothing";
    }
  }

  /** Plain text is no part, whatever the traces have. So they need not be read for it. */
  async #weighLines(file: string, isRotated: boolean): Promise<Finding> {
    if (!(await mayHaveRecords(file))) return "nothing";
    return await weighFile(file, await this.readKnown(), { isRotated });
  }

  /** Whether the file is packed, and an equal trace is beside it. */
  async isPackedCopy(file: string): Promise<boolean> {
    const original = nameUnpacked(file);
    if (original === file || !this.#traces.has(original)) return false;
    try {
      return (await digest(file)) === (await digest(original));
    } catch (error) {
      if (error instanceof TraceFormatError) return false;
      throw error;
    }
  }
}

/** Whether the first line of a file that is no log is a header. */
export async function beginsWithHeader(file: string): Promise<boolean> {
  const [text = ""] = await readFirstLines(file, 1);
  const isPossible = text.startsWith("{") || mayHavePrefix(file);
  const [record] = isPossible ? listRecords(text, { isUnwrapped: true, mayHaveSuffix: false }) : [];
  return record !== undefined && isHeader(record.fields);
}

async function digest(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const bytes of bytesOf({ file })) hash.update(bytes);
  return hash.digest("hex");
}
