/**
 * Which other files of a folder the page opens. It cannot compare them with the traces, as
 * `list.ts` does. So it opens each that may have a trace, and each gets a row.
 */
import { isArchiveName, isEditorsFile, isPutAside, mayHavePrefix, nameUnpacked } from "./names.ts";

/** A header, also a broken one, or a field that only a line of a trace has. */
const TRACE_TEXT =
  /lockstep-raft-(wire|handlers|trace)|"(sent|received|state|applied)\\*"\s*:\s*[[{]|"(action|nid)\\*"\s*:/i;

/** A part of a trace has a line within these. */
const SEARCHED_BYTES = 1 << 24;

/** @param read gives the text of the file's first bytes */
export async function mayHaveTrace(
  file: string,
  read: (bytes: number) => Promise<string>,
): Promise<boolean> {
  // A rotation may end in .old too.
  if (isEditorsFile(file) || (isPutAside(file) && !file.endsWith(".old"))) return false;
  if (isArchiveName(file) || nameUnpacked(file) !== file) return true;

  // Without its zeros, UTF-16 reads as ASCII.
  const text = (await read(SEARCHED_BYTES)).replaceAll("\0", "");
  if (mayHavePrefix(file)) return TRACE_TEXT.test(text);
  // In a source file, other text comes before a quote.
  return text.split("\n").some((line) => line.trimStart().startsWith("{") && TRACE_TEXT.test(line));
}
