/** Downloads a file into memory, and saves it only if its SHA-256 is correct. */
import { createHash, randomUUID } from "node:crypto";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { EnvironmentError } from "../../support/environment-error.ts";

export interface Download {
  /** Without a name and a password: errors show it. */
  readonly url: string;
  /** The value of the header Authorization. */
  readonly authorization?: string | undefined;
  /** Called as the data arrives, with numbers of bytes. `total` is 0 if the server does not say it. */
  readonly onProgress?: (received: number, total: number) => void;
  /** How long the server may be silent. */
  readonly stallMilliseconds?: number;
  /** The wait before the second attempt; it doubles with each. */
  readonly retryMilliseconds?: number;
  /** How often it is tried. */
  readonly attempts?: number;
}

const ATTEMPTS = 4;

/**
 * Fetches the file by HTTP, and retries after errors that may be temporary.
 * @throws EnvironmentError if it cannot be fetched
 */
export async function download(wanted: Download): Promise<Buffer> {
  let wait = wanted.retryMilliseconds ?? 500;
  for (let attempt = 1; ; attempt++) {
    try {
      return await fetchOnce(wanted);
    } catch (error) {
      // `fetchOnce` throws this kind only for an answer that another attempt would not change.
      if (error instanceof EnvironmentError) throw error;
      if (attempt >= (wanted.attempts ?? ATTEMPTS)) throw downloadError(wanted, reasonOf(error));
      await new Promise((resolve) => setTimeout(resolve, wait));
      wait *= 2;
    }
  }
}

/** A dead connection must not hang for ever, and a slow one may take its time. */
async function fetchOnce(wanted: Download): Promise<Buffer> {
  const { url, authorization, onProgress, stallMilliseconds = 30_000 } = wanted;
  const stall = new AbortController();
  using timer = setTimeout(() => {
    stall.abort(new Error(`nothing came for ${stallMilliseconds / 1000} seconds`));
  }, stallMilliseconds);
  const headers = authorization === undefined ? {} : { authorization };
  const response = await fetch(url, { headers, signal: stall.signal });
  if (!response.ok) {
    const answer = `the server answered ${response.status} ${response.statusText}`.trim();
    // 408 is Request Timeout, and 429 is Too Many Requests.
    const isTemporary = response.status >= 500 || [408, 429].includes(response.status);
    throw isTemporary ? new Error(answer) : downloadError(wanted, answer);
  }
  const total = Number(response.headers.get("content-length"));
  const chunks: Uint8Array[] = [];
  let received = 0;
  for await (const chunk of response.body ?? []) {
    timer.refresh();
    chunks.push(chunk);
    received += chunk.length;
    onProgress?.(received, total);
  }
  return Buffer.concat(chunks);
}

function downloadError({ url }: Download, reason: string): EnvironmentError {
  return new EnvironmentError(`${url} could not be fetched: ${reason}`);
}

/** Says why a fetch failed: fetch itself hides the reason in `cause`. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message} (${error.cause.message})` : error.message;
}

/** Where a file comes from, for the error, and what it must be. */
interface Expected {
  readonly from: string;
  readonly sha256: string;
}

/** @throws EnvironmentError if the SHA-256 of the bytes is wrong */
export function verify(bytes: Buffer, { from, sha256 }: Expected): void {
  const actual = digestOf(bytes);
  if (actual !== sha256) {
    throw new EnvironmentError(
      `${from} gave another file than expected: its SHA-256 is ${actual}, not ` +
        `${sha256}. It was thrown away. Something between here and there changes files: ` +
        "try again, or on another network.",
    );
  }
}

/**
 * Verifies the bytes, and writes them atomically: a reader never sees part of the file.
 * @throws EnvironmentError if their SHA-256 is wrong
 */
export async function saveVerified(
  bytes: Buffer,
  { file, mode = 0o666, ...expected }: Expected & { readonly file: string; readonly mode?: number },
): Promise<void> {
  verify(bytes, expected);
  const part = `${file}.${randomUUID()}.part`;
  try {
    await writeFile(part, bytes, { mode });
    await rename(part, file);
  } finally {
    await rm(part, { force: true });
  }
}

/** The SHA-256 of a file, in hexadecimal. */
export async function digestFile(file: string): Promise<string> {
  return digestOf(await readFile(file));
}

/** The SHA-256 of the bytes, in hexadecimal. */
export function digestOf(bytes: Buffer): string {
  return createHash("sha256").update(bytes).digest("hex");
}
