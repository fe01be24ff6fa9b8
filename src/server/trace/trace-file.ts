import * as fs from "node:fs";
import { MAX_LINE_BYTES, type TraceHeader } from "../../trace/format.ts";
import { sameServers } from "../../trace/same-servers.ts";
import { type HeaderFields, headerLine } from "../../trace/writer.ts";
import { system } from "../storage/node-files.ts";
import type { TraceLines } from "../storage/storage.ts";

const RUN_WITHOUT =
  "A trace must begin with the server's first start: run this server without a trace. Never empty " +
  "the folder of a server that has run, which would forget its vote and what it acknowledged; a new " +
  "trace begins with a new cluster.";

/** A trace cannot be continued. The message says why, and what to do. */
export class TraceNotResumable extends Error {
  constructor(path: string, why: string, advice = RUN_WITHOUT) {
    super(`the trace ${path} cannot be continued: ${why}. ${advice}`);
    this.name = "TraceNotResumable";
  }
}

const NEWLINE = 0x0a;

/** Shorter data is written synchronously, which is faster than passing it to a thread. */
const MAX_SYNC_WRITE_BYTES = 256 * 1024;

/**
 * The append-only trace of one server. Written lines survive the end of the process. After `sync`
 * they also survive a power loss.
 */
export class TraceFile {
  readonly path: string;
  readonly #descriptor: number;
  #lastSeq: number;
  #bytes: number;
  /** Lines that wait for the previous write. */
  #pending: Uint8Array[] = [];
  /**
   * The async write that is running; null for none. After a failure it stays, so later writes fail
   * too.
   */
  #writing: Promise<void> | null = null;
  /** The write of `#pending`, which begins after `#writing`; null if no lines wait. */
  #next: Promise<void> | null = null;

  private constructor(path: string, descriptor: number, lastSeq: number, bytes: number) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#lastSeq = lastSeq;
    this.#bytes = bytes;
  }

  /**
   * Opens the trace of a server, or creates it with its header. The folder must exist. A line that
   * a crash has torn is removed.
   *
   * @throws TraceNotResumable if the file is not this server's trace; it is unchanged then
   */
  static open(path: string, header: HeaderFields): TraceFile {
    const descriptor = fs.openSync(path, "a+", 0o600);
    try {
      return TraceFile.#fromDescriptor(path, descriptor, header);
    } catch (error) {
      fs.closeSync(descriptor);
      throw error;
    }
  }

  static #fromDescriptor(path: string, descriptor: number, header: HeaderFields): TraceFile {
    const { size } = fs.fstatSync(descriptor);
    const line = Buffer.from(headerLine(header));
    if (size === 0 || isTornHeader(descriptor, size, line)) {
      fs.ftruncateSync(descriptor, 0);
      writeAllSync(descriptor, line);
      fs.fsyncSync(descriptor);
      return new TraceFile(path, descriptor, 0, line.length);
    }
    checkHeader(path, descriptor, header);
    const { seq, end } = lastSeqBefore(path, descriptor, endOfLastLine(descriptor, size));
    if (end < size) fs.ftruncateSync(descriptor, end);
    return new TraceFile(path, descriptor, seq, end);
  }

  /** Whether the header names the first voters, as version 2 does. */
  get hasVoters(): boolean {
    return readHeader(this.#descriptor)?.voters !== undefined;
  }

  /** The `seq` of the last event; 0 before the first. */
  get lastSeq(): number {
    return this.#lastSeq;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Appends the events that the file does not have yet. The lines may overlap with its end.
   *
   * @returns a promise for the end of the write; null if it has already ended
   */
  append(trace: TraceLines): Promise<void> | null {
    const { firstSeq, lastSeq } = trace;
    if (lastSeq <= this.#lastSeq) return this.#next ?? this.#writing;
    const missing = firstSeq - this.#lastSeq - 1;
    if (missing > 0) {
      throw new TraceNotResumable(
        this.path,
        `it ends with event ${this.#lastSeq}, but the server's log begins with event ${firstSeq}`,
      );
    }
    // A negative `missing` is the number of these lines that the file has already.
    const lines = afterLines(trace.lines, -missing);
    this.#bytes += lines.length;
    this.#lastSeq = lastSeq;
    const isFree = this.#writing === null && this.#next === null;
    if (isFree && lines.length < MAX_SYNC_WRITE_BYTES) {
      writeAllSync(this.#descriptor, lines);
      return null;
    }
    this.#pending.push(lines);
    this.#next ??= this.#writeNext(this.#writing);
    return this.#next;
  }

  /**
   * Appends the next events.
   *
   * @param bytes the length of the lines in UTF-8
   * @returns a promise for the end of the write; null if it has already ended
   */
  appendText(lastSeq: number, text: string, bytes: number): Promise<void> | null {
    if (this.#writing !== null || this.#next !== null || bytes > MAX_SYNC_WRITE_BYTES) {
      return this.append({ firstSeq: this.#lastSeq + 1, lastSeq, lines: Buffer.from(text) });
    }
    this.#bytes += bytes;
    this.#lastSeq = lastSeq;
    // Writing the string avoids a buffer. A partial write is rare: the disk is nearly full.
    const done = fs.writeSync(this.#descriptor, text);
    if (done < bytes) writeAllSync(this.#descriptor, Buffer.from(text).subarray(done));
    return null;
  }

  /** Waits for the current write, and then writes all lines that are pending. */
  async #writeNext(before: Promise<void> | null): Promise<void> {
    // This waits even for null, so the caller has stored this call's promise in `#next` by then.
    await before;
    const lines = this.#pending;
    this.#pending = [];
    this.#writing = this.#next;
    this.#next = null;
    await writeWhole(this.#descriptor, Buffer.concat(lines));
    if (this.#next === null) this.#writing = null;
  }

  /** Makes durable what was appended. */
  async sync(): Promise<void> {
    await (this.#next ?? this.#writing);
    await system.fdatasync(this.#descriptor);
  }

  async close(): Promise<void> {
    await (this.#next ?? this.#writing);
    fs.closeSync(this.#descriptor);
  }

  /** Removes a trace without events, so that no useless file is left. */
  discard(): void {
    fs.closeSync(this.#descriptor);
    fs.rmSync(this.path);
  }
}

function writeAllSync(descriptor: number, bytes: Uint8Array): void {
  let done = 0;
  while (done < bytes.length) done += fs.writeSync(descriptor, bytes, done);
}

async function writeWhole(descriptor: number, bytes: Buffer): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    done += (await system.write(descriptor, bytes, done)).bytesWritten;
  }
}

/** What follows the first `count` lines. */
function afterLines(lines: Uint8Array, count: number): Uint8Array {
  let at = 0;
  for (let i = 0; i < count; i++) at = lines.indexOf(NEWLINE, at) + 1;
  return lines.subarray(at);
}

const CHUNK_BYTES = 64 * 1024;

/** Above the checker's limit: a line that is too long to check must not prevent a start. */
const MAX_READ_BYTES = 16 * MAX_LINE_BYTES;

/** The offset after the last newline; 0 if there is none. */
function endOfLastLine(descriptor: number, size: number): number {
  for (let end = size; end > 0;) {
    const begin = Math.max(0, end - CHUNK_BYTES);
    const at = readAt(descriptor, begin, end - begin).lastIndexOf(NEWLINE);
    if (at >= 0) return begin + at + 1;
    end = begin;
  }
  return 0;
}

/** Finds the last event before `end`, or the header. The caller removes everything after it. */
function lastSeqBefore(
  path: string,
  descriptor: number,
  end: number,
): { readonly seq: number; readonly end: number } {
  for (let lineEnd = end; lineEnd > 0;) {
    // `lineEnd` is after the line's newline, so the search for its beginning leaves that byte out.
    const begin = endOfLastLine(descriptor, lineEnd - 1);
    if (lineEnd - begin > MAX_READ_BYTES) break;
    const line = parse(readAt(descriptor, begin, lineEnd - begin).toString("utf8"));
    if (line !== null && typeof line.seq === "number") return { seq: line.seq, end: lineEnd };
    // The first line is the header, so the trace has no event. Any other line without a `seq` is
    // skipped.
    if (begin === 0) return { seq: 0, end: lineEnd };
    lineEnd = begin;
  }
  throw new TraceNotResumable(path, "its last line is not an event");
}

function readAt(descriptor: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  fs.readSync(descriptor, bytes, 0, length, position);
  return bytes;
}

function parse(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? { ...value } : null;
  } catch {
    return null;
  }
}

/**
 * Whether a crash tore the header. Any other file without a header belongs to the user. A power
 * loss can leave zeros instead of unflushed data, which at that time is only the header.
 */
function isTornHeader(descriptor: number, size: number, line: Buffer): boolean {
  if (size > line.length) return false;
  const bytes = readAt(descriptor, 0, size);
  const differs = bytes.findIndex((byte, offset) => byte !== line[offset]);
  if (differs < 0) return size < line.length;
  return bytes.subarray(differs).every((byte) => byte === 0);
}

function readHeader(descriptor: number): Readonly<Record<string, unknown>> | null {
  const bytes = readAt(descriptor, 0, CHUNK_BYTES);
  return parse(bytes.toString("utf8", 0, Math.max(0, bytes.indexOf(NEWLINE))));
}

function checkHeader(path: string, descriptor: number, wanted: HeaderFields): void {
  const found = readHeader(descriptor);
  if (found?.format !== "lockstep-raft-trace") {
    throw new TraceNotResumable(
      path,
      "the file does not begin with the header of a trace",
      "It was left as it is: for the trace name a file that is not there yet.",
    );
  }
  const keys: readonly (keyof TraceHeader)[] = ["server", "execution", "servers", "variables"];
  for (const key of keys) {
    const [actual, expected] = [found[key], wanted[key as keyof HeaderFields]].map((value) =>
      JSON.stringify(value),
    );
    // The servers may be given in any order.
    if (actual === expected || (key === "servers" && areServers(found[key], wanted[key]))) continue;
    throw new TraceNotResumable(
      path,
      `its header has the ${key} ${actual}, but this server has ${expected}`,
    );
  }
}

function areServers(found: unknown, wanted: readonly string[]): boolean {
  return Array.isArray(found) && sameServers(found.map(String), wanted);
}
