/** All that a report says about one rule or guard. */
import type { StepContext } from "../context.ts";

/** The values that a rule reads, as a sentence. Undefined if the event does not have them. */
export type DescribeFacts = (context: StepContext) => string | undefined;

export interface Rule {
  /**
   * `requires`: a step needs it to be true. `forbids`: it rejects a step when it is true. `value`:
   * it computes a value, and is neither true nor false.
   */
  readonly form: "requires" | "forbids" | "value";
  /** Null if the rule's own sentence is enough. */
  readonly facts: DescribeFacts | null;
  /** What the server should do, if the advice for its action does not fit. */
  readonly instead?: string;
  /** The variable that a restart must keep by this rule. */
  readonly recovers?: string;
  /** Other mistakes look the same in a call, so a report does not say that this rule is missing. */
  readonly isAmbiguous?: true;
  /** A design that breaks the rule, and the condition under which that is safe. */
  readonly safeDesign?: SafeDesign;
  /** Mistakes of a logger that make a correct server break the rule. */
  readonly hints?: readonly string[];
}

/** A rule that spec/data/rules.json does not have, with its section of the paper and its sentence. */
export interface DescribedRule extends Rule {
  readonly section: string;
  readonly sentence: string;
}

/** `design` completes "A Raft that". `condition` completes "Use it only if you know that". */
export type SafeDesign = readonly [design: string, condition: string];

export const OTHER_CHANGES: SafeDesign = [
  "changes its members in another way",
  "the quorums of any two configurations that can be in use at the same time have a server in common",
];

export const COMMITS_ITSELF: SafeDesign = [
  "lets followers find out themselves what is committed",
  "a follower commits only an entry of the current term that a quorum has stored",
];
