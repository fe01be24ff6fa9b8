/** What the checks take, and what they give. */

import type { Execution } from "../read/execution.ts";
import type { Note } from "../read/files/note.ts";
import type { Work } from "../read/files/work.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import type { Effort } from "../survey/effort.ts";
import type { Assumption } from "../verdict/assumptions.ts";
import type { Accusation, Finding, Unknown } from "../verdict/findings.ts";
import type { CertifiedPart, checkAndCertifyCalls } from "./certifying.ts";
import type { Followed } from "./harm-of-calls.ts";
import type { Stop } from "./stop.ts";
import type { Counted, WireOptions } from "./wire.ts";

export type ChecksOptions = WireOptions &
  Parameters<typeof checkAndCertifyCalls>[1] & {
    readonly effort: Effort;
    /** Whether a simulator has logged one run from its start, with a line for each call and restart. */
    readonly isSimulated?: boolean | undefined;
  };

/** What a report shows. An engine may still have to confirm the steps of a checker of calls. */
export type Shown = { readonly ready: Counted } | { readonly checker: CallChecker };

/** An accusation that can explain itself. */
export interface Found extends Accusation {
  /** The server of its line, if the rules for messages have found it. */
  readonly server?: string;
  show(): Work<Shown>;
}

/** What the checks have found, and what a report needs besides. */
export interface Checked {
  /** Of the broken rules it has only the first, because the others may be its consequences. */
  readonly findings: readonly Finding<Found>[];
  readonly stop: Stop;
  readonly part: CertifiedPart;
  /** What the disks of a wire trace leave in doubt. A certificate has these already. */
  readonly ofDisks?: readonly Assumption[];
  readonly notes: readonly Note[];
  /** Only for the report of a trace that does not fail. Null if the trace is invalid. */
  readonly shown: Shown | null;
  /** If the search has stopped without a finding of its own: the lines that may still show harm. */
  readonly forHarm?: Execution;
  /** If the search has followed the calls of a new cluster: what it has learned from them. */
  readonly forHindsight?: Followed;
  /** What the lines leave open, the likeliest cause first. The findings are not yet weighed by it. */
  readonly unknowns?: readonly Unknown[];
}
