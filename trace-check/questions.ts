/** Gives a question what a user needs to answer it: its line as it is logged, and one command. */
import { truncate } from "../src/support/text.ts";
import { TraceFormatError } from "../src/trace/error.ts";
import type { CheckOptions } from "./check-options.ts";
import type { Section } from "./read/files/sections.ts";
import type { MalformedTrace } from "./read/files/traces.ts";
import { quoteWord } from "./report/explain/text.ts";
import { Question } from "./verdict/question.ts";

const MAX_LINE_LENGTH = 300;

/** @param sections of the execution that has no verdict */
export async function completeQuestion(
  error: unknown,
  sections: readonly Section[],
  options: CheckOptions,
): Promise<Partial<MalformedTrace>> {
  if (!(error instanceof TraceFormatError)) return {};

  const { atStake, options: added = [] } = error instanceof Question ? error : {};
  const logged = await findLine(sections, error);
  return {
    ...(logged !== undefined && { logged: truncate(logged, MAX_LINE_LENGTH) }),
    ...(atStake !== undefined && { atStake }),
    command: writeCommand(sections, options, added),
  };
}

async function findLine(sections: readonly Section[], { file, line }: TraceFormatError) {
  const section = sections.findLast((it) => it.file === file && it.header.line < line);
  try {
    for await (const lines of section?.lines() ?? []) {
      const found = lines.find((it) => it.line === line);
      if (found !== undefined) return found.text;
    }
  } catch (error) {
    // The question is then about the bytes of the file.
    if (!(error instanceof TraceFormatError)) throw error;
  }
  return undefined;
}

/** The check of this execution, with the options that change its verdict. */
function writeCommand(
  sections: readonly Section[],
  { from, strict, allow = [], read = [], mapping, mappingFile = "FILE" }: CheckOptions,
  added: readonly string[],
): string {
  const words = [
    ...(from === undefined ? [] : ["--from", from]),
    ...(strict ? ["--strict"] : []),
    ...allow.flatMap((rule) => ["--allow", rule]),
    ...(mapping === undefined ? [] : ["--mapping", mappingFile]),
    ...read.flatMap((entry) => ["--read", entry]),
    ...added,
    ...new Set(sections.map(({ file }) => file)),
  ];
  return `lockstep check ${words.map(quoteWord).join(" ")}`;
}
