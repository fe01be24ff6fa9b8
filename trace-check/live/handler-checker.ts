/**
 * Checks a handler trace that is still being recorded. The running search says when to ask, and the
 * stages give each verdict, from the recorded lines.
 */

import { IS_SPEC_PROVED } from "../../src/tla/engine/unproved.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { findAllowedCause } from "../diagnosis/after-allowed.ts";
import { findDesign } from "../diagnosis/find-design.ts";
import type { Basis } from "../read/basis.ts";
import { type Note, noteText } from "../read/files/note.ts";
import type { Call } from "../read/handlers/call.ts";
import { asEvents } from "../report/explain/calls/as-events.ts";
import { explainCall } from "../report/explain/calls/explain-call.ts";
import type { Explanation } from "../report/explain/explain.ts";
import { MEANINGS, type Words } from "../report/explain/meanings.ts";
import { requireAllowable } from "../search/calls/allowable.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import { basisOf } from "../search/calls/summary.ts";
import type { AllowedRule } from "../search/safe-raft/allowed.ts";
import type { Difference } from "../search/safe-raft/notes.ts";
import type { Outcome } from "../stages/outcome.ts";
import { listOpenCauses } from "../verdict/contract.ts";
import { Guessed, Question } from "../verdict/question.ts";
import { LogEnds } from "./log-ends.ts";
import { makePlain } from "./plain-line.ts";
import { RecordedLines } from "./recorded-lines.ts";
import { RunningSearch } from "./running-search.ts";

/** The first line that fails. */
export interface LineFailure {
  /** From 2: the header is line 1. */
  readonly line: number;
  readonly rule: string;
  readonly message: string;
}

/** The checker of one execution whose lines come in the order of time. It gives the verdicts of `checkTraces`. */
export class HandlerChecker {
  /** The last line, with the format's own names and with indexes from 1. */
  call: Call | null = null;
  failure: LineFailure | null = null;
  readonly #search: RunningSearch;
  readonly #lines: RecordedLines;
  readonly #logEnds: LogEnds;
  readonly #options: { strict: boolean; allow: readonly string[]; isSimulated: boolean };
  /** How far the stages have checked, and their answer: an outcome or a question. */
  #checkedUpTo = 0;
  #outcome: Outcome | null = null;
  #question: TraceFormatError | null = null;
  /** Whether that question goes away if a later line applies a command in the form of its entry. */
  #awaitsCommand = false;
  /** Whether an invalid line has followed the failure. The trace ends before that line. */
  #hasEnded = false;

  /** @param header the first line, parsed @throws TraceFormatError */
  constructor(
    header: unknown,
    {
      name = "trace",
      strict = false,
      allow = [],
      simulated = false,
    }: {
      name?: string;
      strict?: boolean;
      allow?: readonly string[];
      /**
       * Whether you make each call yourself, log each call and restart, and never change a line
       * later. The first failure then ends the trace, and a run without a stop is read only once.
       */
      simulated?: boolean;
    } = {},
  ) {
    requireAllowable(allow);
    this.#options = { strict, allow, isSimulated: simulated };
    this.#search = new RunningSearch(header, { name, strict, allow });
    this.#lines = new RecordedLines(name, { mayChange: !simulated });
    this.#lines.add(header, this.#search.ignored);
    this.#logEnds = new LogEnds(this.#search);
  }

  /**
   * Checks the next line, parsed. A failure is the verdict on the lines up to it. Later lines do
   * not throw, and count only in `finish`, up to the first invalid one. It guesses no names. A
   * field that the format does not have may hold anything, such as a timer.
   *
   * @throws TraceFormatError
   */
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
    this.#readPlain(makePlain(value));
  }

  #readPlain(value: unknown): void {
    const line = this.#lines.last + 1;
    if (this.failure === null) {
      try {
        this.call = this.#search.read(value, line);
      } finally {
        this.#record(value);
      }
      return;
    }

    this.#hasEnded ||= this.#options.isSimulated || !this.#search.canRead(value, line);
    if (!this.#hasEnded) this.#record(value);
  }

  #record(value: unknown): void {
    const isCopied = !this.#options.isSimulated && this.#lines.isWhole;
    this.#lines.add(isCopied ? this.#logEnds.shorten(value) : value, this.#search.ignored);
  }

  /** Checks the lines that `read` has read, up to the first that fails. @throws TraceFormatError */
  catchUp(): LineFailure | null {
    const search = this.#search;
    search.catchUp();
    if (search.stop === null || this.failure !== null) return this.failure;

    if (this.#checkedUpTo < search.stop) this.#check(search.stop);
    if (this.#isDue) this.#check(this.#lines.last);

    const question = this.#question;
    const mayWait = question instanceof Question && (search.awaitsCommand || search.awaitsField);
    if (question !== null && !mayWait) throw question;
    return this.failure;
  }

  /**
   * Ends the trace, and gives the verdict on all its lines. A later line can make an earlier one
   * fail, and it can explain a failure that `take` has returned. Null stands for PASSED and for
   * UNCERTIFIED, so assert `certified` too.
   *
   * @throws TraceFormatError with the question, if the trace has no verdict
   */
  finish(): LineFailure | null {
    const { isSimulated } = this.#options;
    if (isSimulated) this.catchUp();
    else this.#search.catchUp();

    const isOpen = this.#search.end();
    const checksAll = !isSimulated && this.#lines.isWhole;
    if (checksAll || (isOpen && this.failure === null)) this.#check(this.#lines.last);

    if (this.#question !== null) throw this.#question;
    return this.failure;
  }

  /** Whether the stages should get the lines after a stop that was no failure. */
  get #isDue(): boolean {
    if (this.failure !== null) return false;
    if (this.#question !== null) return this.#awaitsCommand && !this.#search.awaitsCommand;
    // The search cannot go on. With each doubling, the cost stays linear.
    return this.#lines.last >= 2 * this.#checkedUpTo;
  }

  /** Takes the verdict of the stages on the lines up to this one. */
  #check(last: number): void {
    if (last === this.#checkedUpTo) return;
    const skipsCertificates = this.#options.isSimulated && last === this.#search.stop;
    const answer = this.#lines.check(last, { ...this.#options, skipsCertificates });
    // Beyond the recorded lines, the running search counts, unless the stages have overruled it.
    const isOverruled = (this.#search.stop ?? Infinity) <= this.#checkedUpTo;
    // A simulated run ends early behind an allowed step. That accuses nobody, so it needs no answer.
    const behindAllowed =
      this.#options.isSimulated &&
      answer instanceof Guessed &&
      this.#search.findStopBehindAllowed();
    const finding = behindAllowed || (answer ?? this.#search.findBrokenRule(last, { isOverruled }));

    this.#checkedUpTo = last;
    this.#awaitsCommand = this.#search.awaitsCommand || last < this.#lines.last;
    this.#question = finding instanceof TraceFormatError ? finding : null;
    this.#outcome = answer instanceof TraceFormatError ? null : answer;
    const broken = "rule" in finding ? finding : this.#outcome?.broken;
    this.failure = broken ? { line: broken.line, rule: broken.rule, message: broken.text } : null;
  }

  /** The search of the stages if it has got further, and otherwise the running one. */
  get #checker(): CallChecker {
    const outcome = this.#outcome;
    const isFurther = this.#search.stop !== null || this.failure !== null;
    return isFurther && outcome && "checker" in outcome ? outcome.checker : this.#search.checker;
  }

  /** The report of a verdict that rests on messages or on harm, and not on a search of calls. */
  get #ready() {
    return this.#outcome && "ready" in this.#outcome ? this.#outcome.ready : null;
  }

  /** After `finish`: whether it has a certificate whose assumptions are all allowed. A simulated run usually seeks no certificate. */
  get certified(): boolean {
    const hasAllLines = this.#checkedUpTo === this.#lines.last;
    const counts = this.#outcome?.part.counts;
    if (!IS_SPEC_PROVED || !hasAllLines || counts?.certifiedTraces !== 1) return false;
    const allow = this.allowed.map(({ rule }) => rule);
    return listOpenCauses(counts, allow).length === 0;
  }

  /** The allowed rules. The proof covers the verdict only if each has a count of 0. */
  get allowed(): readonly AllowedRule[] {
    const ofMessages = this.failure === null ? this.#ready?.counts.allowed : undefined;
    return ofMessages ?? this.#checker.cluster.allowed.all;
  }

  /** What is added to positions in the log and to commit indexes, so that the first entry has index 1. */
  get shifts(): { positions: number; progress: number; hasPlaceholder: boolean } {
    return this.#search.checker.indexing.shifts;
  }

  /** The safe differences from the paper so far, one for each kind. */
  get notes(): readonly Difference[] {
    return [...this.#checker.cluster.notes.all];
  }

  /** What the lines so far have logged, and what they have not. */
  get basis(): Basis {
    return this.#ready?.counts.basis ?? basisOf(this.#checker);
  }

  /** The name of the safe design that the failure fits, if there is one. */
  get safeDesign(): string | undefined {
    const checker = this.#checker;
    return checker.failure && !this.#ready ? findDesign(checker, checker.failure) : undefined;
  }

  /** If the failure only says that the check cannot continue after an allowed step: the allowed name. */
  get allowedCause(): string | undefined {
    const checker = this.#checker;
    if (checker.failure === null || this.#ready || this.#outcome?.harm) return undefined;
    return findAllowedCause(checker, checker.failure);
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
    if (this.#ready) return this.#ready.checked?.explanation ?? null;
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
    return this.listNotes().map(noteText);
  }

  /**
   * The same as data.
   *
   * @internal
   */
  listNotes(): readonly Note[] {
    this.finish();
    return this.#outcome?.notes ?? this.#search.listNotes();
  }
}
