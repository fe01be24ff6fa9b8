/** The number of a rule of HOST_CONTRACT. */
export type Rule = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;

/** Where the checks of one server report. */
export interface Report {
  /** Ends the run. `what` continues a sentence that begins with the server's name. */
  breaks(rule: Rule, what: string): void;
  /** Counts a case that is hard for a host. */
  count(hardCase: string): void;
  /** Counts a case in which the operator or a damaged disk leaves the contract, and not the host. */
  countOutside(what: string): void;
}
