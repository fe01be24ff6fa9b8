/** Collects TLC's messages into the report of one run. */

import type { ErrorFacts } from "../engine/errors.ts";
import { parserErrorText, plainErrorText, readFacts } from "./error-text.ts";
import { TLC_CODE, type TlcMessage, TlcMessageReader } from "./tlc-messages.ts";
import type { CountedLabels } from "./untaken-actions.ts";

/** A state of a counterexample, as TLC prints it. */
export interface PrintedState {
  /** Whether `action` is the model's own, and is shown beside the action of Raft that it takes. */
  readonly isOwnAction?: boolean;
  /** The name of a step that takes no action of Raft, whatever its variable `step` has. */
  readonly shownAs?: string;
  /** The action of the spec that led here, if it was found among the calls of the model's step. */
  readonly call?: TakenCall;
  /** From 1. */
  readonly number: number;
  /** The action that led here, as the spec or the model names it; null for the initial state. */
  readonly action: string | null;
  /** `/\ variable = value` lines. Empty for stuttering and for a loop. */
  readonly text: string;
  /** For a liveness counterexample: the run stutters here, or goes back to an earlier state. */
  readonly ending: "stuttering" | "loop" | null;
}

/** An action with its arguments, and the model's step that has called it. */
export interface TakenCall {
  readonly action: string;
  readonly within?: string;
  readonly parameters: Readonly<Record<string, string>>;
}

export interface TlcProgress {
  readonly generatedStates: number;
  readonly distinctStates: number;
  readonly queue: number;
}

/** The result of one run of TLC. */
export interface TlcReport {
  /** `error`: TLC could not do its work; `problem` says why. */
  readonly result: "pass" | "fail" | "error";
  /** The violated property. Null if TLC does not name it. */
  readonly violated: string | null;
  /** Null unless the result is `error`. */
  readonly problem: string | null;
  /** What is known of the problem. */
  readonly facts?: ErrorFacts | undefined;
  /** TLC's warnings, without duplicates. */
  readonly warnings?: readonly string[];
  readonly counterexample: readonly PrintedState[];
  /**
   * This and the next two are null if the run has not reported them, as after an early error. Random
   * behaviors have only `generatedStates`.
   */
  readonly distinctStates: number | null;
  readonly generatedStates: number | null;
  readonly depth: number | null;
  /** Present if the compiled engine has made the whole search, and has told the inner actions apart. */
  readonly labels?: CountedLabels;
  /** Present if the actions inside a counted one could not be told apart. */
  readonly mayHideActions?: true;
  /** Present if liveness holds only because no behavior is fair. TLC does not notice that. */
  readonly isVacuous?: true;
  /** How often each action of the model's next-state relation was taken; empty without coverage. */
  readonly actions: ReadonlyMap<string, number>;
}

const NUMBER = "([0-9][0-9,.\\u00a0\\u202f]*)";
const STATISTICS = new RegExp(
  `${NUMBER} states generated(?: \\([^)]*\\))?, ${NUMBER} distinct states found(?: \\([^)]*\\))?, ${NUMBER} states left`,
);

const SIMULATED = new RegExp(`${NUMBER} states (?:generated|checked)`);

/** Callbacks for a running TLC. */
export interface Observer {
  readonly onProgress?: (progress: TlcProgress) => void;
  /** Is given each line that the spec prints, by `Print` and `PrintT`. */
  readonly onPrint?: (line: string) => void;
  /** Is given each message of TLC, in order. */
  readonly onMessage?: (message: TlcMessage) => void;
}

/** Progress lines, and the parser's stack trace. */
const NOISE =
  /^(Parsing file|Semantic processing|Linting of|@!@!@ENDRUN|Residual stack trace)| starting at line \d+, column \d+\.$/;

/** A warning about the flags that we chose. */
const ABOUT_JAVA = /garbage collector/;

const NOT_PARSED: ErrorFacts = { reason: { code: "notParsed" } };

/** How many lines outside of messages are kept, to explain a failure. */
const KEPT_LINES = 30;

/** Reads what one run of TLC prints, with `-tool`, into a report. */
export class TlcReportBuilder {
  readonly #observer: Observer;
  readonly #reader = new TlcMessageReader(
    (message) => this.#add(message),
    (line) => {
      if (this.#hasStarted && line !== "") this.#observer.onPrint?.(line);
      this.#keep(line);
    },
  );
  /** The last lines outside of messages. */
  readonly #other: string[] = [];
  readonly #states: PrintedState[] = [];
  readonly #actions = new Map<string, number>();
  readonly #problems: string[] = [];
  readonly #simulates: boolean;
  /** How many states random behaviors went through. */
  #simulated: number | null = null;
  readonly #warnings = new Set<string>();
  /** The lines before TLC's start are the parser's, and not printed by the spec. */
  #hasStarted = false;
  /** TLC has said that it found no error, or has ended its random behaviors without a violation. */
  #succeeded = false;
  #isUnparsed = false;
  /** TLC has reported a violation. `#violated` stays null if it gave no name. */
  #failed = false;
  #violated: string | null = null;
  #counts: TlcProgress | null = null;
  #depth: number | null = null;

  /**
   * @param simulates whether TLC explores random behaviors. It then reports no success, only its
   * end.
   */
  constructor(observer: Observer, simulates = false) {
    this.#observer = observer;
    this.#simulates = simulates;
  }

  onText(text: string): void {
    this.#reader.write(text);
  }

  onError(text: string): void {
    for (const line of text.split("\n")) this.#keep(line);
  }

  #keep(line: string): void {
    if (NOISE.test(line) || line.trim() === "") return;
    this.#other.push(line);
    if (this.#other.length > KEPT_LINES) this.#other.shift();
  }

  #add(message: TlcMessage): void {
    this.#observer.onMessage?.(message);
    switch (message.code) {
      case TLC_CODE.invariantViolatedInitially:
      case TLC_CODE.propertyViolatedInitially:
        this.#recordViolation(/(?:Invariant|Property) (\S+)/.exec(message.text)?.[1]);
        this.#states.push({
          number: 1,
          action: null,
          text: message.text.slice(message.text.indexOf("\n") + 1),
          ending: null,
        });
        break;
      case TLC_CODE.invariantViolated:
        this.#recordViolation(/Invariant (\S+) is violated/.exec(message.text)?.[1]);
        break;
      case TLC_CODE.actionPropertyViolated:
        this.#recordViolation(/Action property (.+) is violated/s.exec(message.text)?.[1]);
        break;
      case TLC_CODE.deadlock:
        this.#recordViolation("Deadlock");
        break;
      case TLC_CODE.temporalPropertyViolated:
        // Only a later TLC names it.
        this.#recordViolation(/Temporal property (\S+) was violated/.exec(message.text)?.[1]);
        break;
      // The distributed mode reports a violation only by these two codes.
      case TLC_CODE.behaviorUpToHere:
      case TLC_CODE.counterexample:
        this.#recordViolation(undefined);
        break;
      case TLC_CODE.starting:
        this.#hasStarted = true;
        break;
      case TLC_CODE.success:
        this.#succeeded = true;
        break;
      case TLC_CODE.finished:
        this.#succeeded ||= this.#simulates && !this.#failed;
        break;
      case TLC_CODE.state:
      case TLC_CODE.stuttering:
      case TLC_CODE.backToState:
        this.#states.push(printedState(message.text));
        break;
      case TLC_CODE.depth:
        this.#depth = numberIn(message.text, /search is ([0-9,.]+)\.?$/);
        break;
      case TLC_CODE.statistics:
      case TLC_CODE.progress:
        this.#readCounts(message.text);
        break;
      case TLC_CODE.simulationProgress:
        this.#simulated = numberIn(message.text, SIMULATED) ?? this.#simulated;
        break;
      case TLC_CODE.actionCoverage:
        this.#readCoverage(message.text);
        break;
      case TLC_CODE.parsingFailed:
        this.#isUnparsed = true;
        this.#problems.push(message.text);
        break;
      default:
        if (message.severity === "warning" && !ABOUT_JAVA.test(message.text)) {
          this.#warnings.add(
            plainErrorText(message.text.replace(/\(Use the -nowarning.*/, "")).trim(),
          );
        }
        if (message.severity === "error" || message.severity === "bug") {
          this.#problems.push(message.text);
        }
    }
  }

  /** @param exitCode null where the process was killed */
  report(exitCode: number | null): TlcReport {
    this.#reader.end();
    // A pass needs TLC's own word, or a run that was killed would pass. Random behaviors must also
    // have visited a state, because TLC reports only their end.
    const lacksSuccess = !this.#succeeded || (this.#simulates && !this.#simulated);
    // An error outweighs a violation: TLC also prints the behavior that leads to an error.
    const isBroken = this.#problems.length > 0 || (lacksSuccess && !this.#failed);
    let result: TlcReport["result"] = this.#failed ? "fail" : "pass";
    if (isBroken) result = "error";
    const problem = isBroken ? this.#problem(exitCode, this.#other.join("\n")) : null;
    return {
      result,
      violated: this.#violated,
      problem,
      ...(problem !== null && { facts: this.#isUnparsed ? NOT_PARSED : readFacts(problem) }),
      warnings: [...this.#warnings],
      counterexample: this.#states,
      distinctStates: this.#counts?.distinctStates ?? null,
      generatedStates: this.#counts?.generatedStates ?? this.#simulated,
      depth: this.#depth,
      actions: this.#actions,
    };
  }

  #problem(exitCode: number | null, otherOutput: string): string {
    if (this.#isUnparsed) return parserErrorText(otherOutput);
    const problems = this.#problems.join("\n").trim();
    return problems === ""
      ? `TLC ended with exit code ${exitCode}:\n${otherOutput.trim()}`
      : plainErrorText(problems);
  }

  /** One violation has several messages, and not all name the property. The first name counts. */
  #recordViolation(property: string | undefined): void {
    this.#failed = true;
    this.#violated ??= property ?? null;
  }

  #readCounts(text: string): void {
    const match = STATISTICS.exec(text);
    if (match === null) return;
    this.#counts = {
      generatedStates: toNumber(match[1]),
      distinctStates: toNumber(match[2]),
      queue: toNumber(match[3]),
    };
    this.#observer.onProgress?.(this.#counts);
  }

  /**
   * Reads `<Action line … of module …>: distinct:generated`. One action may have several such
   * lines.
   */
  #readCoverage(text: string): void {
    const match = /^<(\S+) .*>: [0-9]+:([0-9]+)$/.exec(text.trim());
    const name = match?.[1];
    if (name === undefined) return;
    this.#actions.set(name, (this.#actions.get(name) ?? 0) + Number(match?.[2]));
  }
}

function printedState(text: string): PrintedState {
  const [first = "", ...rest] = text.split("\n");
  const number = Number(/^(\d+): /.exec(first)?.[1] ?? 0);
  const action = /^\d+: <(\S+) line /.exec(first)?.[1] ?? null;
  return { number, action, text: rest.join("\n").trim(), ending: endingOf(first) };
}

function endingOf(heading: string): PrintedState["ending"] {
  if (heading.includes("Stuttering")) return "stuttering";
  return heading.includes("Back to state") ? "loop" : null;
}

function numberIn(text: string, pattern: RegExp): number | null {
  const found = pattern.exec(text.trim())?.[1];
  return found === undefined ? null : toNumber(found);
}

function toNumber(text: string | undefined): number {
  return Number((text ?? "0").replaceAll(/[^0-9]/g, ""));
}
