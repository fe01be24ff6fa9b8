/** Finds the header of a trace by its text, in a file whose lines Lockstep cannot parse. */
import { TraceFormatError } from "../../../src/trace/error.ts";
import { isLogName, mayHavePrefix } from "./names.ts";
import { readAnyLines } from "./records.ts";

/** In any notation: JSON with escapes, Python's `repr`, logfmt, CSV or YAML. */
const ANY_HEADER = /format\W{1,12}lockstep-raft-(wire|handlers|trace)\b/i;

/** A field that a header does not have, in the same notations. */
const FIELD_OF_A_LINE = /\b(sent|received|state|applied|action)\\*["']*\s*[:=]/i;

/**
 * Whether the file seems to have a trace. A report or a source file may quote a header, so only in
 * a log is that enough. Other text needs a line behind it, and any other file must begin with it.
 */
export async function hasHeaderText(file: string): Promise<boolean> {
  const [isLog, isText] = [isLogName(file), mayHavePrefix(file)];
  let hasHeader = false;
  try {
    for await (const lines of readAnyLines(file))
      for (const text of lines) {
        // A line that is too long to read may be a whole trace.
        if (text === null && isLog) return true;
        if (!text?.trim()) continue;

        hasHeader ||= ANY_HEADER.test(text);
        if (hasHeader && (isLog || FIELD_OF_A_LINE.test(text))) return true;
        if (!hasHeader && !isText) return false;
      }
  } catch (error) {
    // The caller judges such a file by its name.
    if (!(error instanceof TraceFormatError)) throw error;
  }
  return false;
}
