/** The servers of the traces below a folder. A part without a header is recognized by them. */
import { isObject } from "../../../src/support/unknown.ts";
import { parseRecord } from "./logs.ts";
import { isHeader, type LoggedRecord, readFirstLines } from "./records.ts";

type Fields = LoggedRecord["fields"];

/** So many lines are read at the beginning of each trace. */
const SAMPLED_LINES = 200;

/** A name may be in a field of a message, which may be in a list. */
const MAX_NAME_DEPTH = 3;

/** Stands for the key of a line's server, in a file whose header names that server. */
const NO_KEY = "";

export class KnownServers {
  readonly #names = new Set<string>();
  /** The keys under which the lines name their own server, such as `server`. */
  readonly #keys = new Set<string>();

  /** Reads the beginning of each trace. */
  static async read(traces: Iterable<string>): Promise<KnownServers> {
    const servers = new KnownServers();
    for (const file of traces)
      for (const text of await readFirstLines(file, SAMPLED_LINES)) {
        const fields = parseRecord(text);
        if (fields !== null) servers.add(fields);
      }
    return servers;
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  /** Takes a header or a line of a trace. A server that joins later need not be in the header. */
  add(fields: Fields): void {
    const listed = isHeader(fields) ? (fields.servers ?? []) : [];
    for (const name of [listed, fields.server ?? []].flat()) this.#names.add(String(name));
    if (!isHeader(fields)) for (const key of this.#listKeys(fields)) this.#keys.add(key);
  }

  /** Whether a value is the name of one of the servers, or has one. */
  isNamedIn(value: unknown, depth = 0): boolean {
    if (typeof value !== "object" || value === null) return this.#names.has(String(value));
    if (depth === MAX_NAME_DEPTH) return false;
    return Object.values(value).some((inner) => this.isNamedIn(inner, depth + 1));
  }

  /** Whether one of the servers logs a message of Raft in this line. */
  logsMessage(fields: Fields): boolean {
    if (!hasMessage(fields) || !this.isNamedIn(fields)) return false;
    return this.#keys.size === 0 || this.#listKeys(fields).some((key) => this.#keys.has(key));
  }

  #listKeys(fields: Fields): readonly string[] {
    const keys = Object.keys(fields).filter((key) => this.isNamedIn(fields[key], MAX_NAME_DEPTH));
    return keys.length > 0 ? keys : [NO_KEY];
  }
}

function hasMessage({ sent, received }: Fields): boolean {
  return [sent, received]
    .flat()
    .filter(isObject)
    .some((it) => typeof (it.type ?? it.Type) === "string" && Number.isFinite(it.term ?? it.Term));
}
