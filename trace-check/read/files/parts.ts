/**
 * Finds the traces, and their parts, that have no name like `*.ndjson`. Most other files are a
 * program's own logs, so a file is read only with evidence. docs/checking-traces.md has the rule.
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { bytesOf } from "./bytes.ts";
import { KnownServers } from "./known-servers.ts";
import { isTraceLine } from "./logs.ts";
import {
  isEditorsFile,
  isLogName,
  isPutAside,
  mayHavePrefix,
  nameUnpacked,
  nameUnrotated,
} from "./names.ts";
import {
  isBinary,
  isHeader,
  type LoggedRecord,
  listRecords,
  readAnyLines,
  readFirstLines,
} from "./records.ts";

/** Decides for the other files below one folder. It reads each trace at most once. */
export class PartFinder {
  readonly #traces: ReadonlySet<string>;
  readonly #paths: ReadonlySet<string>;
  readonly #names: ReadonlySet<string>;
  #servers: Promise<KnownServers> | undefined;

  /** @param traces the files that begin with a header */
  constructor(traces: readonly string[]) {
    this.#traces = new Set(traces);
    this.#paths = new Set(traces.filter((file) => !isPutAside(file)).map(nameUnrotated));
    this.#names = new Set([...this.#paths].map((path) => basename(path)));
  }

  /** Whether the file has a trace, or continues one. */
  async hasPart(file: string): Promise<boolean> {
    if (isEditorsFile(file) || !statsOf(file)?.isFile()) return false;
    const unrotated = nameUnrotated(file);
    const isRotated = isLogName(file) && this.#paths.has(unrotated);
    try {
      // A server's storage may keep the lines that it has not traced yet.
      if (!isLogName(file) && (await isBinary(file))) return false;
      if (this.#traces.has(file)) return !isPutAside(file) || this.#names.has(basename(unrotated));
      this.#servers ??= KnownServers.read(this.#traces);
      return await hasEvidence(file, new Evidence(await this.#servers, { isRotated }));
    } catch (error) {
      if (!(error instanceof TraceFormatError)) throw error;
      // Its name is all that is known of a file that cannot be read.
      const isOnlyLog = isLogName(file) && this.#traces.size === 0;
      return isRotated || isOnlyLog || /\.ndjson$/i.test(unrotated);
    }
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

/** Takes the lines of one file, until one shows that the file belongs to a trace. */
class Evidence {
  readonly #servers: KnownServers;
  readonly #isRotated: boolean;
  /** A report may quote a header. In a trace, lines of its servers follow. */
  readonly #ofOwnHeader = new KnownServers();
  /** The output of a test may quote one line. */
  #quotedMessages = 0;

  constructor(servers: KnownServers, { isRotated }: { readonly isRotated: boolean }) {
    this.#servers = servers;
    this.#isRotated = isRotated;
  }

  get hasHeader(): boolean {
    return !this.#ofOwnHeader.isEmpty;
  }

  isIn(records: readonly LoggedRecord[]): boolean {
    const header = records.find(({ fields }) => isHeader(fields));
    if (header === undefined) return records.some((record) => this.#isLineOfTrace(record));
    this.#ofOwnHeader.add(header.fields);
    return false;
  }

  #isLineOfTrace({ fields, hasPrefix }: LoggedRecord): boolean {
    if (this.#ofOwnHeader.isNamedIn(fields)) return true;
    // The traces of etcd's raft have no header.
    if (this.#servers.isEmpty) return "nid" in fields && isTraceLine(fields);
    if (this.#isRotated) return this.#servers.isNamedIn(fields);
    return this.#servers.logsMessage(fields) && (!hasPrefix || ++this.#quotedMessages > 1);
  }
}

/** @throws TraceFormatError */
async function hasEvidence(file: string, evidence: Evidence): Promise<boolean> {
  const isLog = isLogName(file);
  for await (const lines of readAnyLines(file))
    for (const text of lines) {
      if (!text?.trim()) continue;
      const records = listRecordsOfFile(file, text);
      if (evidence.isIn(records)) return true;
      // A file that is no log is read only as long as its lines look like those of a trace.
      if (!isLog && !evidence.hasHeader && !records.some(({ fields }) => isTraceLine(fields)))
        return false;
    }
  return false;
}

function listRecordsOfFile(file: string, text: string): readonly LoggedRecord[] {
  return text.startsWith("{") || mayHavePrefix(file) ? listRecords(text) : [];
}

/** Whether the first line of a file that is no log is a header. */
export async function beginsWithHeader(file: string): Promise<boolean> {
  const [text = ""] = await readFirstLines(file, 1);
  const [record] = listRecordsOfFile(file, text);
  return record !== undefined && isHeader(record.fields);
}

async function digest(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const bytes of bytesOf({ file })) hash.update(bytes);
  return hash.digest("hex");
}
