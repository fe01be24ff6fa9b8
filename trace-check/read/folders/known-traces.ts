/** What the traces below a folder show. A part without a header is known by it. */
import type { Fields } from "../files/fields.ts";
import { isEventOfEtcd } from "../files/logs.ts";
import { fieldNamed } from "../lenient/spelling.ts";
import { findFaultInEntry } from "../mapping/entries.ts";
import { LineSet } from "./line-set.ts";
import { isEditorsFile, isPutAside } from "./names.ts";
import { isHeader, type LoggedRecord, listRecords, readFirstLines } from "./records.ts";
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
  /** Whether a logger has put text, such as a time, before lines of a trace. */
  hasPrefixes = false;
  /** By the format and the mapping. */
  readonly #readers = new Map<string, TraceReader>();
  readonly #entries: readonly string[];
  readonly #files: readonly string[];
  #lines: Promise<LineSet> | undefined;

  private constructor(files: readonly string[], { mapping = [], read = [] }: MappingOptions) {
    this.#files = files;
    this.#entries = [...mapping, ...read];
  }

  /** Reads the beginning of each trace. */
  static async read(files: readonly string[], options: MappingOptions): Promise<KnownTraces> {
    const traces = new KnownTraces(files, options);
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

  /** Whether such a line has a message, a state or a step. */
  isOfProtocol(record: Fields): boolean {
    if (!this.hasHeaders) return true;
    return this.#readers.values().some((it) => it.isLine(record) && it.isOfProtocol(record));
  }

  /** Whether such a line has nothing but a restart. */
  isOnlyRestart(record: Fields): boolean {
    const readers = [...this.#readers.values()].filter((it) => it.isLine(record));
    return this.hasHeaders && readers.every((it) => it.isOnlyRestart(record));
  }

  /** Whether a trace that is checked has this line already. The first call reads them whole. */
  async has(line: LoggedRecord): Promise<boolean> {
    this.#lines ??= LineSet.read(this.#files.filter((it) => !isPutAside(it) && !isEditorsFile(it)));
    return (await this.#lines).has(line);
  }

  #addFile(lines: readonly string[]): void {
    let reader: TraceReader | undefined;
    for (const text of lines) {
      const [record] = listRecords(text);
      if (record === undefined) continue;

      const { fields, prefix } = record;
      if (isHeader(fields)) reader = this.#openReader(fields);
      else reader?.addLine(fields);
      this.hasPrefixes ||= prefix !== "";
    }
  }

  #openReader(header: Fields): TraceReader {
    // The check of the trace reports an invalid entry.
    const entries = [fieldNamed(header, "read") ?? [], this.#entries]
      .flat()
      .map(String)
      .filter((entry) => findFaultInEntry(entry) === null);
    const key = JSON.stringify([header.format, "server" in header, entries]);
    const reader = this.#readers.getOrInsertComputed(
      key,
      () => new TraceReader(header, entries, this.servers),
    );
    reader.addHeader(header);
    return reader;
  }
}
