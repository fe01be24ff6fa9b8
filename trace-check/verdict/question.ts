import { FormatError, type QuestionKind, TraceFormatError } from "../../src/trace/error.ts";
import type { FileLocation } from "../read/files/traces.ts";

/** The likely answer to a question, as a change of the options. It is printed only after a trial. */
export interface Answer {
  /** Further settings of a mapping. */
  readonly read?: readonly string[];
  /** By a misspelled entry of `--read`: the entry that takes its place. */
  readonly corrections?: ReadonlyMap<string, string>;
  readonly lateStart?: true;
}

interface QuestionParts {
  /** Without a kind, the user must log something, or log it in another way. */
  readonly kind?: QuestionKind | undefined;
  /** The path of the field in the line, if the question is about one. */
  readonly field?: string;
  /** What is missing, as a clause. */
  readonly problem: string;
  /** What to do, in sentences. The last has no full stop. */
  readonly remedy: string;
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
  readonly answer: Answer | undefined;
  readonly withoutOptions: QuestionParts["withoutOptions"];
  readonly atStake: string | undefined;
  readonly rulesAtStake: QuestionParts["rulesAtStake"];

  constructor({ file, line }: FileLocation, parts: QuestionParts) {
    super(file, line, new FormatError(parts.field ?? "", parts.problem, parts.remedy, parts.kind));
    this.answer = parts.answer;
    this.withoutOptions = parts.withoutOptions;
    this.atStake = parts.atStake;
    this.rulesAtStake = parts.rulesAtStake;
  }
}

/** A rule is broken, but only with a value that the check has filled in, or a numbering that it has chosen. */
export class Guessed extends Question {}
