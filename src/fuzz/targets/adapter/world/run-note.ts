/** A remark on a run. A report shows the first one of each kind. */
export interface RunNote {
  readonly kind: string;
  readonly text: string;
  /** Whether it is a safe difference from the paper. Its kind is then the name of that. */
  readonly isDifference?: true;
}

/** The key of the notes of the runs in a report. As a symbol, it stays out of the JSON report. */
export const RUN_NOTES = Symbol("the notes of the runs");
