/** What a chaos test needs of the check. `src/cli/chaos/waves.ts` provides it. */

/** Why a trace is red. */
export interface Cause {
  /** As `--expect` takes it. */
  readonly name: string;
  /** The rule, or UNCERTIFIED or NO_VERDICT. */
  readonly rule: string;
  /** The last line that it rests on. */
  readonly line: number;
}

export interface RedTrace {
  readonly file: string;
  readonly cause: Cause;
}

/** What the check of one wave has found. */
export interface WaveVerdict {
  /** The red trace that the report explains first. An expected failure is not red. */
  readonly red: string | undefined;
  /** The traces that no report of a red test needs. */
  readonly green: readonly string[];
}

export interface Checker {
  /** Checks the traces of one wave, and keeps the result for the report. */
  check(files: readonly string[]): Promise<WaveVerdict>;
  /** All red traces so far. The report explains the first one first. */
  listRed(): readonly RedTrace[];
  /** Checks a trace for one cause, and keeps nothing. Undefined if it is green, or has another first. */
  findAgain(file: string, cause: Cause): Promise<Cause | undefined>;
  /** Checks a trace, and lets the report explain it before all others. */
  putFirst(file: string): Promise<void>;
}
