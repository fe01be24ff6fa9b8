/**
 * Looks into a file before a check of its folder leaves it out. It may have a part of a trace, and
 * that part may have the fault. But most such files are a program's own logs, so a question needs
 * evidence.
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { bytesOf } from "./bytes.ts";
import { isTraceLine, parseRecord } from "./logs.ts";
import {
  isEditorsFile,
  isLogName,
  isNamedOld,
  isPutAside,
  mayHavePrefix,
  nameFamily,
  nameKin,
  nameRotation,
  nameUnpacked,
} from "./names.ts";
import { isBinary, type LoggedRecord, listRecords, readAnyLines } from "./records.ts";
import { Shape } from "./shape.ts";

/** So many lines at the beginning of a trace show its shape. */
const SAMPLED_LINES = 200;

/** Decides for the other files below one folder. It reads each trace at most once. */
export class PartFinder {
  readonly #traces: ReadonlySet<string>;
  readonly #families: ReadonlySet<string>;
  readonly #rotations: ReadonlySet<string>;
  readonly #kin: ReadonlySet<string>;
  #shape: Promise<Shape> | undefined;

  /** @param traces the files that begin with a header */
  constructor(traces: readonly string[]) {
    this.#traces = new Set(traces);
    const checked = traces.filter((file) => !isPutAside(file));
    this.#families = new Set(checked.map(nameFamily));
    this.#rotations = new Set(checked.map(nameRotation));
    this.#kin = new Set(traces.map(nameKin));
  }

  /** Whether the file has a trace, or may continue one. */
  async mayHavePart(file: string): Promise<boolean> {
    if (isEditorsFile(file) || !statsOf(file)?.isFile()) return false;
    try {
      if (await this.#isPackedCopy(file)) return false;
      // A server's storage may keep the lines that it has not traced yet.
      if (!isLogName(file) && (await isBinary(file))) return false;
      if (!this.#traces.has(file)) return await this.#hasLineOfTrace(file);
      return !isPutAside(file) || (isNamedOld(file) && this.#families.has(nameFamily(file)));
    } catch (error) {
      if (!(error instanceof TraceFormatError)) throw error;
      return this.#isNamedLikePart(file);
    }
  }

  /** That is all the evidence for what cannot be read. */
  #isNamedLikePart(file: string): boolean {
    if (!isLogName(file)) return false;
    const isNamedLikeTrace = /\.ndjson/i.test(basename(file)) || this.#traces.size === 0;
    return isNamedLikeTrace || this.#kin.has(nameKin(file));
  }

  async #isPackedCopy(file: string): Promise<boolean> {
    const original = nameUnpacked(file);
    if (original === file || !this.#traces.has(original)) return false;
    return (await digest(file)) === (await digest(original));
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  async #hasLineOfTrace(file: string): Promise<boolean> {
    const isRotated = isLogName(file) && this.#rotations.has(nameRotation(file));
    const isOfFamily = isLogName(file) && this.#families.has(nameFamily(file));
    const allowsPrefix = mayHavePrefix(file);
    // A report may quote a header. In a trace, lines of its servers follow.
    let quoted: Shape | undefined;
    let messages = 0;

    for await (const lines of readAnyLines(file)) {
      for (const text of lines) {
        if (text === null && this.#isNamedLikePart(file)) return true;
        if (!text?.trim()) continue;
        const records = allowsPrefix || text.startsWith("{") ? listRecords(text) : [];
        const header = records.find(isHeader);
        if (header !== undefined) {
          quoted ??= new Shape();
          quoted.addHeader(header);
          continue;
        }

        if (records.some(({ fields }) => quoted?.namesServer(fields))) return true;
        if (records.length > 0) {
          this.#shape ??= sampleShape(this.#traces);
          const shape = await this.#shape;
          if (continuesTrace(shape, records, { isRotated, isOfFamily })) return true;
          // A restarted program may log with a further key, or with a prefix. A test quotes one line.
          const message = records.find(({ fields }) => shape.hasMessage(fields));
          if (message && (!message.hasPrefix || ++messages > 1)) return true;
        }
        // A file that is no log is read only as long as its lines look like those of a trace.
        const mayGoOn = quoted !== undefined || records.some(({ fields }) => isTraceLine(fields));
        if (!mayGoOn && !isLogName(file)) return false;
      }
    }
    return false;
  }
}

/** The more the name of a file suggests a part, the less its line must show. */
function continuesTrace(
  shape: Shape,
  records: readonly LoggedRecord[],
  { isRotated = false, isOfFamily = false },
): boolean {
  if (records.some((record) => shape.fits(record))) return true;
  if ((isOfFamily || !shape.hasLines) && records.some(({ fields }) => isTraceLine(fields)))
    return true;
  // A short last part may have only kinds of lines that the sample lacks.
  return isRotated && records.some(({ fields }) => shape.namesServer(fields));
}

/** Whether the first line of a file that is no log is a header. */
export async function beginsWithHeader(file: string): Promise<boolean> {
  const [text] = await readFirstLines(file, 1);
  if (text === undefined || !(text.startsWith("{") || mayHavePrefix(file))) return false;
  const [record] = listRecords(text);
  return record !== undefined && isHeader(record);
}

function isHeader({ fields }: LoggedRecord): boolean {
  return typeof fields.format === "string" && fields.format.startsWith("lockstep-raft-");
}

async function digest(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const bytes of bytesOf({ file })) hash.update(bytes);
  return hash.digest("hex");
}

async function sampleShape(traces: Iterable<string>): Promise<Shape> {
  const shape = new Shape();
  for (const file of traces) {
    for (const text of await readFirstLines(file, SAMPLED_LINES)) {
      const fields = parseRecord(text);
      if (fields === null) continue;
      const record = { fields, hasPrefix: !text.startsWith("{") };
      if (isHeader(record)) shape.addHeader(record);
      else shape.addLine(record);
    }
  }
  return shape;
}

async function readFirstLines(file: string, count: number): Promise<readonly string[]> {
  const found: string[] = [];
  try {
    for await (const lines of readAnyLines(file)) {
      for (const text of lines) if (text !== "") found.push(text ?? "");
      if (found.length >= count) break;
    }
  } catch (error) {
    // The check of that trace reports it.
    if (!(error instanceof TraceFormatError)) throw error;
  }
  return found.slice(0, count);
}
