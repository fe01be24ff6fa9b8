/**
 * Looks into a file before a check of its folder leaves it out. It may have a part of a trace, and
 * that part may have the fault.
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { bytesOf } from "./bytes.ts";
import { linesOf } from "./lines.ts";
import { HEADER_TEXT, hasTraceLine, parseRecord } from "./logs.ts";

/** Rotation and compression add to a name, as in raft.log.1, raft.log-20270101 and raft.log.zst. */
const LOG_NAME = /\.(ndjson|jsonl|log)([._-][^/\\]*)?$|\.gz$/i;
const PACKED_NAME = /\.(gz|zstd?|xz|bz2|lz4|zip)$/i;
/** An editor or `patch` has left such a copy. It is no part of this run. */
const BACKUP_NAME = /(\.(bak|orig)|~)$/i;
/** Other names that people give to a trace. In any further file, a prefix may be source code. */
const TEXT_NAME = /^[^.]+$|\.(json|txt|out|trace|\d+)$/i;

/** Whether a note names the file if it is left out. */
export function isWorthNoting(file: string): boolean {
  return LOG_NAME.test(file) || PACKED_NAME.test(file);
}

/** @param traces the files beside it that begin with a header */
export async function mayHavePart(file: string, traces: readonly string[]): Promise<boolean> {
  const isLog = LOG_NAME.test(file);
  if (!statsOf(file)?.isFile()) return false;
  // An editor's own files, such as .raft.ndjson.swp.
  if (basename(file).startsWith(".") || BACKUP_NAME.test(file)) return false;

  try {
    const original = file.replace(PACKED_NAME, "");
    if (
      original !== file &&
      traces.includes(original) &&
      (await digest(file)) === (await digest(original))
    )
      return false;
    return isLog ? await hasLinesOfTrace(file, traces) : await beginsLikeTrace(file);
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    // Nothing shows that it has no trace. A program's other log may have any bytes in a line.
    return (
      isLog &&
      (error.line === 0 ||
        /\.ndjson/i.test(basename(file)) ||
        listRelatives(file, traces).length > 0)
    );
  }
}

async function digest(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const bytes of bytesOf({ file })) hash.update(bytes);
  return hash.digest("hex");
}

async function beginsLikeTrace(file: string): Promise<boolean> {
  for await (const [first] of linesOf({ file })) {
    if (!first?.text.startsWith("{") && !TEXT_NAME.test(basename(file))) return false;
    const record = first && parseRecord(first.text);
    return !!record && (HEADER_TEXT.test(first.text) || hasTraceLine(record));
  }
  return false;
}

async function hasLinesOfTrace(file: string, traces: readonly string[]): Promise<boolean> {
  const shapes = await sampleShapes(listRelatives(file, traces));
  for await (const lines of linesOf({ file })) {
    for (const { text } of lines) {
      if (HEADER_TEXT.test(text)) return true;
      const record = shapes.size > 0 || /(server|nid)\\*"/i.test(text) ? parseRecord(text) : null;
      if (record && (hasTraceLine(record) || shapes.has(toShape(record)))) return true;
    }
  }
  return false;
}

const MAX_RELATIVES = 3;

/** The traces whose names differ only in a number, a time or the ending. */
function listRelatives(file: string, traces: readonly string[]): readonly string[] {
  const toStem = (path: string) => basename(path).replace(/([-_]?\d|\.).*/, "");
  const stem = toStem(file);
  return traces.filter((trace) => toStem(trace) === stem).slice(0, MAX_RELATIVES);
}

/** A trace may have its program's own names. Its later parts then have the keys of its first lines. */
async function sampleShapes(traces: readonly string[]): Promise<ReadonlySet<string>> {
  const shapes = new Set<string>();
  for (const file of traces) {
    for await (const lines of linesOf({ file })) {
      for (const record of lines.map(({ text }) => parseRecord(text)))
        if (record !== null) shapes.add(toShape(record));
      break;
    }
  }
  return shapes;
}

function toShape(record: object): string {
  return Object.keys(record).sort().join();
}
