import { FormatError, TraceFormatError } from "../../src/trace/error.ts";
import type { FileLocation } from "../read/files/traces.ts";
import { QUESTIONS, type QuestionCause } from "./questions.ts";

/** The likely answer to a question, as a change of the options. It is printed only after a trial. */
export interface Answer {
  /** Further settings of a mapping. */
  readonly read?: readonly string[];
  /** By a misspelled entry of `--read`: the entry that takes its place. */
  readonly corrections?: ReadonlyMap<string, string>;
  readonly lateStart?: true;
}

interface QuestionParts {
  readonly cause: QuestionCause;
  /** The path of the field in the line, if the question is about one. */
  readonly field?: string;
  /** What is missing, as a clause. */
  readonly problem: string;
  /** What to do, if that is more exact than the next step of its cause. It has no last full stop. */
  readonly remedy?: string;
  /** If `remedy` names an option: its other sentences, for a command that lacks the option. */
  readonly withoutOptions?: readonly string[] | undefined;
  readonly answer?: Answer | undefined;
  /** What is broken if nothing is missing, in sentences. */
  readonly atStake?: string;
  /** The same by the names of `--expect`. An entry with one of them accepts the question. */
  readonly rulesAtStake?: readonly string[] | undefined;
}

/** What the user must say or log, before a trace can get a verdict. */
export class Question extends TraceFormatError {
  override readonly cause: QuestionCause;
  readonly answer: Answer | undefined;
  readonly withoutOptions: QuestionParts["withoutOptions"];
  readonly atStake: string | undefined;
  readonly rulesAtStake: QuestionParts["rulesAtStake"];

  constructor({ file, line }: FileLocation, parts: QuestionParts) {
    const { kind, next } = QUESTIONS[parts.cause];
    const { field = "", problem, remedy = next } = parts;
    super(file, line, new FormatError(field, problem, remedy, kind));
    this.cause = parts.cause;
    this.answer = parts.answer;
    this.withoutOptions = parts.withoutOptions;
    this.atStake = parts.atStake;
    this.rulesAtStake = parts.rulesAtStake;
  }
}

/** A rule is broken, but only with a value that the check has filled in, or a numbering that it has chosen. */
export class Guessed extends Question {}
