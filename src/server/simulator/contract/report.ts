/** The numbers of the rules of HOST_CONTRACT, in src/prove/code-proof/host-contract.ts. */
export const RULE = {
  oneServer: 1,
  onlyCalls: 2,
  sentMessages: 3,
  durableBeforeSend: 4,
  restart: 5,
  execution: 6,
  reads: 7,
  arguments: 8,
} as const;

export type Rule = (typeof RULE)[keyof typeof RULE];

/** Where the checks of one server report. */
export interface Report {
  /** Ends the run. `what` continues a sentence that begins with the server's name. */
  breaks(rule: Rule, what: string): void;
  /** Counts a case that is hard for a host. */
  count(hardCase: string): void;
  /** Counts a case in which the operator or a damaged disk leaves the contract, and not the host. */
  countOutside(what: string): void;
}
