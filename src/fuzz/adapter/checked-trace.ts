import {
  type AllowedRule,
  type Call,
  differenceText,
  type Explanation,
  HandlerJudge,
  HarmJudge,
  type LineFailure,
  readWords,
} from "../../../trace-check/index.ts";
import { TraceFormatError } from "../../trace/error.ts";
import type { Violation } from "../sim/oracles/violation.ts";
import { AdapterError, excerpt, LONG_EXCERPT, writeExactly } from "./protocol.ts";

/** "off" only records: for runs that were judged before, and for the benchmark. */
export type Judging = "safety" | "strict" | "off";

const TRACE_NAME = "the run";
const LOCATION_PREFIX = /^the run(:\d+)?: /;

/** With late verdicts, so many lines are judged together. */
const LINES_JUDGED_TOGETHER = 500;

interface Manner {
  readonly judgesLate?: boolean | undefined;
  readonly seeksHarm?: boolean | undefined;
}

/** The handler trace of one run, and its judge. */
export class JudgedTrace {
  readonly lines: object[];
  readonly #judge: HandlerJudge | null;
  /** Present if the run goes on after a broken rule. Only its failure ends the run then. */
  readonly #harmJudge: HarmJudge | null;
  readonly #firstCalls: object[] = [];
  readonly #judgesLate: boolean;

  /** With `judgesLate`, `add` may leave a line to a later call, or to `catchUp`. */
  constructor(fields: object, judging: Judging, { judgesLate, seeksHarm }: Manner = {}) {
    this.#judgesLate = judgesLate === true && seeksHarm !== true;
    const header = { format: "lockstep-raft-handlers", version: 1, ...fields };
    this.lines = [header];
    this.#harmJudge = seeksHarm ? new HarmJudge(header, TRACE_NAME) : null;
    this.#judge =
      judging === "off"
        ? null
        : new HandlerJudge(header, { name: TRACE_NAME, strict: judging === "strict" });
  }

  /** The last line, as the judge has read it. */
  get call(): Call | null {
    return (this.#harmJudge ?? this.#judge)?.call ?? null;
  }

  /** In a run that seeks harm: the first line that breaks a rule. */
  get cause(): LineFailure | null {
    return this.#harmJudge && (this.#judge?.failure ?? null);
  }

  /** In such a run: the first line at which the second judge fails. */
  get harm(): LineFailure | null {
    return this.#harmJudge?.failure ?? null;
  }

  add(line: object): Violation | null {
    this.lines.push(line);
    asAdapterError(() => this.#judge?.read(line));
    asAdapterError(() => this.#harmJudge?.take(line));
    const isDue = !this.#judgesLate || this.lines.length % LINES_JUDGED_TOGETHER === 0;
    return isDue ? this.catchUp() : null;
  }

  /** Judges the lines that have no verdict yet. The trace then ends with the first that fails. */
  catchUp(): Violation | null {
    const failure = asAdapterError(() => this.#judge?.catchUp());
    if (failure && this.#judgesLate) this.lines.length = failure.line;
    return violationOf(this.#harmJudge ? this.harm : failure);
  }

  /**
   * Call it after the last line. Only then can the judge know that a command was never listed as
   * applied.
   */
  finish(): Violation | null {
    const failure = this.#judge?.finish();
    return violationOf(this.#harmJudge ? this.#harmJudge.finish() : failure);
  }

  /** How often each allowed rule was false. */
  get allowed(): readonly AllowedRule[] {
    return this.#judge?.allowed ?? [];
  }

  /**
   * Holds back a server's first line until all servers have started, because initial states must
   * come before all calls.
   */
  addStart(line: object, isLast: boolean): Violation | null {
    this.#firstCalls.push(line);
    if (!isLast) return null;
    let violation: Violation | null = null;
    for (const each of this.#firstCalls) violation = this.add(each);
    return violation;
  }

  /** The safe differences from the paper so far, one for each kind. */
  get differences(): readonly { readonly kind: string }[] {
    return this.#judge?.notes ?? [];
  }

  /** Safe differences from the paper, and notes on how the lines were logged. */
  notes(): readonly { readonly kind: string; readonly text: string }[] {
    const judge = this.#judge;
    if (judge === null) return [];
    const notices = asAdapterError(() => judge.end()).map((text) =>
      excerpt(text.replace(LOCATION_PREFIX, "")),
    );
    return [
      ...judge.notes.map((note) => ({
        kind: note.kind,
        text: differenceText(note).replace(LOCATION_PREFIX, ""),
      })),
      ...notices.map((text) => ({ kind: text.split(":")[0] ?? "", text })),
    ];
  }

  async explain(): Promise<Explanation | null> {
    return this.#judge?.failure ? this.#judge.explain(readWords()) : null;
  }

  text(): string {
    return this.lines.map((line) => `${writeExactly(line)}\n`).join("");
  }
}

function violationOf(failure: LineFailure | null | undefined): Violation | null {
  return failure
    ? { property: failure.rule, explanation: excerpt(failure.message, LONG_EXCERPT) }
    : null;
}

function asAdapterError<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    throw new AdapterError(
      `The answer cannot be read: ${error.message.replace(LOCATION_PREFIX, "")}`,
    );
  }
}
