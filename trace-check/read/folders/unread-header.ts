/** Finds the header of a trace by its text, in a file whose lines Lockstep cannot parse. */
import { TraceFormatError } from "../../../src/trace/error.ts";
import { bytesOf } from "../files/bytes.ts";
import { isLogName, mayHavePrefix } from "./names.ts";
import { readAnyLines } from "./records.ts";

/** In any notation: JSON with escapes, Python's `repr`, logfmt, CSV or YAML. */
const ANY_HEADER = /format\W{1,12}lockstep-raft-(wire|handlers|trace)\b/i;

/** A field that a header does not have, in the same notations. */
const FIELD_OF_A_LINE = /\b(sent|received|state|applied|action)\\*["']*\s*[:=]/i;

/**
 * Whether the file seems to have a trace. A report or a source file may quote a header, so a line of
 * the trace must follow it. A file that is not named like text must also begin with it.
 */
export async function hasHeaderText(file: string): Promise<boolean> {
  const [isLog, isText] = [isLogName(file), mayHavePrefix(file)];
  let hasHeader = false;
  try {
    for await (const lines of readAnyLines(file))
      for (const line of lines) {
        // A trace without newlines is too long for one line.
        const text = line ?? (await readBeginning(file));
        if (text.trim() === "") continue;

        // The lines of a log may have any names.
        if (hasHeader && isLog && text.includes("{")) return true;
        hasHeader ||= ANY_HEADER.test(text);
        if (hasHeader && FIELD_OF_A_LINE.test(text)) return true;
        if (!hasHeader && !isText) return false;
      }
  } catch (error) {
    // The caller then goes by the file's name.
    if (!(error instanceof TraceFormatError)) throw error;
  }
  return false;
}

async function readBeginning(file: string): Promise<string> {
  for await (const bytes of bytesOf({ file })) return new TextDecoder().decode(bytes);
  return "";
}
