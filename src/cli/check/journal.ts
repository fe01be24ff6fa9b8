/**
 * The journal of a resumable check. It has one line with the result of each part of the traces,
 * written as soon as that is known. A part counts as done while its files are unchanged, and none
 * of its executions has gained a file.
 */

import { createHash } from "node:crypto";
import { appendFileSync, createReadStream, existsSync, readFileSync, statSync } from "node:fs";
import type { CheckResult, PicturedDivergence } from "../../../trace-check/index.ts";
import { reasonOf } from "../../support/system-error.ts";
import { badInput, type CommandError } from "../command.ts";
import { writeOut } from "../out-folder.ts";

const JOURNAL_VERSION = 1;

/** The checker that produced the parts of a journal. Results of another checker are not reused. */
export interface CheckedBy {
  /** The version of Lockstep. */
  readonly version: string;
  /** The digest of the spec, followed by the options that change verdicts: strict and allow. */
  readonly spec: string;
  readonly engine: string;
  readonly countRules: boolean;
}

/** Files that were checked together, and their result. */
export interface Part {
  /** Each file with the SHA-256 of its bytes. */
  readonly files: Readonly<Record<string, string>>;
  readonly result: CheckResult;
  readonly pictured: readonly PicturedDivergence[];
}

/**
 * Reads the journal, or creates it.
 *
 * @throws CommandError if it is not a journal of this checker
 */
export function openJournal(file: string, checkedBy: CheckedBy): readonly Part[] {
  const header = { journal: JOURNAL_VERSION, ...checkedBy };
  const text = existsSync(file) ? readJournalText(file) : "";
  const lines = text.split("\n").slice(0, -1);
  const [first, ...parts] = lines.map((line, index) => parseLine(file, index + 1, line));
  if (first === undefined) {
    write(file, `${JSON.stringify(header)}\n`);
    return [];
  }
  if (JSON.stringify(first) !== JSON.stringify(header)) {
    throw badInput(
      `${file} has results of another version, spec or engine (${JSON.stringify(first)} instead of ${JSON.stringify(header)}): ` +
        "remove it, or name another file with --resume.",
    );
  }
  // What follows the last newline was being written when the check was interrupted. It is cut
  // off, or the next part would be appended to that broken line.
  if (!text.endsWith("\n")) write(file, lines.map((line) => `${line}\n`).join(""));
  return parts.map((part, index) => asPart(file, index + 2, part));
}

/** @throws the system's error if the journal can no longer be written */
export function addPart(file: string, part: Part): void {
  appendFileSync(file, `${JSON.stringify(part)}\n`);
}

/** The SHA-256 of a file's bytes. Null if it cannot be read. */
export async function digestFile(file: string): Promise<string | null> {
  const hash = createHash("sha256");
  try {
    for await (const chunk of createReadStream(file)) hash.update(chunk);
  } catch {
    return null;
  }
  return hash.digest("hex");
}

function readJournalText(file: string): string {
  try {
    // A device may have no end.
    if (!statSync(file).isFile()) throw new Error("it is not a file");
    return readFileSync(file, "utf8");
  } catch (error) {
    throw badInput(
      `the journal ${file} cannot be read (${reasonOf(error)}): name another file with --resume.`,
    );
  }
}

function write(file: string, text: string): void {
  writeOut(file, text, "name another file with --resume", `the journal ${file}`);
}

function parseLine(file: string, line: number, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw invalidJournal(file, line);
  }
}

function asPart(file: string, line: number, value: unknown): Part {
  const isPart =
    typeof value === "object" &&
    value !== null &&
    "files" in value &&
    "result" in value &&
    "pictured" in value;
  if (!isPart) throw invalidJournal(file, line);
  // The header says that this version wrote it, so its content is trusted.
  return value as Part;
}

function invalidJournal(file: string, line: number): CommandError {
  return badInput(
    `${file}:${line}: this is not a journal of lockstep check: name another file with --resume, or remove it.`,
  );
}
