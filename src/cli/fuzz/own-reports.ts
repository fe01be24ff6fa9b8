/** The result for our own Raft: of a campaign, of a replay, and of whole servers. */
import type { ReportedFailure } from "../../../trace-check/index.ts";
import { IS_SPEC_PROVED, UNPROVED_FIELDS } from "../../tla/engine/unproved.ts";
import type { CommandIo } from "../command.ts";
import { RESERVATION, verdictWord } from "../io.ts";
import { counted } from "../progress.ts";
import { type CauseTable, describeTable } from "./cause-reports.ts";
import type { Findings, FuzzResult } from "./result.ts";

/** What these three say in their own words. */
export interface OwnParts
  extends Pick<FuzzResult, "verdict" | "document">,
    Pick<Findings, "textOf"> {
  /** Whether a rule was forgotten, and no run showed it. No report calls that PASSED. */
  readonly isMissed?: boolean;
  readonly runs: number;
  /** What was violated, and where a saved file shows it. */
  readonly violation: Pick<ReportedFailure, "kind" | "file" | "line"> | null;
  /** Only with `--keep-going`. */
  readonly table?: CauseTable;
}

/** Our own Raft needs no certificate, and no rule may be allowed for it. */
export function makeOwnResult(parts: OwnParts, io: CommandIo): FuzzResult {
  const { verdict, table, document } = parts;
  const hasRows = table !== undefined && verdict === "violated";
  return {
    verdict,
    findings: hasRows ? describeTable(table) : describeRuns(parts, { ...io, color: false }),
    document: { ...document, causes: table?.rows, ...UNPROVED_FIELDS },
    allowed: [],
  };
}

function describeRuns(parts: OwnParts, plain: CommandIo): Findings {
  const { verdict, isMissed, runs, violation, textOf } = parts;
  const word = isMissed ? "NOT CAUGHT" : verdictWord(plain, verdict);
  const text = textOf(plain);
  const made = counted(runs, "run");
  if (verdict === "holds") {
    const notes = text.trimEnd().split("\n");
    const headline = `${word}: ${made}${RESERVATION}`;
    if (IS_SPEC_PROVED) return { headline, failures: [], passed: made, notes, textOf };
    const failure = { kind: "uncertified", file: "", line: 0, title: "no certificate", text };
    return { headline, failures: [failure], passed: null, notes, textOf };
  }

  // An undecided run is a failure here, so that no CI server shows it as a pass.
  const place = violation ?? { kind: "undecided", file: "", line: 0 };
  const title = violation?.kind ?? "a history is too large to check";
  const failures = [{ ...place, title, text }];
  return { headline: `${word}: ${title}, in ${made}`, failures, passed: null, notes: [], textOf };
}
