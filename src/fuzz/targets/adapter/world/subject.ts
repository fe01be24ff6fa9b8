import type { Deadline } from "../../../engine/deadline.ts";
import type { Fields } from "../protocol/answer.ts";
import type { Adapter, AdapterOffers } from "../protocol/protocol.ts";
import type { CheckMode } from "./checks/checked-trace.ts";
import type { Demands } from "./checks/demands.ts";
import type { ExtraChecker } from "./checks/extra-checker.ts";

/** Gives `from` to the messages of an adapter that needs it. See `faults/senders.ts`. */
export interface Senders {
  /** A message as its receiver gets it. Call it only within `settle`. */
  label(content: Fields, from: string): Fields;
  /** Makes a run. That begins again if the adapter's need must be found out first. */
  settle<Result>(run: () => Promise<Result>): Promise<Result>;
}

/**
 * A Raft under test, with all that decides how its runs are made and checked. Each piece of work
 * takes a copy with its own settings. For example, the search for harm uses `{ ...subject,
 * seeksHarm: true }`. Its runs have the same adapter, but go on after a broken rule.
 */
export interface Subject {
  readonly adapter: Adapter;
  readonly offers: AdapterOffers;
  readonly checkMode: CheckMode;
  readonly demands: Demands;
  /** Without it, each message arrives as it was sent. */
  readonly senders?: Senders | undefined;
  /** Rules that may be false, and demands that may be missed. The rules go into the header of each trace. */
  readonly allow?: readonly string[] | undefined;
  /** The known failures that a run goes past. See `skips.ts`. */
  readonly skips?: readonly string[] | undefined;
  /** The cause that shrinking and the search for harm must keep. See `counterexample/failure-cause.ts`. */
  readonly cause?: string;
  /** When shrinking and the search for harm must end. */
  readonly deadline?: Deadline | undefined;
  /** Gets what those two have reached so far, as the beginning of a sentence. */
  readonly noteProgress?: (text: string) => void;
  /** Whether the adapter's output is kept for each move, which is slower. */
  readonly keepsOutput?: boolean;
  /**
   * Whether many moves are checked together, which is faster. A run may then continue after a wrong
   * move, so only the verdict of `finish` counts.
   */
  readonly checksLate?: boolean;
  /** Whether a run continues after a broken rule, until the invariant check fails. */
  readonly seeksHarm?: boolean;
  /** Makes an extra checker for each run. It needs the verdict of each move at once. */
  readonly extraChecker?: () => ExtraChecker;
}
