/** The notes on the files below a folder that are not read. Any of them may have the fault. */

import { relative } from "node:path";
import { counted } from "../../../src/support/counted.ts";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { fieldsOf } from "../files/fields.ts";
import { HEADER_TEXT } from "../files/logs.ts";
import type { Note } from "../files/note.ts";
import { firstValueOf } from "../files/sections.ts";
import { mayHoldTrace } from "./archives.ts";
import type { Finding } from "./evidence.ts";
import {
  isArchiveName,
  isEditorsFile,
  isLogName,
  isPutAside,
  isTextName,
  nameUnpacked,
} from "./names.ts";
import type { PartFinder } from "./parts.ts";
import { isBinary, listRecords, readAnyLines, readFirstLines } from "./records.ts";
import { hasHeaderText } from "./unread-header.ts";

/** The note on the files without a header names at most so many. */
const MAX_NAMES = 3;

const TRACE_FORMAT = /^lockstep-raft-(wire|handlers|trace)$/;

/** A message, or a line of etcd's raft. */
const TRACE_TEXT = /"(sent|received)\\*"\s*:\s*\[?\s*\{|"nid"\s*:/i;

/** Whether the name is that of a log, an archive, or a trace that is put aside. */
export function isNamedLikeLog(file: string): boolean {
  return isLogName(file) || nameUnpacked(file) !== file || isPutAside(file);
}

/**
 * One note for each file that would get a verdict by itself, and one for all that may have a part
 * of a trace.
 *
 * @param files each with what its lines have shown
 * @param copies they are equal to traces that are read
 */
export async function describeLeftOut(
  folder: string,
  files: ReadonlyMap<string, Finding>,
  copies: readonly string[],
  parts: PartFinder,
) {
  const whole: string[] = [];
  const others: string[] = [];
  const doubtful: string[] = [];
  for (const [file, finding] of files) {
    if (!statsOf(file)?.isFile()) continue;
    const { format } = fieldsOf(await firstValueOf({ file }, { mayHaveSuffix: false }));
    if (TRACE_FORMAT.test(String(format))) whole.push(file);
    else if (finding === "doubt" || (await mayHideTrace(file, parts))) doubtful.push(file);
    else if (await hasHeaderText(file)) whole.push(file);
    else if (finding === "quote" || (await deservesNote(file))) others.push(file);
  }

  const notes = whole.map(
    (file): Note => ({
      kind: "unreadTrace",
      subject: file,
      place: file,
      text: `not read, but it has the header of a trace. To check it, name ${file}`,
    }),
  );
  const rest = [...doubtful, ...others, ...copies];
  if (rest.length > 0) notes.push(describeOthers(folder, rest));
  // By such a name, the user has said that a file is no part of this run.
  const unreadTraces = [...whole, ...doubtful].filter(
    (it) => !isPutAside(it) && !isEditorsFile(it),
  );
  return { notes, unreadTraces };
}

/** Whether the file is packed or cannot be opened, and may have a trace or a part of one. */
async function mayHideTrace(file: string, parts: PartFinder): Promise<boolean> {
  if (isArchiveName(file)) return await mayHoldTrace(file, await openSuspicion(parts));
  const mayBeLog = nameUnpacked(file) !== file || isTextName(file);
  return mayBeLog && (await search(file, () => true)) === "unreadable";
}

/** Whether the name is that of a log, or some text looks like a line of any trace. */
async function deservesNote(file: string): Promise<boolean> {
  if (isNamedLikeLog(file) || isArchiveName(file)) return true;
  const [first] = await readFirstLines(file, 1);
  if (first === undefined || (await isBinary(file))) return false;
  return (await search(file, (text) => TRACE_TEXT.test(text))) === "found";
}

/** Gives a test for a line of an archive. A tar archive puts its own header before a file's first. */
async function openSuspicion(parts: PartFinder): Promise<(text: string) => boolean> {
  const traces = await parts.readKnown();
  return (text) =>
    text.includes("{") &&
    (HEADER_TEXT.test(text) ||
      TRACE_TEXT.test(text) ||
      listRecords(text, { isUnwrapped: true }).some(({ fields }) => traces.isLine(fields)));
}

async function search(file: string, fits: (text: string) => boolean) {
  try {
    for await (const lines of readAnyLines(file))
      if (lines.some((text) => text && fits(text))) return "found";
    return "absent";
  } catch (error) {
    if (error instanceof TraceFormatError) return "unreadable";
    throw error;
  }
}

function describeOthers(folder: string, files: readonly string[]): Note {
  const names = files.slice(0, MAX_NAMES).map((file) => relative(folder, file));
  if (files.length > MAX_NAMES) names.push("…");
  const unread = `${counted(files.length, "file")} not read, because of the name or without the header of a trace`;
  return {
    kind: "unreadFiles",
    subject: names.join(),
    place: folder,
    text: `${unread}: ${names.join(", ")}`,
  };
}
