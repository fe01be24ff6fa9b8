/** Remembers which lines some traces have. That tells a quote from a later part. */
import { createHash } from "node:crypto";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { type LoggedRecord, listRecords, readAnyLines } from "./records.ts";

/** Bounds the memory. A later line counts as new, so a pass never loses a part by this. */
const MAX_LINES = 1_000_000;

/** A number holds so many bytes exactly. */
const DIGEST_BYTES = 6;

export class LineSet {
  readonly #digests = new Set<number>();

  /** Reads the files to their ends. */
  static async read(files: Iterable<string>): Promise<LineSet> {
    const set = new LineSet();
    for (const file of files) {
      try {
        await set.#addFile(file);
      } catch (error) {
        // The check of that trace reports it.
        if (!(error instanceof TraceFormatError)) throw error;
      }
    }
    return set;
  }

  /** A quote may put words before a bare line. With another time before it, a line is a new one. */
  has(line: LoggedRecord): boolean {
    return [line, { ...line, prefix: "" }].some((it) => this.#digests.has(digest(it)));
  }

  async #addFile(file: string): Promise<void> {
    for await (const lines of readAnyLines(file)) {
      if (this.#digests.size >= MAX_LINES) return;
      for (const text of lines)
        for (const record of listRecords(text ?? "")) this.#digests.add(digest(record));
    }
  }
}

function digest({ prefix, fields }: LoggedRecord): number {
  const hash = createHash("sha256").update(prefix + JSON.stringify(fields));
  return hash.digest().readUIntBE(0, DIGEST_BYTES);
}
