/**
 * Reads a file of steps in one pass, if it is exact: UTF-8, one header in its first line, and
 * events in the format's own names and values. The lenient decoder reads any other file.
 */

import { isUtf8 } from "node:buffer";
import { requireHeap } from "../../../src/support/heap.ts";
import { checkEvent } from "../../../src/trace/event.ts";
import { MAX_LINE_BYTES, TRACE_FORMAT, type TraceHeader } from "../../../src/trace/format.ts";
import { checkHeader } from "../../../src/trace/header.ts";
import { type TraceForm, traceForm } from "../../../src/trace/trace-form.ts";
import { bytesOf } from "../files/bytes.ts";
import { fieldsOf } from "../files/fields.ts";
import { parseJson } from "../files/json.ts";
import { Notices } from "../files/notices.ts";
import type { Source } from "../files/source.ts";
import { UnreadValues } from "../lenient/unread-values.ts";
import { type DecodedEvent, decodeEvent } from "../steps/event-records.ts";
import type { Names } from "../steps/names.ts";
import type { Receipts } from "../steps/receipts.ts";
import { BYTE } from "./grammar.ts";
import { LineScanner } from "./line-scanner.ts";

/** The file is not exact. It may still be a valid trace. */
export class NotExact extends Error {}

/**
 * Receipts are counted this far ahead of the event that is checked. A message that is received
 * later seems not to be sent. The lenient decoder then checks the trace, after a pass of its own.
 */
const LOOK_AHEAD_BYTES = 32 * 1024 * 1024;

/** Lines are decoded from about this many bytes at a time, so that their records die young. */
const BLOCK_BYTES = 64 * 1024;

const RECEIVED = /"received"\s*:\s*(?=")/g;

export class ExactFile {
  readonly header: TraceHeader;
  readonly values = new UnreadValues();
  readonly #blocks: AsyncGenerator<Buffer>;
  /** The blocks that are read, and not decoded yet. */
  readonly #ahead: Buffer[];

  private constructor(header: TraceHeader, first: Buffer, blocks: AsyncGenerator<Buffer>) {
    this.header = header;
    this.values.see(header);
    this.#ahead = [first];
    this.#blocks = blocks;
  }

  /** Reads the header. Null if it is not that of a step trace. @throws NotExact, FormatError */
  static async open(source: Source): Promise<ExactFile | null> {
    const blocks = blocksOf(source);
    const { value: first = Buffer.alloc(0) } = await blocks.next();
    const end = first.indexOf(BYTE.newline) + 1;
    const line = first.subarray(0, end);
    const header = line[0] === BYTE.openObject ? parseJson(textOf(line)) : undefined;
    if (fieldsOf(header).format !== TRACE_FORMAT) return null;
    return new ExactFile(checkHeader(header, { keys: 0 }), first.subarray(end), blocks);
  }

  /**
   * Decodes the events, in batches. Their receipts, and those of later events, are already
   * counted.
   *
   * @throws NotExact, FormatError, TraceFormatError
   */
  async *events(
    names: Names,
    receipts: Receipts,
    lookAhead = LOOK_AHEAD_BYTES,
  ): AsyncGenerator<readonly DecodedEvent[]> {
    const form = traceForm(this.header);
    const scanner = new LineScanner(names, form, receipts);
    const parse = (line: Buffer) => this.#parse(line, form, names, receipts);
    const ahead = this.#ahead;
    let bytesAhead = 0;
    for (const block of ahead) bytesAhead += countReceipts(block, scanner, receipts);
    for await (const block of this.#blocks) {
      ahead.push(block);
      bytesAhead += countReceipts(block, scanner, receipts);
      while (bytesAhead > lookAhead) {
        const oldest = ahead.shift() as Buffer;
        bytesAhead -= oldest.length;
        yield this.#decode(oldest, scanner, parse);
      }
    }
    for (let block = ahead.shift(); block !== undefined; block = ahead.shift())
      yield this.#decode(block, scanner, parse);
  }

  #decode(block: Buffer, scanner: LineScanner, parse: (line: Buffer) => DecodedEvent | null) {
    const events: DecodedEvent[] = [];
    scanner.bytes = block;
    for (let start = 0; start < block.length;) {
      const scanned = scanner.event(start);
      const end = scanned === null ? block.indexOf(BYTE.newline, start) + 1 : scanner.at;
      if (scanned !== null) this.values.values += scanner.count;
      const event = scanned ?? parse(block.subarray(start, end));
      if (event !== null) events.push(event);
      start = end;
    }
    return events;
  }

  /** Decodes a line that the scanner has left. Null if it is blank. */
  #parse(line: Buffer, form: TraceForm, names: Names, receipts: Receipts): DecodedEvent | null {
    const text = textOf(line);
    if (text === "") return null;
    const event = checkEvent(parseJson(text), form);
    this.values.see(event);
    this.values.add("note", event.note);
    return decodeEvent(names, event, receipts);
  }
}

/** A line without its end. @throws NotExact */
function textOf(line: Buffer): string {
  if (line.length > MAX_LINE_BYTES || !isUtf8(line)) throw new NotExact();
  const text = line.toString().trim();
  // In some files, a lone return ends a line.
  if (text.includes("\r")) throw new NotExact();
  return text;
}

/** Counts without parsing, as `Receipts.in` does. Returns the length of the block. */
function countReceipts(block: Buffer, scanner: LineScanner, receipts: Receipts): number {
  const text = block.toString("latin1");
  scanner.bytes = block;
  RECEIVED.lastIndex = 0;
  while (RECEIVED.test(text)) {
    scanner.moveTo(RECEIVED.lastIndex);
    receipts.add(scanner.receivedId());
  }
  return block.length;
}

/** The bytes of a file in blocks of whole lines. The last line gets a newline if it has none. */
async function* blocksOf(source: Source): AsyncGenerator<Buffer> {
  const notices = new Notices();
  let partial: Buffer[] = [];
  let partialBytes = 0;
  for await (const chunk of bytesOf(source, notices)) {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const last = bytes.lastIndexOf(BYTE.newline) + 1;
    for (let start = 0; start < last;) {
      // Only a line that began in an earlier chunk is copied.
      const least = partialBytes > 0 ? start : Math.min(start + BLOCK_BYTES, last - 1);
      const end = bytes.indexOf(BYTE.newline, least) + 1;
      const block = bytes.subarray(start, end);
      yield partialBytes > 0 ? Buffer.concat([...partial, block]) : block;
      partial = [];
      partialBytes = 0;
      start = end;
    }
    partial.push(bytes.subarray(last));
    partialBytes += bytes.length - last;
    if (partialBytes > MAX_LINE_BYTES) throw new NotExact();
    if (partialBytes > 0) requireHeap();
  }
  if (notices.size > 0) throw new NotExact();
  if (partialBytes > 0) yield Buffer.concat([...partial, Buffer.of(BYTE.newline)]);
}
