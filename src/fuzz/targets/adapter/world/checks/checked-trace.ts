import {
  type AllowedRule,
  type Call,
  classifyNote,
  type Explanation,
  HandlerChecker,
  HarmChecker,
  type LineFailure,
  type Note,
  noteDifference,
  noteQuestion,
  noteWords,
  Question,
  readWords,
} from "../../../../../../trace-check/index.ts";
import { excerpt, LONG_EXCERPT } from "../../../../../support/text.ts";
import { TraceFormatError } from "../../../../../trace/error.ts";
import type { Violation } from "../../../../moves/violation.ts";
import { AdapterError, writeExactly } from "../../protocol/protocol.ts";
import type { RunNote } from "../run-note.ts";

/** "off" only records: for runs that were checked before, and for the benchmark. */
export type CheckMode = "safety" | "strict" | "off";

const TRACE_NAME = "the run";

/** With late verdicts, this many lines are checked together. */
const LINES_CHECKED_TOGETHER = 500;

interface Manner {
  readonly checksLate?: boolean | undefined;
  readonly seeksHarm?: boolean | undefined;
}

/**
 * A whole run breaks a rule, but perhaps only because its answers do not say enough.
 *
 * It neither passes nor accuses the Raft. For example, the answers list applied commands in another
 * form than the entries have. The checker cannot tell that from a wrong command, so the error asks
 * for the same form.
 */
export class OpenQuestion extends AdapterError {}

/** Such a question about one run, and not about a whole search. */
export class RunQuestion extends OpenQuestion {}

/** The error for a run that has no verdict. */
export function askAboutRun(question: string): RunQuestion {
  return new RunQuestion(`The run has no verdict: ${question}`);
}

/** Rethrows the question of a run with the way to repeat that run. */
export function addReplay(error: unknown, replay: string): never {
  throw error instanceof RunQuestion ? new RunQuestion(`${error.message}\n${replay}`) : error;
}

/**
 * The handler trace of one run, and its checker.
 *
 * Each answer that shows a state adds a line, such as "s2 received this RequestVote, sent this
 * vote, and now has this state". So `lockstep check` can check a saved run again.
 */
export class RunTrace {
  readonly lines: object[];
  readonly #checker: HandlerChecker | null;
  /** Present if the run goes on after a broken rule. Only its failure ends the run then. */
  readonly #harmChecker: HarmChecker | null;
  readonly #firstCalls: object[] = [];
  readonly checksLate: boolean;

  /** With `checksLate`, `add` may leave a line to a later call, or to `catchUp`. */
  constructor(fields: object, checkMode: CheckMode, { checksLate, seeksHarm }: Manner = {}) {
    this.checksLate = checksLate === true && seeksHarm !== true;
    const header = { format: "lockstep-raft-handlers", version: 1, ...fields };
    this.lines = [header];
    this.#harmChecker = seeksHarm ? new HarmChecker(header, TRACE_NAME) : null;
    this.#checker =
      checkMode === "off"
        ? null
        : new HandlerChecker(header, {
            name: TRACE_NAME,
            strict: checkMode === "strict",
            simulated: true,
          });
  }

  /** The last line, as the checker has read it. */
  get call(): Call | null {
    return (this.#harmChecker ?? this.#checker)?.call ?? null;
  }

  /** What the checker adds to the Raft's indexes. */
  get shifts() {
    return this.#checker?.shifts ?? { positions: 0, progress: 0, hasPlaceholder: false };
  }

  /** In a run that seeks harm: the first line that breaks a rule. */
  get cause(): LineFailure | null {
    return this.#harmChecker && (this.#checker?.failure ?? null);
  }

  /** In such a run: the first line at which the invariant check fails. */
  get harm(): LineFailure | null {
    return this.#harmChecker?.failure ?? null;
  }

  /** The name of the safe design that the first wrong step fits, if there is one. */
  get safeDesign(): string | undefined {
    return this.#checker?.safeDesign;
  }

  /** If the check cannot continue after an allowed step: the name that allows it. */
  get allowedCause(): string | undefined {
    return this.#harmChecker ? undefined : this.#checker?.allowedCause;
  }

  /** The line of that step. */
  get allowedStop(): number | undefined {
    if (this.allowedCause === undefined) return undefined;
    return this.#checker?.failure?.line ?? this.lines.length;
  }

  add(line: object): Violation | null {
    this.lines.push(line);
    asAdapterError(() => this.#checker?.read(line));
    asAdapterError(() => this.#harmChecker?.take(line));
    const isDue = !this.checksLate || this.lines.length % LINES_CHECKED_TOGETHER === 0;
    return isDue ? this.catchUp() : null;
  }

  /** Checks the lines that have no verdict yet. The trace then ends with the first that fails. */
  catchUp(): Violation | null {
    const failure = asAdapterError(() => this.#checker?.catchUp());
    if (failure && this.checksLate) this.lines.length = failure.line;
    return violationOf(this.#harmChecker ? this.harm : failure);
  }

  /**
   * Call it after the last line. Only then can the checker know that a command was never listed as
   * applied.
   */
  finish(): Violation | null {
    const failure = asAdapterError(() => this.#checker?.finish(), this.lines);
    return violationOf(this.#harmChecker ? this.#harmChecker.finish() : failure);
  }

  /** How often each allowed rule was false. */
  get allowed(): readonly AllowedRule[] {
    const all = this.#checker?.allowed ?? [];
    const [cause, line] = [this.allowedCause, this.allowedStop];
    if (line === undefined) return all;

    // The checker counts only steps that it could try.
    const { server } = this.lines[line - 1] as { server: string };
    const first = { file: TRACE_NAME, line, server };
    return all.map((each) =>
      each.rule === cause && each.count === 0 ? { ...each, count: 1, first } : each,
    );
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
    return this.#checker?.notes ?? [];
  }

  /**
   * Safe differences from the paper, and notes on how the lines were logged.
   *
   * @param readsPreVotes whether the simulator reads the pre-votes that the checker has ignored
   */
  notes({ readsPreVotes = false } = {}): readonly RunNote[] {
    const checker = this.#checker;
    if (checker === null) return [];
    const notices = asAdapterError(() => checker.listNotes())
      .filter((note) => !(readsPreVotes && ignoresOnlyPreVotes(note)))
      .map((note) => ({ kind: classifyNote(note), text: excerpt(noteWords(note)) }));
    const differences = checker.notes
      .map(noteDifference)
      .map(({ kind, text }) => ({ kind, text, isDifference: true }) as const);
    return [...differences, ...notices];
  }

  async explain({ namesDesigns = true } = {}): Promise<Explanation | null> {
    return this.#checker?.failure ? this.#checker.explain(readWords(), { namesDesigns }) : null;
  }

  text(): string {
    return this.lines.map((line) => `${writeExactly(line)}\n`).join("");
  }
}

function ignoresOnlyPreVotes(note: Note): boolean {
  return note.kind === "claimsNothing" && "names" in note && note.names?.join() === "pre-votes";
}

function violationOf(failure: LineFailure | null | undefined): Violation | null {
  return failure
    ? { property: failure.rule, explanation: excerpt(failure.message, LONG_EXCERPT) }
    : null;
}

/** The options that a question advises are those of `lockstep check`. The fuzzer has none of them. */
function describeRemedy({ remedy, withoutOptions }: Question): string {
  if (withoutOptions === undefined) return `${remedy}.`;
  return [
    ...withoutOptions,
    "Let the adapter answer in the names and indexes of the format. If it does so already, suspect a bug in your Raft.",
  ].join(". ");
}

/** @param lines for a question at the end of a run, when no call is under way */
function asAdapterError<Result>(read: () => Result, lines: readonly object[] = []): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    if (error instanceof Question) {
      const line = lines[error.line - 1];
      const place = line
        ? `\nLine ${error.line} of its trace: ${excerpt(writeExactly(line), LONG_EXCERPT)}`
        : "";
      const stake = error.rulesAtStake
        ? ` If nothing is missing, it fails by ${error.rulesAtStake[0]}.`
        : "";
      throw askAboutRun(`${error.problem}.${stake} ${describeRemedy(error)}${place}`);
    }
    throw new AdapterError(`The answer cannot be read: ${noteQuestion(error).text}`);
  }
}
