/** The search on lines that are still being written. It says when a run stops, and the stages say why. */

import { TraceFormatError } from "../../src/trace/error.ts";
import { accuseCall } from "../diagnosis/accusation.ts";
import { findAllowedCause } from "../diagnosis/after-allowed.ts";
import { diagnosisOf } from "../diagnosis/diagnosis.ts";
import { listDesigns } from "../diagnosis/find-design.ts";
import type { DecodedCall } from "../kernel/read/decode.ts";
import type { Ignored } from "../kernel/read/interpreter.ts";
import type { Note } from "../read/files/note.ts";
import { gatherNotices } from "../read/files/notices.ts";
import { atLine, HEADER_LINE } from "../read/files/traces.ts";
import { type Call, readHandlerHeader } from "../read/handlers/call.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import { CanonicalLines } from "../read/mapping/canonical.ts";
import { type AnswerCheckOptions, CallChecker } from "../search/calls/checker.ts";
import { notesAtEnd } from "../search/calls/summary.ts";
import { CommandForms } from "../survey/commands.ts";
import { decide } from "../verdict/decide.ts";
import type { Accusation } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { AppliedRejections } from "../violations/invariants/applied-rejections.ts";

export class RunningSearch {
  readonly checker: CallChecker;
  /** The first line that the search could not take. */
  stop: number | null = null;
  /** The last line with the format's own names, and what that lacks. Null if it is invalid. */
  canonical: DecodedCall | null = null;
  ignored: readonly Ignored[];
  readonly #lines: CanonicalLines;
  readonly #reader: CallReader;
  /** The lines that were read and not searched. */
  readonly #waiting: Call[] = [];
  readonly #commands = new CommandForms();
  readonly #rejections = new AppliedRejections();

  /** @throws TraceFormatError */
  constructor(header: unknown, options: AnswerCheckOptions) {
    const file = options.name;
    this.#lines = new CanonicalLines({ file, header: { value: header, line: HEADER_LINE } });
    this.ignored = this.#lines.header.ignored ?? [];
    this.checker = atLine(file, HEADER_LINE, () => {
      const read = readHandlerHeader(this.#lines.header.value);
      return new CallChecker(read, { ...options, diagnose: diagnosisOf, listDesigns });
    });
    this.#reader = new CallReader(file, this.checker.indexing);
  }

  /** The line with the format's own names, and with indexes from 1. @throws TraceFormatError */
  read(value: unknown, line: number): Call {
    const { name, indexing } = this.checker;
    this.canonical = null;
    const { value: canonical, ignored = [] } = this.#lines.read({ value, line });
    const call = atLine(name, line, () => this.#reader.read(canonical, line));
    this.canonical = canonical as DecodedCall;
    this.ignored = ignored;

    this.#commands.takeCall(call);
    this.#rejections.take(call);
    if (this.stop === null) this.#waiting.push(call);
    return call.isInitial ? call : indexing.fromOne(call);
  }

  /** The same, but it only says whether the line is valid. */
  canRead(value: unknown, line: number): boolean {
    return unlessInvalid(() => this.read(value, line)) !== null;
  }

  /** Another form of the last line, with the format's own names; null if it is invalid. */
  decode(value: unknown): DecodedCall | null {
    return unlessInvalid(() => this.#lines.read({ value, line: HEADER_LINE }).value as DecodedCall);
  }

  /** Searches the lines that were read, up to a stop. */
  catchUp(): void {
    for (const call of this.#waiting.splice(0))
      if (this.stop === null && !this.#take(call)) this.stop = call.line;
  }

  /** Whether a later line may still show that applied commands have the form of their entries. */
  get awaitsCommand(): boolean {
    return this.#commands.differ && !this.#commands.isSettled;
  }

  /** Whether a later line may still have a field that seems to go by another name. */
  get awaitsField(): boolean {
    return this.#lines.hasUnclearNames;
  }

  /** Ends the search. True if it has found something, or has passed what only hindsight can check. */
  end(): boolean {
    if (this.stop !== null) return true;
    this.checker.end();

    const { failure, clients, invariants } = this.checker;
    return (
      failure !== null ||
      clients.deferred.length > 0 ||
      invariants.hasAppliedBeforeLogged ||
      (invariants.mayHideRejected && this.#rejections.end() !== null)
    );
  }

  /** Its own finding, if that only says that the search cannot continue after an allowed step. */
  findStopBehindAllowed(): Accusation | null {
    const { checker } = this;
    const { failure } = checker;
    return failure && findAllowedCause(checker, failure) ? accuseCall(checker, failure) : null;
  }

  /** Its own finding, for lines that the stages cannot get. In doubt, it is a question. */
  findBrokenRule(
    last: number,
    { isOverruled }: { isOverruled: boolean },
  ): Accusation | TraceFormatError {
    const { checker } = this;
    const accusation = isOverruled ? null : checker.failure && accuseCall(checker, checker.failure);
    if (accusation && !this.awaitsCommand && decide([accusation]).verdict === "FAILED")
      return accusation;
    return new Question(
      { file: checker.name, line: accusation?.line ?? last },
      {
        cause: "unkeptLines",
        problem: `the lines up to here may break ${accusation?.rule ?? "a rule"}, and they could not all be kept in memory`,
      },
    );
  }

  /** The notes on how the lines were logged. @throws TraceFormatError if nothing could be compared */
  listNotes(): readonly Note[] {
    const notices = gatherNotices([this.#lines, this.#reader]);
    return notesAtEnd(this.checker.name, this.checker, notices);
  }

  #take(call: Call): boolean {
    return unlessInvalid(() => !this.checker.admit(call) || this.checker.take(call)) ?? false;
  }
}

function unlessInvalid<Result>(attempt: () => Result): Result | null {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}
