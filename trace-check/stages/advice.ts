import { TraceFormatError } from "../../src/trace/error.ts";
import { isIgnoring, requireRule } from "../kernel/read/mapping.ts";
import type { Section } from "../read/files/sections.ts";
import { type FileLocation, QuietTrace } from "../read/files/traces.ts";
import type { Work } from "../read/files/work.ts";
import { markLateStart } from "../read/late-start.ts";
import { quoteWord } from "../report/explain/text.ts";
import type { Doubts } from "../survey/names/doubts.ts";
import type { MappingOptions } from "../survey/names/survey.ts";
import type { Decision } from "../verdict/decide.ts";
import { type Answer, Question } from "../verdict/question.ts";

/** The options that change a verdict. */
export interface CommandOptions extends MappingOptions {
  readonly from?: "etcd-raft" | undefined;
  readonly strict?: boolean | undefined;
  readonly lateStart?: boolean | undefined;
  readonly allow?: readonly string[] | undefined;
  /** A name that no file has, for the advice to write a mapping. */
  readonly freeFile?: string | undefined;
  /** The paths that the user has named, if they have several files. One mapping serves them all. */
  readonly folder?: readonly string[] | undefined;
}

/** Gives an execution its verdict. */
export type Decide = (
  logged: readonly Section[],
  options: CommandOptions,
) => Work<{ readonly decision: Decision; readonly names: Doubts }>;

/** Null if no option helps, so that the user must first do what the question says. */
export function* findNextCommand(
  question: TraceFormatError,
  logged: readonly Section[],
  options: CommandOptions,
  decide: Decide,
): Work<string | null> {
  const isAboutNames = question.kind === "names";
  // The report of the written mapping has the next command.
  if (isAboutNames && options.proposalFile !== undefined) return null;

  const answer = question instanceof Question ? question.answer : undefined;
  if (answer && !(isAboutNames && options.folder)) {
    const answered = applyAnswer(options, answer);
    if (keepsEvidence(answer) && (yield* getsFurther(question, logged, answered, decide)))
      return writeCommand(listFiles(logged), answered);
  }
  return isAboutNames ? adviseWriting(options.folder ?? listFiles(logged), options) : null;
}

/** The command that writes a mapping for these paths, or adds to the user's file. */
export function adviseWriting(paths: readonly string[], options: CommandOptions): string {
  const proposalFile = options.mappingFile ?? options.freeFile ?? "raft.mapping";
  return writeCommand(paths, { ...options, proposalFile });
}

/** A question as the reason of UNCERTIFIED. */
export function* writeInOneLine(
  question: Question,
  logged: readonly Section[],
  options: CommandOptions,
  decide: Decide,
) {
  const { file, line, problem, remedy, kind } = question;
  const command = yield* findNextCommand(question, logged, options, decide);
  const reason = `${problem}. ${remedy}${command === null ? "" : `, then run: ${command}`}`;
  return { file, line, ...(kind && { kind }), reason, ...(command !== null && { command }) };
}

function applyAnswer(options: CommandOptions, answer: Answer): CommandOptions {
  const corrected = (options.read ?? []).map((entry) => answer.corrections?.get(entry) ?? entry);
  return {
    ...options,
    read: [...new Set([...corrected, ...(answer.read ?? [])])],
    lateStart: options.lateStart || answer.lateStart,
  };
}

/** Whether an answer leaves no logged value out of the check. */
export function keepsEvidence({ read = [] }: Answer): boolean {
  return !read.map(requireRule).some(isIgnoring);
}

/** Whether the trace gets a verdict with these options, a later question, or one of another kind. */
function* getsFurther(
  asked: TraceFormatError,
  logged: readonly Section[],
  { from, strict, lateStart, allow, read, mapping }: CommandOptions,
  decide: Decide,
): Work<boolean> {
  const sections = lateStart ? markLateStart(logged) : logged;
  try {
    const options = { from, strict, lateStart, allow, read, mapping };
    const { decision, names } = yield* decide(sections, options);
    if (decision.verdict === "FAILED") return true;
    const next = decision.verdict === "NO VERDICT" ? decision.question : names.unconfirmed;
    if (next === null) return true;

    const isOfAnswer = next.kind === asked.kind || next.kind === "mapping";
    if (next instanceof QuietTrace) return false;
    return isLater(next, asked) || (next instanceof Question && !isOfAnswer);
  } catch (error) {
    if (error instanceof TraceFormatError) return false;
    throw error;
  }
}

/** Whether a check now stops at a later line. Files have no order, so another file counts too. */
export function isLater(next: FileLocation, before: FileLocation): boolean {
  return next.file !== before.file || next.line > before.line;
}

/** The files of an execution, each once. */
export function listFiles(sections: readonly Section[]): readonly string[] {
  return [...new Set(sections.map(({ file }) => file))];
}

/** The check of these paths, with the options that change its verdict. */
export function writeCommand(paths: readonly string[], options: CommandOptions): string {
  const { from, strict, lateStart, allow = [], read = [], mapping, proposalFile } = options;
  const words = [
    ...(from === undefined ? [] : ["--from", from]),
    ...(strict ? ["--strict"] : []),
    ...(lateStart ? ["--late-start"] : []),
    ...allow.flatMap((rule) => ["--allow", rule]),
    ...(mapping === undefined ? [] : ["--mapping", options.mappingFile ?? "FILE"]),
    ...(proposalFile === undefined ? [] : ["--write-mapping", proposalFile]),
    ...read.flatMap((entry) => ["--read", entry]),
    ...paths,
  ];
  return `lockstep check ${words.map(quoteWord).join(" ")}`;
}
