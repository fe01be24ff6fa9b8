/** A failed call, and harm among calls, as findings. */

import type { CallChecker, Failure } from "../search/calls/checker.ts";
import { doubtIgnoredMessage } from "../search/calls/ignored-message.ts";
import { doubtSender } from "../search/calls/lacking-lines.ts";
import { askAboutGuesses } from "../search/safe-raft/guesses.ts";
import { listAssumptions } from "../survey/guessed-harm.ts";
import { listReads } from "../verdict/call-rules.ts";
import { findQuestion, type Value } from "../verdict/doubt.ts";
import type { Accusation } from "../verdict/findings.ts";
import { LeaderLacksEntry } from "../violations/invariants/later-leaders.ts";
import type { Violation } from "../violations/invariants/violation.ts";
import { diagnosisOf } from "./diagnosis.ts";

/** The call at which the search has stopped. */
export function accuseCall(checker: CallChecker, failure: Failure): Accusation {
  const { call, fault, server } = failure;
  const [rule, text, remedy] = diagnosisOf(checker, failure);

  const reads: readonly Value[] = ["start", ...listReadsOfCall(failure, rule)];
  const unknowns =
    fault.kind === "violated"
      ? listAssumptions(fault.violation)
      : [doubtSender(checker, failure, remedy), doubtIgnoredMessage(checker, failure)];
  return {
    kind: fault.kind === "violated" ? "harm" : "rule",
    file: call.file,
    line: call.line,
    rule,
    text,
    call,
    reads,
    doubt:
      findQuestion({ reads }, unknowns) ??
      (checker.hasFixedFields ? null : askAboutGuesses(server, call, fault)),
    listEvidence: () => [],
  };
}

/** Harm that was found among the known values alone. Its text names the other lines. */
export function accuseOfHarm(violation: Violation): Accusation {
  const { call, property, message } = violation;
  const { file, line } = call;
  const found = { file, line, call, rule: property, text: message };
  // If applied commands differ from entries in their form, only one of the two was given to the check.
  const reads = listReads(property).filter((value) => value !== "appliedCommand");
  return {
    kind: "harm",
    ...found,
    ...(violation instanceof LeaderLacksEntry && { isConsequence: true }),
    reads,
    doubt: findQuestion({ reads }, listAssumptions(violation)),
    listEvidence: () => [],
  };
}

function listReadsOfCall({ fault, call }: Failure, rule: string): readonly Value[] {
  if (fault.kind === "violated") return listReads(fault.violation.property);
  const reads = listReads(fault.kind === "notSent" ? fault.kind : rule);

  // A quorum may also be that of a commit, unless the call has received a vote.
  const mayCommit =
    reads.includes("receivedVotes") && call.received?.type !== "RequestVoteResponse";
  return ["history", ...reads, ...(mayCommit ? listReads("MayCommit") : [])];
}
