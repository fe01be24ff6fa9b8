import { createReadStream } from "node:fs";
import { codeOf } from "../support/system-error.ts";
import { FormatError, TraceFormatError, WHOLE_VALUE } from "./error.ts";
import type { TraceEvent, TraceHeader } from "./format.ts";
import { type EventBatch, TraceParser } from "./parser.ts";

/**
 * The bytes that are parsed at a time. Small pieces keep few events alive, and the garbage
 * collector copies all live ones. With pieces of 256 KiB that took a tenth of a check's time.
 */
const PIECE_BYTES = 32 * 1024;

/** The source of a trace: a path, or a stream of chunks that may end anywhere. */
export type TraceSource = string | AsyncIterable<Uint8Array>;

/** A trace being read: its header, and its events in batches, once. */
export interface OpenTrace {
  readonly file: string;
  readonly header: TraceHeader;
  readonly batches: AsyncIterable<EventBatch>;
}

/** A whole trace: `events[i]` is on line i + 2 of the file. */
export interface Trace {
  readonly file: string;
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
}

/** The line number of the event with this index, counted from 0. Line 1 is the header. */
export function lineOfEvent(index: number): number {
  return index + 2;
}

/**
 * Opens a trace: reads its header, and then its events in chunks.
 *
 * @param file the source's name in messages; by default its path
 * @throws TraceFormatError for an invalid header; reading the batches throws it for an invalid
 * event
 */
export async function openTrace(source: TraceSource, file = nameOf(source)): Promise<OpenTrace> {
  const batches = readBatches(source, file);
  const first = await batches.next();
  if (first.done === true) return { file, header: first.value, batches: noBatches() };
  const { header, batch } = first.value;
  return { file, header, batches: rest(batch, batches) };
}

/** Reads the header of a trace and closes it. @throws TraceFormatError */
export async function readHeader(source: TraceSource, file = nameOf(source)): Promise<TraceHeader> {
  const batches = readBatches(source, file);
  const first = await batches.next();
  if (first.done === true) return first.value;
  // This closes the file.
  await batches.return(first.value.header);
  return first.value.header;
}

/** Reads a whole trace. @throws TraceFormatError */
export async function readTrace(source: TraceSource, file = nameOf(source)): Promise<Trace> {
  const open = await openTrace(source, file);
  const events: TraceEvent[] = [];
  for await (const batch of open.batches) {
    for (const event of batch.events) events.push(event);
  }
  return { file, header: open.header, events };
}

/** Reads a trace that is in memory, as text or bytes. @throws TraceFormatError */
export function parseTrace(content: string | Uint8Array, file: string): Trace {
  const parser = new TraceParser(file);
  const bytes = typeof content === "string" ? Buffer.from(content, "utf8") : content;
  const events: TraceEvent[] = [];
  for (const piece of piecesOf(bytes)) events.push(...parser.push(piece).events);
  events.push(...parser.end().events);
  return { file, header: parser.header, events };
}

function* piecesOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += PIECE_BYTES) {
    yield bytes.subarray(start, start + PIECE_BYTES);
  }
}

interface HeadedBatch {
  readonly header: TraceHeader;
  readonly batch: EventBatch;
}

/** Yields only batches that have events. It also returns the header, for a file that has none. */
async function* readBatches(
  source: TraceSource,
  file: string,
): AsyncGenerator<HeadedBatch, TraceHeader> {
  const parser = new TraceParser(file);
  for await (const chunk of chunksOf(source)) {
    for (const piece of piecesOf(chunk)) {
      const batch = parser.push(piece);
      if (batch.events.length > 0) yield { header: parser.header, batch };
    }
  }
  const batch = parser.end();
  if (batch.events.length > 0) yield { header: parser.header, batch };
  return parser.header;
}

async function* rest(
  first: EventBatch,
  batches: AsyncGenerator<HeadedBatch, TraceHeader>,
): AsyncGenerator<EventBatch> {
  yield first;
  for await (const { batch } of batches) yield batch;
}

async function* noBatches(): AsyncGenerator<EventBatch> {}

/** The bytes of a source. A file that cannot be read throws a TraceFormatError. */
export function chunksOf(source: TraceSource): AsyncIterable<Uint8Array> {
  return typeof source === "string" ? readFile(source) : source;
}

async function* readFile(path: string): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of createReadStream(path, { highWaterMark: 256 * 1024 })) yield chunk;
  } catch (error) {
    throw new TraceFormatError(path, 0, cannotRead(error));
  }
}

/** The error for a file that the system cannot read. */
export function cannotRead(error: unknown): FormatError {
  const code = codeOf(error);
  switch (code) {
    case "ENOENT":
      return new FormatError(WHOLE_VALUE, "there is no such file", "Check the path");
    case "EISDIR":
      return new FormatError(WHOLE_VALUE, "this is a folder, not a trace", "Name a file in it");
    case "EACCES":
    case "EPERM":
      return new FormatError(WHOLE_VALUE, "the file may not be read", "Check its permissions");
    default: {
      const what = error instanceof Error ? error.message : String(error);
      return new FormatError(
        WHOLE_VALUE,
        `the file cannot be read (${what})`,
        "Check the file and its disk",
      );
    }
  }
}

/** The default name of a source in messages. */
export function nameOf(source: TraceSource): string {
  return typeof source === "string" ? source : "(stream)";
}
