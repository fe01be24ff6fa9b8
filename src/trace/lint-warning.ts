/**
 * A lint warning: the trace is well-formed, but its logger has probably misunderstood the format.
 */
export interface LintWarning {
  readonly rule:
    | "serverWithoutEvents"
    | "variableNeverLogged"
    | "variableNotListed"
    | "stepsInOne"
    | "incompleteStep"
    | "restartAtFirst"
    | "restartWithoutLog"
    | "wholeLogs"
    | "nothingReceived"
    | "receivedBeforeSent"
    | "neverSent"
    | "wrongReceiver"
    | "writtenOtherwise";
  readonly line: number;
  readonly problem: string;
  readonly remedy: string;
  readonly count: number;
}

/** A warning without its line and its count. */
export type LintProblem = Omit<LintWarning, "line" | "count">;
