/**
 * The stages of `stages.ts` for a handler trace that is still being recorded. The survey has only
 * the lines so far, so an accusation in doubt waits for later ones. It does not need Node.
 */

import type { Basis } from "../read/basis.ts";
import { atLine, HEADER_LINE } from "../read/files/traces.ts";
import { type Call, readHandlerHeader } from "../read/handlers/call.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import { accuseCall } from "../report/explain/calls/accusation.ts";
import { asEvents } from "../report/explain/calls/as-events.ts";
import { diagnosisOf } from "../report/explain/calls/diagnosis.ts";
import { explainCall } from "../report/explain/calls/explain-call.ts";
import { findDesign } from "../report/explain/calls/find-design.ts";
import type { Explanation } from "../report/explain/explain.ts";
import { MEANINGS, type Words } from "../report/explain/meanings.ts";
import { requireAllowable } from "../search/calls/allowable.ts";
import { CallChecker } from "../search/calls/checker.ts";
import { basisOf, notesAtEnd } from "../search/calls/summary.ts";
import type { AllowedRule } from "../search/safe-raft/allowed.ts";
import type { Difference } from "../search/safe-raft/notes.ts";
import { LineSurvey } from "../survey/lines.ts";
import { RunningNames } from "../survey/names/running.ts";
import { type Decision, decide } from "../verdict/decide.ts";
import { type Accusation, weigh } from "../verdict/findings.ts";

/** The first line that fails. */
export interface LineFailure {
  /** From 2: the header is line 1. */
  readonly line: number;
  readonly rule: string;
  readonly message: string;
}

/** The checker of one execution whose lines come in the order of time. */
export class HandlerChecker {
  /** The last line, with the format's own names and with indexes from 1. */
  call: Call | null = null;
  failure: LineFailure | null = null;
  readonly #checker: CallChecker;
  readonly #names: RunningNames;
  readonly #reader: CallReader;
  /** The lines that were read and not checked. */
  readonly #waiting: Call[] = [];
  readonly #survey: LineSurvey;
  /** The call at which the search has stopped. */
  #accusation: Accusation | null = null;
  /** Whether it rests on a field that no line has had. Any later line may have it, so it waits. */
  #awaitsField = false;
  #line = HEADER_LINE;

  /** @param header the first line, parsed @throws TraceFormatError */
  constructor(
    header: unknown,
    {
      name = "trace",
      strict = false,
      allow = [],
    }: { name?: string; strict?: boolean; allow?: readonly string[] } = {},
  ) {
    requireAllowable(allow);
    this.#names = new RunningNames(name, { value: header, line: HEADER_LINE });
    this.#checker = atLine(
      name,
      HEADER_LINE,
      () =>
        new CallChecker(readHandlerHeader(this.#names.lines.header.value), {
          name,
          strict,
          allow,
          diagnose: diagnosisOf,
        }),
    );
    this.#reader = new CallReader(name, this.#checker.indexing);
    this.#survey = new LineSurvey(this.#checker.cluster.header);
  }

  /** Checks the next line, parsed. Lines after a failure are not read. @throws TraceFormatError */
  take(value: unknown): LineFailure | null {
    this.read(value);
    return this.catchUp();
  }

  /**
   * Reads the next line, and leaves its verdict to `catchUp`. It is faster to check many lines in a
   * row than to run other code between them.
   *
   * @throws TraceFormatError
   */
  read(value: unknown): void {
    if (this.failure !== null) return;
    const { name, indexing } = this.#checker;
    const line = ++this.#line;
    const canonical = this.#names.read({ value, line });
    const call = atLine(name, line, () => this.#reader.read(canonical, line));
    this.#survey.takeCall(call, indexing);
    this.#waiting.push(call);
    this.call = call.isInitial ? call : indexing.fromOne(call);
  }

  /** Checks the lines that `read` has read, up to the first that fails. @throws TraceFormatError */
  catchUp(): LineFailure | null {
    const checker = this.#checker;
    for (const call of this.#waiting.splice(0))
      if (checker.failure === null && checker.admit(call)) checker.take(call);

    const decision = this.#awaitsField ? null : this.#decide();
    const { commands } = this.#survey;
    const mayBeSettled = this.#awaitsField || (commands.differ && !commands.isSettled);
    if (decision?.verdict === "NO VERDICT" && !mayBeSettled) throw decision.question;
    return this.failure;
  }

  /** Applies the table to the lines so far, and keeps a failure. Null if nothing was found. */
  #decide(): Decision | null {
    const checker = this.#checker;
    if (checker.failure === null || this.failure !== null) return null;
    this.#accusation ??= accuseCall(checker, checker.failure);

    const byLines = weigh(this.#accusation, this.#survey.unknowns);
    const byNames = weigh(byLines, this.#names.listUnknowns());
    this.#awaitsField = byNames !== byLines;

    const decision = decide([byNames]);
    if (decision.verdict === "FAILED") {
      const { line, rule, text: message } = decision.first;
      this.failure ??= { line, rule, message };
    }
    return decision;
  }

  /**
   * Ends the trace. An earlier line fails now if it lacks a command that no later line has.
   *
   * @throws TraceFormatError with the question, if an accusation is still in doubt
   */
  finish(): LineFailure | null {
    this.catchUp();
    this.#checker.end();

    const decision = this.#decide();
    if (decision?.verdict === "NO VERDICT") throw decision.question;
    return this.failure;
  }

  /** The allowed rules. The proof covers the verdict only if each has a count of 0. */
  get allowed(): readonly AllowedRule[] {
    return this.#checker.cluster.allowed.all;
  }

  /** What is added to positions in the log and to commit indexes, so that the first entry has index 1. */
  get shifts(): { positions: number; progress: number; hasPlaceholder: boolean } {
    return this.#checker.indexing.shifts;
  }

  /** The safe differences from the paper so far, one for each kind. */
  get notes(): readonly Difference[] {
    return [...this.#checker.cluster.notes.all];
  }

  /** What the lines so far have logged, and what they have not. */
  get basis(): Basis {
    return basisOf(this.#checker);
  }

  /** The name of the safe design that the failure fits, if there is one. */
  get safeDesign(): string | undefined {
    const checker = this.#checker;
    return checker.failure ? findDesign(checker, checker.failure) : undefined;
  }

  /**
   * The full explanation of the failure.
   *
   * @param words with them, it has the sentence of the rule
   * @param options with `namesDesigns: false`, a safe design is explained as any other failure
   */
  explain(
    words: Words = new Map(MEANINGS),
    options: { namesDesigns?: boolean } = {},
  ): Explanation | null {
    const checker = this.#checker;
    return (
      checker.failure && explainCall(checker, checker.failure, asEvents(checker), words, options)
    );
  }

  /**
   * Calls `finish`, and gives the notes on how the lines were logged.
   *
   * @throws TraceFormatError if nothing could be compared
   */
  end(): readonly string[] {
    this.finish();
    return notesAtEnd(this.#checker.name, this.#checker, [
      ...this.#names.lines.notices,
      ...this.#reader.notices,
    ]);
  }
}
