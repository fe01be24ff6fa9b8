/** How much a check does. A trial that needs only a part of the answer takes a lower level. */

/** What a check can do besides applying the rules. */
type Task =
  /** Without it, a trial that breaks no rule counts as certified. */
  | "certificate"
  /** Looks for harm, also behind the first broken rule. */
  | "harm"
  /** Looks for a slip of the logger that explains a failure. */
  | "slips"
  /** Surveys the first lines of a wire trace. That only explains what the rules find. */
  | "wireSurvey";

export type Effort = ReadonlySet<Task>;

const level = (...tasks: Task[]): Effort => new Set(tasks);

/** The levels, each named after what it finds out. */
export const EFFORT = {
  /** The verdict. */
  verdict: level("wireSurvey", "slips", "harm", "certificate"),
  /** The verdict, if the logger is known to omit nothing. */
  verdictAsLogged: level("wireSurvey", "harm", "certificate"),
  /** Whether it fails, or gets a question. */
  faults: level("wireSurvey", "slips", "harm"),
  /** Whether it has any fault, whatever may excuse that. */
  faultsAsLogged: level("wireSurvey", "harm"),
  /** Whether it passes, or else where it first fails or gets a question. */
  passOrFirstFault: level("wireSurvey", "slips", "certificate"),
  /** Where it first fails or gets a question. */
  firstFault: level("wireSurvey", "slips"),
  /** Whether it has a certificate. */
  certificate: level("wireSurvey", "certificate"),
  /** Whether some line stops the rules. */
  stop: level(),
} as const;

/** The same options, but they do no more than this level does. */
export function limitEffort<Options extends { readonly effort: Effort }>(
  options: Options,
  limit: Effort,
): Options {
  return { ...options, effort: level(...[...options.effort].filter((it) => limit.has(it))) };
}
