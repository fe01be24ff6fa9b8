/** What a caller gives to `checkPaths`, and what it gets for each trace. */

import type { CertifiedPart } from "../checks/certifying.ts";
import type { Section } from "../read/files/sections.ts";
import type { LoadedTrace } from "../read/files/traces.ts";
import type { Explanation } from "../report/explain/explain.ts";
import type { Words } from "../report/explain/meanings.ts";
import type { TraceRow } from "../report/formats/rows.ts";
import type { CallChecker } from "../search/calls/checker.ts";
import type { OnStage } from "../search/feed.ts";
import type { Engine, Verdict } from "../search/steps/engine.ts";
import type { ConformanceOptions } from "./executions.ts";
import type { minimiseCalls } from "./minimise-calls.ts";

export interface CheckOptions extends ConformanceOptions {
  readonly engine: Engine;
  /** By default those of the package, which are read only if a trace needs them. */
  readonly words?: Words;
  /** Whether to count how often each rule applied, and how often it did not. */
  readonly countRules?: boolean;
  /** Is called for each trace that diverges. With `needsEvents`, also for each valid trace. */
  readonly onVerdict?: (checked: CheckedTrace) => void;
  readonly needsEvents?: boolean;
  /**
   * For a wire trace that Lockstep has written: by each field, the name that the program gives it.
   */
  readonly fieldNames?: Readonly<Record<string, string>>;
  /** Whether Lockstep itself has logged the messages and the restarts. */
  readonly omitsNothing?: boolean;
  /** Writes a minimal diverging trace to a file. Returns the file and its number of events. */
  readonly minimise?: (checked: CheckedTrace) => Promise<Explanation["minimal"]>;
  /** Whether to check calls and messages without a certificate. They are then not certified. */
  readonly skipsCertificates?: boolean;
  /** Gets the lines of each certificate that the kernel has accepted. A step trace needs none. */
  readonly onCertificate?: (lines: Iterable<string>) => void;
  /** Gets each wire trace and handler trace as it is logged, before its check. */
  readonly onExecution?: (sections: readonly Section[]) => Promise<void>;
  /** Is called at the first question about names, with the command that settles those of all files. */
  readonly onNamesQuestion?: (command: string) => void;
  /** Is called often inside a trace. `text` says how far the check is. */
  readonly onStage?: OnStage;
  /** Is called after each trace, with the totals so far. */
  readonly onProgress?: (traces: number, events: number) => void;
}

/** One trace, its verdict, and the explanation of its divergence. */
export interface CheckedTrace {
  readonly loaded: LoadedTrace;
  readonly verdict: Verdict;
  readonly explanation: Explanation | null;
  /** The checker of a handler trace. Its events then stand for the calls that the checker kept. */
  readonly calls?: CallChecker;
  /** In place of `calls`, if a worker thread has found the failure: the last logs, and a minimal trace. */
  readonly fromThread?: {
    readonly logs: string;
    readonly minimal: Awaited<ReturnType<typeof minimiseCalls>> | null;
  };
  /** Whether it is certified, and what was unread. */
  readonly certificates?: CertifiedPart["counts"];
  /** Its row among those of `checkPaths`. */
  readonly row?: TraceRow;
  /** The assumptions and causes that `--allow` or its header accepts. */
  readonly allow?: readonly string[];
}
