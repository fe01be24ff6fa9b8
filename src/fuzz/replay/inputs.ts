import { open, readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { codeOf } from "../../support/system-error.ts";

/** An input of a replay is invalid. The message says where, why, and what to do. */
export class ReplayInputError extends Error {
  readonly file: string;
  /** From 1; 0 for the whole file. */
  readonly line: number;

  /** @param what the message, without the location and without a full stop */
  constructor(file: string, line: number, what: string) {
    super(`${file}${line === 0 ? "" : `:${line}`}: ${what}.`);
    this.name = "ReplayInputError";
    this.file = file;
    this.line = line;
  }
}

/** A file to replay: a trace in our own format, or what TLC wrote. */
export interface ReplayInput {
  readonly file: string;
  readonly kind: "trace" | "behaviours";
}

/** Whether a file is a trace. @param isNamed false if it was found in a folder */
type IsTrace = (file: string, isNamed: boolean) => Promise<boolean>;

/** How much of a file is read to detect its kind. */
const BEGINNING_BYTES = 4096;

/** Matches TLC's output: a behavior of `-simulate file=...`, or its log with or without -tool. */
const TLC_OUTPUT = /^STATE_1 ==|^@!@!@STARTMSG|^TLC2 Version|^State 1: </m;

/**
 * Lists the input files, each once. A folder stands for all traces and outputs of TLC below it,
 * sorted by name. A bad path yields an error, and the listing continues.
 */
export async function* listInputs(
  paths: readonly string[],
  isTrace: IsTrace,
): AsyncGenerator<ReplayInput | ReplayInputError> {
  const seen = new Set<string>();
  for (const path of paths) {
    let isEmpty = true;
    for await (const file of filesAt(path)) {
      const input =
        typeof file === "string" ? await detectInput(file, file === path, isTrace) : file;
      if (input === null) continue;
      // Set before the next test: a folder is not empty if its files were listed already.
      isEmpty = false;
      if (typeof file === "string" && seen.has(resolve(file))) continue;
      seen.add(resolve(input.file));
      yield input;
    }
    if (isEmpty) {
      const what = "no trace (*.ndjson) and no behavior of TLC is below this folder";
      yield new ReplayInputError(path, 0, `${what}. Name one that has some`);
    }
  }
}

/** Null for a file in a folder that is neither a trace nor an output of TLC. */
async function detectInput(
  file: string,
  isNamed: boolean,
  isTrace: IsTrace,
): Promise<ReplayInput | null> {
  if (await isTrace(file, isNamed)) return { file, kind: "trace" };
  const text = await readBeginning(file);
  if (TLC_OUTPUT.test(text)) return { file, kind: "behaviours" };
  if (!isNamed) return null;
  return { file, kind: text.startsWith("{") ? "trace" : "behaviours" };
}

async function readBeginning(file: string): Promise<string> {
  try {
    await using handle = await open(file);
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(BEGINNING_BYTES), 0);
    return buffer.toString("utf8", 0, bytesRead);
  } catch {
    // The error is reported later, when the file is read.
    return "";
  }
}

/** The error for a path that cannot be listed. */
function pathError(path: string, error: unknown): ReplayInputError {
  const code = codeOf(error);
  return code === "ENOENT"
    ? new ReplayInputError(path, 0, "there is no such file or folder. Check the path")
    : new ReplayInputError(path, 0, `it cannot be read (${code}). Check its permissions`);
}

/** The path itself, or the files below it. Numbers sort by value: b_0_2 comes before b_0_10. */
async function* filesAt(path: string): AsyncGenerator<string | ReplayInputError> {
  try {
    if (!(await stat(path)).isDirectory()) {
      yield path;
      return;
    }
    const entries = await readdir(path, { withFileTypes: true });
    entries.sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
    for (const entry of entries) {
      if (entry.isDirectory()) yield* filesAt(join(path, entry.name));
      // A symbolic link in a folder is neither, and is skipped.
      else if (entry.isFile()) yield join(path, entry.name);
    }
  } catch (error) {
    yield pathError(path, error);
  }
}
