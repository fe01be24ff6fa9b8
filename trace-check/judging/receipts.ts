/**
 * How often each message of a trace is received, counted before the events are checked: what was
 * received for the last time can be forgotten. It takes four bytes an event, whatever the trace.
 */
import { open, stat } from "node:fs/promises";

const KEY = '"received"';
const NEWLINE = 0x0a;
/** No event takes fewer bytes: a server's `seq` is at most the bytes of the file by this. */
const LEAST_EVENT_BYTES = 32;
/** A text that is much longer is put among what is old, whose garbage costs most to collect. */
const CHUNK_BYTES = 64 * 1024;

/**
 * Counts how often each message is received in files, in one pass over their bytes: between a quote that
 * opens a string and a colon stands a key, and "received" is a key of events alone. What counts
 * too much (a line that is no event) keeps a message too long, and no more.
 *
 * @throws the file system's errors
 */
export async function countReceipts(files: readonly string[]): Promise<ReceiptCounts> {
  const sizes = await Promise.all(files.map(async (file) => (await stat(file)).size));
  const counts = new ReceiptCounts(Math.ceil(Math.max(...sizes) / LEAST_EVENT_BYTES));
  for (const file of files) await countInFile(file, counts);
  return counts;
}

async function countInFile(file: string, counts: ReceiptCounts): Promise<void> {
  const handle = await open(file, "r");
  try {
    const { size } = await handle.stat();
    const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, Math.max(1, size)));
    let rest = Buffer.alloc(0);
    for (;;) {
      const { bytesRead } = await handle.read(chunk, 0, chunk.length);
      if (bytesRead === 0) break;
      const bytes = chunk.subarray(0, bytesRead);
      const end = bytes.lastIndexOf(NEWLINE) + 1;
      if (end === 0) {
        rest = Buffer.concat([rest, bytes]);
        continue;
      }
      countIn(Buffer.concat([rest, bytes.subarray(0, end)]).toString("latin1"), counts);
      rest = Buffer.from(bytes.subarray(end));
    }
    countIn(rest.toString("latin1"), counts);
  } finally {
    await handle.close();
  }
}

/** The same of a file whose bytes are there. */
export function receiptsInBytes(bytes: Buffer): ReceiptCounts {
  const counts = new ReceiptCounts(Math.ceil(bytes.length / LEAST_EVENT_BYTES));
  for (let start = 0; start < bytes.length; ) {
    const end = endOfLine(bytes, start + CHUNK_BYTES);
    countIn(bytes.toString("latin1", start, end), counts);
    start = end;
  }
  return counts;
}

/** The end of the line that the byte at a place is in, its newline included. */
function endOfLine(bytes: Buffer, place: number): number {
  const newline = bytes.indexOf(NEWLINE, place);
  return newline < 0 ? bytes.length : newline + 1;
}

/** Counts the receipts in a text of whole lines. */
export function countIn(text: string, counts: ReceiptCounts): void {
  for (let at = text.indexOf(KEY); at >= 0; at = text.indexOf(KEY, at)) {
    at = afterSpaces(text, at + KEY.length);
    if (text[at] !== ":") continue;
    at = afterSpaces(text, at + 1);
    if (text[at] !== '"') continue;
    const end = text.indexOf('"', at + 1);
    if (end < 0) return;
    const id = text.slice(at + 1, end);
    counts.add(id.includes("\\") ? unescaped(id) : id);
    at = end;
  }
}

function afterSpaces(text: string, at: number): number {
  let after = at;
  while (text[after] === " " || text[after] === "\t" || text[after] === "\r") after++;
  return after;
}

/** An id may be written with escapes; one that is cut short by an escaped quote is no id. */
function unescaped(text: string): string {
  try {
    const id: unknown = JSON.parse(`"${text}"`);
    return typeof id === "string" ? id : "";
  } catch {
    return "";
  }
}

const ZERO = 0x30;
const COLON = 0x3a;

/** Negative where there is none. For a few characters, `lastIndexOf` takes several times as long. */
function colonBefore(text: string, end: number): number {
  let at = end - 1;
  while (at >= 0 && text.charCodeAt(at) !== COLON) at--;
  return at;
}

/** The number of decimal digits from `start` to before `end` of a text; -1 where it is none. */
function numberIn(text: string, start: number, end: number): number {
  if (start >= end) return -1;
  let number = 0;
  for (let at = start; at < end; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (digit < 0 || digit > 9) return -1;
    number = 10 * number + digit;
  }
  return number;
}

/** So many messages of an event have a byte each; the few that are more are kept by their ids. */
const IN_A_WORD = 4;
/** A count that is not told from larger ones: such a message is not forgotten. */
export const MANY_RECEIPTS = 255;
const FIRST_CAPACITY = 1 << 10;

export class ReceiptCounts {
  readonly #words = new Map<string, Uint32Array>();
  readonly #further = new Map<string, number>();
  readonly #largestSeq: number;

  /** `largestSeq`: no event has a larger number, so that a wrong id costs no memory. */
  constructor(largestSeq: number) {
    this.#largestSeq = largestSeq;
  }

  /** Counts a receipt of the message with this id, `server:seq:k`; none where it is no id. */
  add(id: string): void {
    const beforeK = colonBefore(id, id.length);
    const beforeSeq = colonBefore(id, beforeK);
    if (beforeSeq < 0) return;
    const seq = numberIn(id, beforeSeq + 1, beforeK);
    const k = numberIn(id, beforeK + 1, id.length);
    if (seq < 1 || seq > this.#largestSeq || k < 1) return;
    const server = id.slice(0, beforeSeq);
    if (k > IN_A_WORD) {
      this.#further.set(id, (this.#further.get(id) ?? 0) + 1);
      return;
    }
    const words = this.#upTo(server, seq);
    const shift = 8 * (k - 1);
    const word = words[seq] ?? 0;
    if (((word >>> shift) & MANY_RECEIPTS) < MANY_RECEIPTS) words[seq] = word + 2 ** shift;
  }

  /** How often the k-th message that the server sent in its event `seq` is received. */
  of(server: string, seq: number, k: number): number {
    if (k > IN_A_WORD) return this.#further.get(`${server}:${seq}:${k}`) ?? 0;
    const word = this.#words.get(server)?.[seq] ?? 0;
    return (word >>> (8 * (k - 1))) & MANY_RECEIPTS;
  }

  #upTo(server: string, seq: number): Uint32Array {
    const words = this.#words.get(server);
    if (words !== undefined && seq < words.length) return words;
    const longer = new Uint32Array(Math.max(FIRST_CAPACITY, seq + 1, 2 * (words?.length ?? 0)));
    if (words !== undefined) longer.set(words);
    this.#words.set(server, longer);
    return longer;
  }
}
