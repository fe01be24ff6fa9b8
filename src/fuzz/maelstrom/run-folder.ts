/** The files of one run. A run does not repeat, so they are always kept. */
import {
  closeSync,
  createReadStream,
  createWriteStream,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { readLines } from "../../support/lines.ts";

const BUFFER_LENGTH = 64 * 1024;
const MAX_STDERR_BYTES = 8 * 1024 * 1024;
const MAX_PLAIN_BYTES = 16 * 1024 * 1024;
const TAIL = { bytes: 16_000, lines: 20, width: 200 };

/** Makes the next free folder `run-N`, so that no earlier run is overwritten. */
export function newRunFolder(out: string): string {
  for (let number = 1; ; number++) {
    const folder = join(out, `run-${number}`);
    try {
      mkdirSync(folder);
      return folder;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

/** A file with one JSON value on each line. */
export class LinesFile {
  readonly path: string;
  readonly #descriptor: number;
  #buffer = "";
  /** `write` is called from timers, where nobody could catch an error. So `close` throws it. */
  #error: unknown = null;

  constructor(path: string) {
    this.path = path;
    this.#descriptor = openSync(path, "w");
  }

  readonly write = (value: object): void => {
    this.#buffer += `${JSON.stringify(value)}\n`;
    if (this.#buffer.length > BUFFER_LENGTH) this.#flush();
  };

  close(): void {
    this.#flush();
    closeSync(this.#descriptor);
    if (this.#error !== null) throw this.#error;
  }

  async *read<Line>(): AsyncIterable<Line> {
    for await (const line of readLines(createReadStream(this.path))) yield JSON.parse(line);
  }

  #flush(): void {
    try {
      writeFileSync(this.#descriptor, this.#buffer);
    } catch (error) {
      this.#error ??= error;
    }
    this.#buffer = "";
  }
}

/** Replaces a large file with its gzip. @returns the path of the file that is kept */
export async function packIfLarge(path: string, maxBytes = MAX_PLAIN_BYTES): Promise<string> {
  if (statSync(path).size <= maxBytes) return path;
  const packed = `${path}.gz`;
  await pipeline(createReadStream(path), createGzip({ level: 1 }), createWriteStream(packed));
  rmSync(path);
  return packed;
}

/** A node's standard error. A full file is renamed to `.old`, so only the end is kept. */
export class StderrFile {
  readonly path: string;
  #descriptor: number | null;
  #size = 0;
  #tail = Buffer.alloc(0);

  constructor(path: string) {
    this.path = path;
    this.#descriptor = openSync(path, "w");
  }

  readonly write = (bytes: Buffer): void => {
    this.#tail = Buffer.concat([this.#tail, bytes]).subarray(-TAIL.bytes);
    if (this.#descriptor === null) return;
    try {
      if (this.#size > MAX_STDERR_BYTES) {
        this.close();
        renameSync(this.path, `${this.path}.old`);
        this.#descriptor = openSync(this.path, "w");
        this.#size = 0;
      }
      writeFileSync(this.#descriptor, bytes);
      this.#size += bytes.length;
    } catch {
      // The disk is full. The file of the messages reports that.
      this.close();
    }
  };

  /** The last lines. */
  get tail(): string {
    const lines = this.#tail.toString().trimEnd().split("\n").slice(-TAIL.lines);
    const cut = (line: string) =>
      line.length > TAIL.width ? `${line.slice(0, TAIL.width)}…` : line;
    return lines.map(cut).join("\n");
  }

  close(): void {
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }
}

/**
 * Makes each word that names a file absolute, so that the command also runs in another folder. A
 * word without a dot or a slash stays, because it may be a program that the shell finds.
 */
export function withAbsolutePaths(command: string): string {
  return command.replace(/(?<=^|[\s=])[\w.@+][\w.@+/-]*(?=[\s;]|$)/g, (word) => {
    if (!/[./]/.test(word) || !isFile(word)) return word;
    const path = resolve(word);
    if (/^[\w.@+/-]+$/.test(path)) return path;
    // In double quotes, a POSIX shell still expands these.
    return `"${process.platform === "win32" ? path : path.replace(/["$`\\]/g, "\\$&")}"`;
  });
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
