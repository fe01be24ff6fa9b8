/**
 * After an allowed step, the specification may have no state that fits the program. For example, a
 * server keeps entries that conflict with its snapshot, and no log of SafeRaft looks like that. The
 * check cannot continue then, although it has found nothing that the user has not allowed.
 */

import { isAllowable } from "../search/calls/allowable.ts";
import { type DesignName, nameCase } from "../search/calls/cases.ts";
import type { CallChecker, Failure } from "../search/calls/checker.ts";
import { isRule } from "../search/safe-raft/allowed.ts";
import { listReads } from "../verdict/call-rules.ts";
import { diagnosisOf } from "./diagnosis.ts";

/** Their step claims a commit index. The specification does not take it over, and so stays behind. */
const CLAIMING_DESIGNS = ["commitOutlivesTerm", "commitFromPreVote"] as const;

/** The guards that compare the last parameter of their step with the commit index. */
const NEED_A_COMMIT = ["IsCommitted", "MayApply"];

/** The allowed design whose commit index this step only uses: it logs it again, applies it or sends it. */
export function findContinuedDesign(failure: Failure): DesignName | undefined {
  const { fault, call, server } = failure;
  if (fault.kind !== "notEnabled" || !NEED_A_COMMIT.includes(fault.guard.name)) return undefined;

  // The commit index of a line is checked before its use.
  const { allowed } = server.cluster;
  const isNew = CLAIMING_DESIGNS.some((name) => allowed.isUsedInLine(name));
  const claimed = (isNew ? call.state : server.lastLogged).commitIndex ?? 0;
  const index = fault.step.args.findLast((each) => typeof each === "number") ?? Infinity;
  return (isNew || isBehind(failure)) && index <= claimed ? findClaimingDesign(failure) : undefined;
}

function isBehind({ before, server }: Failure): boolean {
  return before.commitIndex < (server.lastLogged.commitIndex ?? 0);
}

function findClaimingDesign({ server }: Failure): DesignName | undefined {
  return CLAIMING_DESIGNS.find((name) => server.cluster.allowed.wasUsed(name));
}

/** The allowed name that is the only reason for this failure. Undefined for a failure of its own. */
export function findAllowedCause(checker: CallChecker, failure: Failure): string | undefined {
  const { allowed } = checker.cluster;
  const { fault, call, server } = failure;
  if (fault.kind !== "notEnabled" && fault.kind !== "mismatch") return undefined;

  const [rule] = diagnosisOf(checker, failure);
  const names = [rule, nameCase(rule, call, server.lastLogged.role)];
  const own = names.find((name) => allowed.has(name));
  if (own !== undefined) return own;

  // Many other steps rest on the commit index too, such as an acknowledgement or a read.
  const design = isBehind(failure) ? findClaimingDesign(failure) : undefined;
  if (design !== undefined && listReads(rule).includes("log")) return design;

  // A second rule in the same call has a name, by which the user can allow it too.
  const isOtherRule =
    fault.kind === "notEnabled"
      ? isRule(fault.guard.name) && !fault.hasNoResult
      : isAllowable(rule);
  return isOtherRule ? undefined : allowed.inLastLine;
}
