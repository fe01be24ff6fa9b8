/** What the beginnings of the traces below a folder show. A part without a header is known by it. */
import type { Fields } from "../files/fields.ts";
import { isEventOfEtcd } from "../files/logs.ts";
import { fieldNamed } from "../lenient/spelling.ts";
import { findFaultInEntry } from "../mapping/entries.ts";
import { Prefixes } from "./layout.ts";
import { isHeader, listRecords, readFirstLines } from "./records.ts";
import { ServerNames, TraceReader } from "./trace-reader.ts";

/** So many lines are read at the beginning of each trace. */
const SAMPLED_LINES = 200;

/** The options that say what the names in a trace mean. */
export interface MappingOptions {
  readonly mapping?: readonly string[] | undefined;
  readonly read?: readonly string[] | undefined;
}

export class KnownTraces {
  readonly servers = new ServerNames();
  /** Those of the lines that have JSON. A bare line has the empty prefix. */
  readonly prefixes = new Prefixes();
  /** Whether a trace is a program's log, where lines of plain text may come anywhere. */
  mayHaveText = false;
  /** By the format and the mapping. */
  readonly #readers = new Map<string, TraceReader>();
  readonly #entries: readonly string[];

  private constructor({ mapping = [], read = [] }: MappingOptions) {
    this.#entries = [...mapping, ...read];
  }

  /** Reads the beginning of each trace. */
  static async read(files: Iterable<string>, options: MappingOptions): Promise<KnownTraces> {
    const traces = new KnownTraces(options);
    for (const file of files) traces.#addFile(await readFirstLines(file, SAMPLED_LINES));
    return traces;
  }

  /** Whether a trace has a header. Those of etcd's raft have none. */
  get hasHeaders(): boolean {
    return this.#readers.size > 0;
  }

  /** Whether the record could be a later line of one of the traces. */
  isLine(record: Fields): boolean {
    if (!this.hasHeaders) return isEventOfEtcd(record);
    for (const reader of this.#readers.values()) if (reader.isLine(record)) return true;
    return false;
  }

  #addFile(lines: readonly string[]): void {
    let reader: TraceReader | undefined;
    for (const text of lines) {
      const [record] = listRecords(text);
      this.mayHaveText ||= record === undefined ? !text.includes("{") : record.prefix !== "";
      if (record === undefined) continue;

      const { fields, prefix } = record;
      if (isHeader(fields)) reader = this.#openReader(fields);
      else reader?.addLine(fields);
      // A program may write a bare header, and then hand its lines to a logger.
      if (!isHeader(fields) || prefix !== "") this.prefixes.add(prefix);
    }
  }

  #openReader(header: Fields): TraceReader {
    // The check of the trace reports an invalid entry.
    const entries = [fieldNamed(header, "read") ?? [], this.#entries]
      .flat()
      .map(String)
      .filter((entry) => findFaultInEntry(entry) === null);
    const key = JSON.stringify([header.format, "server" in header, entries]);
    const reader = this.#readers.get(key) ?? new TraceReader(header, entries, this.servers);
    this.#readers.set(key, reader);
    reader.addHeader(header);
    return reader;
  }
}
