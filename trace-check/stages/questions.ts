/** Gives a question what a user needs to answer it: its line as it is logged, and one command. */

import { truncate } from "../../src/support/text.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { UNENDED_STEP } from "../kernel/read/forms.ts";
import { parseRecord, TRACE_FILTER } from "../read/files/logs.ts";
import type { Section } from "../read/files/sections.ts";
import { ANSWER, type MalformedTrace, malformedBy, NeedsUnpacking } from "../read/files/traces.ts";
import { runAsync } from "../read/files/work.ts";
import { quoteWord } from "../report/explain/text.ts";
import { Question } from "../verdict/question.ts";
import {
  type CommandOptions,
  findNextCommand,
  keepsEvidence,
  listFiles,
  writeCommand,
} from "./advice.ts";
import { decideExecution } from "./stages.ts";

const MAX_LINE_LENGTH = 300;

/** The loggers write this problem as a line, and remove it when the step ends. */
const UNENDED = { cause: "unendedStep", problem: UNENDED_STEP } as const;

/** @param sections of the execution that has no verdict */
export async function completeQuestion(
  error: unknown,
  sections: readonly Section[],
  options: CommandOptions,
): Promise<Partial<MalformedTrace>> {
  if (!(error instanceof TraceFormatError)) return {};

  const question: Partial<Question> = error instanceof Question ? error : {};
  const { atStake, rulesAtStake, answer } = question;
  const logged = await findLine(sections, error);
  const isOther = isOtherRecord(error, logged);
  const command = await runAsync(findNextCommand(error, sections, options, decideExecution));
  return {
    ...(logged !== undefined && { logged: truncate(logged, MAX_LINE_LENGTH) }),
    ...(atStake !== undefined && { atStake }),
    ...(rulesAtStake !== undefined && { rulesAtStake }),
    command: command ?? writeCommand(listFiles(sections), { ...options, proposalFile: undefined }),
    ...(command !== null && answer && keepsEvidence(answer) && { [ANSWER]: answer }),
    ...(command === null && !isOther && { repeats: true }),
    ...(logged?.includes(UNENDED.problem) && malformedBy(new Question(error, UNENDED), error.file)),
    ...(isOther && askToFilter(error, sections, options)),
  };
}

/** The command that unpacks a file and checks it, if that answers the error. */
export function adviseUnpacking(error: unknown, options: CommandOptions): Partial<MalformedTrace> {
  if (!(error instanceof NeedsUnpacking)) return {};
  return { command: writePipe(error.filter, [error.file], options) };
}

function writePipe(filter: string, files: readonly string[], options: CommandOptions): string {
  return `${filter} ${[...new Set(files)].map(quoteWord).join(" ")} | ${writeCommand(["-"], { ...options, proposalFile: undefined })}`;
}

/** Whether the invalid line has no field of a trace, under any name. A trace would have a term. */
function isOtherRecord(error: TraceFormatError, logged = ""): boolean {
  const record = parseRecord(logged);
  const [key = ""] = error.field.split(/[.[]/);
  const lacksField = record !== null && key !== "" && !Object.hasOwn(record, key);
  if (error instanceof Question || !lacksField) return false;
  return !/"(format|server|seq|sent|received|applied|restarted|state|action)"|\{.*\{.*term/i.test(
    logged,
  );
}

function askToFilter(
  place: TraceFormatError,
  sections: readonly Section[],
  options: CommandOptions,
) {
  const problem = "this line has no field of a trace, so it may be another record of the log";
  const command = writePipe(
    TRACE_FILTER,
    sections.map(({ file }) => file),
    options,
  );
  return {
    ...malformedBy(new Question(place, { cause: "otherRecord", problem }), place.file),
    command,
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
